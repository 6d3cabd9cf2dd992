package transfer

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// pairs gives its text in spans of two bytes.
type pairs struct{ *strings.Reader }

func (pairs) Close() error { return nil }

func (p pairs) Span(n int64) (io.Reader, int64, error) {
	span := make([]byte, min(n, 2))
	_, err := io.ReadFull(p, span)
	return strings.NewReader(string(span)), int64(len(span)), err
}

func TestSectionStaysWithinItsBounds(t *testing.T) {
	s, err := Section(pairs{strings.NewReader("0123456789")}, 3, 5)
	if err != nil {
		t.Fatal(err)
	}
	if err := iotest.TestReader(s, []byte("34567")); err != nil {
		t.Error(err)
	}

	if _, err := s.Seek(0, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	var sent strings.Builder
	for source := (&Source{Reader: s}); err == nil; {
		_, err = source.send(&sent, 100)
	}
	if _, spans := s.(spanReader); !spans || sent.String() != "34567" || err != io.EOF {
		t.Errorf("got %q, %v, spans %v, want 34567 in spans, and EOF", sent.String(), err, spans)
	}
}
