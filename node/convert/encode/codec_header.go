package encode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"syscall"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mp4"
	"malla/node/media/videocodec"
)

// A HeaderError means that segments cannot share a track, because their codec headers differ. It is an
// [ffmpeg.ErrMismatch].
type HeaderError struct {
	Headers []string // of each part; only for comparing
}

var errHeaders = &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The segments have different codec headers."}

func (e *HeaderError) Error() string { return errHeaders.Msg }

func (e *HeaderError) Unwrap() error { return errHeaders }

// checkHeaders returns a [*HeaderError] unless all parts have the same codec header. FFmpeg would join them
// without a message, and decoders would apply the first header to all.
func (j Join) checkHeaders() error {
	headers := make([]string, len(j.Parts))
	for i, path := range j.Parts {
		headers[i] = string(ffmpeg.CodecHeader(j.file(path)...))
	}
	if slices.Min(headers) != slices.Max(headers) {
		return &HeaderError{headers}
	}
	return nil
}

var chromaLine = regexp.MustCompile(`^\[Parsed_showinfo_\d+ .* cl:(left|center|topleft|top|bottomleft|bottom) `)

// chromaLocation returns where the chroma samples of a segment's input are, if this FFmpeg must be told. Older
// versions put that into the codec header by themselves.
func (e *Encoder) chromaLocation(ctx context.Context, a attempt, x media.Index, s media.Segment) (location string, err error) {
	inHeader := slices.Contains([]string{spec.X264.Name, spec.X265.Name, spec.SVTAV1.Name}, a.plan.Video.Codec.Name) && !a.needsCard()
	if !inHeader || !e.runner.DropsChromaLocation() || a.validate() != nil || !plan.HasSegment(x, s) {
		return "", nil
	}
	if a, err = a.withExtract(ctx, x, s); err != nil {
		return "", err
	}
	m := e.invocation(a, slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), []string{"-threads", "1"}, cutOf(a, x, s).input, a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(a.Info.Main()), "-vf", "showinfo=checksum=0,setpts=N", "-frames:v", "1", "-f", "null", "-"}))
	m.Output, m.Stderr = "", &ffmpeg.RowWriter{Take: func(line []string) error {
		if found := chromaLine.FindStringSubmatch(line[0]); found != nil {
			location = cmp.Or(location, found[1])
		}
		return nil
	}}
	_, _, err = e.runner.Run(ctx, m, nil)
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok && causedByCutting[told.Kind] {
		err = nil // encoding tells what is wrong
	}
	return location, err
}

// normalizeSegment removes the hint by which versions of SVT-AV1 differ from the segment that FFmpeg has just written.
func (e *Encoder) normalizeSegment(a attempt, report *ffmpeg.Result) error {
	if a.plan.Video.Codec.ID != spec.AnyAV1 {
		return nil
	}
	normal := a.Output + ".normal"
	defer os.Remove(normal)
	size, err := e.copyWithAV1Header(ffmpeg.OwnFile{a.Output}, normal, videocodec.WithoutDisplayDelay)
	if size == 0 || err != nil {
		return err
	}
	if err := os.Rename(normal, a.Output); err != nil {
		return fmt.Errorf("rewrite the codec header: %w", err)
	}
	report.Bytes = size
	return nil
}

// withTrueIndex replaces the first part by a copy at path, if its index has another AV1 header than its keyframes, as from an earlier
// release. The result gets the header of that index. No packet changes, so the part still matches its seal.
func (e *Encoder) withTrueIndex(a attempt, j Join, path string) (Join, error) {
	if a.plan.Video.Codec.ID != spec.AnyAV1 {
		return j, nil
	}
	size, err := e.copyWithAV1Header(j.file(j.Parts[0]), path, slices.Clone)
	if size != 0 {
		j.Parts = append([]string{path}, j.Parts[1:]...)
	}
	return j, err
}

// copyWithAV1Header copies a segment with the changes of [mp4.RewriteAV1Header], and returns the size of the copy. It returns 0 and
// writes nothing if there are none, or if it cannot read the segment, which later checks report.
func (e *Encoder) copyWithAV1Header(from ffmpeg.OwnFile, to string, change func([]byte) []byte) (size int64, err error) {
	defer e.runner.FailOnPanic(&err)
	f, err := from.Open(context.Background())
	if err != nil {
		return 0, nil
	}
	defer f.Close()
	size = f.Size
	patches := mp4.RewriteAV1Header(f, size, change)
	if patches == nil {
		return 0, nil
	}

	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err == nil {
		size, err = io.Copy(out, media.Patched(f, size, patches))
		err = errors.Join(err, out.Close())
	}
	if errors.Is(err, syscall.ENOSPC) {
		return 0, &ffmpeg.Error{Kind: ffmpeg.DiskFull, Msg: "This node does not have enough free space for a segment."}
	}
	if err != nil {
		return 0, fmt.Errorf("rewrite the codec header: %w", err)
	}
	return size, nil
}
