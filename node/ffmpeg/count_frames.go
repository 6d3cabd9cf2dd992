package ffmpeg

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"malla/node/media"
)

// CountFrames decodes all streams of a file and returns the number of video frames. damage is the
// decoders' first error message, or "" if there was none.
func (r *Runner) CountFrames(ctx context.Context, path string, info media.Info) (frames int, damage string, err error) {
	if err := CheckPath(path); err != nil {
		return 0, "", err
	}
	threads := min(threadsOr(0), MaxDecoderThreads)
	args := []string{"-v", "error", "-max_alloc", strconv.Itoa(MaxAlloc), "-threads", strconv.Itoa(threads),
		"-count_frames", "-print_format", "json", "-show_entries", "stream=index,nb_read_frames"}
	args = append(args, guardArgs(info.Container, probeList)...)
	var out bytes.Buffer
	limits := ProcessLimits{wall: r.limits.Wall, CPU: r.limits.Wall, memory: r.limits.memoryFor(threads), urgency: Quick}
	res, err := runChild(ctx, r.tools.ffprobe(append(args, "-i", "file:"+path), &out, limits))
	if err != nil {
		return 0, "", err
	}
	damage, _, _ = strings.Cut(strings.TrimSpace(res.stderr), "\n")
	if !res.ok {
		return 0, "", fmt.Errorf("ffprobe: %s: %s", res.state, damage)
	}
	var counted struct {
		Streams []struct {
			Index  int `json:"index"`
			Frames int `json:"nb_read_frames,string"`
		} `json:"streams"`
	}
	if err := json.Unmarshal(out.Bytes(), &counted); err != nil {
		return 0, "", fmt.Errorf("read ffprobe's output: %w", err)
	}
	for _, s := range counted.Streams {
		if film, ok := info.Video(); ok && s.Index == film.Index {
			frames = s.Frames
		}
	}
	return frames, damage, nil
}
