package plan

import (
	"fmt"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Lower bounds of an output's size, relative to its nominal size.
const (
	minRateShare         = 0.5 // of a target bitrate: encoders use less for stills and silence
	minLosslessShare     = 0.1 // of the raw samples, for lossless audio
	minLosslessPixelBits = 0.2 // bits per pixel of lossless video
)

// Min returns a lower bound of the output's size, or 0 if unknown. A conversion need not
// start with less free space than that.
func (s Size) Min() int64 {
	p := s.plan
	if p.Feasible() != nil {
		return 0
	}
	c, rate := p.Tracks, 0.0
	for _, sound := range c.Sounds() {
		rate += p.Audio.For(sound).minRate(sound, c.Copies(sound))
	}
	if c.Film() != nil {
		rate += p.Video.minRate(c.Copied().Film)
	}
	return int64(rate * p.Duration() / 8)
}

// Least is like [Size.Min], but also knows that a copied video is most of its file.
func (s Size) Least() int64 {
	p := s.plan
	if p.Feasible() != nil || !p.Tracks.Copied().Film || p.IsTrimmed() {
		return s.Min()
	}
	video := 0.95 * float64(p.Input.Size)
	for _, track := range p.Input.Streams {
		switch {
		case track.Index == p.Tracks.Film().Index:
		case track.IsAudio() && track.BitRate != 0:
			video -= float64(track.BitRate) * p.Input.Duration / 8
		case track.IsAudio():
			video -= 3 * float64(track.SampleRate*track.Channels) * p.Input.Duration
		case track.Type == "subtitle":
			video -= 0.005 * float64(p.Input.Size)
		case !track.Cover: // its size is unknown
			return s.Min()
		}
	}
	return max(s.Min(), int64(video))
}

// minRate returns a lower bound of an audio track's bits per second.
func (a Audio) minRate(sound media.Stream, copied bool) float64 {
	samples := 16 * float64(a.SampleRateOf(sound)*a.ChannelsOf(sound))
	switch {
	case copied:
		return minRateShare * float64(sound.BitRate)
	case spec.IsPCM(a.Codec.ID):
		return 0.9 * samples // the sample rate may be lowered
	case a.Codec.MaxBitrate == 0:
		return minLosslessShare * samples
	case a.Codec.Encoder == spec.LAME.Encoder && a.Bitrate != 0:
		return 0.9 * float64(a.Bitrate)
	}
	return max(float64(a.Codec.MinBitrate), minRateShare*float64(a.BitrateOf(sound)))
}

func (v Video) minRate(copied bool) float64 {
	switch {
	case copied:
		return minRateShare * float64(v.Source.BitRate)
	case v.Bitrate != 0:
		return minRateShare * float64(v.Bitrate)
	case v.Codec.Lossless:
		return minLosslessPixelBits * v.pixelRate()
	}
	if c, ok := v.Ceiling(); ok {
		return min(v.Codec.Density*v.pixelRate(), minRateShare*float64(c.Rate))
	}
	return v.Codec.Density * v.pixelRate()
}

// checkOutputSize refuses a conversion whose result is expected to exceed the largest file.
func checkOutputSize(p Plan) error {
	const losslessPixelBits = 6 // of camera footage
	rate := float64(p.Video.Bitrate)
	if p.Video.Codec.Lossless && p.EncodesVideo() {
		rate = losslessPixelBits * p.Video.pixelRate()
	}
	size := max(float64(p.Size().Min()), rate*p.Duration()/8)
	if size < 0.99*ffmpeg.DefaultMaxBytes {
		return nil
	}
	return &spec.OptionError{Field: "options", Reason: fmt.Sprintf(
		"the result would have about %.1f TB, and the limit is %d TB; choose a lower video_bitrate, another video_codec, or a part with from and to",
		size/1e12, int(ffmpeg.DefaultMaxBytes/1e12))}
}
