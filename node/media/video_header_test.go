package media

import (
	"bytes"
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
	table := tagBox("stbl", tagBox("stsd", make([]byte, 8), tagBox("avc1", make([]byte, avcEntry), tagBox("clli"))), tagBox("stco", make([]byte, 12)))
	f.Add(append(tagBox("moov", tagBox("trak", tagBox("mdia", tagBox("minf", table)))), tagBox("mdat")...), true)
	tracks := parent(idTracks, parent(idTrackEntry, parent(idVideo, parent(idColour, ebml{idMaxCLL, []byte{1}}))))
	segment := parent(idSegment, ebml{id: idSeekHead}, ebml{idVoid, make([]byte, 60)}, tracks, ebml{idVoid, make([]byte, 200)}, ebml{idCluster, make([]byte, 16)})
	f.Add(append([]byte("\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska"), segment.encode()...), false)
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
