package plan

import (
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/media"
)

func dynamicPlan(t *testing.T, format, options string, rotation int) Plan {
	t.Helper()
	r, err := spec.NewRequest(format, []byte(`{"hdr":"keep","copy":"never",`+options+`}`))
	if err != nil {
		t.Fatal(err)
	}
	return New(r, media.Info{Container: media.MOV, Kind: media.Video, Duration: 60, Streams: []media.Stream{{
		Type: "video", Codec: "hevc", Width: 3840, Height: 2160, FPS: 24, PixFmt: "yuv420p10le", Rotation: rotation,
		Color: media.Color{Transfer: "smpte2084"}, Traits: media.Traits{DolbyVision: true, HDR10Plus: true, FullLayer: true},
	}}})
}

func TestDynamicHDRIsKeptOrNoted(t *testing.T) {
	const both = "dolby_vision_missing hdr10_plus_missing"
	for _, row := range []struct{ format, options, want string }{
		{"mkv", `"video_codec":"hevc"`, "dolby_layer_missing"},
		{"mp4", `"video_codec":"av1","drop_dolby_layer":true`, "dolby_layer_dropped"},
		{"webm", `"video_codec":"av1"`, "dolby_vision_missing"},
		{"webm", `"video_codec":"vp9"`, both},
		{"mkv", `"video_codec":"hevc","fps":30`, both},
		{"mkv", `"video_codec":"hevc","max_fps":30`, "dolby_layer_missing"},
		{"mkv", `"video_codec":"hevc","video_bit_depth":8`, both},
	} {
		var got []string
		for _, n := range dynamicPlan(t, row.format, row.options, 0).Notes() {
			if strings.HasPrefix(n.Code, "dolby") || strings.HasPrefix(n.Code, "hdr10") {
				got = append(got, n.Code)
			}
		}
		if strings.Join(got, " ") != row.want {
			t.Errorf("%s %s: got %v, want %s", row.format, row.options, got, row.want)
		}
	}
}

func TestDynamicHDRFollowsThePicture(t *testing.T) {
	for _, row := range []struct {
		options         string
		rotation, level int
		want            [4]int
	}{
		{`"crf":20`, 0, 6, [4]int{280, 276, 8, 0}},
		{`"crop":"280:270:0:0"`, 0, 6, [4]int{0, 6, 8, 0}},
		{`"resolution":"1080p"`, 0, 3, [4]int{140, 138, 4, 0}},
		{`"resolution":"1080p","crop":"200:0:0:0"`, 0, 3, [4]int{40, 138, 4, 0}},
		{`"crf":20`, 90, 6, [4]int{8, 0, 276, 280}},
	} {
		d := dynamicPlan(t, "mkv", `"video_codec":"hevc",`+row.options, row.rotation).Video.DynamicHDR()
		if got := d.Bars([4]int{280, 276, 8, 0}); got != row.want || d.Record().Level != row.level {
			t.Errorf("%+v: got %v and %+v", row, got, d.Record())
		}
	}
}
