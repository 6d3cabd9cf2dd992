package ffmpeg

import "malla/node/media"

// bitrateOf returns the bits per second with which a track is encoded, or 0 if the encoder chooses them by
// the channels. A rate that the user chose is for the whole track. One that malla chose is for two channels.
func (s Conversion) bitrateOf(sound media.Stream) int {
	return min(int(float64(s.bitrate)*s.bitrateFactor(sound)), s.audio.ceiling(s.channelsOf(sound)))
}

// bitrateFactor returns how many times a track gets the conversion's audio bitrate.
func (s Conversion) bitrateFactor(sound media.Stream) float64 {
	if s.options.Bitrate != 0 || s.options.AudioBitrate != 0 || s.sizeMB != 0 && s.format.Kind == media.Audio {
		return 1
	}
	return float64(max(2, s.channelsOf(sound))) / 2
}

// trebleRate is the bits per second and channel that FFmpeg's AAC encoder needs to reach 15 kHz.
const trebleRate = 48_000

// cutsTreble reports whether a chosen rate or size leaves surround sound too few bits.
func (s Conversion) cutsTreble(sound media.Stream) bool {
	rate, channels := s.bitrateOf(sound), s.channelsOf(sound)
	return s.audio.codec == aac.codec && channels > 2 && rate != 0 && rate < trebleRate*channels
}
