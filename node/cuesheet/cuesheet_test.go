package cuesheet

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
)

// slowBlobs are those of a mesh that cannot be read now.
type slowBlobs struct{ meanwhile func() }

func (s slowBlobs) Open(context.Context, blobs.Ref) (blobs.Reader, error) {
	s.meanwhile()
	return nil, blobs.ErrUnavailable
}

// TestReadingSheetsHoldsNoView: the first look at a large library takes long.
func TestReadingSheetsHoldsNoView(t *testing.T) {
	log := statetest.New(t)
	album := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte("album")), Size: 5}, Kind: "audio", Type: "audio/flac", Container: "flac", Duration: 3000}
	log.Must(t, state.AddMedia{ID: "m1", Owner: "u1", Name: "a.flac", Place: "Album/a.flac", Content: album, At: time.Now()})
	ctx, end := context.WithTimeout(t.Context(), 10*time.Second)
	defer end()
	read := false
	New(Config{State: log, Proposer: log, Logger: slog.New(slog.DiscardHandler), Blobs: slowBlobs{func() {
		defer end()
		read = true
		statetest.LetsGo(t, log.View, log.Must)
	}}}).Run(ctx)
	if !read {
		t.Error("the file was not looked at")
	}
}

// A sheet matches any audio file that is alone in its folder. That file would join the album, and below
// [state.CatalogLevel] its shares too.
func TestSheetsOfFolderThatAudioLeftAreCheckedOnlyWithCatalog(t *testing.T) {
	for name, leave := range map[string]state.Command{
		"removed": state.RemoveMedia{Owner: "u1", ID: "b"},
		"moved":   state.PlaceFiles{Owner: "u1", Files: []state.Placement{{ID: "b", Path: "Other/b"}}},
	} {
		for level, want := range map[int]int{state.CatalogLevel - 1: 0, state.CatalogLevel: 1} {
			log := statetest.NewAt(t, level)
			for _, id := range []string{"a", "b"} {
				audio := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte(id)), Size: 1}, Kind: "audio"}
				log.Must(t, state.AddMedia{ID: state.MediaID(id), Owner: "u1", Name: id, Place: "Album/" + id, Content: audio})
			}
			since, s := log.Index(), &stage{}
			log.Must(t, leave)
			s.note(log.View(), state.Changes{Left: log.View().ChangesSince(since).Left})
			if got := s.folders.Len(); got != want {
				t.Errorf("%s at level %d: got %d folders, want %d", name, level, got, want)
			}
		}
	}
}
