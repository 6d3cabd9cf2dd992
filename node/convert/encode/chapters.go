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
// those without a title, so others would move. It also mixes the editions of Matroska.
// In these cases malla lists the chapters itself.

// withChapters returns the attempt with that list, if it needs one.
func (e *Encoder) withChapters(ctx context.Context, a attempt) (_ attempt, err error) {
	edition, gapless := a.read.edition, a.plan.Format.Container == media.MOV
	var all []ffmpeg.Chapter
	switch {
	case !a.plan.KeepsChapters() || a.CheckPaths() != nil:
		return a, nil
	case !edition.IsPlain():
		all = asProbed(edition.Chapters)
	case a.plan.IsTrimmed() || gapless:
		all, err = e.runner.ProbeChapters(ctx, a.Params)
	default:
		return a, nil
	}
	a.read.chapters = chapterList(all, a.Info.StartTime()+a.plan.From, a.plan.To-a.plan.From, gapless)
	return a, err
}

func asProbed(chapters []media.Chapter) (all []ffmpeg.Chapter) {
	for _, c := range chapters {
		probed := ffmpeg.Chapter{Start: media.Text(ffmpeg.Number(c.From)), End: media.Text(ffmpeg.Number(c.To))}
		if c.Title != "" {
			probed.Tags = map[string]string{"title": c.Title}
		}
		all = append(all, probed)
	}
	return all
}

// chapterList returns the chapters that begin at the second zero of the input, in ffmetadata format. length limits them if it is
// positive. With gapless, the first begins at 0.
func chapterList(all []ffmpeg.Chapter, zero, length float64, gapless bool) string {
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
		left, ok := media.CutChapter(media.Period{From: c.Start.Number() - zero, To: c.End.Number() - zero}, length)
		if !ok {
			continue
		}
		from, to := left.From, left.To
		if first := b.Len() == 0; first && gapless && from >= media.ShortestChapter {
			add(0, from, nil)
		} else if first && gapless {
			from = 0
		}
		add(from, to, c.Tags)
	}
	return b.String() + "\n"
}
