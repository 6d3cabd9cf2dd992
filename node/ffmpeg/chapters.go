package ffmpeg

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"malla/node/media"
)

// A Chapter is a chapter as the file states it.
type Chapter struct {
	Start media.Text        `json:"start_time"` // seconds
	End   media.Text        `json:"end_time"`   // seconds
	Tags  map[string]string `json:"tags"`
}

// ProbeChapters reads the chapters of the input. It may be sparse, with only the spans of its [media.Outline] filled.
func (r *Runner) ProbeChapters(ctx context.Context, p Params) ([]Chapter, error) {
	if err := p.CheckInput(); err != nil {
		return nil, err
	}
	path, info := p.Input, p.Info
	out, res, err := r.probeHeaders(ctx, path, info.Size, chapterArgs(p))
	if err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	if !res.ok {
		return nil, unreadable(info.Container, path, res)
	}
	var told struct {
		Chapters []Chapter `json:"chapters"`
	}
	if err := json.Unmarshal(out, &told); err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	return told.Chapters, nil
}

func chapterArgs(p Params) []string {
	args := ffprobeArgs("error", "-print_format", "json=compact=1", "-show_entries", "chapter=start_time,end_time:chapter_tags")
	args = append(args, p.GuardArgs()...)
	args[slices.Index(args, "-codec_whitelist")+1] = probeList
	return append(args, "-i", p.Source())
}
