package encode

import (
	"math"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// gaplessFilter returns the filters that remove the silence that a song's encoder added, each ending
// with a comma. FFmpeg does that for a LAME header. It ignores the tag of iTunes in an MP3, and most
// releases keep the padding at the end of an M4A.
func (c audioChain) gaplessFilter() (filter string) {
	g := c.gapless
	if g.Delay > g.Skipped {
		skip := ffmpeg.Number(ffmpeg.Micro(g.Seconds(g.Delay - g.Skipped)))
		filter = "atrim=start=" + skip + ",asetpts=PTS-round(" + skip + "/TB),"
	}
	if end := ffmpeg.Micro(g.Seconds(g.Samples) - c.plan.From); end > 0 && (filter != "" || c.input.Container == media.MOV) {
		filter += "atrim=end=" + ffmpeg.Number(end) + ","
	}
	return filter
}

// aviDelayFilter returns the filters that drop as many samples as the encoder puts before the first. AVI cannot mark
// those, so the audio would be late by their time, and FFmpeg would delay the video by whole frames.
func (c audioChain) aviDelayFilter() string {
	encoder, delays := encoderDelays[c.plan.Audio.Codec.Encoder]
	if c.plan.Format.Container != media.AVI || !delays {
		return ""
	}
	const rounding, leastKept = 0.001, 0.01 // seconds; an empty track would be invalid
	rate := min(max(c.plan.Audio.SampleRateOf(c.sound), encoder.minRate), encoder.maxRate)
	start := float64(encoder.samples)/float64(rate) + rounding
	if c.input.Container.IsMPEG() { // see skipFilter
		start += c.plan.From
	}
	return "apad=whole_dur=" + ffmpeg.Number(ffmpeg.Micro(start+leastKept)) + ",atrim=start=" + ffmpeg.Number(ffmpeg.Micro(start)) + ","
}

// encoderDelays has the samples that the audio encoders of AVI put before the first, and the sample rates that they support.
var encoderDelays = map[string]struct{ samples, minRate, maxRate int }{
	spec.LAME.Encoder: {1105, 8000, 48_000},
	spec.AC3.Encoder:  {256, 32_000, 48_000},
}

// outputGapless corrects the gapless information that FFmpeg wrote.
func (a attempt) outputGapless(written media.Gapless, copied spec.Copying) media.Gapless {
	// FFmpeg forgets the padding in the last but one frame of an MP3, which is less than this.
	const forgotten = 48 // samples
	in, out := a.read.gapless, written
	sound, _ := a.plan.MainAudio()
	if in.Samples > 0 {
		sound.Duration = in.Seconds(in.Samples)
	}
	samples := int64(math.Round(a.plan.Trimmed(sound.Duration) * float64(out.Rate)))
	switch extra := out.Samples - samples; {
	case !copied.Sound:
		if extra > 0 && extra < forgotten && a.plan.Format.Container == media.MP3 {
			out.Samples = samples
		}
	case in.Samples == 0 || in.Rate != out.Rate:
		return media.Gapless{}
	case in.Total == out.Total:
		return in
	case a.plan.Format.Container == media.MOV && in.Samples < out.Total-out.Delay+ffmpeg.AACPacketSamples:
		out.Samples = in.Samples
	}
	return out
}
