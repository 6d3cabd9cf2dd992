package ingest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// rig is a desk over real FFmpeg, a state of its own, and files as blobs.
type rig struct {
	*Importer
	t     *testing.T
	state *state.State
	ff    *ffmpeg.Runner
	files map[blobs.Ref]string
	read  int64         // bytes of blobs that were read
	full  bool          // the disk has no room
	ahead time.Duration // of this machine's clock, as the mesh's is
	taken atomic.Int32  // reservations that were not given back
}

func newRig(t *testing.T) *rig {
	t.Helper()
	var err error
	ff := ffmpegtest.Runner(t)
	r := &rig{t: t, state: state.New(), ff: ff, files: map[blobs.Ref]string{}}
	r.Importer, err = New(Config{State: r.state, Proposer: r, Blobs: r, Intake: r, FFmpeg: ff, Convert: ff.Convert, Now: func() time.Time { return time.Now().Add(r.ahead) }, Scratch: filepath.Join(t.TempDir(), "scratch"), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Propose(t.Context(), state.AddUser{ID: "u1", Name: "ana", Password: "phc"}); err != nil {
		t.Fatal(err)
	}
	return r
}

// Propose applies a command as the only node of a mesh would.
func (r *rig) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	entry, err := state.Encode(state.RequestOf(cmd), cmd)
	if err != nil {
		return state.Result{}, err
	}
	return r.state.Apply(r.state.Index()+1, entry)
}

func (r *rig) View() *state.View { return r.state.View() }

// Open reads a file as a blob.
func (r *rig) Open(_ context.Context, ref blobs.Ref) (blobs.Reader, error) {
	f, err := os.Open(r.files[ref])
	if err != nil {
		return nil, err
	}
	return &file{f, r}, nil
}

// Write keeps bytes as a file of their own.
func (r *rig) Write(_ context.Context, id string, from io.Reader, limit int64) (blobs.Blob, error) {
	path := filepath.Join(r.t.TempDir(), id)
	data, err := io.ReadAll(io.LimitReader(from, limit))
	if err != nil {
		return blobs.Blob{}, err
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return blobs.Blob{}, err
	}
	return r.blob(path), nil
}

func (r *rig) Forget(string) error { return nil }

func (r *rig) FillFiles(context.Context, blobs.Ref, string, int) ([]string, error) {
	return nil, errors.New("nobody cuts songs here")
}

func (r *rig) Reserve(int64) (func(), error) {
	if r.full {
		return nil, blobs.ErrFull
	}
	r.taken.Add(1)
	return func() { r.taken.Add(-1) }, nil
}

type file struct {
	*os.File
	rig *rig
}

func (f *file) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.rig.read += int64(n)
	return n, err
}

func (f *file) Size() int64 {
	info, err := f.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

func (r *rig) blob(path string) blobs.Blob {
	r.t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		r.t.Fatal(err)
	}
	ref := blobs.RefOf(data)
	r.files[ref] = path
	return blobs.Blob{Ref: ref, Size: int64(len(data)), SHA256: ref}
}

// footage is a film of 12 s and about 25 MB, encoded once for all who need one.
var footage = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("ffmpeg", "-v", "error", "-f", "lavfi", "-i", "testsrc2=s=640x480:r=25:d=4,noise=alls=60:allf=t,loop=loop=2:size=100", "-f", "lavfi", "-i", "sine=d=12",
		"-c:v", "mpeg4", "-q:v", "2", "-c:a", "libmp3lame", "-f", "nut", "-").Output()
})

// made copies the film into a file of that name, and returns its path.
func made(t *testing.T, name string, args ...string) string {
	t.Helper()
	film, err := footage()
	if err != nil {
		t.Fatalf("make a film: %v", err)
	}
	path := filepath.Join(t.TempDir(), name)
	cmd := exec.CommandContext(t.Context(), "ffmpeg", append(append([]string{"-v", "error", "-i", "-", "-c", "copy"}, args...), path)...)
	cmd.Stdin = bytes.NewReader(film)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("make %s: %v\n%s", name, err, out)
	}
	return path
}

