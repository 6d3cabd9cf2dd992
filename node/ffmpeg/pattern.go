package ffmpeg

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"
)

// A Pattern is a generated film: moving colour bars with a frame counter, and a beep every second.
type Pattern struct {
	Width, Height, FPS int
	Seconds            int
	Preset             string // of x264
	Threads            int    // 0: all processors
}

// Render writes the pattern as MP4 to an absolute path, and returns the CPU time that it took.
func (r *Runner) Render(ctx context.Context, path string, p Pattern) (time.Duration, error) {
	if !r.tools.Has(libx264) && !r.tools.usesOpenH264() {
		return 0, NoEncoderError(libx264)
	}
	threads := min(threadsOr(p.Threads), 8)
	res, err := runChild(ctx, child{
		path:   r.tools.FFmpeg,
		launch: launch{unsandboxed: true, keepPriority: true}, // it reads no file
		args: r.tools.forEncoders([]string{"-nostdin", "-v", "error", "-y", "-filter_threads", "1",
			"-f", "lavfi", "-i", fmt.Sprintf("testsrc2=size=%dx%d:rate=%d:duration=%d", p.Width, p.Height, p.FPS, p.Seconds),
			"-f", "lavfi", "-i", fmt.Sprintf("sine=frequency=330:beep_factor=2:sample_rate=24000:duration=%d", p.Seconds),
			"-c:v", libx264, "-preset", p.Preset, "-threads", fmt.Sprint(threads), "-pix_fmt", "yuv420p", "-g", fmt.Sprint(p.FPS),
			"-c:a", "aac", "-f", "mp4", "file:" + path}),
		stdout: io.Discard,
		limits: ProcessLimits{wall: r.limits.Wall, CPU: r.limits.Wall, memory: r.limits.memoryFor(threads)},
	})
	if err == nil && !res.ok {
		err = fmt.Errorf("ffmpeg: %s: %s", res.state, strings.TrimSpace(res.stderr))
	}
	return res.cpu, err
}
