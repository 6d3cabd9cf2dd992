package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// A filmRig sends a film with the bit rate of a Blu-ray over a slow line, in simulated time. It counts what each node
// sends, and can act in any phase of the conversion.
type filmRig struct {
	*transcodeRig
	size     int64
	fast     bool         // the line is not slow, since time is real
	gone     atomic.Int64 // bytes of the upload that have left the command
	goneThen atomic.Int64 // when the first segment started
	sent     [12]atomic.Int64

	mu    sync.Mutex // guards the fields below
	phase string     // a kind of task, "upload", "download", or "downloading" after its first bytes
	act   func(node int)
	acted chan struct{} // nil until act is called
}

const filmSeconds = 24

// These flags make a new mesh split even a tiny picture. Each segment costs two starts of FFmpeg.
var (
	splitFilm   = []string{"--preset", "slower", "--crf", "24"}
	splitFinely = []string{"--preset", "veryslow", "--crf", "24"} // into twice as many segments
)

func withFilmRig(t *testing.T, nodes int, test func(*testing.T, *filmRig), changes ...func(int, *node.Config)) {
	f, tools := &filmRig{}, ffmpegtest.FastSegments(t, "ultrafast", "")
	watched := func(i int, cfg *node.Config) {
		cfg.FFmpeg, cfg.Logger, cfg.Sockets = tools, slog.New(taskWatcher{rig: f, node: i}), countingSockets{cfg.Sockets, &f.sent[i]}
		// Simulated time stands still while FFmpeg runs, so that must not wait for the upload. A weak receiver leaves the
		// audio until afterwards.
		if i < 2 {
			cfg.Slots = 1 + 2*i
		}
	}
	withTranscodeRig(t, nodes, func(t *testing.T, r *transcodeRig) {
		f.transcodeRig = r
		r.network = slowLine{f, r.network}
		test(t, f)
	}, append([]func(int, *node.Config){watched}, changes...)...)
}

var largeFilm = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "film-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "made.mkv")
	if err := testmedia.BluRay.Scaled(160).Write(context.Background(), path, filmSeconds); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

// writeFilm writes a.mkv, or another container that is copied from it.
func (f *filmRig) writeFilm(name string, options ...string) {
	f.t.Helper()
	film, err := largeFilm()
	if err != nil {
		f.t.Fatal(err)
	}
	made := filepath.Join(f.t.TempDir(), "made.mkv")
	lays(f.t, made, film)
	args := slices.Concat([]string{"-i", made, "-map", "0", "-map", "-0:a:0", "-c", "copy"}, options, []string{f.at(name)})
	if out, err := ffmpegtest.Command(f.t, args...).CombinedOutput(); err != nil {
		f.t.Fatalf("%v: %s", err, out)
	}
	info, err := os.Stat(f.at(name))
	if err != nil {
		f.t.Fatal(err)
	}
	f.size = info.Size()
}

// during calls act once, with the node that is at work, when a phase has begun. Nothing else begins meanwhile.
func (f *filmRig) during(phase string, act func(node int)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.phase, f.act = phase, act
}

func (f *filmRig) reached(ctx context.Context, phase string, node int) {
	f.mu.Lock()
	if f.phase == phase {
		f.phase, f.acted = "", make(chan struct{})
		go func() { f.act(node); close(f.acted) }()
	}
	acted := f.acted
	f.mu.Unlock()
	if acted == nil {
		return
	}
	select {
	case <-acted:
	case <-ctx.Done(): // killing a node waits for its tasks
	}
}

// wantRightFilm compares a result with a.mkv, and wants nothing else to be left.
func (f *filmRig) wantRightFilm(source, result string) {
	f.t.Helper()
	f.wantSameFilm(source, result)
	f.wantNothingBut(source, result)
}

func (f *filmRig) wantSameFilm(source, result string) {
	f.t.Helper()
	if f.mu.Lock(); f.phase != "" {
		f.t.Errorf("the phase %s never began", f.phase)
	}
	f.mu.Unlock()
	want := f.frameTimes(source)
	if err := testmedia.SameTimes(f.frameTimes(result), want); err != nil {
		f.t.Error(err)
	}
	scores := f.ffmpegOutput(source, "-lavfi [0:v]settb=1,setpts=N[a];[1:v]settb=1,setpts=N[b];[a][b]ssim=- -an -sn -f null", "-i", f.at(result))
	if good := bytes.Count(scores, []byte("All:0.9")); good != len(want) {
		f.t.Errorf("got %d frames that look like the source, want %d", good, len(want))
	}
	for track := range 2 {
		samples := func(file string) int { return len(f.ffmpegOutput(file, fmt.Sprint("-ac 1 -f u8 -map 0:a:", track))) }
		if extra := samples(result) - samples(source); extra < 0 || extra > 2048 {
			f.t.Errorf("track %d: got %d more samples than the source has, want at most an encoder's padding", track, extra)
		}
	}
}

