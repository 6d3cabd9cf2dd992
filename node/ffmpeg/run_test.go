package ffmpeg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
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

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// slowFilm takes ffmpeg many seconds to convert with the returned Params.
func slowFilm(t *testing.T, r *Runner) Params {
	t.Helper()
	path := makeMedia(t, "slow.mp4", "-f", "lavfi", "-i", "testsrc2=size=640x480:rate=30:duration=20", "-c:v", "libx264", "-preset", "ultrafast", "-pix_fmt", "yuv420p")
	return Params{Input: path, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, path), To: to("webm", Options{}), Threads: 1}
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
	r := newRunner(t, Limits{})
	p := slowFilm(t, r)
	synctest.Test(t, func(t *testing.T) { cancelKills(t, r, p) })
}

func cancelKills(t *testing.T, r *Runner, p Params) {
	ctx, cancel := context.WithCancel(t.Context())
	var at time.Time
	report, err := r.Convert(ctx, p, func(Progress) {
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
	if _, err := r.Convert(ctx, p, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("with a dead context: got %v, want %v", err, context.Canceled)
	}
}

func TestRunConfinesTheChild(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("there is no /proc")
	}
	r := newRunner(t, Limits{})
	p := slowFilm(t, r)
	r.encoding.keepPriority = false
	t.Setenv("FOO_SECRET", "canary")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	seen := false
	_, err := r.Convert(ctx, p, func(Progress) {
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
	env := string(readFile(t, filepath.Join(dir, "environ")))
	names := regexp.MustCompile(`([A-Z_]+)=[^\x00]*\x00(?:glibc[^\x00]*\x00)*`).ReplaceAllString(env, "$1 ") // glibc puts zeros into the list that it reads
	if strings.Contains(env, "canary") || strings.NewReplacer("LD_PRELOAD ", "", "GLIBC_TUNABLES ", "").Replace(names) != "PATH HOME LC_ALL SVT_LOG " {
		t.Errorf("environment %q", env)
	}
	limits := string(readFile(t, filepath.Join(dir, "limits")))
	for _, want := range []string{"Max address space         2147483648", "Max open files            64", "Max core file size        0", "Max cpu time              86400"} {
		if !strings.Contains(limits, want) {
			t.Errorf("no %q in\n%s", want, limits)
		}
	}
	if first, want := strings.TrimSpace(string(readFile(t, filepath.Join(dir, "oom_score_adj")))), "1000"; first != want {
		t.Errorf("where memory runs out, the kernel may kill the node before it: %s, want %q", first, want)
	}
	fields := statFields(t, dir)
	if pid := filepath.Base(dir); fields[2] != pid {
		t.Errorf("process %s is in group %s", pid, fields[2])
	}
	if fields[16] != strconv.Itoa(Film.niceness()) {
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
	stat := string(readFile(t, filepath.Join(dir, "stat")))
	return strings.Fields(stat[strings.LastIndex(stat, ")")+2:])
}

// The test program runs itself as a node that is killed while it converts.
func TestRunEndsTheChildWithItsNode(t *testing.T) {
	suite.Slow(t)
	if in := os.Getenv("MALLA_TEST_NODE_INPUT"); in != "" {
		r := newRunner(t, Limits{})
		p := Params{Input: in, Output: os.Getenv("MALLA_TEST_NODE_OUTPUT"), Info: probe(t, r, in), To: to("webm", Options{}), Threads: 1}
		_, err := r.Convert(t.Context(), p, func(Progress) { os.Stdout.WriteString("converting\n") })
		t.Fatalf("it ended by itself: %v", err)
	}
	p := slowFilm(t, newRunner(t, Limits{}))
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
	r := newRunner(t, Limits{})
	in := song(t)
	info := probe(t, r, in)
	var all sync.WaitGroup
	for i := range 12 {
		all.Go(func() {
			p := Params{Input: in, Output: filepath.Join(t.TempDir(), strconv.Itoa(i)), Info: info, To: to("wav", Options{}), Threads: 1}
			if _, err := r.Convert(t.Context(), p, nil); err != nil {
				t.Errorf("%v%s", err, details(err))
			}
		})
	}
	all.Wait()
}

func TestProgressRisesToOne(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	path := makeMedia(t, "a.mp4", "-f", "lavfi", "-i", "testsrc2=size=240x180:rate=25:duration=6", "-c:v", "libx264", "-preset", "ultrafast", "-pix_fmt", "yuv420p")
	p := Params{Input: path, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, path), To: to("webm", Options{}), Threads: 1}
	var all []Progress
	report, err := r.Convert(t.Context(), p, func(p Progress) { all = append(all, p) })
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
	if report.Frames != 150 || !near(report.OutTime, 6, 0.1) || report.Bytes != last.Bytes || report.CPU <= 0 || report.PeakRSS < 1<<20 || report.Wall <= 0 || report.Log != "" {
		t.Errorf("report %+v", report)
	}
}

func TestRunKillsAStalledConversion(t *testing.T) {
	r := newRunner(t, Limits{Stall: 300 * time.Millisecond})
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := exec.Command(suite.Tool(t, "mkfifo"), fifo).Run(); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(fifo, os.O_RDWR, 0) // so that opening it never blocks
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	p := Params{Input: fifo, Output: filepath.Join(t.TempDir(), "out"), Info: songInfo, To: to("wav", Options{})}
	begin := time.Now()
	_, err = r.Convert(t.Context(), p, nil)
	if !errors.Is(err, ErrStalled) {
		t.Errorf("got %v%s, want %v", err, details(err), ErrStalled)
	}
	if took := time.Since(begin); took > 30*time.Second {
		t.Errorf("took %v, want at most %v", took, 30*time.Second)
	}
	mustBeGone(t, p.Output)
}

func TestStallIsNoticedWithinASecondOfItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const works, limit = time.Hour, 2 * time.Minute
		began := time.Now()
		ctx, stop := context.WithCancelCause(t.Context())
		watch(ctx, limit, func() int64 { return int64(min(time.Since(began), works)) }, func() int64 { return 0 }, stop)
		if took := time.Since(began) - works; took < limit || took > limit+time.Second || !errors.Is(context.Cause(ctx), errStall) {
			t.Errorf("got %v after %v without progress, want a stall after %v", context.Cause(ctx), took, limit)
		}
	})
}

