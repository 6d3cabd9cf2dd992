package encode

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// slowFilm takes ffmpeg many seconds to convert with the returned task.
func slowFilm(t *testing.T, r *ffmpeg.Runner) Task {
	t.Helper()
	path := ffmpegtest.Make(t, "slow.mp4", "-f", "lavfi", "-i", "testsrc2=size=640x480:rate=30:duration=20",
		"-c:v", "libx264", "-preset", "ultrafast", "-pix_fmt", "yuv420p")
	return Task{Params: ffmpeg.Params{Input: path, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, path), Threads: 1},
		Request: spectest.To("webm", spec.Options{})}
}

// processesWith counts the running processes that have a word among their
// arguments.
func processesWith(t *testing.T, word string) int {
	t.Helper()
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for _, dir := range dirs {
		line, err := os.ReadFile(filepath.Join(dir, "cmdline"))
		if err == nil && bytes.Contains(line, []byte(word)) {
			count++
		}
	}
	return count
}

func mustBeGone(t *testing.T, path string) {
	t.Helper()
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a half-made output stays: %v, want %v", err, fs.ErrNotExist)
	}
}

// TestCancelKillsWithinASecondAndLeavesNothing runs in simulated time, which stands still while FFmpeg
// runs: if the kill waited for any timer, FFmpeg would first convert the whole film.
func TestCancelKillsWithinASecondAndLeavesNothing(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	p := slowFilm(t, r)
	synctest.Test(t, func(t *testing.T) { cancelKills(t, r, p) })
}

func cancelKills(t *testing.T, r *ffmpeg.Runner, p Task) {
	ctx, cancel := context.WithCancel(t.Context())
	var at time.Time
	report, err := New(r).Convert(ctx, p, func(ffmpeg.Progress) {
		if at.IsZero() {
			if n := processesWith(t, p.Output); n != 1 {
				t.Errorf("%d processes while it runs, want 1", n)
			}
			at = time.Now()
			cancel()
		}
	})
	if took := time.Since(at); at.IsZero() || took > time.Second || report.OutTime > p.Info.Duration/2 {
		t.Errorf("it ended %v after cancel, with %.1f s converted; want at once", took, report.OutTime)
	}
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
	if n := processesWith(t, p.Output); n != 0 {
		t.Errorf("%d processes stay, want 0", n)
	}
	mustBeGone(t, p.Output)
	if _, err := New(r).Convert(ctx, p, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("with a dead context: got %v, want %v", err, context.Canceled)
	}
}

func TestRunConfinesTheChild(t *testing.T) {
	suite.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("there is no /proc")
	}
	p, tools := slowFilm(t, ffmpegtest.Runner(t)), ffmpegtest.Installed(t)
	tools.KeepPriority = false
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: &tools})
	t.Setenv("FOO_SECRET", "canary")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	seen := false
	_, err := New(r).Convert(ctx, p, func(ffmpeg.Progress) {
		if seen {
			return
		}
		seen = true
		defer cancel()
		dirs, _ := filepath.Glob("/proc/[0-9]*")
		for _, dir := range dirs {
			line, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
			if bytes.Contains(line, []byte(p.Output)) {
				checkConfined(t, dir)
				return
			}
		}
		t.Error("no child")
	})
	if !seen || !errors.Is(err, context.Canceled) {
		t.Errorf("seen %v, got %v", seen, err)
	}
}

func checkConfined(t *testing.T, dir string) {
	t.Helper()
	env := string(mediatest.Read(t, filepath.Join(dir, "environ")))
	names := regexp.MustCompile(`([A-Z_]+)=[^\x00]*\x00(?:glibc[^\x00]*\x00)*`).ReplaceAllString(env, "$1 ") // glibc puts zeros into the list that it reads
	if strings.Contains(env, "canary") || strings.ReplaceAll(names, "GLIBC_TUNABLES ", "") != "PATH HOME LC_ALL SVT_LOG " {
		t.Errorf("environment %q", env)
	}
	limits := string(mediatest.Read(t, filepath.Join(dir, "limits")))
	for _, want := range []string{"Max address space         2147483648", "Max open files            64",
		"Max core file size        0", "Max cpu time              86400"} {
		if !strings.Contains(limits, want) {
			t.Errorf("no %q in\n%s", want, limits)
		}
	}
	if first, want := strings.TrimSpace(string(mediatest.Read(t, filepath.Join(dir, "oom_score_adj")))), "1000"; first != want {
		t.Errorf("where memory runs out, the kernel may kill the node before it: %s, want %q", first, want)
	}
	fields := statFields(t, dir)
	if pid := filepath.Base(dir); fields[2] != pid {
		t.Errorf("process %s is in group %s", pid, fields[2])
	}
	if fields[16] != "12" { // that of ffmpeg.Film
		t.Errorf("niceness %s", fields[16])
	}
	if session := statFields(t, "/proc/self")[3]; fields[3] != session {
		t.Errorf("it is in session %s and not in %s of its node: Linux may share out the processors by sessions, whatever their niceness", fields[3], session)
	}
	if target, _ := os.Readlink(filepath.Join(dir, "fd", "0")); target != "/dev/null" {
		t.Errorf("stdin is %s, want \"/dev/null\"", target)
	}
}