// frameTimes returns when the frames of a film are shown, in seconds.
func (f *filmRig) frameTimes(file string) (times []float64) {
	args := strings.Fields("-v error -select_streams v -show_entries packet=pts_time -of default=nw=1:nk=1")
	out, err := exec.CommandContext(f.t.Context(), "ffprobe", append(args, f.at(file))...).Output()
	for _, text := range strings.Fields(string(out)) {
		at, _ := strconv.ParseFloat(text, 64)
		times = append(times, at)
	}
	if slices.Sort(times); err != nil || len(times) < 23*filmSeconds {
		f.t.Fatalf("%s: got %d frames, %v, want the whole film", file, len(times), err)
	}
	return times
}

func (f *filmRig) wantNothingBut(names ...string) {
	f.t.Helper()
	entries, _ := os.ReadDir(f.dir)
	if !slices.EqualFunc(entries, names, func(e os.DirEntry, name string) bool { return e.Name() == name }) {
		f.t.Errorf("got the files %v, want %v", entries, names)
	}
	f.wantEmptyMesh()
	time.Sleep(4 * time.Minute) // simulated
	for i := range f.mesh.Len() {
		nd := f.mesh.Node(i)
		for _, pattern := range []string{"blobs/chunks/*/*", "scratch/tasks/*", "scratch/probes/*", "uploads/*.part"} {
			if left, _ := filepath.Glob(filepath.Join(nd.Data(), pattern)); nd.Node != nil && len(left) > 0 {
				f.t.Errorf("%s still has %d files such as %s", nd.Name(), len(left), left[0])
			}
		}
	}
}

func (f *filmRig) wantEarlyStart(job api.Job) {
	f.t.Helper()
	if share := float64(f.goneThen.Load()) / float64(f.size); share == 0 || share > 0.5 || f.jobs() != 1 {
		f.t.Errorf("got the first segment after %.0f %% of the upload, and %d jobs, want less than half, and one", 100*share, f.jobs())
	}
	f.wantEncodedOnce(job)
}

type slowLine struct {
	rig  *filmRig
	next http.RoundTripper
}

func (l slowLine) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.Method == http.MethodPatch {
		req.Body = slowBody{req.Body, l.rig}
	}
	if req.Method == http.MethodGet && strings.HasPrefix(req.URL.Path, "/temp-files/") {
		l.rig.reached(context.Background(), "download", 0)
		res, err := l.next.RoundTrip(req)
		if err == nil {
			res.Body = downloadBody{res.Body, l.rig}
		}
		return res, err
	}
	return l.next.RoundTrip(req)
}

type downloadBody struct {
	io.ReadCloser
	rig *filmRig
}

func (b downloadBody) Read(p []byte) (int, error) {
	defer b.rig.reached(context.Background(), "downloading", 0)
	return b.ReadCloser.Read(p)
}

type slowBody struct {
	io.ReadCloser
	rig *filmRig
}

func (b slowBody) Read(p []byte) (int, error) {
	const perSecond = 3_000_000
	n, err := b.ReadCloser.Read(p)
	if !b.rig.fast {
		time.Sleep(time.Duration(n) * time.Second / perSecond) // simulated
	}
	if b.rig.gone.Add(int64(n)) > b.rig.size*2/3 {
		b.rig.reached(context.Background(), "upload", 0)
	}
	return n, err
}

// A taskWatcher is the log of a node.
type taskWatcher struct {
	rig  *filmRig
	node int
	kind string
}

func (taskWatcher) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }
func (w taskWatcher) WithGroup(string) slog.Handler                  { return w }

func (w taskWatcher) WithAttrs(attrs []slog.Attr) slog.Handler {
	if i := slices.IndexFunc(attrs, func(a slog.Attr) bool { return a.Key == "kind" }); i >= 0 {
		w.kind = attrs[i].Value.String()
	}
	return w
}

