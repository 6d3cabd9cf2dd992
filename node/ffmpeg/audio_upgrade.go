package ffmpeg

import (
	"slices"

	"malla/node/media"
)

// Releases below format level 10 give surround sound the bitrate of stereo, and copy audio only if all
// tracks have the target codec. Conversions in which that matters need [audioByTrack], and have it in their
// recipe. So older nodes get none of their tasks, and older results are not reused.

// audioByTrack is a pseudo encoder that all nodes of format level 10 have.
const audioByTrack = "audio=by-track"

// ScalesBitrate reports whether a track of the file gets more bits than releases below format level 10 gave it.
func (s Conversion) ScalesBitrate(info media.Info) bool {
	copied := s.copiedTracks(info)
	sounds := s.audioTracks(info)
	return (s.bitrate != 0 || s.sizeMB != 0) && len(copied) < len(sounds) && // or else they copied all tracks too
		slices.ContainsFunc(sounds, func(sound media.Stream) bool { return s.bitrateFactor(sound) > 1 })
}

// needsAudioByTrack reports whether releases below format level 10 would make other audio.
func (s Conversion) needsAudioByTrack(info media.Info) bool {
	s = s.withBitDepth(info)
	encodedThen := func(sound media.Stream) bool { return sound.Merged > 0 || !s.hasTargetCodec(sound) }
	surround := func(sound media.Stream) bool { // even a copy may need mending
		if info.Container == media.MPEGTS && slices.Contains([]string{"ac3", "eac3", "aac_latm"}, sound.Codec) {
			sound.Channels, sound.Layout = surroundChannels, "" // a broadcast may change to 5.1
		}
		return s.bitrate != 0 && s.bitrateFactor(sound) > 1
	}
	sounds := s.audioTracks(info)
	return s.mustCopyAudio() || s.ScalesBitrate(info) || slices.ContainsFunc(sounds, surround) ||
		len(s.copiedTracks(info)) > 0 && slices.ContainsFunc(sounds, encodedThen)
}

// AudioNeedBits returns what a file needs in addition to [Conversion.NeedBits].
func (s Conversion) AudioNeedBits(info media.Info) uint64 {
	if !s.needsAudioByTrack(info) {
		return 0
	}
	return EncoderBits([]string{audioByTrack})
}

// Level10Field returns a field of the request that nodes below format level 10 cannot follow, or "".
func (s Conversion) Level10Field() string {
	if s.mustCopyAudio() {
		return "options.audio_codec"
	}
	return ""
}
