package plan

import (
	"cmp"
	"math"

	"malla/node/convert/spec"
	"malla/node/media"
)

// Typical results, for a guess without samples.
const (
	usualAudioRate     = 64_000 // bits per second and channel, of a lossy encoder without a bit rate
	usualLosslessShare = 0.6    // of the raw samples
	usualLosslessBits  = 4      // per pixel
)

// Guess returns the size that the output would have for typical content. It encodes nothing, so it can be off by half or more.
func (s Size) Guess() int64 {
	p := s.plan
	if p.Feasible() != nil {
		return 0
	}
	c, audio := p.Tracks, s.GuessAudio()
	switch {
	case c.Film() == nil:
		return audio
	case c.Copied().Film:
		return audio + copiedVideoBytes(p.Input, audio)
	case p.HasTargetRate():
		return audio + int64(s.video(audio))
	}
	bits := usualDensity
	if p.Video.Codec.Lossless {
		bits = usualLosslessBits
	} else if p.HasCRF() && !p.SearchesCRF() {
		scale := p.Video.crfScale()
		bits *= math.Exp2((scale.usual - p.CRF()) / scale.halving)
	}
	return audio + int64(bits*float64(units(p))*p.Video.Ladder().Weight()/8)
}

// GuessAudio is like [Size.Guess] for the audio tracks.
func (s Size) GuessAudio() (bytes int64) {
	for _, sound := range s.plan.Tracks.Sounds() {
		bytes += s.guessTrack(sound)
	}
	return bytes
}

// guessRate returns the likely bits per second of an encoded track.
func (a Audio) guessRate(sound media.Stream) float64 {
	channels := float64(a.ChannelsOf(sound))
	raw := 16 * float64(a.SampleRateOf(sound)) * channels
	switch {
	case spec.IsPCM(a.Codec.ID):
		return raw
	case a.Codec.MaxBitrate == 0:
		return usualLosslessShare * raw
	}
	return cmp.Or(float64(a.BitrateOf(sound)), usualAudioRate*channels)
}
