package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// Assemble joins the encoded video segments and the file from [Runner.Audio] into p.Output without
// re-encoding, then verifies every timestamp against the index. It does not read p.Input. Progress,
// blocking and errors are as for [Runner.Convert]. It also returns [ErrMismatch] if the result does
// not match the original, or a [*HeaderError].
func (r *Runner) Assemble(ctx context.Context, p Params, x media.Index, j Join, progress func(Progress)) (Report, error) {
	report, err := r.join(ctx, p, x, j, progress)
	if err != nil {
		return report, err
	}
	if err = r.checkJoined(ctx, p, j, &report); err != nil {
		r.discard(p.Output)
	}
	return report, err
}

// join is [Runner.Assemble] without the check that all conversions share.
func (r *Runner) join(ctx context.Context, p Params, x media.Index, j Join, progress func(Progress)) (Report, error) {
	p, err := r.checkPolicy(p)
	if err != nil {
		return Report{}, err
	}
	s := p.To
	p.Threads = 1
	p = p.orDefaults()
	if err := j.check(x); err != nil {
		return Report{}, err
	}
	if err := j.checkHeaders(); err != nil {
		return Report{}, err
	}
	if s.windowed(x) {
		if x, j, err = r.indexWindows(ctx, p, x, j); err != nil {
			return Report{}, err
		}
	}
	list, err := j.list(x, r.tools.dialect)
	if err != nil {
		return Report{}, err
	}
	listed := p.Output + ".segments"
	defer os.Remove(listed)
	if err := os.WriteFile(listed, []byte(list), 0o600); err != nil {
		return Report{}, fmt.Errorf("assemble: %w", err)
	}
	args, err := joinArgs(p, x, j, listed)
	if err != nil {
		return Report{}, err
	}
	m := r.newInvocation(p, args)
	m.inputs, m.duration = append(slices.Clone(j.Parts), j.Rest, listed), expected(p.Info, s)
	report, err := r.produce(ctx, m, progress)
	if told := (*Error)(nil); errors.As(err, &told) && causedByCutting[told.Kind] {
		err = &Error{Kind: Mismatch, Msg: "The segments cannot be joined.", Log: told.Log, crashed: told.crashed}
	}
	if film, _ := p.Info.Video(); err == nil {
		err = r.fixVideoHeader(s, p.Output, StreamMap{Film: &film}, &report)
	}
	if err == nil {
		err = r.completeJoinedTags(ctx, p, j.Rest, &report)
	}
	if err == nil {
		err = r.verify(ctx, p, s, x, j)
	}
	if err != nil {
		r.discard(p.Output)
	}
	return report, err
}

// A Join lists the inputs of [Runner.Assemble].
type Join struct {
	Segments []media.Segment // in order, without gaps
	Parts    []string        // absolute path of each segment's file
	Rest     string          // absolute path of the output of [Runner.Audio]
}

func (j Join) check(x media.Index) error {
	if len(j.Segments) == 0 || len(j.Segments) != len(j.Parts) {
		return &Error{Kind: Mismatch, Msg: "Some segments are missing."}
	}
	for i, s := range j.Segments {
		if !hasSegment(x, s) || i > 0 && s.From != j.Segments[i-1].To {
			return &Error{Kind: Mismatch, Msg: "The segments do not match the video."}
		}
	}
	return nil
}

// list returns the script for ffmpeg's concat demuxer. Durations are differences of rounded start
// times, so that rounding errors do not accumulate. ffmpeg takes the stream parameters from the
// first part. The other parts get no decoder, or it would needlessly decode a frame of each.
func (j Join) list(x media.Index, d dialect) (string, error) {
	var b strings.Builder
	b.WriteString("ffconcat version 1.0\n")
	for i, s := range j.Segments {
		path := j.Parts[i]
		if err := checkPath(path); err != nil {
			return "", err
		}
		// Within quotes, only the quote is special. The backslashes of Windows are not.
		fmt.Fprintf(&b, "file 'file:%s'\n", strings.ReplaceAll(path, `'`, `'\''`))
		if i+1 < len(j.Segments) {
			fmt.Fprintf(&b, "duration %s\n", timeText(frameOffset(x, j, s.To)-frameOffset(x, j, s.From)))
		}
		if i > 0 && !d.useVsync { // the same release added options to concat scripts
			b.WriteString("option codec_whitelist " + noDecoder + "\n")
		}
	}
	return b.String(), nil
}