func TestBoundsAreErrorsNotShortFiles(t *testing.T) {
	suite.Slow(t)
	film := slowFilm(t, newRunner(t, Limits{}))
	film.To = to("avi", film.To.options)
	rows := []struct {
		name   string
		limits Limits
		change func(*Params)
		want   error
	}{
		{"wall clock", Limits{Wall: 200 * time.Millisecond}, func(p *Params) { p.To = to("webm", p.To.options) }, ErrTimeLimit},
		{"size", Limits{}, func(p *Params) { p.MaxBytes = 100_000 }, ErrTooLarge},
		{"duration", Limits{}, func(p *Params) { p.MaxSeconds = 1 }, ErrTooLarge},
		{"memory", Limits{Memory: 300 << 20}, func(p *Params) { o := p.To.options; o.Copy = copyNever; p.To = to("mp4", o) }, ErrMemory},
		{"memory for the program itself", Limits{Memory: 100 << 20}, func(p *Params) { p.To = to("mp4", p.To.options) }, ErrMemory},
		{"processor time", Limits{Wall: time.Second}, func(p *Params) { p.To = to("webm", p.To.options) }, ErrTimeLimit},
		{"stall", Limits{Stall: time.Hour}, func(*Params) {}, nil},
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			r, p := newRunner(t, row.limits), film
			p.Output = filepath.Join(t.TempDir(), "out")
			row.change(&p)
			_, err := r.Convert(t.Context(), p, nil)
			if row.want == nil && err == nil {
				return
			}
			if !errors.Is(err, row.want) {
				t.Fatalf("got %v, want %v%s", err, row.want, details(err))
			}
			mustBeGone(t, p.Output)
		})
	}
}

