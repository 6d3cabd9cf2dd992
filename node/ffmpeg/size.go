package ffmpeg

import (
	"cmp"
	"fmt"
	"math"

	"malla/node/media"
)

const (
	megabyte = 1_000_000
	// sizeMargin is the share of the target size kept free, because encoders meet a bitrate only
	// roughly.
	sizeMargin = 0.01
	// shrinkTries is how often an oversized output is encoded again.
	shrinkTries = 3

	leastSize      = 0.01 // megabytes
	leastVideoRate = 16_000
	mostVideoRate  = 200_000_000 // bits/s
)

// forFile fills in the settings that depend on the file and rejects impossible requests.
func (s Conversion) forFile(info media.Info) (Conversion, error) {
	if err := cmp.Or(s.checkTrim(info), s.checkAudioCopy(info)); err != nil {
		return s, err
	}
	if s.sizeMB == 0 {
		return s, nil
	}
	seconds := expected(info, s)
	if seconds == 0 {
		return s, &OptionError{Field: "options.size_mb", Reason: "needs a file with a known duration; choose a bitrate instead"}
	}
	return s.fit(info, seconds)
}

// fit chooses the bitrates that fill the requested size.
func (s Conversion) fit(info media.Info, seconds float64) (Conversion, error) {
	rate := (s.sizeMB*megabyte*(1-sizeMargin) - s.containerOverhead(info, seconds)) * 8 / seconds
	sound, _ := s.mainAudio(info)
	low, high := s.audioBitrateRange(sound)
	if s.format.Kind == media.Audio {
		s.bitrate = s.audio.step(min(int(rate), high), s.sampleRateOf(sound))
		return s, s.checkMinRate(rate, float64(low), info, seconds)
	}
	film, _ := info.Video()
	least := max(leastVideoRate, s.video.density*s.pixelRate(film))
	if tracks := s.audioTracks(info); len(tracks) > 0 && s.bitrate == 0 {
		factors := 0.0
		for _, track := range tracks {
			factors += s.bitrateFactor(track)
		}
		share := min(rate/8/float64(len(tracks)), (rate-least)/factors)
		s.bitrate = s.audio.step(min(max(int(share), low), high), s.sampleRateOf(sound))
	}
	rate -= float64(s.totalAudioBitrate(info))
	s.videoBitrate = int(min(max(rate, least), mostVideoRate))
	return s, s.checkMinRate(rate, least, info, seconds)
}

// audioBitrateRange returns the lowest and highest useful audio bitrates.
func (s Conversion) audioBitrateRange(sound media.Stream) (low, high int) {
	n := s.channelsOf(sound)
	if s.format.Kind == media.Video {
		n = min(n, 2) // see [Conversion.bitrateOf]
	}
	low, high = 8_000*n, s.audio.ceiling(n)
	if s.format.Kind == media.Video {
		high = min(high, max(96_000, 64_000*n))
	}
	switch {
	case s.audio.encoder == lame.encoder && s.sampleRateOf(sound) >= 32_000:
		low = 32_000
	case s.audio.encoder == vorbis.encoder: // its modes at 44.1 kHz
		low, high = max(33_000, 24_000*n), min(high, 240_000*n)
	}
	return low, high
}

// mp3Rates lists the MP3 bitrates in kbit/s: true for MPEG-1, false for MPEG-2 (below 32 kHz).
var mp3Rates = map[bool][]int{
	true:  {32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320},
	false: {8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160},
}

// step rounds rate down to a bitrate that the codec supports.
func (a audioCodec) step(rate, sampleRate int) int {
	rate = max(rate, a.minBitrate)
	if a.encoder != lame.encoder {
		return rate
	}
	rates := mp3Rates[sampleRate >= 32_000]
	best := rates[0] * 1000
	for _, k := range rates {
		if k*1000 <= rate {
			best = k * 1000
		}
	}
	return best
}

// pixelRate returns the output's pixels per second.
func (s Conversion) pixelRate(film media.Stream) float64 {
	w, h := s.size(film)
	return float64(w*h) * s.rate(film)
}

// rate returns the output's frame rate, or a guess.
func (s Conversion) rate(film media.Stream) float64 {
	switch {
	case s.fps != 0:
		return s.fps
	case film.FPS != 0:
		return film.FPS
	}
	return 30
}

