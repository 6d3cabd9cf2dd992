package matroska

import (
	"bytes"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

func TestTracksNameTheDolbyVisionThatFFprobeMisses(t *testing.T) {
	for _, record := range []media.DolbyRecord{{}, {Profile: 8, Base: 1}, {Profile: 5}} {
		track := correctVideo(media.VideoHeader{Dolby: record}, parent(idTrackEntry, number(idNumber, 1), number(idType, 1), element{idCodec, []byte("V_")}))
		file := append(parent(idEBML).encode(), parent(idSegment, parent(idTracks, track)).encode()...)
		info := media.Info{Streams: []media.Stream{{Type: "video", Codec: "hevc", Width: 16, Height: 16}}}
		CorrectTracks(binio.NewReader(bytes.NewReader(file), int64(len(file))), &info)
		if got := info.Streams[0]; got.DolbyVision != (record.Profile != 0) || got.Color.Dolby() != (record.Profile == 5) {
			t.Errorf("%+v: got %+v", record, got)
		}
	}
}
