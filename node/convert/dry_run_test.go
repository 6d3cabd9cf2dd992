package convert

import (
	"fmt"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/probe"
)

func TestOutcomesNameLossesAndRefusals(t *testing.T) {
	r, _ := newSampleRig(t)
	r.cfg.Encoders = func() []uint64 {
		return []uint64{ffmpeg.EncoderBits(append(strings.Fields("libx264 libaom-av1 aac"), ffmpeg.AudioByTrack, ffmpeg.ExactPicture, ffmpeg.Preserves))}
	}
	film := &state.Media{Content: probe.Describe(blobs.Blob{}, media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Streams: []media.Stream{
		{Type: "video", Codec: "h264", Profile: "High", PixFmt: "yuv420p", Width: 160, Height: 120, FPS: 25, Duration: 60},
		{Index: 1, Type: "audio", Codec: "aac", Profile: "LC", Channels: 6, Layout: "5.1", SampleRate: 48000, Duration: 60},
		{Index: 2, Type: "subtitle", Codec: "hdmv_pgs_subtitle"},
	}})}
	for _, row := range []struct {
		item                          *state.Media
		format, purpose, options, has string
	}{
		{film, "mkv", "", `{}`, "[] <nil>"},
		{film, "mp4", "", `{}`, "subtitles_unsupported"},
		{film, "", "phone", `{}`, "mixed_down"},
		{film, "mp4", "", `{"subtitle": "1"}`, "MP4 cannot hold track 1"},
		{film, "mkv", "", `{"video_codec": "hevc"}`, "libx265. Install"},
		{film, "mkv", "", `{"video_codec": "av1"}`, "<nil>"},
		{film, "mkv", "", `{"encoder": "hardware"}`, "hardware encoder"},
		{nil, "mkv", "", `{"video_codec": "av1", "subtitle": "9"}`, "[] <nil>"},
		{nil, "mkv", "", `{"video_codec": "hevc"}`, "libx265. Install"},
		{nil, "mkv", "", `{"crf": 20, "size_mb": 5}`, "cannot be combined"},
	} {
		losses, refusals := r.Outcomes(row.item, []state.Conversion{{Format: row.format, Purpose: row.purpose, Options: []byte(row.options)}})
		if got := fmt.Sprint(losses[0], " ", refusals[0]); !strings.Contains(got, row.has) {
			t.Errorf("%s%s %s: got %s, want %s", row.format, row.purpose, row.options, got, row.has)
		}
	}
}
