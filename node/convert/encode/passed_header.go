package encode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// The assembly does not read the input. So the output of [Encoder.Audio] ends with the header of the result, as JSON,
// followed by its length and a mark. To FFmpeg, and so to nodes of earlier releases, that is padding.

const (
	passedMark   = "mallahd1"
	passedDigits = 10 // of the length
	maxPassed    = 64 << 20
)

// passHeaderOn appends the header in the report to the output of [Encoder.Audio].
func passHeaderOn(a attempt, report *Report) error {
	text, err := json.Marshal(report.header)
	if err != nil {
		return fmt.Errorf("pass the header on: %w", err)
	}
	text = fmt.Appendf(text, "%0*d%s", passedDigits, len(text), passedMark)
	data := slices.Concat([]byte("\n#"), text) // a comment among tags
	if c := nonVideoTarget(a).container; c != tagsOnly {
		data = mediafile.Padding(c, text)
	}

	f, err := os.OpenFile(a.Output, os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		_, err = f.Write(data)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("pass the header on: %w", err)
	}
	report.Bytes += int64(len(data))
	return nil
}

// readPassedHeader returns the header at the end of a file, or nil if it has none. It leaves a missing file to FFmpeg.
func readPassedHeader(chunks ...string) (*media.Header, error) {
	f, err := ffmpeg.OpenMultiFile(context.Background(), chunks)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the header of the audio: %w", err)
	}
	defer f.Close()
	return parsePassedHeader(f, f.Size)
}

func parsePassedHeader(f io.ReaderAt, size int64) (*media.Header, error) {
	footer := make([]byte, passedDigits+len(passedMark))
	end := size - int64(len(footer))
	if end < 0 {
		return nil, nil
	}
	if _, err := f.ReadAt(footer, end); err != nil {
		return nil, fmt.Errorf("read the header of the audio: %w", err)
	}
	digits, marked := strings.CutSuffix(string(footer), passedMark)
	length, _ := strconv.ParseInt(digits, 10, 64)
	if !marked || length <= 0 || length > min(end, maxPassed) {
		return nil, nil
	}

	h := &media.Header{}
	if err := json.NewDecoder(io.NewSectionReader(f, end-length, length)).Decode(h); err != nil {
		return nil, fmt.Errorf("read the header of the audio: %w", err)
	}
	return h, nil
}
