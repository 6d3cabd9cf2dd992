package ffmpeg

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// errScript lets a script of a test out of the jail: it kills itself, and makes files.
var errScript = errors.New("a script of a test")

// withProbe is a runner whose ffprobe is a shell script of the test. In it, $real is the
// ffprobe of this machine, and $once is true the first time.
func withProbe(t *testing.T, script string) *Runner {
	t.Helper()
	r := newRunner(t, Limits{})
	r.tools.FFprobe = writeFile(t, "ffprobe", fmt.Appendf(nil, "#!/bin/sh\nreal=%s\nmark=%s\nonce=false\n[ -e $mark ] || { once=true; : >$mark; }\n%s\n",
		r.tools.FFprobe, filepath.Join(t.TempDir(), "mark"), script))
	if err := os.Chmod(r.tools.FFprobe, 0o700); err != nil {
		t.Fatal(err)
	}
	r.tools.Free = errScript
	return r
}

func TestFaultOfTheNodeDoesNotBlameTheFile(t *testing.T) {
	suite.Slow(t)
	film := makeMedia(t, "a.mkv", filmArgs...)
	last := `for file; do :; done; `
	for _, row := range []struct {
		name   string
		script string
		want   error // nil: the file is taken
	}{
		{"an ffprobe that the system kills once is started again", `$once && kill -KILL $$; exec $real "$@"`, nil},
		{"an ffprobe that crashes once is started again", `$once && kill -SEGV $$; exec $real "$@"`, nil},
		{"a machine that kills every ffprobe is busy", `kill -KILL $$`, ErrBusy},
		{"a service that is being stopped is busy", `kill -TERM $$`, ErrBusy},
		{"an ffprobe whose libraries find no memory says nothing of the file", `echo "ffprobe: error while loading shared libraries: libx.so: failed to map segment from shared object" >&2; exit 127`, ErrBusy},
		{"a file that may not be opened is not damaged", last + `echo "$file: Permission denied" >&2; exit 1`, ErrBusy},
		{"a file that finds too many others open is not damaged", last + `echo "$file: Too many open files in system" >&2; exit 1`, ErrBusy},
		{"a file over which every ffprobe crashes is refused", `kill -SEGV $$`, ErrNotMedia},
		{"a file that asks for more memory than allowed is refused", last + `echo "$file: Cannot allocate memory" >&2; exit 1`, ErrNotMedia},
		{"a file that is cut short is refused, though FFmpeg calls that an I/O error", last + `echo "$file: Input/output error" >&2; exit 1`, ErrNotMedia},
		{"a file that takes all the processor time that it may is refused", `kill -XCPU $$`, ErrRefused},
	} {
		t.Run(row.name, func(t *testing.T) {
			_, err := withProbe(t, row.script).Probe(t.Context(), film)
			if !errors.Is(err, row.want) {
				t.Fatalf("got %v%s, want %v", err, details(err), row.want)
			}
			if told := (*Error)(nil); errors.As(err, &told) && told.Permanent() != (row.want != ErrBusy) {
				t.Errorf("%v: permanent is %v", err, told.Permanent())
			}
		})
	}
}

func TestFaultOfAWaitingProbeDoesNotBlameTheFile(t *testing.T) {
	r := withProbe(t, `exec sleep 60`)
	r.limits.Probe = 300 * time.Millisecond
	if _, err := r.Probe(t.Context(), makeMedia(t, "a.mkv", filmArgs...)); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v, want %v", err, ErrBusy)
	}
}

func TestFaultPostponesAnIndex(t *testing.T) {
	path := makeMedia(t, "a.mkv", filmArgs...)
	info := probe(t, newRunner(t, Limits{}), path)
	if x, err := withProbe(t, `kill -KILL $$`).Index(t.Context(), path, info); !errors.Is(err, ErrBusy) {
		t.Errorf("got %+v, %v, want %v", x, err, ErrBusy)
	}
	if x, err := withProbe(t, `$once && kill -KILL $$; exec $real "$@"`).Index(t.Context(), path, info); err != nil || x.Unfit != "" || len(x.Pictures) != 50 {
		t.Errorf("after one kill: %d pictures, unfit %q, %v, want x.Unfit empty and 50 Pictures", len(x.Pictures), x.Unfit, err)
	}
	if x, err := withProbe(t, `kill -SEGV $$`).Index(t.Context(), path, info); err != nil || x.Unfit == "" {
		t.Errorf("a film over which ffprobe crashes: %+v, %v, want Unfit not empty", x, err)
	}
}

func TestFaultOfAKilledFFmpegGuessesNoDuration(t *testing.T) {
	r := newRunner(t, Limits{})
	r.tools.Free = errScript
	live := makeMedia(t, "live.mkv", with(filmArgs, "-live", "1")...)
	r.tools.FFmpeg = withProbe(t, `kill -KILL $$`).tools.FFprobe
	if info, err := r.Probe(t.Context(), live); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v s, %v, want %v", info.Duration, err, ErrBusy)
	}
}

