package encode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/damage"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Assemble joins the encoded video segments and the file from [Encoder.Audio] into the output without
// re-encoding, then verifies every timestamp against the index. It does not read the input. Progress,
// blocking and errors are as for [Encoder.Convert]. It also returns [ffmpeg.ErrMismatch] if the result does
// not match the original, or a [*HeaderError].
func (e *Encoder) Assemble(ctx context.Context, t Task, x media.Index, j Join, progress func(ffmpeg.Progress)) (Report, error) {
	t.Threads = 1
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	a.tracks = a.tracks.AsEncoded("video")
	a.read.passedOn, err = readPassedHeader(j.file(j.Rest)...)
	if err != nil {
		return Report{}, err
	}
	report, err := e.join(ctx, a, x, j, progress)
	if err != nil {
		return report, err
	}
	if err = e.check(a, &report).compareJoined(ctx, x, j); err != nil {
		e.runner.Discard(a.Output)
	}
	return report, err
}

// join is [Encoder.Assemble] without the check that all conversions share.
func (e *Encoder) join(ctx context.Context, a attempt, x media.Index, j Join, progress func(ffmpeg.Progress)) (report Report, err error) {
	if err := j.check(x); err != nil {
		return Report{}, err
	}
	if err := j.checkHeaders(); err != nil {
		return Report{}, err
	}
	first := a.Output + ".first"
	defer os.Remove(first)
	if j, err = e.withTrueIndex(a, j, first); err != nil {
		return Report{}, err
	}
	if a.plan.Windowed(x) {
		if x, j, err = e.indexWindows(ctx, a, x, j); err != nil {
			return Report{}, err
		}
	}
	list, err := j.list(x, e.runner)
	if err != nil {
		return Report{}, err
	}
	listed := a.Output + ".segments"
	defer os.Remove(listed)
	if err := os.WriteFile(listed, []byte(list), 0o600); err != nil {
		return Report{}, fmt.Errorf("assemble: %w", err)
	}
	args, err := joinArgs(a, x, j, listed)
	if err != nil {
		return Report{}, err
	}
	m := e.invocation(a, args)
	m.Inputs, m.Duration = append(slices.Clone(j.Parts), j.Rest, listed), a.plan.Duration()
	m.InputDir = j.chunksDir()
	report.Result, err = e.runner.Produce(ctx, m, progress)
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && causedByCutting[told.Kind] {
		err = &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The segments cannot be merged.", Log: told.Log, Crashed: told.Crashed}
	}
	if err == nil {
		a.beginJoinedCheck(ctx, j)
		err = e.edit(a, &report).settleJoinedDolby(j)
	}
	if err == nil {
		err = e.edit(a, &report).completeHeader(ctx)
	}
	if err == nil {
		err = e.edit(a, &report).completeJoinedTags(ctx, j.file(j.Rest))
	}
	if err == nil {
		err = a.assembly(x, j).Verify(ctx, e.runner)
	}
	if err == nil {
		err = e.edit(a, &report).fixFrameRate(true)
	}
	if err != nil {
		e.runner.Discard(a.Output)
	}
	return report, err
}

// A Join lists the inputs of [Encoder.Assemble].
type Join struct {
	Segments []media.Segment // in order, without gaps
	Parts    []string        // absolute path of each segment's file
	Rest     string          // absolute path of the output of [Encoder.Audio]
	Damage   []damage.Spot   // from the reports of all these

	Chunks map[string]ffmpeg.OwnFile // path of a part or of Rest -> all its files, if that is only the first; they share one folder

	leads map[int]int64 // number of a part -> its [leadOf]
}

// file returns all of a part, or of Rest.
func (j Join) file(path string) ffmpeg.OwnFile {
	if chunks := j.Chunks[path]; chunks != nil {
		return chunks
	}
	return ffmpeg.OwnFile{path}
}

// PartFiles returns all of each part.
func (j Join) PartFiles() (all []ffmpeg.OwnFile) {
	for _, path := range j.Parts {
		all = append(all, j.file(path))
	}
	return all
}

// chunksDir returns the folder in which FFmpeg must run, or "".
func (j Join) chunksDir() (dir string) {
	for _, f := range j.Chunks {
		dir = cmp.Or(dir, f.Dir())
	}
	return dir
}

// leadOf returns the microseconds from the start of a part to its first frame. FFmpeg joins parts by their starts. A
// trim can begin between two frames, and a timecode track then starts before the video.
func leadOf(part ffmpeg.Timing) int64 {
	const ignoredFrom = 1_000_000 // FFmpeg does not count a data track that is so early
	film := part.Film()
	if len(film.Times) == 0 || len(part.Media()) == len(part.Streams) {
		return 0
	}
	if lead := media.Rescale(film.Times[0], film.Base, media.Microseconds); lead > 0 && lead < ignoredFrom {
		return lead
	}
	return 0
}

