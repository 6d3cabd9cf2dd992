package ffmpeg

import (
	"encoding/json"
	"testing"

	"malla/node/media"
)

func TestLeastBytes(t *testing.T) {
	for _, row := range []struct {
		info         media.Info
		format, raw  string
		least, below int64 // kilobytes, for 10 s
	}{
		{songInfo, "mp3", `{"bitrate":"128k"}`, 140, 160},
		{songInfo, "wav", ``, 1500, 1764},
		{songInfo, "wav", `{"to":1}`, 150, 177},
		{songInfo, "flac", ``, 100, 400},
		{songInfo, "m4a", `{"bitrate":"128k"}`, 70, 160},
		{filmInfo, "mp4", `{"size_mb":2}`, 900, 2000},
		{filmInfo, "mp4", `{"crf":23,"copy":"never"}`, 10, 400},
		{songInfo, "mp4", ``, 0, 1}, // which cannot be
	} {
		o, err := parsed(row.format, json.RawMessage(row.raw))
		if err != nil {
			t.Fatal(err)
		}
		if got := to(row.format, o).MinBytes(row.info); got < row.least*1000 || got >= row.below*1000 {
			t.Errorf("%s %s: %d bytes, want %d to %d KB", row.format, row.raw, got, row.least, row.below)
		}
	}
}

func TestOutputSizeLimitRefusesBeforeTheWork(t *testing.T) {
	for hours, refused := range map[float64]bool{3: false, 5: true} {
		info := media.Info{Container: media.MOV, Kind: media.Video, Duration: 3600 * hours,
			Streams: []media.Stream{{Type: "video", Codec: "hevc", Width: 3840, Height: 2160, FPS: 24}}}
		if err := to("mkv", Options{VideoCodec: ffv1.Name}).Check(info); (err != nil) != refused {
			t.Errorf("%g hours of lossless 4K: got %v, want a refusal: %t", hours, err, refused)
		}
	}
}
