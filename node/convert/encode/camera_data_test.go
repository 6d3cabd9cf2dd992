package encode

import (
	"bytes"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestCameraDataIsAttachedBesideTheCoverAlsoInSegments(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	text := mediatest.Write(t, "a.srt", []byte("1\n00:00:00,200 --> 00:00:00,600\nHarbour\n"))
	film := ffmpegtest.Make(t, "a.mp4", strings.Fields("-f lavfi -i testsrc2=s=64x48:d=2 -f lavfi -i sine=d=2 -i "+text+" -f lavfi -i color=s=16x16:r=1:d=1"+
		" -map 0 -map 1 -map 2 -map 3 -c:v:0 libx264 -g 25 -c:s mov_text -c:v:1 mjpeg -disposition:v:1 attached_pic")...)
	in := mediatest.Write(t, "phone.mp4", mediatest.WithDataTrack(mediatest.Read(t, film), "mebx"))
	for _, made := range bothWays(t, r, in, spectest.To("mkv", spec.Options{CameraData: spec.AttachCameraData, Preset: "ultrafast"})) {
		data := mediatest.Read(t, made)
		_, hasCover := ffmpegtest.Probe(t, r, made).Cover()
		if !hasCover || !bytes.Contains(data, []byte(media.CameraFile)) || !bytes.Contains(data, []byte("Harbour")) {
			t.Errorf("%s lacks the cover or the data track", made)
		}
	}
}
