package encode

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// checkCopiedTimes returns [ffmpeg.ErrUnfit] if audio that must be copied would not play at its times in the output. AVI
// has no timestamps, nor has PCM in MOV, and only MP4 and MOV can hide the start of a track.
func (e *Encoder) checkCopiedTimes(ctx context.Context, a attempt) error {
	into := a.plan.Format.Container
	if a.plan.Format.Kind != media.Video {
		return nil
	}
	sounds := a.plan.Tracks.Sounds()
	for i, sound := range sounds {
		gapless, mayHide := into == media.AVI || into == media.MOV && spec.IsPCM(sound.Codec), a.Info.Container == media.MOV
		if !a.plan.Audio.MustCopy(sound) || !gapless && !mayHide {
			continue
		}
		priming := longestPriming
		if spec.IsPCM(sound.Codec) {
			priming = check.MaxUneven
		}
		clock, err := e.readAudioClock(ctx, a, sound)
		track := note.TrackName(note.Track("audio", i, len(sounds)))
		why, cure := "", "Choose mkv, or convert"
		switch {
		case err != nil:
			return err
		case mayHide && clock.rewinds:
			why, cure = track+" has parts that the file hides", "Convert"
		case mayHide && into != media.MOV && clock.first < sound.Start-priming:
			why, cure = track+" begins with a part that the file hides", "Choose mov or mp4, or convert"
		case gapless && clock.drift > check.MaxUneven:
			why = track + " has gaps or overlaps"
		case into == media.AVI && math.Abs(clock.first-a.Info.Main().Start) > check.MaxUneven:
			why = track + " does not start with the video"
		default:
			continue
		}
		return &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: fmt.Sprintf("%s, so it cannot be copied into %s. %s it without the audio_codec copy.",
			why, strings.ToUpper(a.plan.Format.Name), cure)}
	}
	return nil
}

// An audioClock compares the timestamps of a track with the time that its samples take to play, in seconds.
type audioClock struct {
	first, last float64 // timestamps
	played      float64
	drift       float64 // the largest difference
	rewinds     bool    // a timestamp goes back, as where an edit list joins two parts
	began       bool
}

// add records a packet. stamp may be missing.
func (c *audioClock) add(stamp string, seconds float64) {
	if at, err := strconv.ParseFloat(stamp, 64); err == nil {
		if !c.began {
			c.first, c.last, c.began = at-c.played, at, true
		}
		c.drift, c.rewinds, c.last = max(c.drift, math.Abs(at-c.first-c.played)), c.rewinds || at < c.last, at
	}
	c.played += seconds
}

// packetSeconds returns how long a packet plays, or 0 if its codec does not tell. The durations in a container
// may be rounded or stretched.
func packetSeconds(sound media.Stream, bytes int) float64 {
	if !spec.IsPCM(sound.Codec) {
		return sound.FrameSeconds()
	}
	bits, _ := strconv.Atoi(strings.TrimFunc(sound.Codec, func(r rune) bool { return !unicode.IsDigit(r) }))
	return float64(8*bytes) / float64(max(1, cmp.Or(bits, 8)*sound.Channels*sound.SampleRate))
}

func (e *Encoder) readAudioClock(ctx context.Context, a attempt, sound media.Stream) (clock audioClock, err error) {
	args := []string{"-select_streams", strconv.Itoa(sound.Index), "-show_entries", "packet=pts_time,size"}
	beginPhaseOf(ctx, ffmpeg.Reading, a.Paths()...)
	unfit, err := e.runner.ProbeRows(ctx, a.Params, args, func() func([]string) error {
		clock = audioClock{}
		return func(f []string) error {
			if len(f) >= 3 && f[0] == "packet" {
				bytes, _ := strconv.Atoi(f[2])
				clock.add(f[1], packetSeconds(sound, bytes))
			}
			return nil
		}
	})
	if unfit != "" {
		err = &ffmpeg.Error{Kind: ffmpeg.Unexpected, Msg: "The times of the audio cannot be checked. " + unfit}
	}
	return clock, err
}
