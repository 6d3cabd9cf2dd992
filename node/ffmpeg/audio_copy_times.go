package ffmpeg

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// checkCopiedTimes returns [ErrUnfit] if audio that must be copied would not play at its times in the output. AVI
// has no timestamps, nor has PCM in MOV, and only MP4 and MOV can hide the start of a track.
func (r *Runner) checkCopiedTimes(ctx context.Context, p Params) error {
	const priming = 0.25 // seconds that an encoder may hide
	into := p.To.format.container
	if !p.To.mustCopyAudio() || p.To.format.Kind != media.Video {
		return nil
	}
	sounds := p.To.audioTracks(p.Info)
	for i, sound := range sounds {
		gapless, unhides := into == media.AVI || into == media.MOV && isPCM(sound.Codec), p.Info.Container == media.MOV && into != media.MOV
		if !gapless && !unhides {
			continue
		}
		first, drift, err := r.audioClock(ctx, p, sound)
		why, format := "", "mkv"
		switch {
		case err != nil:
			return err
		case unhides && first < sound.Start-priming:
			why, format = "begins with a part that the file hides", "mov or mp4"
		case gapless && drift > maxUneven:
			why = "has gaps or overlaps"
		case into == media.AVI && math.Abs(first-p.Info.Main().Start) > maxUneven:
			why = "does not start with the video"
		default:
			continue
		}
		return &Error{Kind: Unfit, Msg: fmt.Sprintf("%s %s, so it cannot be copied into %s. Choose %s, or convert it without the audio_codec copy.",
			trackLabel("audio", i, len(sounds)), why, strings.ToUpper(p.To.format.Name), format)}
	}
	return nil
}

func isPCM(codec string) bool { return strings.HasPrefix(codec, "pcm_") }

// audioClock returns the second of a track's first packet, and the most seconds that its gaps and overlaps add up to.
func (r *Runner) audioClock(ctx context.Context, p Params, sound media.Stream) (first, drift float64, err error) {
	const rounding = 0.003 // seconds
	args := slices.Concat([]string{"-hide_banner", "-v", "error", "-max_alloc", strconv.Itoa(maxAlloc), "-threads", "1", "-print_format", "compact=nokey=1",
		"-select_streams", strconv.Itoa(sound.Index), "-show_entries", "packet=pts_time,duration_time"},
		p.guardArgs(), []string{"-codec_whitelist", probeList, "-i", p.source()})
	unfit, _, err := r.listRows(ctx, p.Input, p.Info.Size, child{path: r.tools.FFprobe, args: args}, func() *rowWriter {
		next, sum := math.NaN(), 0.0
		return &rowWriter{take: func(f []string) error {
			if len(f) < 3 || f[0] != "packet" {
				return nil
			}
			at, err := strconv.ParseFloat(f[1], 64)
			switch {
			case err != nil:
				at = next
			case math.IsNaN(next):
				first = at
			case math.Abs(at-next) > rounding:
				sum += at - next
			}
			next, drift = at+media.Text(f[2]).Seconds(), max(drift, math.Abs(sum))
			return nil
		}}
	})
	if unfit != "" {
		err = &Error{Kind: Unexpected, Msg: "The times of the audio cannot be checked. " + unfit}
	}
	return first, drift, err
}
