package ffmpeg

import (
	"slices"
	"strings"
	"testing"
)

func TestAllowListsNameNothingDangerous(t *testing.T) {
	for _, never := range []string{"hls", "dash", "concat", "sdp", "rtsp", "image2", "tty", "svg_pipe", "lavfi", "vobsub", "imf"} {
		if slices.Contains(strings.Split(DemuxerList, ","), never) {
			t.Errorf("demuxer %s is allowed", never)
		}
	}
	for _, never := range []string{"magicyuv", "cscd", "flashsv", "flashsv2", "tak", "cdxl", "mvc2", "ansi", "svg", "librsvg", "tiff", "exr"} {
		if slices.Contains(strings.Split(probeList, ","), never) {
			t.Errorf("decoder %s is allowed", never)
		}
	}
}
