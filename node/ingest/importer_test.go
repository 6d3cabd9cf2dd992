package ingest

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest/ingesttest"
	"malla/node/media"
	"malla/node/nodetest/mediacache"
	"malla/node/nodetest/suite"
	"malla/node/probe"
)

// A rig is an importer with real FFmpeg.
type rig struct {
	*Importer
	*ingesttest.Mesh
	ff    *ffmpeg.Runner
	ahead time.Duration // of this machine's clock, as the mesh's is
}

func newRig(t *testing.T) *rig {
	t.Helper()
	m := ingesttest.New(t)
	r := &rig{Mesh: m, ff: ffmpegtest.Runner(t)}
	var err error
	r.Importer, err = New(Config{State: m, Proposer: m, Blobs: m, Probe: r.prober(t, r.ff), Convert: encode.New(r.ff).Convert,
		Now: func() time.Time { return time.Now().Add(r.ahead) }, Scratch: filepath.Join(t.TempDir(), "scratch"), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *rig) prober(t *testing.T, ff probe.Inspector) *probe.Prober {
	t.Helper()
	p, err := probe.New(probe.Config{State: r.Mesh, Proposer: r.Mesh, Blobs: r.Mesh, Intake: r.Mesh, FFmpeg: ff,
		Scratch: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// ffmpegs runs ffmpeg in a folder.
func ffmpegs(t *testing.T, dir, args string, more ...string) {
	t.Helper()
	words := append(strings.Fields(args), more...)
	last := len(words) - 1
	for i, word := range words {
		if _, err := os.Stat(filepath.Join(dir, word)); err == nil || i == last {
			words[i] = filepath.Join(dir, word)
		}
	}
	if err := mediacache.Write(t.Context(), words[last], words[:last]...); err != nil {
		t.Fatalf("%s: %v", args, err)
	}
}

func TestImportRefusesWhatIsNotMedia(t *testing.T) {
	r := newRig(t)
	path := filepath.Join(t.TempDir(), "text.mp4")
	if err := os.WriteFile(path, []byte(strings.Repeat("only text ", 1000)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := r.Import(t.Context(), "u1", "text.mp4", r.Blob(path), false); !errors.Is(err, state.ErrNotMedia) {
		t.Errorf("text: %v", err)
	}
	if _, _, err := r.Import(t.Context(), "u1", "a/b.mp4", r.Blob(path), false); !errors.Is(err, state.ErrInvalid) {
		t.Errorf("a name with a slash: %v", err)
	}
	for range r.View().MediaOf("u1") {
		t.Error("something was named")
	}
}

// busyProber is an FFmpeg that the system does not let work.
type busyProber struct{ probe.Inspector }

func (busyProber) Skim(io.ReaderAt, int64) (info media.Info, ok bool, err error) { return }

func (busyProber) Peek(context.Context, string) (media.Info, bool, error) {
	return media.Info{}, false, ffmpeg.ErrBusy
}

func (busyProber) Probe(context.Context, string) (media.Info, error) {
	return media.Info{}, ffmpeg.ErrBusy
}

// TestImportRefusesNothingForAFaultOfTheNode, not for good: its bytes would be discarded.
func TestImportRefusesNothingForAFaultOfTheNode(t *testing.T) {
	r := newRig(t)
	r.cfg.Probe = r.prober(t, busyProber{r.ff})
	if _, _, err := r.Import(t.Context(), "u1", "song.wav", r.Blob(ingesttest.Song(t, "song.wav")), false); !errors.Is(err, state.ErrNoLeader) {
		t.Errorf("got %v, want that another node or a later try may do it", err)
	}
}

// TestImportCreatesOneItem has a node import an upload again that died before it
// wrote down what became of it.
func TestImportCreatesOneItem(t *testing.T) {
	r := newRig(t)
	one := state.Arrival{Upload: "up1", Owner: "u1", Name: "song.wav", Blob: r.Blob(ingesttest.Song(t, "song.wav"))}
	first, _, err := r.ImportUpload(t.Context(), one)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Propose(t.Context(), state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}); err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		name string
		then state.Command
		want error
	}{
		{"it is there as it came", state.EndSessions{User: "u1"}, nil},
		{"its owner deleted it", state.RemoveMedia{ID: first.ID, Owner: "u1"}, state.ErrNotFound},
	} {
		t.Run(row.name, func(t *testing.T) {
			if _, err := r.Propose(t.Context(), row.then); err != nil {
				t.Fatal(err)
			}
			again, _, err := r.ImportUpload(t.Context(), one)
			if !errors.Is(err, row.want) || err == nil && again.ID != first.ID {
				t.Errorf("it became %q: %v", again.ID, err)
			}
		})
	}
	if n := r.View().CountMedia("u1", ""); n != 0 {
		t.Errorf("the library has %d items, want 0", n)
	}
	if other, _, err := r.ImportUpload(t.Context(), state.Arrival{Upload: "up2", Owner: "u1", Name: one.Name, Blob: one.Blob}); err != nil || other.ID == first.ID {
		t.Errorf("another upload of the same bytes became %q: %v, want other.ID other than %q", other.ID, err, first.ID)
	}
}

// TestImportOnALaggingNodeFindsItsItem has commands agreed on that this node's state
// does not show yet.
// TestImportTrashesAReplacedFile: also where a node took the new one whose clock is a month behind.
// The leader empties the trash by its own.
func TestImportTrashesAReplacedFile(t *testing.T) {
	r := newRig(t)
	r.ahead = 30 * 24 * time.Hour
	for _, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "one", Level: state.Level}, state.RaiseLevel{To: state.Level},
	} {
		if _, err := r.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"one", "another"} {
		path := filepath.Join(t.TempDir(), "notes.txt")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, _, err := r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: "notes.txt", Path: "notes.txt", Blob: r.Blob(path), Beside: true, Replace: true}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := r.Propose(t.Context(), state.Sweep{Limit: 10, At: time.Now().Add(r.ahead)}); err != nil {
		t.Fatal(err)
	}
	for x := range r.View().TrashOf("u1") {
		if x.Media.Content.Blob.Size == 3 {
			return
		}
	}
	t.Error("what was replaced is gone for good")
}

func TestImportOnALaggingNodeFindsItsItem(t *testing.T) {
	r := newRig(t)
	item, _, err := r.Import(t.Context(), "u1", "song.wav", r.Blob(ingesttest.Song(t, "song.wav")), false)
	if err != nil {
		t.Fatal(err)
	}
	r.Importer.cfg.Proposer = ingesttest.Ahead{}
	_, _, err = r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: "again.wav", Blob: item.Content.Blob})
	if refusal := (*state.Error)(nil); !errors.As(err, &refusal) || refusal.Kind != state.NoLeader || !refusal.Unsure {
		t.Errorf("got %v, want that it may have been done", err)
	}
}

func TestImportIndexesAFilm(t *testing.T) {
	suite.Slow(t)
	for name, indexed := range map[string]bool{"film.mp4": true, "film.mkv": false} { // which is read whole only when it must be
		r := newRig(t)
		path := ingesttest.Film(t, name, "-t", "6")
		item, _, err := r.Import(t.Context(), "u1", name, r.Blob(path), false)
		if err != nil {
			t.Fatal(err)
		}
		if got := !item.Content.Index.Ref.IsZero(); got != indexed {
			t.Errorf("%s: indexed %v, want %v", name, got, indexed)
		}
		x, err := r.cfg.Probe.SegmentIndex(t.Context(), &item)
		if err != nil || len(x.Pictures) == 0 || x.Unfit != "" || item.Content.Index.Ref.IsZero() {
			t.Errorf("%s: %d pictures, %q, %v", name, len(x.Pictures), x.Unfit, err)
		}
	}
}