func (w taskWatcher) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == "task started" {
		if w.kind == "segment" {
			w.rig.goneThen.CompareAndSwap(0, w.rig.gone.Load())
		}
		w.rig.reached(ctx, w.kind, w.node)
	}
	return nil
}

type countingSockets struct {
	transport.Sockets
	sent *atomic.Int64
}

func (s countingSockets) Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := s.Sockets.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	return countingConn{c, s.sent}, nil
}

func (s countingSockets) Listen(addr string) (net.Listener, error) {
	l, err := s.Sockets.Listen(addr)
	if err != nil {
		return nil, err
	}
	return countingListener{l, s.sent}, nil
}

type countingListener struct {
	net.Listener
	sent *atomic.Int64
}

func (l countingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return countingConn{c, l.sent}, nil
}

type countingConn struct {
	net.Conn
	sent *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.sent.Add(int64(n))
	return n, err
}

func tasksOf(job api.Job, kind string) []api.Task {
	return slices.DeleteFunc(slices.Clone(job.Tasks), func(k api.Task) bool { return k.Kind != kind })
}

// fastAAC makes the nodes use the fast coder of FFmpeg for AAC, which needs a third of the time.
func fastAAC(t *testing.T) func(int, *node.Config) {
	const script = `#!/bin/bash
[[ $* != *"-c:a:0 aac "* ]] || set -- "${@:1:$#-1}" -aac_coder fast "${!#}"
exec '%s' "$@"`
	tools := ffmpegtest.FastSegments(t, "ultrafast", "")
	tools.FFmpeg = ffmpegtest.Script(t, "ffmpeg", fmt.Sprintf(script, tools.FFmpeg))
	return func(_ int, cfg *node.Config) { cfg.FFmpeg = tools }
}

func TestLargeFilmIsEncodedDuringItsUploadAndSentOnce(t *testing.T) {
	suite.Slow(t)
	for _, nodes := range []int{3, 6, 12} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			suite.LongExcept(t, "6")
			withFilmRig(t, nodes, func(t *testing.T, f *filmRig) {
				f.writeFilm("a.mkv")
				job := f.transcodeJob("a.mkv", "b.mp4", splitFinely...)
				f.wantEarlyStart(job)
				time.Sleep(20 * time.Second) // simulated; repair must not move anything either
				// Besides the film, it sends the extract, which in such a short film is mostly the probed start.
				if sent := float64(f.sent[0].Load()) / float64(f.size); sent > 1.5 || f.gone.Load() != f.size {
					t.Errorf("the first node sent %.2f times the film, and the command %d bytes, want at most 1.5, and %d", sent, f.gone.Load(), f.size)
				}
				if len(tasksOf(job, "audio_piece")) < 2 {
					t.Errorf("got the tasks %+v, want one for each audio track", job.Tasks)
				}
				for _, k := range slices.Concat(tasksOf(job, "extract"), tasksOf(job, "assembly")) {
					if k.Node != "node1" {
						t.Errorf("got the %s on %s, want it on the node that has its bytes", k.Kind, k.Node)
					}
				}
				f.wantRightFilm("a.mkv", "b.mp4")
			}, fastAAC(t))
		})
	}
}

// FFmpeg waits for the upload here, which would stop a simulated clock. So this test does not run beside the others.
func TestLargeFilmHasItsAudioEncodedDuringItsUpload(t *testing.T) {
	suite.Long(t)
	for _, event := range []string{"nothing", "the command stops", "the receiver dies"} {
		t.Run(event, func(t *testing.T) {
			f, tools := &filmRig{fast: true}, ffmpegtest.FastSegments(t, "ultrafast", "")
			f.transcodeRig = newTranscodeRig(t, 3, func(_ int, cfg *node.Config) { cfg.FFmpeg, cfg.Slots = tools, 1 })
			f.network = slowLine{f, f.network}
			f.writeFilm("a.mkv")
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			f.during("upload", func(int) {
				f.awaitAudioProgress()
				switch event {
				case "the command stops":
					interrupt()
				case "the receiver dies":
					f.mesh.Node(0).Kill()
				}
			})
			if event == "the command stops" {
				f.env.ctx = ctx
				f.fails(exit.Interrupted, "To resume", append([]string{"transcode", f.at("a.mkv"), f.at("b.mp4")}, splitFilm...)...)
				f.env.ctx = t.Context()
			}
			job := f.transcodeJob("a.mkv", "b.mp4", splitFilm...)
			for _, k := range tasksOf(job, "audio_piece") {
				if followed := k.Node == "node1" && k.Attempt == 1; followed == (event == "the receiver dies") {
					t.Errorf("got %+v, want it on the receiver unless that dies", k)
				}
			}
			f.wantSameFilm("a.mkv", "b.mp4")
			for i := range f.mesh.Len() {
				nd := f.mesh.Node(i)
				if again := nd.Logged("without its pieces"); len(again) > 0 {
					t.Errorf("got %q, want the pieces to be used", again)
				}
				nodetest.Eventually(t, "the extract is deleted", func() error {
					if left, _ := filepath.Glob(filepath.Join(nd.Data(), "scratch/tasks/*")); nd.Node != nil && len(left) > 0 {
						return fmt.Errorf("%s is left", left[0])
					}
					return nil
				})
			}
		})
	}
}

