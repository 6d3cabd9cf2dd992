package mp4

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// av1Segment returns a file with each frame in a chunk of its own, and with a sequence header before those in capitals.
func av1Segment(inIndex, inFrames string, frames ...string) []byte {
	words := func(all ...int) (b []byte) {
		for _, n := range all {
			b = append(b, binio.Pack(uint32(n))...)
		}
		return b
	}
	obu := func(kind byte, content string) []byte {
		return append([]byte{kind<<3 | 2, byte(len(content))}, content...)
	}
	var data []byte
	var sizes, offsets []int
	for _, frame := range frames {
		sample := obu(6, frame)
		if frame < "a" {
			sample = append(obu(1, inFrames), sample...)
		}
		sizes, offsets, data = append(sizes, len(sample)), append(offsets, 8+len(data)), append(data, sample...)
	}
	stsz := slices.Concat(words(0, 0, len(sizes)), words(sizes...))
	if len(sizes) == 1 {
		stsz = words(0, sizes[0], 1)
	}
	entry := encodeBox("av01", make([]byte, videoEntrySize), encodeBox("av1C", words(0), obu(1, inIndex), obu(5, "light")), encodeBox("pasp", words(1, 1)))
	table := encodeBox("stbl", encodeBox("stsd", words(0, 1), entry), encodeBox("stsc", words(0, 1, 1, 1, 1)), encodeBox("stsz", stsz),
		encodeBox("stco", words(0, len(offsets)), words(offsets...)))
	return slices.Concat(encodeBox("mdat", data), encodeBox("moov", encodeBox("trak", encodeBox("mdia", encodeBox("minf", table)))))
}

// withAV1Header returns nil if the file stays as it is.
func withAV1Header(file []byte, header string) []byte {
	f := bytes.NewReader(file)
	patches := RewriteAV1Header(f, f.Size(), func([]byte) []byte { return []byte(header) })
	if patches == nil {
		return nil
	}
	changed, _ := io.ReadAll(media.Patched(f, f.Size(), patches))
	return changed
}

func TestAV1HeaderIsReplacedInEveryKeyframeAndInTheIndex(t *testing.T) {
	for _, frames := range [][]string{{"A"}, {"A", "bb", "c", "DDD", "e", "F"}} {
		for _, header := range []string{"old", "new", "n", "longer"} {
			want := av1Segment(header, header, frames...)
			if got := withAV1Header(av1Segment("stale", "old", frames...), header); !bytes.Equal(got, want) {
				t.Errorf("%s in %v: got %q, want %q", header, frames, got, want)
			}
		}
	}
}

func TestAV1HeaderStaysInAnUnusualFile(t *testing.T) {
	usual := av1Segment("old", "old", "A", "b", "C")
	for name, file := range map[string][]byte{
		"nothing changes":   av1Segment("new", "new", "A", "b", "C"),
		"two headers":       bytes.Replace(usual, []byte("old"), []byte("odd"), 1),
		"no first keyframe": av1Segment("old", "old", "a", "B"),
		"cut off":           usual[:len(usual)-1],
		"another codec":     bytes.Replace(usual, []byte("av1C"), []byte("hvcC"), 1),
	} {
		if got := withAV1Header(file, "new"); got != nil {
			t.Errorf("%s: got %q, want no change", name, got)
		}
	}
}

func FuzzAV1Header(f *testing.F) {
	f.Add(av1Segment("stale", "old", "A"))
	f.Add(av1Segment("stale", "old", "A", "bb", "C"))
	f.Fuzz(func(t *testing.T, file []byte) {
		once := withAV1Header(file, "newer")
		if twice := withAV1Header(once, "newer"); twice != nil {
			t.Errorf("got %q after %q, want no second change", twice, once)
		}
	})
}
