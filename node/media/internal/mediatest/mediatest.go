// Package mediatest has helpers for the tests of the media packages.
package mediatest

import (
	"encoding/binary"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"malla/node/media"
)

// CheckInfo holds for every Info, whatever ffprobe said.
func CheckInfo(t *testing.T, info media.Info) {
	t.Helper()
	sane := func(what string, f float64) {
		if f < 0 || math.IsNaN(f) || math.IsInf(f, 0) {
			t.Errorf("%s is %v", what, f)
		}
	}
	sane("duration", info.Duration)
	if info.BitRate < 0 || info.Type == "" || len(info.Streams) > media.MaxStreams {
		t.Errorf("file %+v, want BitRate at least 0 and Type not empty and at most %v Streams", info, media.MaxStreams)
	}
	for _, s := range info.Streams {
		sane("duration", s.Duration)
		sane("fps", s.FPS)
		sane("aspect", s.SampleAspect)
		if s.Width < 0 || s.Height < 0 || s.Channels < 0 || s.SampleRate < 0 || s.BitRate < 0 || s.Rotation < 0 || s.Rotation >= 360 || s.Rotation%90 != 0 {
			t.Errorf("stream %+v", s)
		}
	}
	for name, value := range info.Tags {
		if !utf8.ValidString(value) || len(value) > media.MaxTagBytes || strings.ContainsAny(value, "\x00\n\x1b") {
			t.Errorf("tag %s is %q", name, value)
		}
	}
}

// Box returns an MP4 box.
func Box(kind string, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(8+len(body))), []byte(kind), body)
}

// DiscardPiece returns a piece that drops what is written to it.
func DiscardPiece(int) (io.WriteCloser, error) { return discardedPiece{io.Discard}, nil }

type discardedPiece struct{ io.Writer }

func (discardedPiece) Close() error { return nil }
