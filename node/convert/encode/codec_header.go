package encode

import (
	"slices"

	"malla/node/ffmpeg"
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
