package worker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/proof"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// mesh is a mesh of one worker: a state, a log that may be without a leader,
// blobs in memory, and a converter that the test holds in its hand.
type mesh struct {
	t     *testing.T
	state *state.State

	mu         sync.Mutex // guards the fields below
	leaderless int        // so many proposals find no leader
	unheard    int        // so many are agreed on, and the answer is lost
	stored     map[string]string
	kept       map[blobs.Ref][]byte
	away       map[blobs.Ref]time.Time // until when no node that has the blob can be reached
	discarded  int
	redone     int

	mismatch  bool // parts do not fit
	misshapen int  // so many outputs are not what was asked for

	encode func(encode.Task) error // what the encoder of a segment does

	convert  func(ctx context.Context) error
	writes   int64 // bytes that it soon has written
	started  chan struct{}
	attempts int
}

func newMesh(t *testing.T) *mesh {
	m := &mesh{t: t, state: state.New(), stored: map[string]string{}, kept: map[blobs.Ref][]byte{}, away: map[blobs.Ref]time.Time{}, started: make(chan struct{}, 16),
		convert: func(context.Context) error { return nil }}
	m.must(state.AddUser{ID: "u1", Name: "ana", Password: "phc"})
	m.must(state.RegisterNode{ID: "n1", Name: "node1"})
	m.must(state.AddMedia{ID: "m1", Owner: "u1", Name: "a.mp3", Content: state.Content{Blob: m.keep([]byte("song"))}})
	return m
}

// run starts a worker, which stop ends and waits for; the end of the test does
// so at the latest.
func (m *mesh) run() (stop func()) {
	_, stop = m.start()
	return stop
}

// start is run for who wants to look at the worker.
func (m *mesh) start() (w *Worker, stop func()) {
	w = New(Config{Node: "n1", State: m.state, Proposer: m, Blobs: m, Intake: m, FFmpeg: m, Metrics: m, Scratch: filepath.Join(m.t.TempDir(), "tasks"), Now: time.Now,
		Describe: func(b blobs.Blob, _ media.Info) state.Content { return state.Content{Blob: b} }, Recall: recall, Slots: 2, Logger: slog.New(slog.DiscardHandler)})
	ctx, cancel := context.WithCancel(m.t.Context())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			m.t.Errorf("run: %v, want %v", err, context.Canceled)
		}
	})
	m.t.Cleanup(stop)
	return w, stop
}

// assign queues a job and gives its task to the node.
func (m *mesh) assign(id string) {
	m.t.Helper()
	m.must(state.AddJob{ID: state.JobID(id), Owner: "u1", Media: "m1", Format: "flac", Tasks: []state.NewTask{{ID: state.TaskID(id), Kind: state.Convert}}})
	m.must(state.AssignTasks{Assignments: []state.Assignment{{Task: state.TaskID(id), Node: "n1"}}})
}

// leave makes the nodes that have these blobs go for some time; without any, those of all.
func (m *mesh) leave(during time.Duration, refs ...blobs.Ref) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(refs) == 0 {
		refs = slices.Collect(maps.Keys(m.kept))
	}
	for _, ref := range refs {
		m.away[ref] = time.Now().Add(during)
	}
}

// until waits for a state of the job.
func (m *mesh) until(id string, want state.JobState) state.Job {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), 10*time.Second)
	defer cancel()
	for {
		v := m.state.View()
		j, _ := v.Job(state.JobID(id))
		if j.State == want {
			return j
		}
		select {
		case <-v.Changed():
		case <-ctx.Done():
			m.t.Fatalf("job %s is %s, not %s", id, j.State, want)
		}
	}
}

func (m *mesh) must(cmd state.Command) {
	m.t.Helper()
	if _, err := m.apply(cmd); err != nil {
		m.t.Fatalf("%T: %v", cmd, err)
	}
}

func (m *mesh) apply(cmd state.Command) (state.Result, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	entry, err := state.Encode(state.RequestOf(cmd), cmd)
	if err != nil {
		return state.Result{}, err
	}
	return m.state.Apply(m.state.Index()+1, entry)
}

