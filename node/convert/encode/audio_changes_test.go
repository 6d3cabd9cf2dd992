package encode

import (
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestSizeIsRefittedForTheChannelsThatComeLater(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	part := func(seconds, channels string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, channels+".ac3", "-f", "lavfi", "-i", "anoisesrc=seed=1:d="+seconds, "-ac", channels))
	}
	in := ffmpegtest.Make(t, "grows.mka", "-i", mediatest.Write(t, "both.ac3", append(part("6", "1"), part("2", "6")...)), "-c", "copy")
	size := func(o spec.Options) int { return len(mediatest.Read(t, convertedTo(t, r, in, "opus", o))) }
	if got, mostForMono := size(spec.Options{SizeMB: 0.6}), size(spec.Options{Bitrate: 256_000}); got < mostForMono*5/4 {
		t.Errorf("got %d bytes, want clearly more than the %d at the highest rate for mono", got, mostForMono)
	}
}
