package mediafile

import (
	"errors"
	"io"
	"strings"
	"testing"
)

// A failingDisk fails after so many reads.
type failingDisk struct {
	io.ReaderAt
	left int
}

func (d *failingDisk) ReadAt(b []byte, at int64) (int, error) {
	if d.left == 0 {
		return 0, errors.New("the disk is gone")
	}
	d.left--
	return d.ReaderAt.ReadAt(b, at)
}

func TestTagLimitSurvivesReadErrors(t *testing.T) {
	file := strings.NewReader("ID3\x03\x00\x00\x00\x00\x00\x40" + strings.Repeat("\x00", 200))
	for reads := range 6 {
		if HasTooManyTags(&failingDisk{file, reads}, file.Size()) {
			t.Errorf("after %d reads: got too many tags, want none", reads)
		}
	}
}