func (m *mesh) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	m.mu.Lock()
	without := m.leaderless > 0
	if without {
		m.leaderless--
	}
	m.mu.Unlock()
	if without {
		return state.Result{}, state.ErrNoLeader
	}
	done, err := m.apply(cmd)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.unheard > 0 {
		m.unheard--
		return state.Result{}, &state.Error{Kind: state.NoLeader, Unsure: true}
	}
	return done, err
}

func (m *mesh) View() *state.View { return m.state.View() }

func (m *mesh) ServedPath(blobs.Ref) (string, bool) { return "", false }

func (m *mesh) Chunks(_ context.Context, b blobs.Blob) ([]blobs.Ref, error) {
	return make([]blobs.Ref, blobs.ChunkCount(b.Size)+1), nil
}

// LinkChunk fails, as on a disk without hard links.
func (m *mesh) LinkChunk(context.Context, blobs.Ref, blobs.Ref, string) error {
	return errors.ErrUnsupported
}

func (m *mesh) Sound(context.Context, encode.Task, plan.SoundPiece, func(ffmpeg.Progress)) (encode.Report, error) {
	return encode.Report{}, errors.ErrUnsupported
}

func (m *mesh) Reserve(int64) (func(), error) { return func() {}, nil }

// keep makes bytes a blob of the mesh.
func (m *mesh) keep(data []byte) blobs.Blob {
	m.mu.Lock()
	defer m.mu.Unlock()
	ref := blobs.RefOf(data)
	m.kept[ref] = data
	return blobs.Blob{Ref: ref, Size: int64(len(data)), SHA256: ref}
}

func (m *mesh) Open(_ context.Context, ref blobs.Ref) (blobs.Reader, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Now().Before(m.away[ref]) {
		return nil, fmt.Errorf("%w: no answer", blobs.ErrUnavailable)
	}
	data, there := m.kept[ref]
	if !there {
		return nil, blobs.ErrNotFound
	}
	return memory{bytes.NewReader(data)}, nil
}

// memory is a blob in memory.
type memory struct{ *bytes.Reader }

func (memory) Close() error { return nil }

func recall(state.Content) media.Info {
	return media.Info{Container: media.FLAC, Kind: media.Audio, Duration: 1,
		Streams: []media.Stream{{Type: "audio", Codec: "flac", Channels: 2, SampleRate: 44100, Duration: 1}}}
}

// finish writes and checks a complete output.
func (m *mesh) finish(p encode.Task, data []byte) (encode.Report, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.misshapen > 0 {
		m.misshapen--
		return encode.Report{}, ffmpeg.ErrBadOutput
	}
	return encode.Report{Output: recall(state.Content{})}, os.WriteFile(p.Output, data, 0o600)
}

func (m *mesh) ReadBurnText(_ context.Context, p encode.Task) ([]byte, error) {
	return os.ReadFile(p.Input)
}

func (m *mesh) Segment(ctx context.Context, p encode.Task, _ media.Index, s media.Segment, _ func(ffmpeg.Progress)) (encode.Report, error) {
	if m.encode != nil {
		if err := m.encode(p); err != nil {
			return encode.Report{}, err
		}
	}
	return encode.Report{Result: ffmpeg.Result{CPU: time.Second}}, os.WriteFile(p.Output, fmt.Appendf(nil, "[%d-%d]", s.From, s.To), 0o600)
}

func (m *mesh) Audio(_ context.Context, p encode.Task, _ func(ffmpeg.Progress)) (encode.Report, error) {
	return encode.Report{}, os.WriteFile(p.Output, []byte("sound"), 0o600)
}

func (m *mesh) Assemble(_ context.Context, p encode.Task, _ media.Index, j encode.Join, _ func(ffmpeg.Progress)) (encode.Report, error) {
	if m.mismatch {
		return encode.Report{}, &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "a picture is missing"}
	}
	var all []byte
	for _, path := range append(j.Parts, j.Rest) {
		data, err := os.ReadFile(path)
		if err != nil {
			return encode.Report{}, err
		}
		all = append(all, data...)
	}
	if len(j.Segments) != len(j.Parts) {
		return encode.Report{}, fmt.Errorf("%d segments in %d files", len(j.Segments), len(j.Parts))
	}
	return m.finish(p, all)
}

