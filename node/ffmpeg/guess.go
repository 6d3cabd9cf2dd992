package ffmpeg

import (
	"cmp"
	"math"

	"malla/node/media"
)

// Typical results, for a guess without samples.
const (
	usualAudioRate     = 64_000 // bits per second and channel, of a lossy encoder without a bit rate
	usualLosslessShare = 0.6    // of the raw samples
	usualLosslessBits  = 4      // per pixel
)

// GuessBytes returns the size that the output would have for typical content. It encodes nothing, so it can be off by half or more.
// It is pure.
func (s Conversion) GuessBytes(info media.Info) int64 {
	s, err := s.forFile(info)
	if err != nil || s.format.fits(info) != nil {
		return 0
	}
	c, rate := s.mapStreams(info), 0.0
	for _, sound := range c.Sounds {
		rate += s.guessAudioRate(sound, c.copies(sound))
	}
	audio := int64(rate * expected(info, s) / 8)
	switch {
	case c.Film == nil:
		return audio
	case c.Copied.Film:
		return audio + copiedVideoBytes(info, audio)
	case s.hasTargetRate():
		return audio + int64(s.videoBytes(info, audio))
	}
	bits := usualDensity
	if scale := s.crfScale(); s.video.lossless {
		bits = usualLosslessBits
	} else if s.hasCRF() && !s.SearchesCRF() {
		bits *= math.Exp2((scale.usual - s.CRF()) / scale.halving)
	}
	return audio + int64(bits*float64(units(info, s, c))/8)
}

func (s Conversion) guessAudioRate(sound media.Stream, copied bool) float64 {
	channels := float64(s.channelsOf(sound))
	raw := 16 * float64(s.sampleRateOf(sound)) * channels
	switch {
	case copied && isLossless(sound):
		return cmp.Or(float64(sound.BitRate), usualLosslessShare*raw)
	case copied:
		return cmp.Or(float64(sound.BitRate), usualAudioRate*channels)
	case s.audio.encoder == pcm.encoder:
		return raw
	case s.audio.maxBitrate == 0:
		return usualLosslessShare * raw
	}
	return cmp.Or(float64(s.bitrateOf(sound)), usualAudioRate*channels)
}
