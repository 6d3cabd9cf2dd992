package ffmpeg

import (
	"fmt"
	"time"

	"malla/node/media"
)

// Policy limits which files malla accepts. A zero field takes its default.
type Policy struct {
	MaxDuration time.Duration // default [MaxDuration]
	MaxPixels   int           // per frame; default 36 million, enough for 8K
}

// MaxDuration is the default limit of a file's duration. Audiobooks last 40 hours and more, while a
// tiny header can claim thousands.
const MaxDuration = 100 * time.Hour

func (p Policy) orDefaults() Policy {
	if p.MaxDuration <= 0 {
		p.MaxDuration = MaxDuration
	}
	if p.MaxPixels <= 0 {
		p.MaxPixels = media.MaxPixels
	}
	return p
}

const (
	MaxSide       = 8192
	minSide       = 2
	MaxRatio      = 20.0   // between the sides
	maxAspect     = 10.0   // of a pixel
	maxFPS        = 1000.0 // of slow motion
	minSampleRate = 1000
	MaxChannels   = 8
)

// Check validates a file's probe result before anything decodes it. It returns [ErrRefused] with
// the reason.
func (p Policy) Check(info media.Info) error {
	p = p.orDefaults()
	for _, rule := range fileRules {
		if reason := rule(p, info); reason != "" {
			return &Error{Kind: Refused, Msg: reason}
		}
	}
	for _, s := range info.Streams {
		if s.Unused == media.Empty { // it has no size, and is never decoded
			continue
		}
		for _, rule := range streamRules[StreamType(s)] {
			if reason := rule(p, s); reason != "" {
				return &Error{Kind: Refused, Msg: reason}
			}
		}
	}
	return nil
}

// ofAccepted returns the policy for converting a file that is already imported. The node that
// imported it may allow longer files than this one.
func (p Policy) ofAccepted(info media.Info) Policy {
	const longest = 1e9 // seconds; prevents overflow
	p.MaxDuration = max(p.MaxDuration, time.Duration(min(info.Duration, longest)*float64(time.Second))) + time.Minute
	return p
}

// StreamType returns the stream's type, or "cover" for a cover. Covers are not decoded, so no rules
// apply to them.
func StreamType(s media.Stream) string {
	if s.Cover {
		return "cover"
	}
	return s.Type
}

// fileRules return the reason to reject a file, or "".
var fileRules = []func(Policy, media.Info) string{
	func(_ Policy, i media.Info) string {
		if len(i.Streams) > media.MaxStreams {
			return fmt.Sprintf("The file has %d streams; at most %d are accepted.", len(i.Streams), media.MaxStreams)
		}
		return ""
	},
	func(_ Policy, i media.Info) string {
		_, video := i.Video()
		_, audio := i.Audio()
		if !video && !audio {
			return msgNoStreams
		}
		return ""
	},
	func(_ Policy, i media.Info) string {
		if !(i.Duration > 0) {
			return "The duration of the file cannot be determined."
		}
		return ""
	},
	func(p Policy, i media.Info) string {
		if i.Duration > p.MaxDuration.Seconds() {
			return fmt.Sprintf("The file claims to be %s long; at most %s are accepted (malla settings max-duration=TIME).",
				hours(i.Duration), hours(p.MaxDuration.Seconds()))
		}
		return ""
	},
}

// streamRules holds the rules for each stream type.
var streamRules = map[string][]func(Policy, media.Stream) string{
	"video": {
		func(p Policy, s media.Stream) string {
			if s.Width > MaxSide || s.Height > MaxSide || s.Width*s.Height > p.MaxPixels {
				return fmt.Sprintf("The video is %d×%d pixels; at most %d per side and %d million in total are accepted.",
					s.Width, s.Height, MaxSide, p.MaxPixels/1_000_000)
			}
			return ""
		},
		func(_ Policy, s media.Stream) string {
			if s.Width < minSide || s.Height < minSide {
				return fmt.Sprintf("The video is %d×%d pixels, which is too small.", s.Width, s.Height)
			}
			return ""
		},
		func(_ Policy, s media.Stream) string {
			if r := float64(s.Width) / float64(s.Height); r > MaxRatio || r < 1/MaxRatio {
				return fmt.Sprintf("The video is %d×%d pixels; one side is more than %g times the other.", s.Width, s.Height, MaxRatio)
			}
			return ""
		},
		func(_ Policy, s media.Stream) string {
			if a := s.SampleAspect; a > maxAspect || a != 0 && a < 1/maxAspect {
				return "The file's aspect ratio would stretch the video more than ten times."
			}
			return ""
		},
		func(_ Policy, s media.Stream) string {
			if s.FPS > maxFPS*1.01 { // a camera's clock is not that exact
				return fmt.Sprintf("The video has %.0f frames per second; at most %.0f are accepted.", s.FPS, maxFPS)
			}
			return ""
		},
	},
	"audio": {
		func(_ Policy, s media.Stream) string {
			if s.SampleRate != 0 && (s.SampleRate < minSampleRate || !s.RateFits()) {
				return fmt.Sprintf("The audio has a sample rate of %d Hz; %d to %d are accepted.", s.SampleRate, minSampleRate, media.MaxSampleRate)
			}
			return ""
		},
		func(_ Policy, s media.Stream) string {
			if s.Channels > MaxChannels {
				return fmt.Sprintf("The audio has %d channels; at most %d are accepted.", s.Channels, MaxChannels)
			}
			return ""
		},
	},
}

// hours formats a long duration for users.
func hours(seconds float64) string {
	if seconds < 3600 {
		return fmt.Sprintf("%.0f minutes", seconds/60)
	}
	return fmt.Sprintf("%.1f hours", seconds/3600)
}
