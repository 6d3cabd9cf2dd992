package xiph

import (
	"strings"
	"testing"

	"malla/node/media/internal/binio"
)

func TestCommentsAreCounted(t *testing.T) {
	r := binio.NewReader(strings.NewReader("OpusTags\x02\x00\x00\x00xy\x07\x00\x00\x00"), 18)
	if n := countComments(r, 8); n != 7 {
		t.Errorf("%d comments instead of 7", n)
	}
}
