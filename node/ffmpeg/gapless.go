package ffmpeg

import (
	"math"

	"malla/node/media"
)

// gaplessFilter returns the filters that remove the silence that a song's encoder added, each ending
// with a comma. FFmpeg does that for a LAME header. It ignores the tag of iTunes in an MP3, and most
// releases keep the padding at the end of an M4A.
func (s Conversion) gaplessFilter(info media.Info) (filter string) {
	g := s.gapless
	if skip := number(micro(g.Seconds(g.Delay - g.Skipped))); g.Delay > g.Skipped {
		filter = "atrim=start=" + skip + ",asetpts=PTS-round(" + skip + "/TB),"
	}
	if end := micro(g.Seconds(g.Samples) - s.from); end > 0 && (filter != "" || info.Container == media.MOV) {
		filter += "atrim=end=" + number(end) + ","
	}
	return filter
}

// outputGapless corrects the gapless information that FFmpeg wrote.
func (p Params) outputGapless(written media.Gapless, copied Copying) media.Gapless {
	// FFmpeg forgets the padding in the last but one frame of an MP3, which is less than this.
	const forgotten = 48 // samples
	in, out := p.To.gapless, written
	sound, _ := p.To.mainAudio(p.Info)
	if in.Samples > 0 {
		sound.Duration = in.Seconds(in.Samples)
	}
	samples := int64(math.Round(p.To.trimmed(sound.Duration) * float64(out.Rate)))
	switch extra := out.Samples - samples; {
	case !copied.Sound:
		if extra > 0 && extra < forgotten && p.To.format.container == media.MP3 {
			out.Samples = samples
		}
	case in.Samples == 0 || in.Rate != out.Rate:
		return media.Gapless{}
	case in.Total == out.Total:
		return in
	case p.To.format.container == media.MOV && in.Samples < out.Total-out.Delay+AACPacketSamples:
		out.Samples = in.Samples
	}
	return out
}
