package damage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Scope is what [Decode] decodes.
type Scope struct {
	ffmpeg.Params
	Tracks  []media.Stream // video and audio
	Options []string       // of FFmpeg's input; they may seek
	Zero    float64        // the second of the file that is FFmpeg's time 0 with these options

	Until     float64 // the second of the file at which decoding may stop; 0: its end
	Continues bool    // the input is a part of a file that goes on, so errors at its end count

	// Times has the times of the packets by stream index, and may be nil. A longer pause than theirs needs no error to count.
	Times []media.TrackTimes
}

// Findings are what decoding has shown.
type Findings struct {
	Spots     []Spot
	End       float64 // the second of the file at which the last frame ends
	EndsBadly bool    // there are errors near End, so more may have followed
}

// Decode decodes the tracks. Its errors are those of this node, or of ctx.
func Decode(ctx context.Context, r *ffmpeg.Runner, s Scope) (Findings, ffmpeg.Result, error) {
	log := newFrameLog(s)
	const mostThreads = 4 // each delays a frame behind its errors
	m := r.NewInvocation(s.Params, s.args(min(s.Threads, mostThreads)))
	m.Output, m.Stderr, m.Alive = "", &ffmpeg.RowWriter{Take: log.take}, log.frames.Load
	result, _, err := r.Run(ctx, m, nil)

	if mayBlameFile(err) {
		log.fail(ffmpeg.Demuxer) // the file has stopped FFmpeg here
		err = nil
	}
	return log.findings(), result, err
}

func mayBlameFile(err error) bool {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	return ok && (told.Kind == ffmpeg.Damaged || told.Kind == ffmpeg.Unexpected)
}

// keyframeLogger is the filter that logs the keyframes of a video.
const keyframeLogger = "metadata@key"

// args returns the arguments that log every frame, and then drop it.
func (s Scope) args(threads int) []string {
	args := slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), []string{"-max_error_rate", "1", "-threads", strconv.Itoa(max(1, threads))},
		s.Options, s.GuardArgs(), []string{"-i", s.Source()})
	trim := "null"
	if s.Until != 0 {
		trim = "trim=end=" + ffmpeg.Number(ffmpeg.Micro(s.Until-s.Zero))
	}
	for i, track := range s.Tracks {
		// From FFmpeg 7 on, tracks log at the same time. Unlike showinfo, metadata writes each line in one piece.
		steps := []string{"settb=AVTB", "metadata=add:k:1", "metadata@s" + strconv.Itoa(i) + "=print:k", trim}
		filter, codec := ffmpeg.PlainColorFilter(track)+strings.Join(steps, ",")+",select=key,"+keyframeLogger+"=print:k,select=0", "wrapped_avframe"
		if track.Type == "audio" {
			rate, samples := audioFrameOf(track)
			filter = fmt.Sprintf("aformat=sample_rates=%d,asetnsamples=n=%d:p=0,a%s,aselect=0", rate, samples, strings.Join(steps, ",a"))
			codec = "pcm_s16le"
		}
		of := ":" + strconv.Itoa(i)
		args = append(args, "-map", ffmpeg.StreamSpec(track), "-filter"+of, filter, "-c"+of, codec)
	}
	return append(args, "-map_chapters", "-1", "-f", "null", "-")
}

// audioFrameOf returns the sample rate and the length that all logged frames of a track get. The log has no durations.
func audioFrameOf(sound media.Stream) (rate, samples int) {
	const perSecond = 25
	rate = cmp.Or(sound.SampleRate, 48000)
	return rate, max(1, rate/perSecond)
}
