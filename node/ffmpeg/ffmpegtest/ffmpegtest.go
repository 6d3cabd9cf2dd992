// Package ffmpegtest gives tests this machine's FFmpeg, scripts that stand in for it, and files that it makes.
package ffmpegtest

import (
	"context"
	"fmt"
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
	return New(t, ffmpeg.Config{})
}

// FastSegments returns [Tools] that encode segments with a fast preset of x264 and x265, whatever the
// job asks for: a film is only split if malla expects it to take long. The line of bash runs before
// each segment, and may change FFmpeg's arguments.
func FastSegments(t testing.TB, preset, line string) *ffmpeg.Tools {
	t.Helper()
	const script = `if [[ $* == *-video_track_timescale* ]]; then
	%s
	for arg; do
		[[ $before != -preset* ]] || arg=%s
		args+=("$arg") before=$arg
	done
	set -- "${args[@]}"
fi
exec "$real" "$@"`
	return Scripted(t, fmt.Sprintf(script, line, preset), "")
}