// statFields returns the status of a process in /proc, from the third field on.
func statFields(t *testing.T, dir string) []string {
	stat := string(mediatest.Read(t, filepath.Join(dir, "stat")))
	return strings.Fields(stat[strings.LastIndex(stat, ")")+2:])
}

// The test program runs itself as a node that is killed while it converts.
func TestRunEndsTheChildWithItsNode(t *testing.T) {
	suite.Slow(t)
	if in := os.Getenv("MALLA_TEST_NODE_INPUT"); in != "" {
		r := ffmpegtest.Runner(t)
		p := Task{Params: ffmpeg.Params{Input: in, Output: os.Getenv("MALLA_TEST_NODE_OUTPUT"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
			Request: spectest.To("webm", spec.Options{})}
		_, err := New(r).Convert(t.Context(), p, func(ffmpeg.Progress) { os.Stdout.WriteString("converting\n") })
		t.Fatalf("it ended by itself: %v", err)
	}
	p := slowFilm(t, ffmpegtest.Runner(t))
	node := exec.Command(os.Args[0], "-test.run=^TestRunEndsTheChildWithItsNode$")
	node.Env = append(os.Environ(), "MALLA_TEST_NODE_INPUT="+p.Input, "MALLA_TEST_NODE_OUTPUT="+p.Output)
	out, err := node.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if n := processesWith(t, p.Output); n != 1 {
		t.Errorf("%d processes while it runs, want 1", n)
	}
	if err := node.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = node.Wait() // killed
	for deadline := time.Now().Add(5 * time.Second); processesWith(t, p.Output) > 0; {
		if time.Now().After(deadline) {
			t.Fatal("ffmpeg goes on without its node")
		}
		<-time.After(10 * time.Millisecond)
	}
}

func TestManyChildrenAtOnceLive(t *testing.T) {
	suite.Slow(t)
	// Children are killed when the thread that started them ends, so here
	// many threads come and go.
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Song(t)
	info := ffmpegtest.Probe(t, r, in)
	var all sync.WaitGroup
	for i := range 12 {
		all.Go(func() {
			p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), strconv.Itoa(i)), Info: info, Threads: 1},
				Request: spectest.To("wav", spec.Options{})}
			if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
				t.Errorf("%v%s", err, ffmpegtest.Details(err))
			}
		})
	}
	all.Wait()
}

func TestProgressRisesToOne(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	path := ffmpegtest.Make(t, "a.mp4", "-f", "lavfi", "-i", "testsrc2=size=240x180:rate=25:duration=6",
		"-c:v", "libx264", "-preset", "ultrafast", "-pix_fmt", "yuv420p")
	p := Task{Params: ffmpeg.Params{Input: path, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, path), Threads: 1},
		Request: spectest.To("webm", spec.Options{})}
	var all []ffmpeg.Progress
	report, err := New(r).Convert(t.Context(), p, func(p ffmpeg.Progress) { all = append(all, p) })
	if err != nil {
		t.Fatal(err)
	}
	between := 0
	for i, now := range all {
		if i > 0 && now.Fraction < all[i-1].Fraction {
			t.Errorf("falls from %v to %v", all[i-1].Fraction, now.Fraction)
		}
		if now.Fraction > 0.01 && now.Fraction < 0.99 {
			between++
		}
	}
	last := all[len(all)-1]
	if last.Fraction != 1 || last.Frame != 150 || last.Bytes == 0 || between == 0 {
		t.Errorf("%d reports, %d between, last %+v", len(all), between, last)
	}
	if report.Frames != 150 || !mediatest.Near(report.OutTime, 6, 0.1) || report.Bytes != last.Bytes ||
		report.CPU <= 0 || report.PeakRSS < 1<<20 || report.Wall <= 0 || report.Log != "" {
		t.Errorf("report %+v", report)
	}
}

func TestRunKillsAStalledConversion(t *testing.T) {
	r := ffmpegtest.New(t, ffmpeg.Config{Limits: ffmpeg.Limits{Stall: 300 * time.Millisecond}})
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := exec.Command(suite.Tool(t, "mkfifo"), fifo).Run(); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(fifo, os.O_RDWR, 0) // so that opening it never blocks
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	p := Task{Params: ffmpeg.Params{Input: fifo, Output: filepath.Join(t.TempDir(), "out"), Info: plantest.Song}, Request: spectest.To("wav", spec.Options{})}
	begin := time.Now()
	_, err = New(r).Convert(t.Context(), p, nil)
	if !errors.Is(err, ffmpeg.ErrStalled) {
		t.Errorf("got %v%s, want %v", err, ffmpegtest.Details(err), ffmpeg.ErrStalled)
	}
	if took := time.Since(begin); took > 30*time.Second {
		t.Errorf("took %v, want at most %v", took, 30*time.Second)
	}
	mustBeGone(t, p.Output)
}

