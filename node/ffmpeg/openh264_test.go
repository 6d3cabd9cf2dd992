package ffmpeg

import (
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/ffprobe"
)

func TestOpenH264DoesNotChangeWhatIsStored(t *testing.T) {
	const unsupported = "[libopenh264 @ 0x55] DecodeFrame failed\n    Last message repeated 3 times\n"
	if got, want := openH264Lines.ReplaceAllString(unsupported+"File ended prematurely", ""), "File ended prematurely"; got != want {
		t.Errorf("got the signs of damage %q, want %q", got, want)
	}
	const probed = `{"format": {"format_name": "matroska,webm", "duration": "1"}, "streams": [
		{"index": 0, "codec_type": "video", "codec_name": "h264", "profile": "High 10", "pix_fmt": "yuv420p", "width": 64, "height": 64}]}`
	if info, err := ffprobe.Parse([]byte(probed), media.Matroska, 1000); err != nil || info.Main().PixFmt != "yuv420p10le" {
		t.Errorf("got %+v, %v, want 10 bits", info, err)
	}
}

func TestOpenH264GetsItsOwnOptions(t *testing.T) {
	for given, want := range map[string]string{
		"libx264 -crf 20 -preset slow -f mp4":                            "libopenh264 -profile:v:0 high -g:v:0 250 -qmin:v:0 20 -qmax:v:0 20 -f mp4",
		"libx264 -b:v 1M -pass 2 -passlogfile pass -profile:v baseline":  "libopenh264 -profile:v:0 constrained_baseline -g:v:0 250 -qmin:v:0 1 -qmax:v:0 51 -b:v 1M",
		"libx264 -crf 23 -g 9999 -maxrate 800 -x264-params stitchable=1": "libopenh264 -profile:v:0 high -g:v:0 9999 -qmin:v:0 23 -qmax:v:0 51 -b:v 800",
		"libvpx -crf 20": "libvpx -crf 20",
	} {
		args := strings.Fields(given)
		if got := strings.Join(Tools{Encoders: []string{OpenH264}}.forEncoders(args), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := (Tools{Encoders: []string{OpenH264, libx264}}).forEncoders(args); !slices.Equal(got, args) {
			t.Errorf("with libx264: got %q, want no change", got)
		}
	}
}

func TestOpenH264MayDecode(t *testing.T) {
	for _, list := range []string{probeList, MediaDecoders, MediaAndTextDecoders} {
		if !slices.Contains(strings.Split(list, ","), OpenH264) {
			t.Errorf("%s is not in %s", OpenH264, list)
		}
	}
}