func (m *mesh) Convert(ctx context.Context, p encode.Task, tell func(ffmpeg.Progress)) (encode.Report, error) {
	tell(ffmpeg.Progress{Bytes: m.writes})
	m.mu.Lock()
	m.attempts++
	convert := m.convert
	m.mu.Unlock()
	m.started <- struct{}{}
	if err := convert(ctx); err != nil {
		return encode.Report{}, err
	}
	return m.finish(p, []byte("converted"))
}

func (m *mesh) Write(_ context.Context, id string, r io.Reader, _ int64) (blobs.Blob, error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return blobs.Blob{}, err
	}
	blob := m.keep(data)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stored[id] = string(data)
	return blob, nil
}

func (m *mesh) Forget(id string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.stored, id)
	return nil
}

func (m *mesh) Discard(_ context.Context, id string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, there := m.stored[id]; !there {
		return fmt.Errorf("nothing was stored as %s", id)
	}
	delete(m.stored, id)
	m.discarded++
	return nil
}

func (m *mesh) Ended(bool, time.Duration, int64, int64) {}

func (m *mesh) Redone() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.redone++
}

func TestTaskIsRunAndReported(t *testing.T) {
	m := newMesh(t)
	m.run()
	m.assign("j1")
	if j, want := m.until("j1", state.Done), "a_converted.flac"; j.OutputName != want {
		t.Errorf("job: %+v, want OutputName %q", j, want)
	}
	if m.attempts != 1 {
		t.Errorf("%d attempts, want 1", m.attempts)
	}
}

func TestTaskStopsWhenItsOutputHasNoSpace(t *testing.T) {
	m := newMesh(t)
	m.must(state.RegisterNode{ID: "n1", Name: "node1", Level: state.Level})
	m.must(state.RaiseLevel{To: state.Level})
	m.must(state.SetLimits{User: "u1", Limits: state.Limits{Bytes: state.AtMost(100)}})
	m.writes, m.convert = 101, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
	m.run()
	m.assign("j1")
	if j, want := m.until("j1", state.Failed), "your 100 bytes are left"; !strings.Contains(j.Error, want) {
		t.Errorf("it failed for %q, want %q in it", j.Error, want)
	}
}

func TestReportWaitsForALeader(t *testing.T) {
	m := newMesh(t)
	m.leaderless = 2
	m.run()
	m.assign("j1")
	m.until("j1", state.Done)
	if m.attempts != 1 {
		t.Errorf("converted %d times, want 1", m.attempts)
	}
}

// TestReportThatWasCommittedWithoutAnAnswer has the answer to a report lost: the item in the
// library names the output by then.
func TestReportThatWasCommittedWithoutAnAnswer(t *testing.T) {
	m := newMesh(t)
	m.unheard = 1
	w, stop := m.start()
	m.assign("j1")
	m.until("j1", state.Done)
	for w.Busy() > 0 {
		select {
		case <-time.After(10 * time.Millisecond):
		case <-t.Context().Done():
			t.Fatal("the worker does not end")
		}
	}
	stop()
	if m.discarded != 0 || len(m.stored) != 0 || m.attempts != 1 {
		t.Errorf("discarded %d outputs, still held: %d, converted %d times, want m.discarded 0 and no stored and m.attempts 1",
			m.discarded, len(m.stored), m.attempts)
	}
}

func TestTaskThatIsTakenAwayIsStopped(t *testing.T) {
	m := newMesh(t)
	stopped := make(chan struct{})
	m.convert = func(ctx context.Context) error {
		<-ctx.Done()
		close(stopped)
		return ctx.Err()
	}
	m.run()
	m.assign("j1")
	<-m.started
	m.must(state.CancelJob{ID: "j1", Owner: "u1"})
	<-stopped
	if j, _ := m.state.View().Job("j1"); j.State != state.Canceled {
		t.Errorf("job: %+v, want State %q", j, state.Canceled)
	}
}

