package mediatest

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/tagmap"
)

// ID3Tag is a tag with those frames; flags are those of its header.
func ID3Tag(version, flags byte, frames ...[]byte) []byte {
	body := append(slices.Concat(frames...), make([]byte, 30)...)
	return append(append([]byte{'I', 'D', '3', version, 0, flags}, Synchsafe(len(body))...), body...)
}

// Synchsafe encodes a size for ID3, with seven bits in each byte.
func Synchsafe(n int) []byte {
	return []byte{byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}
}

// ID3Frame returns a frame of an ID3v2 tag.
func ID3Frame(version byte, name string, flags byte, body []byte) []byte {
	size := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	if version == 4 {
		size = Synchsafe(len(body))
	}
	return slices.Concat([]byte(name), size, []byte{0, flags}, body)
}

// APETag is one with a text and a picture.
func APETag(picture []byte) []byte {
	var items []byte
	for name, value := range map[string][]byte{"Title": []byte("Hello"), "Cover Art (Front)": append([]byte("c.jpg\x00"), picture...)} {
		items = binary.LittleEndian.AppendUint32(items, uint32(len(value)))
		items = append(append(append(items, 0, 0, 0, 0), name+"\x00"...), value...)
	}
	mark := func(flags uint32) []byte {
		b := binary.LittleEndian.AppendUint32([]byte("APETAGEX"), 2000)
		for _, n := range []uint32{uint32(len(items) + 32), 2, flags, 0, 0} {
			b = binary.LittleEndian.AppendUint32(b, n)
		}
		return b
	}
	return slices.Concat(mark(0xa0000000), items, mark(0x80000000))
}

// APEFields is an APEv2 tag with texts. Some programs leave out its header.
func APEFields(headed bool, texts ...string) []byte {
	var items []byte
	for i := 0; i < len(texts); i += 2 {
		items = binary.LittleEndian.AppendUint32(items, uint32(len(texts[i+1])))
		items = append(items, "\x00\x00\x00\x00"+texts[i]+"\x00"+texts[i+1]...)
	}
	mark := func(flags uint32) []byte {
		b := binary.LittleEndian.AppendUint32([]byte("APETAGEX"), 2000)
		for _, n := range []uint32{uint32(len(items) + 32), uint32(len(texts) / 2), flags, 0, 0} {
			b = binary.LittleEndian.AppendUint32(b, n)
		}
		return b
	}
	if !headed {
		return append(items, mark(0)...)
	}
	return slices.Concat(mark(0xa0000000), items, mark(0x80000000))
}

// WithTags returns a file with other tags.
func WithTags(t *testing.T, data []byte, c media.Container, tags tagmap.Tags) []byte {
	t.Helper()
	patches, err := mediafile.WriteTags(bytes.NewReader(data), int64(len(data)), c, tags, media.Gapless{})
	if len(patches) == 0 {
		t.Fatalf("no tags: %v: got length %d, want more than 0", err, len(patches))
	}
	for _, p := range patches {
		data = slices.Concat(data[:p.From], p.Data, data[p.To:])
	}
	return data
}

// AllTags returns the tags of a file by their canonical names.
func AllTags(data []byte, info media.Info) map[string]string {
	tags, _ := mediafile.ReadTags(bytes.NewReader(data), int64(len(data)), info)
	all := map[string]string{}
	for _, name := range mediafile.TagNames(bytes.NewReader(data), int64(len(data)), info) {
		all[name] = tags.Get(name)
	}
	return all
}

// FrontCover returns a picture block as FLAC and Ogg have it, for a square JPEG. side may be 0.
func FrontCover(picture []byte, side uint32) []byte {

	const front, depth, kind = 3, 24, "image/jpeg"
	block, _ := binary.Append(nil, binary.BigEndian, []uint32{front, uint32(len(kind))})
	block, _ = binary.Append(append(block, kind...), binary.BigEndian, []uint32{0, side, side, depth, 0, uint32(len(picture))})
	return append(block, picture...)
}