func (j Join) check(x media.Index) error {
	if len(j.Segments) == 0 || len(j.Segments) != len(j.Parts) {
		return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "Some segments are missing."}
	}
	for i, s := range j.Segments {
		if !plan.HasSegment(x, s) || i > 0 && s.From != j.Segments[i-1].To {
			return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The segments do not match the video."}
		}
	}
	return nil
}

// list returns the script for ffmpeg's concat demuxer. Durations are differences of rounded start
// times, so that rounding errors do not accumulate. ffmpeg takes the stream parameters from the
// first part. The other parts get no decoder, or it would needlessly decode a frame of each.
func (j Join) list(x media.Index, r *ffmpeg.Runner) (string, error) {
	var b strings.Builder
	b.WriteString("ffconcat version 1.0\n")
	for i, s := range j.Segments {
		part := j.file(j.Parts[i])
		if err := part.Check(); err != nil {
			return "", err
		}
		// Within quotes, only the quote is special. The backslashes of Windows are not.
		fmt.Fprintf(&b, "file '%s'\n", strings.ReplaceAll(part.URL(), `'`, `'\''`))
		if i+1 < len(j.Segments) {
			start, next := frameOffset(x, j, s.From)-j.leads[i], frameOffset(x, j, s.To)-j.leads[i+1]
			fmt.Fprintf(&b, "duration %s\n", ffmpeg.TimeText(next-start))
		}
		if i > 0 && r.ConcatTakesOptions() {
			b.WriteString("option codec_whitelist " + ffmpeg.NoDecoders + "\n")
		}
	}
	return b.String(), nil
}

// frameOffset returns the time of a frame relative to the first one, in microseconds.
func frameOffset(x media.Index, j Join, picture int) int64 {
	return media.Rescale(x.Pictures[picture]-x.Pictures[j.Segments[0].From], x.TimeBase, media.Microseconds)
}

// partsGuardArgs restrict an input that lists segments.
var partsGuardArgs = ffmpeg.OwnGuardArgs("concat", "concat", string(media.MOV), ffmpeg.DemuxerNames[media.MOV], string(ffmpeg.NUT))

// joinArgs returns the arguments for the ffmpeg that joins the segments. Dispositions are set again
// because ffmpeg picks its own when it merges streams.
func joinArgs(a attempt, x media.Index, j Join, list string) ([]string, error) {
	restFile, partsGuard := j.file(j.Rest), partsGuardArgs
	if err := errors.Join(ffmpeg.CheckPath(a.Output), restFile.Check(), ffmpeg.CheckPath(list)); err != nil {
		return nil, err
	}
	if j.chunksDir() != "" {
		partsGuard = ffmpeg.AllowChunks(partsGuard)
	}
	film, _ := a.Info.Video()
	rest := nonVideoTarget(a)
	begin := media.Rescale(x.Offset(j.Segments[0].From), x.TimeBase, media.Microseconds) - j.leads[0]
	args := append(ffmpeg.GlobalArgs(1), "-threads", "1", "-seek_timestamp", "1", "-itsoffset", ffmpeg.TimeText(begin+rest.shift))
	args = append(args, partsGuard...)
	args = append(args, "-safe", "0", "-i", "file:"+list)
	args = append(args, "-threads", "1", "-seek_timestamp", "1")
	args = append(args, restFile.GuardArgs(rest.container, ffmpeg.DemuxerNames[media.MOV], "matroska,webm", string(tagsOnly))...)
	args = append(args, "-i", restFile.URL(), "-map", "0:v:0")
	if rest.container != tagsOnly {
		args = append(args, "-map", "1")
	}
	args = append(args, "-c", "copy", "-map_metadata", "1", "-map_chapters", "1", "-dn", "-disposition:v:0", ffmpeg.Disposition(film))
	args = append(args, colorArgs(a.plan.Video.Color())...)
	args = append(args, a.holdArgs(float64(rest.shift)/1e6)...)
	args = append(args, subtitleFlagArgs(a)...)
	args = append(args, joinedCover(a)...)
	if a.Info.Container != media.MOV { // tags of the segments' container that the original did not have
		args = append(args, "-metadata:s:v:0", "handler_name=", "-metadata:s:v:0", "vendor_id=")
	}
	args = append(args, trackNameArgs(a)...)
	if a.plan.Format.Container == media.AVI {
		args = append(args, "-r", x.Rate.String())
	}
	if a.plan.Video.Codec.Name == spec.X265.Name && a.plan.Format.Container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	if rest.container == media.MOV {
		args = append(args, "-metadata", "major_brand=", "-metadata", "minor_version=", "-metadata", "compatible_brands=")
	}
	args = append(args, "-output_ts_offset", ffmpeg.TimeText(-rest.shift),
		"-t", ffmpeg.Number(a.MaxSeconds),
		"-fs", strconv.FormatInt(a.MaxBytes, 10))
	args = append(args, a.videoHeaderArgs()...)
	args = append(args, muxArgs(a.plan.Format.MuxArgs, a.plan.Format.Container, a)...)
	return append(args, "-f", a.plan.Format.Muxer, "file:"+a.Output), nil
}
