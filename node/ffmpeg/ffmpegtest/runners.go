package ffmpegtest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/media/mediatest"
)

// Installed returns [Tools], or fails the test.
func Installed(t testing.TB) ffmpeg.Tools {
	t.Helper()
	tools, err := Tools()
	if err != nil {
		t.Fatalf("this test needs FFmpeg: %v", err)
	}
	return tools
}

// New returns a runner. It uses [Tools] unless cfg has others.
func New(t testing.TB, cfg ffmpeg.Config) *ffmpeg.Runner {
	t.Helper()
	if cfg.Tools == nil {
		cfg.Tools = new(Installed(t))
	}
	r, err := ffmpeg.New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// IsOld reports whether this machine's FFmpeg is older than 5.1.
func IsOld(t testing.TB) bool { return !Runner(t).ConcatTakesOptions() }

// Script returns the path of a program with that text.
func Script(t testing.TB, name, text string) string {
	t.Helper()
	path := mediatest.Write(t, name, []byte(text))
	if err := os.Chmod(path, 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// errScript turns the sandbox off, because scripts start programs and make files.
var errScript = errors.New("it is a script")

// Scripted returns [Tools] with a bash script for ffmpeg and an sh script for ffprobe. An empty one keeps the
// program. In a script, $real is the program that it replaces. In that of ffprobe, $once is true the first time.
func Scripted(t testing.TB, forFFmpeg, forFFprobe string) *ffmpeg.Tools {
	t.Helper()
	tools := Installed(t)
	tools.Free = errScript
	if forFFmpeg != "" {
		tools.FFmpeg = Script(t, "ffmpeg", fmt.Sprintf("#!/bin/bash\nreal='%s'\n%s\n", tools.FFmpeg, forFFmpeg))
	}
	if forFFprobe != "" {

		const script = "#!/bin/sh\nreal='%s'\nmark=%s\nonce=false\n[ -e $mark ] || { once=true; : >$mark; }\n%s\n"
		tools.FFprobe = Script(t, "ffprobe", fmt.Sprintf(script, tools.FFprobe, filepath.Join(t.TempDir(), "mark"), forFFprobe))
	}
	return &tools
}

// WithFFmpeg returns a runner whose ffmpeg is [Scripted].
func WithFFmpeg(t testing.TB, script string) *ffmpeg.Runner {
	return New(t, ffmpeg.Config{Tools: Scripted(t, script, "")})
}

// WithProbe returns a runner whose ffprobe is [Scripted].
func WithProbe(t testing.TB, script string) *ffmpeg.Runner {
	return New(t, ffmpeg.Config{Tools: Scripted(t, "", script)})
}

// WithFault returns a runner whose ffmpeg replaces a text in its arguments.
func WithFault(t testing.TB, text, with string) *ffmpeg.Runner {
	return WithFFmpeg(t, fmt.Sprintf("with='%s'\nexec \"$real\" \"${@/%s/$with}\"", with, text))
}