func TestConvertTellsWhatIsWrongWithTheFile(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	good := film(t)
	info := probe(t, r, good)
	data := readFile(t, good)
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
		{"text instead of a film", bytes.Repeat([]byte("hello\n"), 1000), "mp4", ErrDamaged},
		{"noise instead of frames", noise, "avi", ErrDamaged},
		{"nothing", nil, "mp3", ErrDamaged},
	}
	for _, row := range rows {
		p := Params{Input: writeFile(t, "in", row.data), Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to(row.format, Options{})}
		report, err := r.Convert(t.Context(), p, nil)
		var e *Error
		if !errors.Is(err, row.want) || !errors.As(err, &e) || !e.Permanent() {
			t.Errorf("%s: got %v%s", row.name, err, details(err))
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
	r := newRunner(t, Limits{})
	data := readFile(t, film(t))
	in := writeFile(t, "in", data[:len(data)*2/3]) // its index is in front
	info := probe(t, r, in)
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to("mkv", Options{}), Threads: 1}
	report, err := r.Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	out := probe(t, r, p.Output)
	if out.Duration > 1.6 || out.Duration < 0.5 || report.Log == "" {
		t.Fatalf("duration %v, log %q, want out.Duration from 0.5 to 1.6 and report.Log not empty", out.Duration, report.Log)
	}
	info.Duration *= 10 // so that what is missing is more than the slack
	for i := range info.Streams {
		info.Streams[i].Duration *= 10
	}
	err = to("mkv", Options{}).CheckOutput(info, out)
	if !errors.Is(err, ErrShort) || !strings.Contains(err.Error(), "damaged or incomplete") {
		t.Errorf("got %v, want %v and \"damaged or incomplete\" in it", err, ErrShort)
	}
}

func TestCheckOutputFindsTheWrongFile(t *testing.T) {
	r := newRunner(t, Limits{})
	in := probe(t, r, film(t))
	tone := probe(t, r, song(t))
	if err := to("mp4", Options{}).CheckOutput(in, in); err != nil {
		t.Errorf("a film as itself: %v", err)
	}
	silent := in
	silent.Streams = in.Streams[:1]
	small := in
	small.Streams = append([]media.Stream{}, in.Streams...)
	small.Streams[0].Width = 100
	long := in
	long.Duration = 20
	for name, row := range map[string]struct {
		out    media.Info
		format string
		o      Options
	}{
		"a song for a film":   {tone, "mp4", Options{}},
		"mp4 for mkv":         {in, "mkv", Options{}},
		"h264 for hevc":       {in, "mp4", Options{VideoCodec: "libx265"}},
		"a silent film":       {silent, "mp4", Options{}},
		"another size":        {small, "mp4", Options{}},
		"ten times too long":  {long, "mp4", Options{}},
		"mp3 for flac":        {tone, "flac", Options{}},
		"a film for a sound":  {in, "m4a", Options{}},
		"nothing for a sound": {media.Info{}, "mp3", Options{}},
	} {
		if err := to(row.format, row.o).CheckOutput(in, row.out); !errors.Is(err, ErrBadOutput) {
			t.Errorf("%s: got %v, want %v", name, err, ErrBadOutput)
		}
	}
}

func TestCheckOutputFindsWhatIsMissing(t *testing.T) {
	film := func(seconds float64, sounds int) media.Info {
		info := media.Info{Container: media.MOV, Kind: media.Video, Duration: seconds, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 640, Height: 360, FPS: 25, Duration: seconds}}}
		for range sounds {
			info.Streams = append(info.Streams, media.Stream{Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Duration: seconds})
		}
		return info
	}
	for _, row := range []struct {
		name string
		out  media.Info
		want error
	}{
		{"all of it", film(100, 2), nil},
		{"all but the last second", film(99, 2), nil},
		{"all but the last two seconds", film(98, 2), ErrShort},
		{"two seconds more", film(102, 2), ErrBadOutput},
		{"one of two sound tracks", film(100, 1), ErrBadOutput},
	} {
		if err := to("mp4", Options{}).CheckOutput(film(100, 2), row.out); !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, err, row.want)
		}
	}
}