func TestTaskResultThatIsLateIsDropped(t *testing.T) {
	m := newMesh(t)
	release := make(chan struct{})
	m.convert = func(context.Context) error { <-release; return nil }
	stop := m.run()
	m.assign("j1")
	<-m.started
	m.must(state.CancelJob{ID: "j1", Owner: "u1"})
	close(release)
	stop()
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.stored) != 0 {
		t.Errorf("still stored: %v, want none", m.stored)
	}
}

func TestTaskIsReleasedByANodeWithoutFFmpeg(t *testing.T) {
	m := newMesh(t)
	w := New(Config{Node: "n1", State: m.state, Proposer: m, Blobs: m, Intake: m, Metrics: m, Recall: recall, Scratch: filepath.Join(t.TempDir(), "tasks"), Now: time.Now, Logger: slog.New(slog.DiscardHandler)})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- w.Run(ctx) }()
	m.assign("j1")
	for {
		v := m.state.View()
		if k, _ := v.Task("j1"); k.State == state.Waiting {
			if len(k.Tries) != 1 || k.Tries[0].Reason != "the node has no FFmpeg" {
				t.Errorf("task: %+v, want 1 Tries and Tries[0].Reason \"the node has no FFmpeg\"", k)
			}
			break
		}
		<-v.Changed()
	}
	cancel()
	<-done
}

func TestTaskWithANewerOptionIsLeftToANewerNode(t *testing.T) {
	m := newMesh(t)
	m.run()
	m.must(state.AddJob{ID: "j1", Owner: "u1", Media: "m1", Format: "flac", Options: []byte(`{"polish":2}`), Tasks: []state.NewTask{{ID: "j1", Kind: state.Convert}}})
	m.must(state.AssignTasks{Assignments: []state.Assignment{{Task: "j1", Node: "n1"}}})
	for {
		v := m.state.View()
		if k, _ := v.Task("j1"); len(k.Tries) > 0 {
			if k.State != state.Waiting || !strings.Contains(k.Tries[0].Reason, "too old") {
				t.Errorf("task: %+v, want State %q and \"too old\" in Tries[0].Reason", k, state.Waiting)
			}
			return
		}
		<-v.Changed()
	}
}

func TestFailures(t *testing.T) {
	for _, row := range []struct {
		name string
		err  error
		want state.JobState
		text string
	}{
		{"the input is at fault", &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "the file is damaged", Log: "secret path"}, state.Failed, "the file is damaged"},
		{"this node is at fault", errors.New("/data/scratch: input/output error"), state.Running, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			m := newMesh(t)
			m.convert = func(context.Context) error { return row.err }
			m.run()
			m.assign("j1")
			<-m.started
			for {
				v := m.state.View()
				if k, _ := v.Task("j1"); k.State != state.Assigned {
					break
				}
				<-v.Changed()
			}
			j := m.until("j1", row.want)
			if j.Error != row.text {
				t.Errorf("the user is told %q, want %q", j.Error, row.text)
			}
			k, _ := m.state.View().Task("j1")
			if row.want == state.Running && (k.State != state.Waiting || len(k.Tries) != 1) {
				t.Errorf("task: %+v", k)
			}
		})
	}
}

func (m *mesh) Sample(context.Context, encode.Task, plan.Sample, func(ffmpeg.Progress)) (encode.Report, error) {
	return encode.Report{}, errNoFFmpeg
}

func (m *mesh) SampleAudio(context.Context, encode.Task, func(ffmpeg.Progress)) (encode.Report, error) {
	return encode.Report{}, errNoFFmpeg
}

func (m *mesh) ProveSegment(context.Context, encode.Task, media.Index, media.Segment, func(ffmpeg.Progress)) (proof.Segment, ffmpeg.Result, error) {
	return proof.Segment{}, ffmpeg.Result{}, errors.ErrUnsupported
}

func (m *mesh) Prove(context.Context, ffmpeg.Params, proof.Claim, func(ffmpeg.Progress)) (proof.Evidence, error) {
	return proof.Evidence{}, errors.ErrUnsupported
}