// awaitAudioProgress waits until FFmpeg has encoded some audio.
func (f *filmRig) awaitAudioProgress() {
	client := &api.Client{Base: f.mesh.Node(0).URL(), Token: strings.TrimSpace(f.ok("tokens", "add", "watch", "--scope", "read"))}
	nodetest.Eventually(f.t, "audio is encoded", func() error {
		all, err := client.Jobs(f.t.Context(), "", 1)
		if len(all) == 0 {
			return fmt.Errorf("no job: %v", err)
		}
		job, err := client.Job(f.t.Context(), all[0].ID)
		if !slices.ContainsFunc(tasksOf(job, "audio_piece"), func(k api.Task) bool { return k.Progress > 0 }) {
			return fmt.Errorf("got %+v, %v", job.Tasks, err)
		}
		return nil
	})
}

func TestLargeFilmBeginsEarlyInOtherShapes(t *testing.T) {
	suite.Long(t)
	for name, row := range map[string]struct{ file, options string }{
		"index at the end":   {"a.mp4", "-sn"},
		"index at the start": {"a.mp4", "-sn -movflags +faststart"},
		"cues at the start":  {"a.mkv", "-reserve_index_space 100000"},
	} {
		t.Run(name, func(t *testing.T) {
			withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
				f.writeFilm(row.file, strings.Fields(row.options)...)
				f.wantEarlyStart(f.transcodeJob(row.file, "b.mkv", splitFilm...))
				f.wantRightFilm(row.file, "b.mkv")
			})
		})
	}
}

func TestLargeFilmWaitsForItsUploadIfItMust(t *testing.T) {
	suite.Long(t)
	const gap = `-bsf:v setts=pts=PTS+if(between(PTS\,15080\,15300)\,12\,0)` // the cues do not show that some frames are late
	for name, row := range map[string]struct {
		options, flags string
		jobs           int
	}{"uneven frames": {gap, "", 2}, "no cues": {"-live 1", "", 1}, "crop": {"", "--crop auto", 1}} {
		t.Run(name, func(t *testing.T) {
			withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
				f.writeFilm("a.mkv", strings.Fields(row.options)...)
				job := f.transcodeJob("a.mkv", "b.mkv", append(strings.Fields(row.flags), splitFilm...)...)
				if f.jobs() != row.jobs || job.Redone != "" || row.jobs == 1 && job.Segments < 3 {
					t.Errorf("got %d jobs, the last %+v, want %d", f.jobs(), job, row.jobs)
				}
				f.wantRightFilm("a.mkv", "b.mkv")
			})
		})
	}
}

var filmPhases = []string{"extract", "segment", "upload", "audio_piece", "audio", "assembly", "download"}

// resultOf returns the cheapest result whose conversion has that phase.
func resultOf(phase string) string {
	if phase == "audio_piece" {
		return "b.mp4"
	}
	return "b.mkv"
}

