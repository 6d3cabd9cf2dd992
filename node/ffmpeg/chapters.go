package ffmpeg

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"malla/node/media"
)

// A Chapter is a chapter as the file states it.
type Chapter struct {
	Start media.Text        `json:"start_time"` // seconds
	End   media.Text        `json:"end_time"`   // seconds
	Tags  map[string]string `json:"tags"`
}

// ProbeChapters reads the chapters of the file at the absolute path. The file may be sparse, with only
// the spans of its [media.Outline] filled.
func (r *Runner) ProbeChapters(ctx context.Context, path string, info media.Info) ([]Chapter, error) {
	if err := CheckPath(path); err != nil {
		return nil, err
	}
	out, limits := &CappedBuffer{Limit: maxProbeOutput}, r.probeLimits(info.Size)
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		out.Reset()
		return runChild(ctx, child{path: r.tools.FFprobe, launch: r.tools.launch(), args: chapterArgs(path, info.Container), stdout: out, limits: limits})
	})
	if err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	if !res.ok {
		return nil, unreadable(info.Container, path, res)
	}
	var told struct {
		Chapters []Chapter `json:"chapters"`
	}
	if err := json.Unmarshal(out.Bytes(), &told); err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	return told.Chapters, nil
}

func chapterArgs(path string, c media.Container) []string {
	args := []string{"-hide_banner", "-v", "error", "-max_alloc", strconv.Itoa(MaxAlloc), "-threads", "1",
		"-print_format", "json=compact=1", "-show_entries", "chapter=start_time,end_time:chapter_tags=title"}
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}
