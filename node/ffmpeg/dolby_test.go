package ffmpeg

import (
	"encoding/binary"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// toDolby are the numbers of IPT for light in the colours of BT.2020: by XYZ to cones, whose
// lights are mixed, then by PQ.
func toDolby(c light) light {
	x := 0.6370*c[0] + 0.1446*c[1] + 0.1689*c[2]
	y := 0.2627*c[0] + 0.6780*c[1] + 0.0593*c[2]
	z := 0.0281*c[1] + 1.0610*c[2]
	l, m, s := 0.4002*x+0.7076*y-0.0808*z, -0.2263*x+1.1653*y+0.0457*z, 0.9182*z
	mixed := func(one float64) float64 { return toPQ(max(0, 0.94*one+0.02*(l+m+s))) }
	l, m, s = mixed(l), mixed(m), mixed(s)
	return light{0.4*l + 0.4*m + 0.2*s, 0.5 + 4.4550*l - 4.8510*m + 0.3960*s, 0.5 + 0.8056*l + 0.3572*m - 1.1628*s}
}

func TestDolbyVisionWithoutOtherColoursIsShownInTheRightOnes(t *testing.T) {
	suite.Slow(t)
	var shown []patch
	for _, p := range patches {
		if p.transfer == "smpte2084" {
			shown = append(shown, p)
			got := ipt(toDolby(pq(p.hdr))).toSDR()
			for c, want := range p.sdr {
				if math.Abs(255*got[c]-float64(want)) > 9 {
					t.Errorf("%s is %v, want %v", p.name, got.times(255), p.sdr)
					break
				}
			}
		}
	}
	const side = 32
	var raw []byte
	for range 3 { // pictures
		for plane, n := range []int{side, side / 2, side / 2} {
			for range n {
				for _, p := range shown {
					for range n {
						raw = binary.LittleEndian.AppendUint16(raw, uint16(math.Round(1023*toDolby(pq(p.hdr))[plane])))
					}
				}
			}
		}
	}
	in := makeMedia(t, "in.mkv", "-f", "rawvideo", "-pixel_format", "yuv420p10le", "-color_range", "pc", "-video_size", fmt.Sprintf("%dx%d", side*len(shown), side), "-framerate", "10",
		"-i", writeFile(t, "patches.raw", raw), "-c:v", "ffv1", "-color_range", "pc")
	r := newRunner(t, Limits{})
	info := probe(t, r, in)
	info.Streams[0].Color = media.Color{Range: info.Streams[0].Color.Range, Matrix: "ipt-c2", Transfer: "smpte2084", Primaries: "bt2020"} // as in profile 5
	out := filepath.Join(t.TempDir(), "out.mp4")
	convert(t, r, Params{Input: in, Info: info, Output: out, To: to("mp4", Options{}), Threads: 1})
	rgb := readFile(t, makeMedia(t, "out.raw", "-i", out, "-frames:v", "1", "-vf", "scale=in_color_matrix=bt709:in_range=tv", "-pix_fmt", "rgb24", "-f", "rawvideo"))
	for i, p := range shown {
		at := 3 * (side*len(shown)*side/2 + i*side + side/2)
		for c, want := range p.sdr {
			if math.Abs(float64(rgb[at+c])-float64(want)) > 20 {
				t.Errorf("%s is %v in the film, want %v", p.name, rgb[at:at+3], p.sdr)
				break
			}
		}
	}
}

func TestDolbyVisionIsNamed(t *testing.T) {
	const told = `{"format": {"duration": "10"}, "streams": [{"index": 0, "codec_type": "video", "codec_name": "hevc", "profile": "Main 10", "pix_fmt": "yuv420p10le", "width": 1920, "height": 1080,
		"avg_frame_rate": "24/1", "side_data_list": [{"side_data_type": "DOVI configuration record", "dv_profile": PROFILE, "dv_bl_signal_compatibility_id": BESIDES}]}]}`
	info, err := media.ParseProbe([]byte(strings.NewReplacer("PROFILE", "5", "BESIDES", "0").Replace(told)), media.MOV, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := info.Codecs(); got != "dvh1.05.03" || info.CanCopy() {
		t.Errorf("players are asked for %s", got)
	}
	if notes, want := strings.Join(to("mp4", Options{}).Notes(info), " "), "Dolby Vision"; !strings.Contains(notes, want) {
		t.Errorf("notes: %s, want %q in it", notes, want)
	}
	if info, err = media.ParseProbe([]byte(strings.NewReplacer("PROFILE", "8", "BESIDES", "1").Replace(told)), media.MOV, 0); err != nil || strings.HasPrefix(info.Codecs(), "dv") {
		t.Errorf("%s, %v", info.Codecs(), err)
	}
}