func TestLargeFilmOutlivesItsNodeInEachPhase(t *testing.T) {
	suite.Slow(t)
	for _, phase := range filmPhases {
		for _, victim := range []string{"receiver", "assembler"} {
			t.Run(victim+" "+phase, func(t *testing.T) {
				suite.LongExcept(t, "receiver_upload")
				killed := slices.Index([]string{"receiver", "assembler"}, victim)
				withFilmRig(t, 3, func(t *testing.T, f *filmRig) {
					f.writeFilm("a.mkv")
					f.during(phase, func(working int) {
						if victim == "assembler" && phase == "assembly" {
							killed = working
						} else if victim == "assembler" && phase == "download" {
							killed = 1 + min(1, len(f.mesh.Node(2).Logged("task finished", "assembly")))
						}
						f.mesh.Node(killed).Kill()
					})
					job := f.transcodeJob("a.mkv", resultOf(phase), splitFilm...)
					if job.Redone != "" || f.jobs() != 1 || f.gone.Load() > 3*f.size/2 {
						t.Errorf("got %d jobs, %q, and %d bytes sent of %d, want no work repeated", f.jobs(), job.Redone, f.gone.Load(), f.size)
					}
					f.wantRightFilm("a.mkv", resultOf(phase))
				}, func(i int, cfg *node.Config) {
					if i == 0 && victim == "assembler" { // otherwise the receiver assembles
						cfg.Slots = -1
					}
				})
			})
		}
	}
}

func TestLargeFilmIsJoinedAgainIfItsNodeDiesInTheMiddleOfTheDownload(t *testing.T) {
	suite.Slow(t)
	withFilmRig(t, 3, func(t *testing.T, f *filmRig) {
		f.writeFilm("a.mkv", "-map", "0:a:0", "-strict", "-2") // TrueHD makes the result large
		f.during("downloading", func(int) { f.mesh.Node(0).Kill() })
		job := f.transcodeJob("a.mkv", "b.mkv", splitFilm...)
		if joined := tasksOf(job, "assembly"); job.OutputSize <= 8<<20 || len(joined) != 1 || joined[0].Attempt != 2 {
			t.Errorf("got %d bytes from %+v, want several chunks that were joined twice", job.OutputSize, joined)
		}
		f.wantRightFilm("a.mkv", "b.mkv")
	})
}

func TestLargeFilmHoldsUpNoOtherDuringItsUpload(t *testing.T) {
	suite.Long(t)
	withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
		f.writeFilm("a.mkv")
		other := newShell(t)
		other.env = f.env
		other.env.HTTP = &http.Client{Transport: f.network.(slowLine).next}
		done := make(chan int)
		f.during("extract", func(int) {
			go func() {
				_, _, code := other.run("", append([]string{"transcode", f.at("a.mkv"), filepath.Join(t.TempDir(), "c.mkv")}, splitFinely...)...)
				if f.gone.Load() >= f.size {
					t.Error("got the other film only after this upload, want it sooner")
				}
				done <- code
			}()
		})
		f.transcodeJob("a.mkv", "b.mkv", splitFinely...)
		if code := <-done; code != 0 {
			t.Errorf("the other film: got the exit code %d, want 0", code)
		}
	}, func(_ int, cfg *node.Config) { cfg.Slots = 1 })
}

func TestLargeFilmResumesAfterEachPhase(t *testing.T) {
	suite.Slow(t)
	for _, phase := range filmPhases {
		t.Run(phase, func(t *testing.T) {
			suite.LongExcept(t, "upload")
			withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
				f.writeFilm("a.mkv")
				ctx, interrupt := context.WithCancel(t.Context())
				f.during(phase, func(int) { interrupt() })
				f.env.ctx = ctx
				f.fails(exit.Interrupted, "To resume", append([]string{"transcode", f.at("a.mkv"), f.at(resultOf(phase))}, splitFilm...)...)
				f.env.ctx = t.Context()
				time.Sleep(5 * time.Minute) // simulated
				if busy := f.mesh.Node(0).Busy() + f.mesh.Node(1).Busy(); busy > 0 {
					t.Errorf("got %d tasks that keep their slots without the command, want none", busy)
				}
				job := f.transcodeJob("a.mkv", resultOf(phase), splitFilm...)
				repeated := slices.ContainsFunc(tasksOf(job, "segment"), func(k api.Task) bool { return k.Attempt > 1 })
				if repeated || f.jobs() != 1 || f.gone.Load() > f.size+9<<20 {
					t.Errorf("got %d jobs, %d bytes sent of %d, and %+v, want no work repeated", f.jobs(), f.gone.Load(), f.size, job.Tasks)
				}
				f.wantRightFilm("a.mkv", resultOf(phase))
			})
		})
	}
}

