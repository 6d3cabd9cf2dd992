package mediafile

import (
	"bytes"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/mediatest"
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
	box := mediatest.Box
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
		h := media.VideoHeader{Traits: media.Traits{Projection: media.Cubemap, Stereo: "left_right", Light: media.LightLevel{MaxCLL: 1, MaxFALL: 2}},
			SDR: sdr, Encoded: true}
		for _, c := range []media.Container{media.MOV, media.Matroska} {
			file := memoryFile(slices.Clone(data))
			film := media.Stream{Type: "video", Codec: "h264", Width: 2, Height: 2}
			info := media.Info{Container: c, Kind: media.Video, Size: int64(len(data)), Streams: []media.Stream{film}}
			AddPacketTraits(&file, &info)
			StaleTags(&file, info.Size, info)
			if err := WriteHeader(media.Header{Video: h}, &file, info.Size, c); err != nil {
				t.Error(err)
			}
		}
	})
}