// noDecoder is a decoder allow list that matches nothing.
const noDecoder = "none"

// noDecoderLines matches ffmpeg's message about each part that has no decoder.
var noDecoderLines = regexp.MustCompile(`(?m)^.*not on whitelist '` + noDecoder + `'\n(?: +Last message repeated \d+ times\n)?`)

// frameOffset returns the time of a frame relative to the first one, in microseconds.
func frameOffset(x media.Index, j Join, picture int) int64 {
	return media.Rescale(x.Pictures[picture]-x.Pictures[j.Segments[0].From], x.TimeBase, media.Microseconds)
}

// joinArgs returns the arguments for the ffmpeg that joins the segments. Dispositions are set again
// because ffmpeg picks its own when it merges streams.
func joinArgs(p Params, x media.Index, j Join, list string) ([]string, error) {
	if err := errors.Join(checkPath(p.Output), checkPath(j.Rest), checkPath(list)); err != nil {
		return nil, err
	}
	s := p.To
	film, _ := p.Info.Video()
	c := s.mapStreams(p.Info)
	rest := nonVideoTarget(s, c)
	begin := media.Rescale(x.Offset(j.Segments[0].From), x.TimeBase, media.Microseconds)
	args := append(globalArgs(1), "-threads", "1", queueSizeFlag, noQueue, "-seek_timestamp", "1", "-itsoffset", timeText(begin+rest.shift))
	args = append(args, ownGuardArgs("concat", "concat", string(media.MOV), demuxerNames[media.MOV], string(nut))...)
	args = append(args, "-safe", "0", "-i", "file:"+list)
	args = append(args, "-threads", "1", queueSizeFlag, noQueue, "-seek_timestamp", "1")
	args = append(args, ownGuardArgs(rest.container, demuxerNames[media.MOV], "matroska,webm", string(tagsOnly))...)
	args = append(args, "-i", "file:"+j.Rest, "-map", "0:v:0")
	if rest.container != tagsOnly {
		args = append(args, "-map", "1")
	}
	args = append(args, "-c", "copy", "-map_metadata", "1", "-map_chapters", "1", "-dn", "-disposition:v:0", disposition(film))
	args = append(args, colorArgs(s.color(film))...)
	args = append(args, subtitleFlagArgs(c)...)
	args = append(args, joinedCover(s, c)...)
	if p.Info.Container != media.MOV { // tags of the segments' container that the original did not have
		args = append(args, "-metadata:s:v:0", "handler_name=", "-metadata:s:v:0", "vendor_id=")
	}
	args = append(args, trackNameArgs(s, c)...)
	if s.format.container == media.AVI {
		args = append(args, "-r", x.Rate.String())
	}
	if s.video.Name == x265.Name && s.format.container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	if rest.container == media.MOV {
		args = append(args, "-metadata", "major_brand=", "-metadata", "minor_version=", "-metadata", "compatible_brands=")
	}
	args = append(args, "-output_ts_offset", timeText(-rest.shift),
		"-t", number(p.MaxSeconds),
		"-fs", strconv.FormatInt(p.MaxBytes, 10))
	args = append(args, s.videoHeaderArgs(StreamMap{Film: &film})...)
	args = append(args, muxArgs(s.format.muxArgs, s.format.container, p.Info, s, c)...)
	return append(args, "-f", s.format.muxer, "file:"+p.Output), nil
}

// disposition returns the video's disposition, which joining would lose.
func disposition(film media.Stream) string {
	if film.Default {
		return "default"
	}
	return "0"
}

// ownGuardArgs is like [guardArgs] for files that malla wrote itself.
func ownGuardArgs(c media.Container, demuxers ...string) []string {
	args := guardArgs(c, probeList)
	for i, arg := range args {
		if arg == demuxerList {
			args[i] = strings.Join(demuxers, ",")
		}
	}
	return args
}