func TestLargeFilmThatChangesDuringItsUploadFails(t *testing.T) {
	suite.Slow(t)
	for name, share := range map[string]float64{"start": 0.1, "middle": 0.8, "end": 0.99, "shortened": 0} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "middle")
			withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
				f.writeFilm("a.mkv")
				f.during("upload", func(int) {
					file, err := os.OpenFile(f.at("a.mkv"), os.O_WRONLY, 0)
					if err == nil && share == 0 {
						err = file.Truncate(f.size * 3 / 4)
					} else if err == nil {
						_, err = file.WriteAt([]byte("changed"), int64(share*float64(f.size)))
					}
					if file.Close(); err != nil {
						t.Error(err)
					}
				})
				f.fails(exit.Failed, "changed during the conversion", append([]string{"transcode", f.at("a.mkv"), f.at("b.mkv")}, splitFilm...)...)
				f.wantNothingBut("a.mkv")
			})
		})
	}
}

func TestLargeFilmThatChangesKeepsNoSegmentsOfAFailedJob(t *testing.T) {
	suite.Long(t)
	tools := ffmpegtest.FastSegments(t, "ultrafast", `[[ $* != *"-ss "* ]] || { echo "No space left on device" >&2; exit 1; }`)
	withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
		r.writeScene("a.mkv", filmSeconds)
		other := *r.shell
		other.env.HTTP = &http.Client{Transport: r.network}
		r.before("GET /jobs/", func() {
			poll.Until(t, "the job fails with a finished segment", func() error {
				if out := other.ok("jobs", "--json"); !strings.Contains(out, `"status":"failed"`) || !strings.Contains(out, `"segments_done":1`) {
					return errors.New(out)
				}
				return nil
			})
			lays(t, r.at("a.mkv"), []byte("changed"))
		})
		r.fails(exit.Failed, "changed during the conversion", append([]string{"transcode", r.at("a.mkv"), r.at("b.mkv")}, splitFinely...)...)
		r.wantEmptyMesh()
	}, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
}

func TestLargeFilmThatANodeServesIsNotSent(t *testing.T) {
	suite.Long(t)
	for _, dies := range []bool{false, true} {
		t.Run(fmt.Sprint("its node dies: ", dies), func(t *testing.T) {
			withFilmRig(t, 3, func(t *testing.T, f *filmRig) {
				f.writeFilm("a.mkv")
				served := t.TempDir()
				old := time.Now().Add(-time.Hour)
				if err := os.Link(f.at("a.mkv"), filepath.Join(served, "a.mkv")); err != nil || os.Chtimes(f.at("a.mkv"), old, old) != nil {
					t.Fatal(err)
				}
				admin := f.mesh.Node(0).Admin()
				f.env.Token = admin.Token
				f.ok("folders", "add", served, "--node", "node3")
				nodetest.Eventually(t, "the film is hashed", func() error {
					if known, err := admin.FindAllInputs(t.Context(), []int64{f.size}); len(known) == 0 {
						return fmt.Errorf("it is not offered: %v", err)
					}
					return nil
				})
				if known, err := admin.FindInputs(t.Context(), []int64{f.size}); len(known) > 0 || err != nil {
					t.Errorf("got %v, %v, want nothing for a client that would not notice if its node died", known, err)
				}
				want := int64(0)
				if dies {
					want = f.size
					f.during("segment", func(int) { f.mesh.Node(2).Kill() })
				}
				job := f.transcodeJob("a.mkv", "b.mkv", splitFilm...)
				if err := testmedia.SameTimes(f.frameTimes("b.mkv"), f.frameTimes("a.mkv")); err != nil || f.gone.Load() != want || job.Segments < 3 {
					t.Errorf("got %v from %d segments, and %d bytes sent, want %d bytes", err, job.Segments, f.gone.Load(), want)
				}
			})
		})
	}
}

func TestLargeFilmIsRefusedAtOnceByASmallDisk(t *testing.T) {
	withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
		lays(t, f.at("a.mkv"), nil)
		if err := os.Truncate(f.at("a.mkv"), 1e12); err != nil {
			t.Fatal("the test needs sparse files:", err)
		}
		if f.fails(exit.Failed, "1.0 TB", "transcode", f.at("a.mkv"), f.at("b.mp4")); f.gone.Load() != 0 {
			t.Errorf("got %d bytes sent, want none", f.gone.Load())
		}
	})
}
