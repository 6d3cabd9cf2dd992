package ffmpeg

import "malla/node/media"

// Tolerance between input and output durations, for a last frame, encoder padding and rounding in
// headers.
const (
	SlackSeconds = 0.5
	SlackShare   = 0.01
)

// FullLength returns the duration of the input's audio, or for video output that of audio and video
// together. It returns 0 if unknown.
func FullLength(in media.Info, kind media.MediaKind) float64 {
	sound, hasSound := in.Audio()
	if kind == media.Audio {
		if hasSound && sound.Duration > 0 {
			return sound.Duration
		}
		return in.Duration
	}
	film, _ := in.Video()
	if film.Duration == 0 || hasSound && sound.Duration == 0 {
		return in.Duration
	}
	start := film.Start
	if hasSound {
		start = min(start, sound.Start)
	}
	return max(film.Start+film.Duration, sound.Start+sound.Duration) - start
}

// AACPacketSamples is the number of samples in an AAC packet.
const AACPacketSamples = 1024

// MaxDrift is the drift in seconds above which audio is realigned by inserting silence or dropping
// samples.
const MaxDrift = 0.02
