package media

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

type memoryFile []byte

func (m *memoryFile) ReadAt(b []byte, at int64) (int, error) {
	return bytes.NewReader(*m).ReadAt(b, at)
}

func (m *memoryFile) WriteAt(b []byte, at int64) (int, error) {
	*m = append(*m, make([]byte, max(0, int(at)+len(b)-len(*m)))...)
	return copy((*m)[at:], b), nil
}

func FuzzVideoHeader(f *testing.F) {
	box := testBox
	table := box("stbl", box("stsd", make([]byte, 8), box("avc1", make([]byte, 78), box("clli"))), box("stco", make([]byte, 12)))
	f.Add(append(box("moov", box("trak", box("mdia", box("minf", table)))), box("mdat")...), true)
	const segment, seekHead, tracks, cluster, void = "\x18\x53\x80\x67", "\x11\x4d\x9b\x74", "\x16\x54\xae\x6b", "\x1f\x43\xb6\x75", "\xec"
	el := func(id, body string) string {
		return id + string([]byte{0x40 | byte(len(body)>>8), byte(len(body))}) + body
	}
	zeros := func(id string, n int) string { return el(id, string(make([]byte, n))) }
	video := el("\xae", el("\xe0", el("\x55\xb0", el("\x55\xbc", "\x01")))) // with a light level
	parts := el(seekHead, "") + zeros(void, 60) + el(tracks, video) + zeros(void, 200) + zeros(cluster, 16)
	f.Add([]byte("\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska"+el(segment, parts)), false)
	f.Fuzz(func(t *testing.T, data []byte, sdr bool) {
		h := VideoHeader{Traits{Projection: Cubemap, Stereo: "left_right", Light: LightLevel{1, 2}}, sdr, true}
		for _, c := range []Container{MOV, Matroska} {
			file, info := memoryFile(slices.Clone(data)), Info{Container: c, Kind: Video, Size: int64(len(data)), Streams: []Stream{{Type: "video", Codec: "h264", Width: 2, Height: 2}}}
			AddPacketTraits(&file, &info)
			StaleTags(&file, info.Size, info)
			if err := h.Apply(&file, info.Size, c); err != nil {
				t.Error(err)
			}
		}
	})
}

// testBox returns an MP4 box.
func testBox(kind string, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(8+len(body))), []byte(kind), body)
}