// containerOverhead returns a generous estimate of the container overhead in bytes: a header and a fixed
// amount per video and audio frame.
func (s Conversion) containerOverhead(info media.Info, seconds float64) float64 {
	frame := 16.0
	switch s.format.container {
	case media.AVI:
		frame = 40
	case media.MP3, media.AAC:
		frame = 0 // included in the bitrate, or negligible
	}
	count := 0.0
	if film, ok := info.Video(); ok && s.format.Kind == media.Video {
		count += s.rate(film) * seconds
	}
	for _, sound := range s.audioTracks(info) {
		count += float64(max(s.sampleRateOf(sound), 44_100)) / 1000 * seconds
	}
	return 2_000 + frame*count
}

// checkMinRate returns an error that suggests a workable size if rate is below least.
func (s Conversion) checkMinRate(rate, least float64, info media.Info, seconds float64) error {
	if rate >= least {
		return nil
	}
	needed := (least + float64(s.totalAudioBitrate(info))) * seconds / 8
	smallest := (needed + s.containerOverhead(info, seconds)) / (1 - sizeMargin) / megabyte
	smallest = max(leastSize, math.Ceil(smallest*100)/100)
	cure := "or a shorter part"
	if s.format.Kind == media.Video {
		cure = "a lower resolution or a shorter part"
	}
	return &OptionError{
		Field:  "options.size_mb",
		Reason: fmt.Sprintf("%s is too small for %.1f s; choose %s or more, %s", number(s.sizeMB), seconds, number(smallest), cure),
	}
}

// totalAudioBitrate returns the total audio bitrate of a video output.
func (s Conversion) totalAudioBitrate(info media.Info) (sum int) {
	if s.format.Kind == media.Video {
		for _, sound := range s.audioTracks(info) {
			sum += s.bitrateOf(sound)
		}
	}
	return sum
}

// limit returns the requested maximum size in bytes, or 0.
func (s Conversion) limit() int64 { return int64(s.sizeMB * megabyte) }

// smaller lowers the bitrate by the output's excess size plus a margin. It reports false if it
// cannot go lower.
func (s Conversion) smaller(info media.Info, bytes int64) (Conversion, bool) {
	over := float64(bytes-s.limit()) + sizeMargin*float64(s.limit())
	less := int(math.Ceil(over * 8 / expected(info, s)))
	if s.video.Name == svtAV1.Name {
		less = s.videoBitrate - s.scaledVideoBitrate(info, bytes)
	}
	if s.format.Kind == media.Video {
		s.videoBitrate = max(s.videoBitrate-less, leastVideoRate)
		return s, s.videoBitrate > leastVideoRate
	}
	sound, _ := s.mainAudio(info)
	before := s.bitrate
	s.bitrate = s.audio.step(s.bitrate-less, s.sampleRateOf(sound))
	return s, s.bitrate < before
}

// larger raises the bitrate of audio that came out well below the requested size, since Vorbis and
// AAC only aim at theirs. It reports false if that is unnecessary or impossible. Videos are slow
// and come close, so they are not encoded again, except by SVT-AV1.
func (s Conversion) larger(info media.Info, bytes int64) (Conversion, bool) {
	share := float64(bytes) / float64(s.limit())
	if s.video.Name == svtAV1.Name && s.videoBitrate != 0 && share <= 0.9 {
		s.videoBitrate = s.scaledVideoBitrate(info, bytes)
		return s, true
	}
	if s.format.Kind != media.Audio || share > 0.9 {
		return s, false
	}
	sound, _ := s.mainAudio(info)
	_, high := s.audioBitrateRange(sound)
	before := s.bitrate
	s.bitrate = s.audio.step(min(int(float64(before)*min(0.97/share, 2)), high), s.sampleRateOf(sound))
	return s, s.bitrate > before
}

// scaledVideoBitrate corrects the bitrate of SVT-AV1 by the size of its output. That encoder has only one
// pass, and gives each frame the bits of the declared frame rate.
func (s Conversion) scaledVideoBitrate(info media.Info, bytes int64) int {
	audio := float64(s.totalAudioBitrate(info)) * expected(info, s) / 8
	factor := (0.95*float64(s.limit()) - audio) / max(1, float64(bytes)-audio)
	return int(min(float64(s.videoBitrate)*min(max(factor, 0.1), 8), svtMaxBitrate))
}

// tooLarge returns the error for an output that stayed too large in every attempt.
func (s Conversion) tooLarge(bytes int64) error {
	size := math.Ceil(float64(bytes)/megabyte*100) / 100
	return &Error{
		Kind: TooLarge,
		Msg: fmt.Sprintf("The output does not fit in %s MB: the smallest result was %s MB. Choose a larger size, a lower resolution or a shorter part.",
			number(s.sizeMB), number(size)),
	}
}
