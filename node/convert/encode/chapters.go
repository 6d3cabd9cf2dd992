package encode

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// When FFmpeg trims, it keeps slivers of the chapters beside the range. MP4 stores only the lengths of chapters, and FFmpeg skips
// those without a title, so others would move. In these cases malla lists the chapters itself.

// withChapters returns the attempt with that list, if it needs one.
func (e *Encoder) withChapters(ctx context.Context, a attempt) (attempt, error) {
	if !a.plan.KeepsChapters() || !a.plan.IsTrimmed() && a.plan.Format.Container != media.MOV || a.CheckPaths() != nil {
		return a, nil
	}
	all, err := e.runner.ProbeChapters(ctx, a.Params)
	a.read.chapters = chapterList(all, a.Info.StartTime()+a.plan.From, a.plan.To-a.plan.From, a.plan.Format.Container == media.MOV)
	return a, err
}

// chapterList returns the chapters that begin at the second zero of the input, in ffmetadata format. length limits them if it is
// positive. With gapless, the first begins at 0.
func chapterList(all []ffmpeg.Chapter, zero, length float64, gapless bool) string {
	const sliver = 0.5 // seconds
	var b strings.Builder
	add := func(from, to float64, tags map[string]string) {
		fmt.Fprintf(&b, "[CHAPTER]\nTIMEBASE=1/1000\nSTART=%.0f\nEND=%.0f\n", 1000*from, 1000*to)
		if _, named := tags["title"]; gapless && !named {
			b.WriteString("title=\n")
		}
		for _, name := range slices.Sorted(maps.Keys(tags)) {
			fmt.Fprintf(&b, "%s=%s\n", strings.TrimLeft(metadataEscaper.Replace(name), "["), metadataValue(tags[name]))
		}
	}
	slices.SortStableFunc(all, func(a, b ffmpeg.Chapter) int { return cmp.Compare(a.Start.Number(), b.Start.Number()) })
	for _, c := range all {
		start, end := c.Start.Number()-zero, max(c.Start.Number(), c.End.Number())-zero
		from, to := max(0, start), end
		if length > 0 {
			to = min(end, length)
		}
		if to < from || length > 0 && from >= length || to-from < min(sliver, (end-start)/2) {
			continue
		}
		if first := b.Len() == 0; first && gapless && from >= sliver {
			add(0, from, nil)
		} else if first && gapless {
			from = 0
		}
		add(from, to, c.Tags)
	}
	return b.String() + "\n"
}
