package encode

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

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
		headers[i] = string(ffmpeg.CodecHeader(path))
	}
	if slices.Min(headers) != slices.Max(headers) {
		return &HeaderError{headers}
	}
	return nil
}

// normalizeSegment gives the segment that FFmpeg has just written the header that other versions of its encoder write too.
func (e *Encoder) normalizeSegment(a attempt, report *ffmpeg.Result) error {
	if a.plan.Video.Codec.ID != spec.AnyAV1 {
		return nil
	}
	normal := a.Output + ".normal"
	defer os.Remove(normal)
	size, err := e.normalizedCopy(a.Output, normal)
	if size == 0 || err != nil {
		return err
	}
	if err := os.Rename(normal, a.Output); err != nil {
		return fmt.Errorf("rewrite the codec header: %w", err)
	}
	report.Bytes = size
	return nil
}

// normalizeParts replaces parts that an earlier release has made by normalized copies, which the caller removes also after an error.
// It copies only the first part, which gives the result its header, and those that differ from it.
func (e *Encoder) normalizeParts(a attempt, j Join) (_ Join, copies []string, err error) {
	if a.plan.Video.Codec.ID != spec.AnyAV1 {
		return j, nil, nil
	}
	j.Parts = slices.Clone(j.Parts)
	var first []byte
	for i, part := range j.Parts {
		if i > 0 && slices.Equal(ffmpeg.CodecHeader(part), first) {
			continue
		}
		normal := a.Output + ".part" + strconv.Itoa(i)
		copies = append(copies, normal)
		size, err := e.normalizedCopy(part, normal)
		if err != nil {
			return j, copies, err
		}
		if size != 0 {
			j.Parts[i] = normal
		}
		if i == 0 {
			first = ffmpeg.CodecHeader(j.Parts[0])
		}
	}
	return j, copies, nil
}

// normalizedCopy copies an AV1 segment without the hints in its header, and returns the size of the copy. It returns 0 and writes
// nothing if the copy would be equal, or if it cannot read the segment, which later checks report.
func (e *Encoder) normalizedCopy(from, to string) (size int64, err error) {
	defer e.runner.FailOnPanic(&err)
	f, err := os.Open(from)
	if err != nil {
		return 0, nil
	}
	defer f.Close()
	if size, err = f.Seek(0, io.SeekEnd); err != nil {
		return 0, nil
	}
	patches := mp4.RewriteAV1Header(f, size, videocodec.WithoutDisplayDelay)
	if patches == nil {
		return 0, nil
	}

	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err == nil {
		size, err = io.Copy(out, media.Patched(f, size, patches))
		err = errors.Join(err, out.Close())
	}
	if err != nil {
		return 0, fmt.Errorf("rewrite the codec header: %w", err)
	}
	return size, nil
}
