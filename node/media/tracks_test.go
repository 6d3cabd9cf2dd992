package media

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

func TestTracksAreChosenByPurpose(t *testing.T) {
	const (
		film  = `"codec_type":"video","codec_name":"h264","width":640,"height":480,"avg_frame_rate":"25/1","duration":"6","nb_frames":"150"`
		sound = `"codec_type":"audio","codec_name":"pcm_s16le","channels":1,"sample_rate":"48000","duration":"6","nb_frames":"9"`
		still = film + `,"codec_name":"mjpeg","duration":"0.04","nb_frames":"1"`
	)
	for name, row := range map[string]struct {
		container  Container
		streams    []string
		more, want string
	}{
		"a cover comes first":        {MOV, []string{still, film}, "", "cover video 6"},
		"a song has a cover":         {MOV, []string{still, sound}, "", "cover audio 6"},
		"two angles stay":            {MOV, []string{film, film}, "", "video video 6"},
		"two microphones stay":       {MOV, []string{film, sound, sound}, "", "video audio audio 6"},
		"channels are merged":        {MXF, []string{film, sound, sound, sound}, "", "video audio channel audio 6"},
		"a track has no samples":     {MOV, []string{film, sound + `,"nb_frames":""`, sound}, "", "video empty audio 6"},
		"television precedes radio":  {MPEGTS, []string{sound, film}, `,"programs":[{"streams":[{"index":0}]},{"streams":[{"index":1}]}]`, "programme video 6"},
		"data outlasts the film":     {MOV, []string{film, `"codec_type":"data"`}, `,"format":{"duration":"602"}`, "video data 6"},
		"old statistics cut nothing": {Matroska, []string{film, `"codec_type":"subtitle"`}, `,"format":{"duration":"602"}`, "video subtitle 602"},
	} {
		var streams []string
		for n, s := range row.streams {
			streams = append(streams, fmt.Sprintf(`{"index":%d,%s}`, n, s))
		}
		info, err := ParseProbe([]byte(`{"streams":[`+strings.Join(streams, ",")+"]"+row.more+"}"), row.container, 1)
		got := ""
		for _, s := range info.Streams {
			if s.Cover {
				s.Type = "cover"
			}
			got += cmp.Or(string(s.Unused), s.Type) + " "
		}
		if got += fmt.Sprint(info.Duration); err != nil || got != row.want {
			t.Errorf("%s: got %q and the error %v, want %q", name, got, err, row.want)
		}
	}
}

// discardPiece returns a piece that drops what is written to it.
func discardPiece(int) (io.WriteCloser, error) { return discardedPiece{io.Discard}, nil }

type discardedPiece struct{ io.Writer }

func (discardedPiece) Close() error { return nil }

func FuzzSplitTransport(f *testing.F) {
	frame := append([]byte{tsSync, 0x40, 33, 0x10, 0, 0, 1, 0xc0, 0, 0, 0x80, 0x80, 5, 0x21}, make([]byte, tsSize-14)...)
	f.Add([]byte{0xff, 0xff, 0xf0, 0, 3, 0xe0, 33, 0xf0, 5, 0x0a, 3, 'e', 'n', 'g'}, frame)
	f.Fuzz(func(t *testing.T, table, rest []byte) {
		file := slices.Concat(tablePackets(0, 0, []byte{0, 1, 0xe0, 32}), tablePackets(32, 2, table), rest)
		tracksChange(bytes.NewReader(file), Info{Container: MPEGTS, Size: int64(len(file)), Streams: []Stream{{Type: "subtitle"}}})
		pieces := &pieceWriter{create: discardPiece}
		pieces.splitTransport(bytes.NewReader(file), 0)
	})
}

func FuzzSplit(f *testing.F) {
	f.Add(append([]byte("\x47\x40\x21\x10\x00\x00\x01\xc0\x00\x00\x80\x80\x05\x21"), make([]byte, 174)...))
	f.Add(append([]byte("OggS\x00\x02"), make([]byte, 174)...))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, c := range []Container{Ogg, Matroska, MPEGTS} {
			info := Info{Container: c, Size: int64(len(file)), Duration: 60, Streams: []Stream{{Type: "subtitle"}}}
			LooksSpliced(bytes.NewReader(file), info)
			EndsWithSubtitles(bytes.NewReader(file), info)
			Split(bytes.NewReader(file), info, discardPiece)
		}
	})
}
