package ffmpeg_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestFaultOfTheNodeDoesNotBlameTheFile(t *testing.T) {
	suite.Slow(t)
	film := ffmpegtest.Make(t, "a.mkv", ffmpegtest.FilmArgs...)
	last := `for file; do :; done; `
	for _, row := range []struct {
		name   string
		script string
		want   error // nil: the file is taken
	}{
		{"an ffprobe that the system kills once is started again", `$once && kill -KILL $$; exec $real "$@"`, nil},
		{"an ffprobe that crashes once is started again", `$once && kill -SEGV $$; exec $real "$@"`, nil},
		{"a machine that kills every ffprobe is busy", `kill -KILL $$`, ffmpeg.ErrBusy},
		{"a service that is being stopped is busy", `kill -TERM $$`, ffmpeg.ErrBusy},
		{"an ffprobe whose libraries find no memory says nothing of the file", `echo "ffprobe: error while loading shared libraries: libx.so: failed to map segment from shared object" >&2; exit 127`, ffmpeg.ErrBusy},
		{"a file that may not be opened is not damaged", last + `echo "$file: Permission denied" >&2; exit 1`, ffmpeg.ErrBusy},
		{"a file that finds too many others open is not damaged", last + `echo "$file: Too many open files in system" >&2; exit 1`, ffmpeg.ErrBusy},
		{"a file over which every ffprobe crashes is refused", `kill -SEGV $$`, ffmpeg.ErrNotMedia},
		{"a file that asks for more memory than allowed is refused", last + `echo "$file: Cannot allocate memory" >&2; exit 1`, ffmpeg.ErrNotMedia},
		{"a file that is cut short is refused, though FFmpeg calls that an I/O error",
			last + `echo "$file: Input/output error" >&2; exit 1`, ffmpeg.ErrNotMedia},
		{"a file that takes all the processor time that it may is refused", `kill -XCPU $$`, ffmpeg.ErrRefused},
	} {
		t.Run(row.name, func(t *testing.T) {
			_, err := ffmpegtest.WithProbe(t, row.script).Probe(t.Context(), film)
			if !errors.Is(err, row.want) {
				t.Fatalf("got %v%s, want %v", err, ffmpegtest.Details(err), row.want)
			}
			if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && told.Permanent() != (row.want != ffmpeg.ErrBusy) {
				t.Errorf("%v: permanent is %v", err, told.Permanent())
			}
		})
	}
}

func TestFaultOfAWaitingProbeDoesNotBlameTheFile(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: ffmpegtest.Scripted(t, "", `exec sleep 60`), Limits: ffmpeg.Limits{Probe: 300 * time.Millisecond}})
	if _, err := r.Probe(t.Context(), ffmpegtest.Make(t, "a.mkv", ffmpegtest.FilmArgs...)); !errors.Is(err, ffmpeg.ErrBusy) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrBusy)
	}
}

func TestFaultPostponesAnIndex(t *testing.T) {
	suite.Slow(t)
	path := ffmpegtest.Make(t, "a.mkv", ffmpegtest.FilmArgs...)
	info := ffmpegtest.Probe(t, ffmpegtest.Runner(t), path)
	if x, err := ffmpegtest.WithProbe(t, `kill -KILL $$`).Index(t.Context(), path, info); !errors.Is(err, ffmpeg.ErrBusy) {
		t.Errorf("got %+v, %v, want %v", x, err, ffmpeg.ErrBusy)
	}
	if x, err := ffmpegtest.WithProbe(t, `$once && kill -KILL $$; exec $real "$@"`).Index(t.Context(), path, info); err != nil ||
		x.Unfit != "" || len(x.Pictures) != 50 {
		t.Errorf("after one kill: %d pictures, unfit %q, %v, want x.Unfit empty and 50 Pictures", len(x.Pictures), x.Unfit, err)
	}
	if x, err := ffmpegtest.WithProbe(t, `kill -SEGV $$`).Index(t.Context(), path, info); err != nil || x.Unfit == "" {
		t.Errorf("a film over which ffprobe crashes: %+v, %v, want Unfit not empty", x, err)
	}
}

func TestFaultOfAKilledFFmpegGuessesNoDuration(t *testing.T) {
	r := ffmpegtest.WithFFmpeg(t, `kill -KILL $$`)
	live := ffmpegtest.Make(t, "live.mkv", ffmpegtest.With(ffmpegtest.FilmArgs, "-live", "1")...)
	if info, err := r.Probe(t.Context(), live); !errors.Is(err, ffmpeg.ErrBusy) {
		t.Errorf("got %v s, %v, want %v", info.Duration, err, ffmpeg.ErrBusy)
	}
}

func TestAnFFmpegThatIsKilledWhileTheNodeStartsIsAskedAgain(t *testing.T) {
	suite.Slow(t)
	want, err := ffmpegtest.Tools()
	if err != nil {
		t.Fatal(err)
	}
	for name, when := range map[string]string{"while it tells its encoders": `*-encoders*`, "while it tells which words it knows": `*lavfi*`} {
		t.Run(name, func(t *testing.T) {
			mark := filepath.Join(t.TempDir(), "mark")
			script := mediatest.Write(t, "ffmpeg", fmt.Appendf(nil,
				"#!/bin/sh\ncase \"$*\" in %s) [ -e %s ] || { : >%[2]s; kill -KILL $$; };; esac\nexec %s \"$@\"\n", when, mark, want.FFmpeg))
			if err := os.Chmod(script, 0o700); err != nil {
				t.Fatal(err)
			}
			got, err := ffmpeg.Locate(t.Context(), script, "")
			if err != nil || len(got.Encoders) != len(want.Encoders) || got.Dialect() != want.Dialect() {
				t.Errorf("%d encoders, %+v, %v; want %d, %+v", len(got.Encoders), got.Dialect(), err, len(want.Encoders), want.Dialect())
			}
			if _, err := os.Stat(mark); err != nil {
				t.Errorf("nothing was killed: %v", err)
			}
		})
	}
}

func TestFaultOfAnUnreadableOutputDoesNotBlameTheInput(t *testing.T) {
	r := ffmpegtest.Runner(t)
	out := mediatest.Write(t, "out", mediatest.Read(t, ffmpegtest.Make(t, "a.mp4", ffmpegtest.FilmArgs...))[:5000])
	_, err := r.ProbeOutput(t.Context(), ffmpeg.Params{Output: out})
	if told := (*ffmpeg.Error)(nil); !errors.As(err, &told) || told.Kind != ffmpeg.BadOutput || told.Permanent() {
		t.Errorf("got %v", err)
	}
}