func TestImportOnAFullDiskKeepsAFilmWhole(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	film, _, err := r.Import(t.Context(), "u1", "film.mkv", r.blob(made(t, "film.mkv")), false)
	if err != nil {
		t.Fatal(err)
	}
	r.full = true
	job, _, err := r.Convert(t.Context(), film, state.Conversion{Format: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	if kinds := r.kinds(job.ID); kinds != "convert" || job.Whole == "" {
		t.Errorf("tasks without room for a look at the film: %s, %q, want kinds \"convert\" and job.Whole not empty", kinds, job.Whole)
	}
	if _, _, err := r.Import(t.Context(), "u1", "recording.mkv", r.blob(made(t, "recording.mkv", "-t", "4", "-live", "1")), false); !errors.Is(err, blobs.ErrFull) {
		t.Errorf("an upload that must be read whole: %v, want %v", err, blobs.ErrFull)
	}
	r.full = false
	if job, _, err = r.Convert(t.Context(), film, state.Conversion{Format: "webm"}); err != nil || r.kinds(job.ID) == "convert" {
		t.Errorf("with room: %s, %q, %v, want a split job", r.kinds(job.ID), job.Whole, err)
	}
	if n := r.taken.Load(); n != 0 {
		t.Errorf("%d reservations are kept, want 0", n)
	}
}

func TestImportRefusesWhatIsNotMedia(t *testing.T) {
	r := newRig(t)
	path := filepath.Join(t.TempDir(), "text.mp4")
	if err := os.WriteFile(path, []byte(strings.Repeat("only text ", 1000)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := r.Import(t.Context(), "u1", "text.mp4", r.blob(path), false); !errors.Is(err, state.ErrNotMedia) {
		t.Errorf("text: %v", err)
	}
	if _, _, err := r.Import(t.Context(), "u1", "a/b.mp4", r.blob(path), false); !errors.Is(err, state.ErrInvalid) {
		t.Errorf("a name with a slash: %v", err)
	}
	for range r.View().MediaOf("u1") {
		t.Error("something was named")
	}
}

// kinds are those of the job's tasks in their order.
func (r *rig) kinds(id state.JobID) string {
	var kinds []string
	for k := range r.View().TasksOf(id) {
		kind := string(k.Kind)
		if k.Kind == state.Segment {
			kind += "+"
		}
		if n := len(kinds); n == 0 || kinds[n-1] != kind {
			kinds = append(kinds, kind)
		}
	}
	return strings.Join(kinds, " ")
}

// song is a short sound, in a file of that name.
func song(t *testing.T, name string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-f", "lavfi", "-i", "sine=d=1", path).Run(); err != nil {
		t.Fatalf("make a song: %v", err)
	}
	return path
}

// busyProber is an FFmpeg that the system does not let work.
type busyProber struct{ Prober }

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
	r.Importer.cfg.FFmpeg = busyProber{r.ff}
	if _, _, err := r.Import(t.Context(), "u1", "song.wav", r.blob(song(t, "song.wav")), false); !errors.Is(err, state.ErrNoLeader) {
		t.Errorf("got %v, want that another node or a later try may do it", err)
	}
}

// TestImportCreatesOneItem has a node import an upload again that died before it
// wrote down what became of it.
func TestImportCreatesOneItem(t *testing.T) {
	r := newRig(t)
	one := state.Arrival{Upload: "up1", Owner: "u1", Name: "song.wav", Blob: r.blob(song(t, "song.wav"))}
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
	if n := r.state.View().CountMedia("u1", ""); n != 0 {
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
		if _, _, err := r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: "notes.txt", Path: "notes.txt", Blob: r.blob(path), Beside: true, Replace: true}); err != nil {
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
	item, _, err := r.Import(t.Context(), "u1", "song.wav", r.blob(song(t, "song.wav")), false)
	if err != nil {
		t.Fatal(err)
	}
	r.Importer.cfg.Proposer = ahead{}
	_, _, arrived := r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: "again.wav", Blob: item.Content.Blob})
	_, _, converted := r.Convert(t.Context(), item, state.Conversion{Format: "mp3"})
	for what, err := range map[string]error{"the upload": arrived, "the conversion": converted} {
		if refusal := (*state.Error)(nil); !errors.As(err, &refusal) || refusal.Kind != state.NoLeader || !refusal.Unsure {
			t.Errorf("%s: %v, want that it may have been done", what, err)
		}
	}
}