func TestFaultBlamesAFileThatExhaustsMemory(t *testing.T) {
	killed := outcome{state: "signal: killed"}
	if !killed.nodeAtFault(t.Context(), "/x") {
		t.Error("a small ffprobe that was killed is to blame")
	}
	killed.greedy = true
	if killed.nodeAtFault(t.Context(), "/x") {
		t.Error("a huge ffprobe that was killed twice is not to blame")
	}
	if err := unreadable(media.MOV, "/x", killed); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "memory") {
		t.Errorf("got %v, want %v and \"memory\" in it", err, ErrRefused)
	}
}

func TestFaultOfTheDiskIsNotTheEndOfTheFile(t *testing.T) {
	if err := readThrough(t.Context(), io.MultiReader(strings.NewReader("film"), iotest.ErrReader(syscall.EIO))); !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want %v", err, syscall.EIO)
	}
	if err := readThrough(t.Context(), strings.NewReader("film")); err != nil {
		t.Error(err)
	}
}

func TestFaultDuringACheckDoesNotEncodeAgain(t *testing.T) {
	path := makeMedia(t, "a.mkv", filmArgs...)
	r := newRunner(t, Limits{})
	info := probe(t, r, path)
	x := index(t, r, path, info)
	p := Params{Output: path, Info: info, To: to("mkv", Options{})}
	for script, want := range map[string]error{`kill -KILL $$`: ErrBusy, `exit 1`: ErrMismatch, `kill -SEGV $$`: ErrMismatch} {
		if err := withProbe(t, script).verify(t.Context(), p, p.To, x, Join{Segments: everyKey(x)}); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", script, err, want)
		}
	}
}

func TestSubtitlesDoNotEndWhereTheSystemKilledFFmpeg(t *testing.T) {
	suite.Slow(t)
	srt := writeFile(t, "a.srt", []byte("1\n00:00:01,000 --> 00:00:02,000\nOne\n\n2\n00:00:03,000 --> 00:00:04,000\nTwo\n\n"))
	film := makeMedia(t, "a.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x48:rate=10:duration=5", "-i", srt, "-map", "0", "-map", "1", "-c:v", "mpeg4", "-c:s", "copy")
	r := newRunner(t, Limits{})
	v := InputFile{Dir: filepath.Dir(film), Files: []string{filepath.Base(film)}, Info: probe(t, r, film)}
	real := r.tools.FFmpeg
	r.tools.Free = errScript
	for end, want := range map[string]error{"kill -KILL $$": ErrMemory, "kill -TERM $$": ErrBusy, "echo 'Invalid data found' >&2; exit 1": nil} {
		r.tools.FFmpeg = withProbe(t, real+` "$@"; `+end).tools.FFprobe // some texts are there by then
		if got, err := r.Captions(t.Context(), v); !errors.Is(err, want) || err == nil && len(got[1]) != 2 {
			t.Errorf("%s: %v, %v", end, got, err)
		}
	}
}

func TestFaultOfAnUnreadableOutputDoesNotBlameTheInput(t *testing.T) {
	r := newRunner(t, Limits{})
	out := writeFile(t, "out", readFile(t, makeMedia(t, "a.mp4", filmArgs...))[:5000])
	_, err := r.Describe(t.Context(), Params{Output: out}, Report{})
	if told := (*Error)(nil); !errors.As(err, &told) || told.Kind != BadOutput || told.Permanent() {
		t.Errorf("got %v", err)
	}
}

func TestAnFFmpegThatIsKilledWhileTheNodeStartsIsAskedAgain(t *testing.T) {
	suite.Slow(t)
	want, err := installed()
	if err != nil {
		t.Fatal(err)
	}
	for name, when := range map[string]string{"while it tells its encoders": `*-encoders*`, "while it tells which words it knows": `*lavfi*`} {
		t.Run(name, func(t *testing.T) {
			mark := filepath.Join(t.TempDir(), "mark")
			script := writeFile(t, "ffmpeg", fmt.Appendf(nil, "#!/bin/sh\ncase \"$*\" in %s) [ -e %s ] || { : >%[2]s; kill -KILL $$; };; esac\nexec %s \"$@\"\n", when, mark, want.FFmpeg))
			if err := os.Chmod(script, 0o700); err != nil {
				t.Fatal(err)
			}
			got, err := Locate(t.Context(), script, "")
			if err != nil || len(got.Encoders) != len(want.Encoders) || got.dialect != want.dialect {
				t.Errorf("%d encoders, %+v, %v; want %d, %+v", len(got.Encoders), got.dialect, err, len(want.Encoders), want.dialect)
			}
			if _, err := os.Stat(mark); err != nil {
				t.Errorf("nothing was killed: %v", err)
			}
		})
	}
}