func TestStderrIsBounded(t *testing.T) {
	tail := &tailBuffer{limit: 100}
	for i := range 1000 {
		fmt.Fprintf(tail, "line %d\n", i)
	}
	if got := tail.String(); len(got) > 100 || !strings.HasSuffix(got, "line 998\nline 999\n") || cap(tail.buf) > 1000 {
		t.Errorf("%d bytes kept in %d: %q, want length at most 100 and the suffix \"line 998\\nline 999\\n\" and cap(tail.buf) at most 1000",
			len(got), cap(tail.buf), got)
	}
	big := bytes.Repeat([]byte("x"), 1000)
	if n, err := tail.Write(big); n != 1000 || err != nil || len(tail.String()) != 100 {
		t.Errorf("%d %v %d, want 1000 written and 100 kept", n, err, len(tail.String()))
	}
}

func TestOverlongOutputEndsTheChild(t *testing.T) {
	r := newRunner(t, Limits{})
	out := &cappedBuffer{limit: 100}
	_, err := runChild(t.Context(), child{path: r.tools.FFmpeg, args: []string{"-hide_banner", "-encoders"}, stdout: out, limits: childLimits{wall: time.Minute}})
	if !errors.Is(err, errTooMuchOutput) || out.Len() > 100 {
		t.Errorf("%d bytes, %v, want %v and at most 100 bytes", out.Len(), err, errTooMuchOutput)
	}
}

func TestGenerateEveryFormat(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	dir := t.TempDir()
	for _, f := range Formats() {
		if f.Name == "webm" || f.Name == "mkv" || f.Name == "mov" {
			continue // slow, and built like mp4
		}
		path := filepath.Join(dir, "example."+f.Name)
		if err := r.Generate(t.Context(), f.Kind, time.Second, path); err != nil {
			t.Errorf("%s: %v%s", f.Name, err, details(err))
			continue
		}
		info := probe(t, r, path)
		if info.Type != f.Type || !near(info.Duration, 1, 0.1) || info.Tags["title"] != "Malla example" && f.Name != "aac" {
			t.Errorf("%s: %+v", f.Name, info)
		}
	}
	if err := r.Generate(t.Context(), media.Video, time.Second, filepath.Join(dir, "x.mp3")); err == nil {
		t.Error("a film as mp3")
	}
	if err := r.Generate(t.Context(), media.Video, time.Second, filepath.Join(dir, "x.txt")); err == nil {
		t.Error("a film as text")
	}
}

func TestCrashesAreToldApart(t *testing.T) {
	for _, row := range []struct {
		state, stderr string
		kind          Kind
		crash         bool
	}{
		{"signal: segmentation fault", "", Unexpected, true},
		{"signal: aborted", "Error while decoding stream", Unexpected, true},
		{"signal: aborted", "malloc of 99 failed", Memory, true},
		{"signal: illegal instruction", "", Unexpected, true},
		{"signal: killed", "", Memory, true},
		{"signal: file size limit exceeded", "", TooLarge, false},
		{"signal: terminated", "Error while decoding stream", Busy, false},
		{"exit status 1", "in: Permission denied\nInvalid data found", Busy, false},
		{"exit status 255", "", Unexpected, false},
		{"exit status 1", "Invalid data found", Damaged, false},
	} {
		err := failure(outcome{state: row.state, stderr: row.stderr}, "", Progress{}, time.Hour)
		var told *Error
		if !errors.As(err, &told) || told.Kind != row.kind || told.Crash() != row.crash {
			t.Errorf("%s %s: %+v", row.state, row.stderr, err)
		}
	}
}

func TestWhoeverWaitsGoesAheadOfWhoDoesNot(t *testing.T) {
	if (Params{}).Urgency != Film {
		t.Error("what nobody says anything of is not taken for a film")
	}
	last := 20 // behind all others
	for _, u := range []Urgency{Background, Film, Quick, Watched} {
		if n := u.niceness(); n >= last || n < 1 {
			t.Errorf("urgency %d has niceness %d, after %d", u, n, last)
		} else {
			last = n
		}
	}
}