// ahead is a mesh that is far ahead of this node.
type ahead struct{}

func (ahead) Propose(context.Context, state.Command) (state.Result, error) {
	return state.Result{Index: 1 << 40, ID: "new"}, nil
}

func TestImportIndexesAFilm(t *testing.T) {
	suite.Slow(t)
	for name, indexed := range map[string]bool{"film.mp4": true, "film.mkv": false} { // which is read whole only when it must be
		r := newRig(t)
		path := made(t, name, "-t", "6")
		item, _, err := r.Import(t.Context(), "u1", name, r.blob(path), false)
		if err != nil {
			t.Fatal(err)
		}
		if got := !item.Content.Index.Ref.IsZero(); got != indexed {
			t.Errorf("%s: indexed %v, want %v", name, got, indexed)
		}
		x, err := r.indexOf(t.Context(), &item)
		if err != nil || len(x.Pictures) == 0 || x.Unfit != "" || item.Content.Index.Ref.IsZero() {
			t.Errorf("%s: %d pictures, %q, %v", name, len(x.Pictures), x.Unfit, err)
		}
	}
}

func TestConvertQueuesTasksOrSaysWhyNot(t *testing.T) {
	suite.Slow(t)
	r := newRig(t)
	film, _, err := r.Import(t.Context(), "u1", "film.mp4", r.blob(made(t, "film.mp4")), false)
	if err != nil {
		t.Fatal(err)
	}
	silent, _, err := r.Import(t.Context(), "u1", "silent.mp4", r.blob(made(t, "silent.mp4", "-an", "-t", "4")), false)
	if err != nil {
		t.Fatal(err)
	}
	job, index, err := r.Convert(t.Context(), film, state.Conversion{Format: "WebM", Options: json.RawMessage(`{"crf":"30"}`)})
	if err != nil {
		t.Fatal(err)
	}
	if job.Format != "webm" || job.State != state.Queued || index == 0 || !strings.Contains(job.Recipe, "crf=30") {
		t.Errorf("job: %+v", job)
	}
	if kinds := r.kinds(job.ID); kinds != "audio segment+ assembly" || job.Whole != "" {
		t.Errorf("tasks of a film: %s; %s, want kinds \"audio segment+ assembly\" and job.Whole empty", kinds, job.Whole)
	}
	if m, _ := r.View().Media(film.ID); m.Content.Index.Ref.IsZero() {
		t.Error("the index was not noted")
	}
	for _, row := range []struct {
		ask   state.Conversion
		whole bool // says why it is not cut
	}{
		{state.Conversion{Format: "avi"}, true},
		{state.Conversion{Format: "mp3"}, false},
		{state.Conversion{Purpose: "podcast"}, false},
		{state.Conversion{Format: "webm", Options: json.RawMessage(`{"size_mb": 1}`)}, true},
	} {
		row.ask.Priority = state.Low
		job, _, err := r.Convert(t.Context(), film, row.ask)
		if err != nil {
			t.Errorf("%+v: %v", row.ask, err)
			continue
		}
		if kinds := r.kinds(job.ID); kinds != "convert" || (job.Whole != "") != row.whole || job.Priority != state.Low {
			t.Errorf("%+v: tasks %s, whole: %q, priority %d", row.ask, kinds, job.Whole, job.Priority)
		}
	}
	for _, row := range []struct {
		item            state.Media
		format, options string
		field           string
	}{
		{film, "exe", ``, "output_format"},
		{film, "webm", `{"crf":99}`, "options.crf"},
		{film, "webm", `{"bitrate":"192k"}`, "options.bitrate"},
		{silent, "mp3", ``, "output_format"},
	} {
		_, _, err := r.Convert(t.Context(), row.item, state.Conversion{Format: row.format, Options: json.RawMessage(row.options)})
		var refused *state.Error
		if !errors.As(err, &refused) || refused.Kind != state.Invalid || refused.Field != row.field {
			t.Errorf("%s to %s with %s: %v", row.item.Name, row.format, row.options, err)
		}
	}
}

func (*rig) LinkServed(blobs.Ref, string) bool { return false }
