// Package ffmpegtest gives the tests of other packages this machine's FFmpeg.
package ffmpegtest

import (
	"context"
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
