package plan

import (
	"fmt"
	"math"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// sizeMargin is the share of the target size kept free, because encoders meet a bitrate only roughly.
const sizeMargin = 0.01

// A Size predicts the bytes of an output, and corrects the bitrate of one that has missed its requested size.
// Its methods are pure.
type Size struct {
	plan  Plan
	known map[int]int64 // see [Size.Knowing]
}

// Size returns what is known about the size of the output.
func (p Plan) Size() Size { return Size{plan: p} }

// fitSize chooses the bitrates that fill the requested size.
func fitSize(p Plan) (video, audio int, err error) {
	seconds := p.Duration()
	if seconds == 0 {
		return 0, p.Audio.Bitrate, &spec.OptionError{Field: "options.size_mb", Reason: "needs a file with a known duration; choose a bitrate instead"}
	}
	rate := (p.SizeMB*spec.Megabyte*(1-sizeMargin) - containerOverhead(p, seconds)) * 8 / seconds
	sound, _ := p.MainAudio()
	low, high := p.Audio.bitrateRange(sound)
	if p.Format.Kind == media.Audio {
		p.Audio.Bitrate = p.Audio.Codec.Step(min(int(rate), high), p.Audio.SampleRateOf(sound))
		return p.Video.Bitrate, p.Audio.Bitrate, checkMinRate(p, rate, float64(low), seconds)
	}
	least := max(spec.LeastVideoRate, p.Video.Codec.Density*p.Video.pixelRate())
	if tracks := p.Tracks.Sounds(); len(tracks) > 0 && p.Audio.Bitrate == 0 && p.Audio.listed == nil {
		factors := 0.0
		for _, track := range tracks {
			factors += p.Audio.bitrateFactor(track)
		}
		share := min(rate/8/float64(len(tracks)), (rate-least)/factors)
		p.Audio.Bitrate = p.Audio.Codec.Step(min(max(int(share), low), high), p.Audio.SampleRateOf(sound))
	}
	rate -= float64(totalAudioBitrate(p))
	p.Video.Bitrate = int(min(max(rate, least), spec.MostVideoRate))
	return p.Video.Bitrate, p.Audio.Bitrate, checkMinRate(p, rate, least, seconds)
}

// bitrateRange returns the lowest and highest useful audio bitrates.
func (a Audio) bitrateRange(sound media.Stream) (low, high int) {
	n := a.ChannelsOf(sound)
	if a.inVideo {
		n = min(n, 2) // see [Audio.BitrateOf]
	}
	low, high = 8_000*n, a.Codec.Ceiling(n)
	if a.inVideo {
		high = min(high, max(96_000, 64_000*n))
	}
	switch {
	case a.Codec.Encoder == spec.LAME.Encoder && a.SampleRateOf(sound) >= 32_000:
		low = 32_000
	case a.Codec.Encoder == spec.Vorbis.Encoder: // its modes at 44.1 kHz
		low, high = max(33_000, 24_000*n), min(high, 240_000*n)
	}
	return low, high
}

// containerOverhead returns a generous estimate of the container overhead in bytes: a header and a fixed
// amount per video and audio frame.
func containerOverhead(p Plan, seconds float64) float64 {
	frame := 16.0
	switch p.Format.Container {
	case media.AVI:
		frame = 40
	case media.MP3, media.AAC:
		frame = 0 // included in the bitrate, or negligible
	}
	count := 0.0
	if p.Format.Kind == media.Video {
		count += p.Video.rate() * seconds
	}
	for _, sound := range p.Tracks.Sounds() {
		count += float64(max(p.Audio.SampleRateOf(sound), 44_100)) / 1000 * seconds
	}
	return 2_000 + frame*count
}

// checkMinRate returns an error that suggests a workable size if rate is below least.
func checkMinRate(p Plan, rate, least float64, seconds float64) error {
	if rate >= least {
		return nil
	}
	needed := (least + float64(totalAudioBitrate(p))) * seconds / 8
	smallest := (needed + containerOverhead(p, seconds)) / (1 - sizeMargin) / spec.Megabyte
	smallest = max(spec.LeastSize, math.Ceil(smallest*100)/100)
	cure := "or a shorter part"
	if p.Format.Kind == media.Video {
		cure = "a lower resolution or a shorter part"
	}
	return &spec.OptionError{
		Field:  "options.size_mb",
		Reason: fmt.Sprintf("%s is too small for %.1f s; choose %s or more, %s", ffmpeg.Number(p.SizeMB), seconds, ffmpeg.Number(smallest), cure),
	}
}

// totalAudioBitrate returns the total audio bitrate of a video output.
func totalAudioBitrate(p Plan) (sum int) {
	if p.Format.Kind == media.Video {
		for _, sound := range p.Tracks.Sounds() {
			sum += p.Audio.BitrateOf(sound)
		}
	}
	return sum
}

// Smaller lowers the bitrate by the output's excess size plus a margin. It reports false if it
// cannot go lower.
func (s Size) Smaller(bytes int64) (Plan, bool) {
	p := s.plan
	over := float64(bytes-p.SizeLimit()) + sizeMargin*float64(p.SizeLimit())
	less := int(math.Ceil(over * 8 / p.Duration()))
	if p.Video.Codec.Name == spec.SVTAV1.Name {
		less = p.Video.Bitrate - scaledVideoBitrate(p, bytes)
	}
	if p.Format.Kind == media.Video {
		p.Video.Bitrate = max(p.Video.Bitrate-less, spec.LeastVideoRate)
		return p, p.Video.Bitrate > spec.LeastVideoRate
	}
	sound, _ := p.MainAudio()
	before := p.Audio.Bitrate
	p.Audio.Bitrate = p.Audio.Codec.Step(p.Audio.Bitrate-less, p.Audio.SampleRateOf(sound))
	return p, p.Audio.Bitrate < before
}

// Larger raises the bitrate of audio that came out well below the requested size, since Vorbis and
// AAC only aim at theirs. It reports false if that is unnecessary or impossible. Videos are slow
// and come close, so they are not encoded again, except by SVT-AV1.
func (s Size) Larger(bytes int64) (Plan, bool) {
	p := s.plan
	share := float64(bytes) / float64(p.SizeLimit())
	if p.Video.Codec.Name == spec.SVTAV1.Name && p.Video.Bitrate != 0 && share <= 0.9 {
		p.Video.Bitrate = scaledVideoBitrate(p, bytes)
		return p, true
	}
	if p.Format.Kind != media.Audio || share > 0.9 {
		return p, false
	}
	sound, _ := p.MainAudio()
	_, high := p.Audio.bitrateRange(sound)
	before := p.Audio.Bitrate
	p.Audio.Bitrate = p.Audio.Codec.Step(min(int(float64(before)*min(0.97/share, 2)), high), p.Audio.SampleRateOf(sound))
	return p, p.Audio.Bitrate > before
}

// scaledVideoBitrate corrects the bitrate of SVT-AV1 by the size of its output. That encoder has only one
// pass, and gives each frame the bits of the declared frame rate.
func scaledVideoBitrate(p Plan, bytes int64) int {
	audio := float64(totalAudioBitrate(p)) * p.Duration() / 8
	factor := (0.95*float64(p.SizeLimit()) - audio) / max(1, float64(bytes)-audio)
	return int(min(float64(p.Video.Bitrate)*min(max(factor, 0.1), 8), SVTMaxBitrate))
}
