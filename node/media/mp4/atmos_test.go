package mp4

import (
	"encoding/hex"
	"testing"
)

func TestAtmosMarkFollowsTheSubstreams(t *testing.T) {
	for _, row := range []struct{ name, config, want string }{
		{"5.1", "0e00200f00", "0e00200f000110"},
		{"5.1 with two bits too many", "0e00200f0000", "0e00200f000110"},
		{"7.1", "0e00200f0202", "0e00200f02020110"},
		{"7.1 with two bits too many", "0e00200f008080", "0e00200f02020110"},
		{"5.1 with the mark", "0e00200f000110", ""},
		{"7.1 with the mark", "0e00200f02020110", ""},
		{"two independent substreams", "0e01200f00200f00", ""},
		{"cut off", "0e00", ""},
	} {
		config, _ := hex.DecodeString(row.config)
		if got := hex.EncodeToString(withAtmosMark(config, 16)); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}
