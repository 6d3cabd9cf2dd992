package ffmpeg

import (
	"testing"

	"malla/node/media"
)

func TestCulpritOfALine(t *testing.T) {
	info := media.Info{Container: media.Matroska, Streams: []media.Stream{
		{Type: "video", Codec: "hevc", Width: 2, Height: 2},
		{Index: 1, Type: "audio", Codec: "ac3", Channels: 2, SampleRate: 48000},
		{Index: 2, Type: "subtitle", Codec: "subrip"},
	}}
	for line, want := range map[string]Culprit{
		"[matroska,webm @ 0x1] File ended prematurely":                                             Demuxer,
		"[matroska,webm @ 000001f2] [error] File ended prematurely":                                Demuxer,
		"[in#0/matroska,webm @ 0x1] [error] File ended prematurely":                                Demuxer,
		"[in#0/ogg @ 0x1] [error] Error during demuxing: Invalid data found when processing input": Demuxer,
		"[hevc @ 0x1] Could not find ref with POC 7":                                               VideoDecoder,
		"[h264 @ 0x1] [info] concealing 80 DC, 80 AC, 80 MV errors in P frame":                     VideoDecoder,
		"[vist#0:0/hevc @ 0x1] [dec:hevc @ 0x2] [warning] corrupt decoded frame":                   VideoDecoder,
		"[warning] file:/in: corrupt decoded frame in stream 0":                                    VideoDecoder,
		"Error while decoding stream #0:1: Invalid data found when processing input":               AudioDecoder,
		"[ac3 @ 0x1] error decoding the audio block":                                               AudioDecoder,

		"[matroska,webm @ 0x1] [warning] Could not find codec parameters for stream 2": "",
		"Error while decoding stream #0:2: Invalid data found when processing input":   "",
		"[info]     title           : Error while decoding stream #0:0":                "",
		"[hevc @ 0x1] RPU validation failed: 0 <= vdr_rpu_id = 99 <= 15":               "",
		"[mjpeg @ 0x1] unable to decode APP fields: Invalid data found":                "",
		"[matroska @ 0x1] Starting new cluster due to timestamp":                       "",
		"set_mempolicy: Operation not permitted":                                       "",
		"libva error: error decoding the driver's name":                                "",
	} {
		if got := CulpritOf(line, info); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
