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

// A patch is a colour in numbers of a transfer for bright screens, and those that
// ordinary screens have for it.
type patch struct {
	name     string
	transfer string
	hdr      light
	sdr      [3]int // of 255
}

// patches are of BT.2408, table 1, and of BT.709 colours that were put into BT.2020.
var patches = []patch{
	{"black", "arib-std-b67", light{0, 0, 0}, [3]int{0, 0, 0}},
	{"grey card", "arib-std-b67", light{0.38, 0.38, 0.38}, [3]int{108, 108, 108}},
	{"white paper", "arib-std-b67", light{0.75, 0.75, 0.75}, [3]int{230, 230, 230}},
	{"glare", "arib-std-b67", light{1, 1, 1}, [3]int{255, 255, 255}},
	{"grey card in PQ", "smpte2084", light{0.38, 0.38, 0.38}, [3]int{108, 108, 108}},
	{"white paper in PQ", "smpte2084", light{0.58, 0.58, 0.58}, [3]int{230, 230, 230}},
	{"red in PQ", "smpte2084", wide(light{0.2, 0, 0}), [3]int{130, 0, 0}},
	{"green in PQ", "smpte2084", wide(light{0, 0.2, 0}), [3]int{0, 130, 0}},
	{"skin in PQ", "smpte2084", wide(light{0.3, 0.15, 0.1}), [3]int{154, 116, 98}},
}

// wide are the numbers of PQ for BT.709 light, 1 being white paper: BT.2087, annex 1.
func wide(l light) light {
	return light{
		toPQ(referenceWhite * (0.6274*l[0] + 0.3293*l[1] + 0.0433*l[2])),
		toPQ(referenceWhite * (0.0691*l[0] + 0.9195*l[1] + 0.0114*l[2])),
		toPQ(referenceWhite * (0.0164*l[0] + 0.0880*l[1] + 0.8956*l[2])),
	}
}

// patchFilm is a film of ten bits with a patch beside the other, 32 pixels wide.
func patchFilm(t *testing.T, transfer string) (path string, shown []patch) {
	for _, p := range patches {
		if p.transfer == transfer {
			shown = append(shown, p)
		}
	}
	const side = 32
	var raw []byte
	plane := func(side, rows int, number func(light) float64) {
		for range rows {
			for _, p := range shown {
				for range side {
					raw = binary.LittleEndian.AppendUint16(raw, uint16(math.Round(4*number(p.hdr))))
				}
			}
		}
	}
	y := func(c light) float64 { return 0.2627*c[0] + 0.6780*c[1] + 0.0593*c[2] }
	for range 3 { // pictures
		plane(side, side, func(c light) float64 { return 16 + 219*y(c) })
		plane(side/2, side/2, func(c light) float64 { return 128 + 224*(c[2]-y(c))/1.8814 })
		plane(side/2, side/2, func(c light) float64 { return 128 + 224*(c[0]-y(c))/1.4746 })
	}
	return makeMedia(t, "in.mkv", "-f", "rawvideo", "-pixel_format", "yuv420p10le", "-video_size", fmt.Sprintf("%dx%d", side*len(shown), side), "-framerate", "10",
		"-i", writeFile(t, "patches.raw", raw), "-vf", "setparams=range=tv:color_primaries=bt2020:colorspace=bt2020nc:color_trc="+transfer,
		"-c:v", "ffv1", "-g", "1", "-color_range", "tv", "-color_primaries", "bt2020", "-color_trc", transfer, "-colorspace", "bt2020nc"), shown
}

func TestFilmsForBrightScreensGetTheRightColours(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, transfer := range []string{"arib-std-b67", "smpte2084"} {
		in, shown := patchFilm(t, transfer)
		for _, format := range []string{"mp4", "webm", "in pieces"} {
			t.Run(transfer+" "+format, func(t *testing.T) {
				t.Parallel()
				out := filepath.Join(t.TempDir(), "out")
				if format == "in pieces" {
					out = inPieces(t, r, in, "mkv")
				} else {
					convert(t, r, Params{Input: in, Output: out, To: to(format, Options{}), Threads: 1})
				}
				film, _ := probe(t, r, out).Video()
				if film.PixFmt != "yuv420p" || film.Color != (media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) {
					t.Errorf("%+v", film)
				}
				raw := readFile(t, makeMedia(t, "out.raw", "-i", out, "-frames:v", "1", "-vf", "scale=in_color_matrix=bt709:in_range=tv", "-pix_fmt", "rgb24", "-f", "rawvideo"))
				for i, p := range shown {
					at := 3 * (film.Width*16 + i*32 + 16)
					for c, want := range p.sdr {
						within := 6
						if want == 0 { // the table has a bend at the edge of what BT.709 can show
							within = 14
						}
						if got := int(raw[at+c]); got < want-within || got > want+within {
							t.Errorf("%s is %v, want %v", p.name, raw[at:at+3], p.sdr)
							break
						}
					}
				}
			})
		}
	}
}

func TestColoursForBrightScreensAreKeptWhereThatIsWanted(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in, _ := patchFilm(t, "arib-std-b67")
	hevc := Options{VideoCodec: x265.Name, HDR: hdrKeep, Preset: "ultrafast"}
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mp4"), To: to("mp4", hevc), Threads: 1}
	out := convert(t, r, p)
	if film, _ := out.Video(); film.PixFmt != "yuv420p10le" || !film.Color.HDR() {
		t.Errorf("%+v", film)
	}
	for _, row := range []struct {
		format string
		o      Options
		copied bool
		note   string
	}{
		{"mkv", hevc, false, ""},
		{"mkv", Options{VideoCodec: x265.Name, HDR: hdrKeep}, true, "copied"},
		{"mkv", Options{VideoCodec: x265.Name}, false, "HDR was converted to SDR"},
		{"mp4", Options{HDR: hdrKeep}, false, "lower bit depth"},
	} {
		c := to(row.format, row.o).mapStreams(out)
		if notes := strings.Join(c.Notes, " "); c.Copied.Film != row.copied || !strings.Contains(notes, row.note) || row.note == "" && notes != "" {
			t.Errorf("%s %+v: %s", row.format, row.o, notes)
		}
	}
}

func TestBrightnessRises(t *testing.T) {
	for transfer := range lights {
		last := -1.0
		for i := range 1001 {
			v := float64(i) / 1000
			c := transferToSDR(transfer, light{v, v, v})
			if c[0] < last-1e-5 || c[0] > 1 || math.Abs(c[0]-c[1]) > 1e-4 || math.Abs(c[0]-c[2]) > 1e-4 {
				t.Fatalf("%s: grey of %.3f is %v after %.4f", transfer, v, c, last)
			}
			last = c[0]
		}
	}
}
