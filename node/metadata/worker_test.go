package metadata

import (
	"path"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/node/library"
	"malla/node/library/naming"
)

// fileAt returns the command that adds a file whose ID is its name.
func fileAt(where, kind string, tags map[string]string) state.AddMedia {
	sum, name := blobs.RefOf([]byte(where)), path.Base(where)
	content := state.Content{Blob: blobs.Blob{Ref: sum, SHA256: sum, Size: 1}, Kind: kind, Tags: state.TagsOf(tags)}
	return state.AddMedia{ID: state.MediaID(name), Owner: "u1", Name: name, Place: where, Content: content}
}

func TestChangedItemsIncludeEveryNewSubject(t *testing.T) {
	var (
		film  = fileAt("Heat/Heat.mkv", "video", nil)
		other = fileAt("Heat/Cold.mkv", "video", nil)
		nfo   = fileAt("Heat/movie.nfo", state.Sidecar, map[string]string{"tmdb": "949"})
		part  = fileAt("Sea/Season 1/S01E01.mkv", "video", nil)
		show  = fileAt("Sea/tvshow.nfo", state.Sidecar, map[string]string{"title": "Ocean"})
		song  = fileAt("Shelf/Ana/Soup/1.mp3", "audio", map[string]string{"artist": "Ana", "album": "Soup"})
	)
	remove := func(f state.AddMedia) state.Command { return state.RemoveMedia{Owner: "u1", ID: f.ID} }
	for name, c := range map[string]struct {
		files  []state.Command // the subject of the first one changes
		change state.Command   // nil renames the folder Shelf to Audiobooks
	}{
		"the .nfo file is removed":             {[]state.Command{film, nfo}, remove(nfo)},
		"the .nfo file of a series is removed": {[]state.Command{part, show}, remove(show)},
		"another film arrives":                 {[]state.Command{film, nfo}, other},
		"another film is removed":              {[]state.Command{film, nfo, other}, remove(other)},
		"a folder far above is renamed":        {[]state.Command{song}, nil},
		"the .nfo file moves away": {
			[]state.Command{film, nfo}, state.PlaceFiles{Owner: "u1", Files: []state.Placement{{ID: nfo.ID, Path: "Other/movie.nfo"}}},
		},
	} {
		log, titles := statetest.New(t), &naming.Cache{Now: time.Now}
		log.Must(t, c.files...)
		before := log.View()
		if shelf, _ := before.FolderAt("u1", "Shelf"); c.change == nil {
			c.change = state.MoveFolder{Owner: "u1", ID: shelf.ID, Path: "Audiobooks"}
		}
		log.Must(t, c.change)
		item, _ := before.Media(c.files[0].(state.AddMedia).ID)
		if library.SubjectOf(before, titles, &item).Link == library.SubjectOf(log.View(), titles, &item).Link {
			t.Errorf("%s: got the same subject, want another one", name)
		}
		got := changedItems(log.View(), item.Content.Kind, before.Index())
		if !slices.ContainsFunc(got, func(m *state.Media) bool { return m.ID == item.ID }) {
			t.Errorf("%s: got %d other items, want %s", name, len(got), item.ID)
		}
	}
}
