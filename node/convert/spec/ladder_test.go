package spec_test

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/spec"
)

func TestLadderOptions(t *testing.T) {
	for options, want := range map[string]string{
		`{"ladder":"360p, 1080P,720,720p"}`:                  "ladder=1080p,720p,360p",
		`{"ladder":"hd"}`:                                    "options.ladder: must list heights from 144p to 4320p, such as 1080p,720p,360p",
		`{"ladder":"100000p"}`:                               "options.ladder: must list heights",
		`{"ladder":"150,160,170,180,190,200,210,220,230"}`:   "options.ladder: must list 1 to 8 heights",
		`{"resolution":"720p"}`:                              "options.resolution: does not apply to hls; hls takes video_codec",
		`{"video_codec":"copy"}`:                             "options.video_codec",
		`{"audio_codec":"opus"}`:                             "options.audio_codec: does not apply to hls",
		`{"fps":120}`:                                        "options.fps",
		`{"crf":0}`:                                          "options.crf: must be 1 or more",
		`{"hdr":"keep"}`:                                     "options.hdr: browsers play no HDR in H.264",
		`{"hdr":"keep","video_codec":"hevc","max_fps":"30"}`: "max_fps=30 hdr=keep",
	} {
		r, err := spec.NewRequest("hls", []byte(options))
		got := fmt.Sprint(err)
		if err == nil {
			got = r.Canonical()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q in it", options, got, want)
		}
	}
	if _, err := spec.NewRequest("mp4", []byte(`{"ladder":"720p"}`)); err == nil {
		t.Error("an MP4 takes rungs")
	}
}

func TestLadderRungsTravelOnlyIfValid(t *testing.T) {
	r, _ := spec.NewRequest("hls", nil)
	for rung, valid := range map[spec.Rung]bool{{Height: 720, MaxBitrate: 1e6}: true, {Height: -1, MaxBitrate: 1e6}: false, {Height: 720}: false} {
		r.Video.Rungs = []spec.Rung{rung}
		sent, _ := r.Portable()
		if got, err := sent.Request(); (err == nil) != valid || valid && got.Video.Rungs[0] != rung {
			t.Errorf("%+v arrived as %+v with the error %v", rung, got.Video.Rungs, err)
		}
	}
}
