package transfer

import (
	"testing"
	"time"
)

func TestPace(t *testing.T) {
	for _, row := range []struct {
		what   string
		pace   Pace
		got    int64
		waited time.Duration
		want   time.Duration
	}{
		{"the first byte of a file", FilePace, 0, 0, FirstByteTimeout},
		{"in the middle of a file", FilePace, 1 << 20, time.Second, ReadStall},
		{"a file that hardly comes", FilePace, 160 << 10, 39 * time.Second, time.Second},
		{"and is too slow", FilePace, 160 << 10, 41 * time.Second, 0},
		{"a file of a terabyte", FilePace, 1 << 40, time.Hour, ReadStall},
		{"what can go on", PartPace, 1, time.Hour, ReadStall},
		{"a form that drips", shortPace, 5, 14 * time.Second, time.Second},
	} {
		if got := row.pace.wait(row.got, row.waited); got != row.want {
			t.Errorf("%s: %s, want %s", row.what, got, row.want)
		}
	}
}
