package plan

import (
	"slices"

	"malla/node/media"
)

// Releases below format level 10 give surround sound the bitrate of stereo, and copy audio only if all
// tracks have the target codec. Conversions in which that matters need [ffmpeg.AudioByTrack], and have it in their
// recipe. So older nodes get none of their tasks, and older results are not reused.

// ScalesBitrate reports whether a track of the file gets more bits than releases below format level 10 gave it.
func (p Plan) ScalesBitrate() bool {
	copied := p.Tracks.CopiedSounds()
	sounds := p.Tracks.Sounds()
	return (p.Request.Audio.Bitrate != 0 || p.SizeMB != 0) && len(copied) < len(sounds) && // or else they copied all tracks too
		slices.ContainsFunc(sounds, func(sound media.Stream) bool { return p.Audio.bitrateFactor(sound) > 1 })
}

// needsAudioByTrack reports whether releases below format level 10 would make other audio.
func needsAudioByTrack(p Plan) bool {
	encodedThen := func(sound media.Stream) bool { return sound.Merged > 0 || !p.Audio.hasTargetCodec(sound) }
	surround := func(sound media.Stream) bool { // even a copy may need mending
		if p.Input.Container == media.MPEGTS && slices.Contains([]string{"ac3", "eac3", "aac_latm"}, sound.Codec) {
			sound.Channels, sound.Layout = 6, "" // a broadcast may change to 5.1
		}
		return p.Request.Audio.Bitrate != 0 && p.Audio.bitrateFactor(sound) > 1
	}
	sounds := p.Tracks.Sounds()
	return p.MustCopyAudio() || p.ScalesBitrate() || slices.ContainsFunc(sounds, surround) ||
		len(p.Tracks.CopiedSounds()) > 0 && slices.ContainsFunc(sounds, encodedThen)
}