func TestBoundsAreErrorsNotShortFiles(t *testing.T) {
	suite.Slow(t)
	film := slowFilm(t, ffmpegtest.Runner(t))
	film.Request = spectest.To("avi", film.Request.Options)
	rows := []struct {
		name   string
		limits ffmpeg.Limits
		change func(*Task)
		want   error
	}{
		{"wall clock", ffmpeg.Limits{Wall: 200 * time.Millisecond}, func(p *Task) { p.Request = spectest.To("webm", p.Request.Options) }, ffmpeg.ErrTimeLimit},
		{"size", ffmpeg.Limits{}, func(p *Task) { p.MaxBytes = 100_000 }, ffmpeg.ErrTooLarge},
		{"duration", ffmpeg.Limits{}, func(p *Task) { p.MaxSeconds = 1 }, ffmpeg.ErrTooLarge},
		{"memory", ffmpeg.Limits{Memory: 300 << 20}, func(p *Task) { // the frames alone need more, however small the program is
			p.Input = ffmpegtest.Make(t, "4k.mp4", "-f", "lavfi", "-i", "color=size=3840x2160:rate=30:duration=0.5", "-preset", "ultrafast")
			p.Info, p.Request = ffmpegtest.Probe(t, ffmpegtest.Runner(t), p.Input), spectest.To("mp4", spec.Options{Copy: spec.CopyNever})
		}, ffmpeg.ErrMemory},
		{"memory for the program itself", ffmpeg.Limits{Memory: 100 << 20},
			func(p *Task) { p.Request = spectest.To("mp4", p.Request.Options) }, ffmpeg.ErrMemory},
		{"processor time", ffmpeg.Limits{Wall: time.Second}, func(p *Task) { p.Request = spectest.To("webm", p.Request.Options) }, ffmpeg.ErrTimeLimit},
		{"stall", ffmpeg.Limits{Stall: time.Hour}, func(*Task) {}, nil},
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			r, p := ffmpegtest.New(t, ffmpeg.Config{Limits: row.limits}), film
			p.Output = filepath.Join(t.TempDir(), "out")
			row.change(&p)
			_, err := New(r).Convert(t.Context(), p, nil)
			if row.want == nil && err == nil {
				return
			}
			if !errors.Is(err, row.want) {
				t.Fatalf("got %v, want %v%s", err, row.want, ffmpegtest.Details(err))
			}
			mustBeGone(t, p.Output)
		})
	}
}

func TestConvertTellsWhatIsWrongWithTheFile(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	good := ffmpegtest.Film(t)
	info := ffmpegtest.Probe(t, r, good)
	data := mediatest.Read(t, good)
	noise := bytes.Clone(data)
	for i := len(noise) / 10; i < len(noise); i++ {
		noise[i] = byte(i * 7919 >> 3)
	}
	rows := []struct {
		name   string
		data   []byte
		format string
		want   error
	}{
		{"text instead of a film", bytes.Repeat([]byte("hello\n"), 1000), "mp4", ffmpeg.ErrDamaged},
		{"noise instead of frames", noise, "avi", ffmpeg.ErrDamaged},
		{"nothing", nil, "mp3", ffmpeg.ErrDamaged},
	}
	for _, row := range rows {
		p := Task{Params: ffmpeg.Params{Input: mediatest.Write(t, "in", row.data), Output: filepath.Join(t.TempDir(), "out"), Info: info},
			Request: spectest.To(row.format, spec.Options{})}
		report, err := New(r).Convert(t.Context(), p, nil)
		var e *ffmpeg.Error
		if !errors.Is(err, row.want) || !errors.As(err, &e) || !e.Permanent() {
			t.Errorf("%s: got %v%s", row.name, err, ffmpegtest.Details(err))
			continue
		}
		if strings.Contains(e.Log+e.Msg+report.Log, filepath.Dir(p.Input)) || e.Log == "" {
			t.Errorf("%s: log %q", row.name, e.Log)
		}
		mustBeGone(t, p.Output)
	}
}

func TestRunConvertsATruncatedFileAndSaysSo(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	data := mediatest.Read(t, ffmpegtest.Film(t))
	in := mediatest.Write(t, "in", data[:len(data)*2/3]) // its index is in front
	info := ffmpegtest.Probe(t, r, in)
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, Threads: 1}, Request: spectest.To("mkv", spec.Options{})}
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	out := ffmpegtest.Probe(t, r, p.Output)
	if out.Duration > 1.6 || out.Duration < 0.5 || report.Log == "" {
		t.Fatalf("duration %v, log %q, want out.Duration from 0.5 to 1.6 and report.Log not empty", out.Duration, report.Log)
	}
	info.Duration *= 10 // so that what is missing is more than the slack
	for i := range info.Streams {
		info.Streams[i].Duration *= 10
	}
	err = check.Output(plan.New(spectest.To("mkv", spec.Options{}), info), out)
	if !errors.Is(err, ffmpeg.ErrShort) || !strings.Contains(err.Error(), "damaged or incomplete") {
		t.Errorf("got %v, want %v and \"damaged or incomplete\" in it", err, ffmpeg.ErrShort)
	}
}
