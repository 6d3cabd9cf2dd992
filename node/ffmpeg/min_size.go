package ffmpeg

import (
	"fmt"

	"malla/node/media"
)

// Lower bounds of an output's size, relative to its nominal size.
const (
	minRateShare         = 0.5 // of a target bitrate: encoders use less for stills and silence
	minLosslessShare     = 0.1 // of the raw samples, for lossless audio
	minLosslessPixelBits = 0.2 // bits per pixel of lossless video
)

// MinBytes returns a lower bound of the output's size, or 0 if unknown. A conversion need not
// start with less free space than that. MinBytes is pure.
func (s Conversion) MinBytes(info media.Info) int64 {
	if s.format.fits(info) != nil {
		return 0
	}
	s, err := s.forFile(info)
	if err != nil {
		return 0
	}
	c, rate := s.mapStreams(info), 0.0
	for _, sound := range c.Sounds {
		rate += s.minAudioRate(sound, c.copies(sound))
	}
	if c.Film != nil {
		rate += s.minVideoRate(*c.Film, c.Copied.Film)
	}
	return int64(rate * expected(info, s) / 8)
}

// minAudioRate returns a lower bound of an audio track's bits per second.
func (s Conversion) minAudioRate(sound media.Stream, copied bool) float64 {
	samples := 16 * float64(s.sampleRateOf(sound)*s.channelsOf(sound))
	switch {
	case copied:
		return minRateShare * float64(sound.BitRate)
	case s.audio.encoder == pcm.encoder:
		return 0.9 * samples // the sample rate may be lowered
	case s.audio.maxBitrate == 0:
		return minLosslessShare * samples
	case s.audio.encoder == lame.encoder && s.bitrate != 0:
		return 0.9 * float64(s.bitrate)
	}
	return max(float64(s.audio.minBitrate), minRateShare*float64(s.bitrateOf(sound)))
}

func (s Conversion) minVideoRate(film media.Stream, copied bool) float64 {
	switch {
	case copied:
		return minRateShare * float64(film.BitRate)
	case s.videoBitrate != 0:
		return minRateShare * float64(s.videoBitrate)
	case s.video.lossless:
		return minLosslessPixelBits * s.pixelRate(film)
	}
	return s.video.density * s.pixelRate(film)
}

// checkOutputSize refuses a conversion whose result is expected to exceed the largest file.
func (s Conversion) checkOutputSize(info media.Info) error {
	const losslessPixelBits = 6 // of camera footage
	rate := float64(s.videoBitrate)
	if s.video.lossless && s.EncodesVideo(info) {
		rate = losslessPixelBits * s.pixelRate(info.Main())
	}
	size := max(float64(s.MinBytes(info)), rate*expected(info, s)/8)
	if size < 0.99*defaultMaxBytes {
		return nil
	}
	return &OptionError{Field: "options", Reason: fmt.Sprintf(
		"the result would have about %.1f TB, and the limit is %d TB; choose a lower video_bitrate, another video_codec, or a part with from and to",
		size/1e12, int(defaultMaxBytes/1e12))}
}
