package plan

import (
	"encoding/json"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestLeastBytes(t *testing.T) {
	for _, row := range []struct {
		info         media.Info
		format, raw  string
		least, below int64 // kilobytes, for 10 s
	}{
		{plantest.Song, "mp3", `{"bitrate":"128k"}`, 140, 160},
		{plantest.Song, "wav", ``, 1500, 1764},
		{plantest.Song, "wav", `{"to":1}`, 150, 177},
		{plantest.Song, "flac", ``, 100, 400},
		{plantest.Song, "m4a", `{"bitrate":"128k"}`, 70, 160},
		{plantest.Film, "mp4", `{"size_mb":2}`, 900, 2000},
		{plantest.Film, "mp4", `{"crf":23,"copy":"never"}`, 10, 400},
		{plantest.Song, "mp4", ``, 0, 1}, // which cannot be
	} {
		o, err := spectest.Options(row.format, json.RawMessage(row.raw))
		if err != nil {
			t.Fatal(err)
		}
		if got := New(spectest.To(row.format, o), row.info).Size().Min(); got < row.least*1000 || got >= row.below*1000 {
			t.Errorf("%s %s: %d bytes, want %d to %d KB", row.format, row.raw, got, row.least, row.below)
		}
	}
}

func TestOutputSizeLimitRefusesBeforeTheWork(t *testing.T) {
	for hours, refused := range map[float64]bool{3: false, 5: true} {
		info := media.Info{Container: media.MOV, Kind: media.Video, Duration: 3600 * hours,
			Streams: []media.Stream{{Type: "video", Codec: "hevc", Width: 3840, Height: 2160, FPS: 24}}}
		if err := New(spectest.To("mkv", spec.Options{VideoCodec: spec.FFV1.Name}), info).Check(); (err != nil) != refused {
			t.Errorf("%g hours of lossless 4K: got %v, want a refusal: %t", hours, err, refused)
		}
	}
}
