package mp4

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"malla/node/media/internal/binio"
)

// indexedSample returns three fragments of two seconds after their index. The second has only zeros.
func indexedSample() []byte {
	fragment := slices.Concat(encodeBox("moof"), encodeBox("mdat", make([]byte, 84)))
	entry := binio.Pack([]uint32{uint32(len(fragment)), 2000, 0})
	sidx := encodeBox("sidx", binio.Pack([]uint32{0, 1, 1000, 0, 0, 3}), slices.Repeat(entry, 3))
	return slices.Concat(encodeBox("moov", encodeBox("mvex")), sidx, fragment, make([]byte, len(fragment)), fragment)
}

func TestZeroedFragmentsHaveTheTimesOfTheIndex(t *testing.T) {
	for want, file := range map[string][]byte{
		"[{2 4}] 384": indexedSample(),
		"[] 184":      slices.Concat(indexedSample(), encodeBox("mdat", make([]byte, 100))), // the index does not cover it
	} {
		r := binio.NewReader(bytes.NewReader(file), int64(len(file)))
		if got := fmt.Sprint(ZeroedFragments(r), ZeroedFrom(r)); got != want {
			t.Errorf("got the fragments and the offset %s, want %s", got, want)
		}
	}
}

func FuzzZeroedFragments(f *testing.F) {
	f.Add(indexedSample())
	f.Fuzz(func(t *testing.T, file []byte) {
		r := binio.NewReader(bytes.NewReader(file), int64(len(file)))
		if lost, from := ZeroedFragments(r), ZeroedFrom(r); len(lost) > len(file) || from > r.Size {
			t.Errorf("got %d fragments and the offset %d in %d bytes", len(lost), from, len(file))
		}
	})
}
