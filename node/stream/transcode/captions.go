package transcode

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/subtitles"
)

// Captions extracts the [media.Info.TextTracks] of a video, keyed by stream index. It blocks while the file
// is read. Errors are as for [encode.Encoder.Convert].
func (t *Transcoder) Captions(ctx context.Context, v ffmpeg.InputFile) (map[int][]subtitles.Cue, error) {
	if err := v.Check(); err != nil {
		return nil, err
	}
	source := cueSourceOf(v)
	if len(source.Tracks) == 0 {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file has no text subtitles."}
	}
	tracks, err := subtitles.Read(ctx, t.runner, source)
	if err != nil {
		return nil, err
	}
	all := map[int][]subtitles.Cue{}
	for _, s := range source.Tracks {
		all[s.Index] = subtitles.CuesOf(tracks[s.Index])
	}
	return all, nil
}

func cueSourceOf(v ffmpeg.InputFile) subtitles.Source {
	guards, source := v.Input(ffmpeg.MediaAndTextDecoders)
	return subtitles.Source{
		Dir: v.Dir, Paths: v.Paths(), Input: append(guards, "-i", source), Info: v.Info, Tracks: v.Info.TextTracks(), Urgency: ffmpeg.Watched,
	}
}

// Chapters reads the chapters of the file at the absolute path. The file may be sparse, with only
// the spans of its [media.Outline] filled. A chapter without a title gets its number, and one without
// a length lasts until the next.
func (t *Transcoder) Chapters(ctx context.Context, path string, info media.Info, begin float64) ([]subtitles.Cue, error) {
	chapters, err := t.runner.ProbeChapters(ctx, ffmpeg.Params{Input: path, Info: info})
	if err != nil {
		return nil, err
	}
	var all []subtitles.Cue
	for i, c := range chapters {
		at := func(t media.Text) time.Duration {
			const longest = 1e9 // seconds; prevents overflow
			return time.Duration(math.Round(min(max(0, t.Number()-begin), longest)*1000)) * time.Millisecond
		}
		all = append(all, subtitles.Cue{From: at(c.Start), To: at(c.End), Text: cmp.Or(subtitles.TitleText(c.Tags["title"]), strconv.Itoa(i+1))})
	}
	slices.SortStableFunc(all, func(a, b subtitles.Cue) int { return cmp.Compare(a.From, b.From) })
	next := time.Duration(info.Duration * float64(time.Second))
	for i, c := range slices.Backward(all) {
		if c.To <= c.From {
			all[i].To = next
		}
		next = c.From
	}
	return subtitles.FillEndTimes(all), nil
}
