// Package ffmpegtest gives the tests of other packages this machine's FFmpeg.
package ffmpegtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"malla/node/ffmpeg"
)

// Tools locates FFmpeg once for all tests. It runs at the tests' own priority, because other tests
// that keep the CPUs busy would otherwise starve it.
var Tools = sync.OnceValues(func() (ffmpeg.Tools, error) {
	tools, err := ffmpeg.Locate(context.Background(), "", "")
	tools.KeepPriority = true
	return tools, err
})

// Runner returns a runner with the default limits that uses [Tools].
func Runner(t testing.TB) *ffmpeg.Runner {
	t.Helper()
	tools, err := Tools()
	if err != nil {
		t.Fatalf("this test needs FFmpeg: %v", err)
	}
	r, err := ffmpeg.New(t.Context(), ffmpeg.Config{Tools: &tools})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// FastSegments returns [Tools] that encode segments with a fast preset of x264 and x265, whatever the
// job asks for: a film is only split if malla expects it to take long. The line of bash runs before
// each segment, and may change FFmpeg's arguments.
func FastSegments(t testing.TB, preset, line string) *ffmpeg.Tools {
	t.Helper()
	const script = `#!/bin/bash
if [[ $* == *-video_track_timescale* ]]; then
	%s
	for arg; do
		[[ $before != -preset* ]] || arg=%s
		args+=("$arg") before=$arg
	done
	set -- "${args[@]}"
fi
exec '%s' "$@"`
	tools, err := Tools()
	path := filepath.Join(t.TempDir(), "ffmpeg")
	if err := errors.Join(err, os.WriteFile(path, fmt.Appendf(nil, script, line, preset, tools.FFmpeg), 0o700)); err != nil {
		t.Fatal(err)
	}
	tools.FFmpeg, tools.Free = path, errors.New("it is a script")
	return &tools
}
