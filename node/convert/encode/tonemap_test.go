package encode

import (
	"encoding/binary"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ffmpeg/tonemap/tonemaptest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// patchFilm is a film of ten bits with a patch beside the other, 32 pixels wide.
func patchFilm(t *testing.T, transfer string) (path string, shown []tonemaptest.Patch) {
	for _, p := range tonemaptest.Patches {
		if p.Transfer == transfer {
			shown = append(shown, p)
		}
	}
	const side = 32
	var raw []byte
	plane := func(side, rows int, number func([3]float64) float64) {
		for range rows {
			for _, p := range shown {
				for range side {
					raw = binary.LittleEndian.AppendUint16(raw, uint16(math.Round(4*number(p.HDR))))
				}
			}
		}
	}
	y := func(c [3]float64) float64 { return 0.2627*c[0] + 0.6780*c[1] + 0.0593*c[2] }
	for range 3 { // pictures
		plane(side, side, func(c [3]float64) float64 { return 16 + 219*y(c) })
		plane(side/2, side/2, func(c [3]float64) float64 { return 128 + 224*(c[2]-y(c))/1.8814 })
		plane(side/2, side/2, func(c [3]float64) float64 { return 128 + 224*(c[0]-y(c))/1.4746 })
	}
	return ffmpegtest.Make(t, "in.mkv", "-f", "rawvideo", "-pixel_format", "yuv420p10le",
		"-video_size", fmt.Sprintf("%dx%d", side*len(shown), side), "-framerate", "10",
		"-i", mediatest.Write(t, "patches.raw", raw), "-vf", "setparams=range=tv:color_primaries=bt2020:colorspace=bt2020nc:color_trc="+transfer,
		"-c:v", "ffv1", "-g", "1", "-color_range", "tv", "-color_primaries", "bt2020", "-color_trc", transfer, "-colorspace", "bt2020nc"), shown
}

func TestFilmsForBrightScreensGetTheRightColours(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, transfer := range []string{"arib-std-b67", "smpte2084"} {
		in, shown := patchFilm(t, transfer)
		for _, format := range []string{"mp4", "webm", "in pieces"} {
			t.Run(transfer+" "+format, func(t *testing.T) {
				t.Parallel()
				out := filepath.Join(t.TempDir(), "out")
				if format == "in pieces" {
					out = inPieces(t, r, in, "mkv")
				} else {
					convert(t, r, Task{Params: ffmpeg.Params{Input: in, Output: out, Threads: 1}, Request: spectest.To(format, spec.Options{})})
				}
				film, _ := ffmpegtest.Probe(t, r, out).Video()
				if film.PixFmt != "yuv420p" || film.Color != (media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) {
					t.Errorf("%+v", film)
				}
				raw := mediatest.Read(t, ffmpegtest.Make(t, "out.raw", "-i", out, "-frames:v", "1",
					"-vf", "scale=in_color_matrix=bt709:in_range=tv", "-pix_fmt", "rgb24", "-f", "rawvideo"))
				for i, p := range shown {
					at := 3 * (film.Width*16 + i*32 + 16)
					for c, want := range p.SDR {
						within := 6
						if want == 0 { // the table has a bend at the edge of what BT.709 can show
							within = 14
						}
						if got := int(raw[at+c]); got < want-within || got > want+within {
							t.Errorf("%s is %v, want %v", p.Name, raw[at:at+3], p.SDR)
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
	r := ffmpegtest.Runner(t)
	in, _ := patchFilm(t, "arib-std-b67")
	hevc := spec.Options{VideoCodec: spec.X265.Name, HDR: spec.HDRKeep, Preset: "ultrafast"}
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mp4"), Threads: 1}, Request: spectest.To("mp4", hevc)}
	out := convert(t, r, p)
	if film, _ := out.Video(); film.PixFmt != "yuv420p10le" || !film.Color.HDR() {
		t.Errorf("%+v", film)
	}
	for _, row := range []struct {
		format string
		o      spec.Options
		copied bool
		note   string
	}{
		{"mkv", hevc, false, ""},
		{"mkv", spec.Options{VideoCodec: spec.X265.Name, HDR: spec.HDRKeep}, true, "copied"},
		{"mkv", spec.Options{VideoCodec: spec.X265.Name}, false, "HDR was converted to SDR"},
		{"mp4", spec.Options{HDR: spec.HDRKeep}, false, "lower bit depth"},
	} {
		c := plan.New(spectest.To(row.format, row.o), out)
		notes := strings.Join(note.Texts(append(c.Notes(), c.Tracks.CopyNotes()...)), " ")
		if c.Tracks.Copied().Film != row.copied || !strings.Contains(notes, row.note) || row.note == "" && notes != "" {
			t.Errorf("%s %+v: %s", row.format, row.o, notes)
		}
	}
}

func TestDolbyVisionWithoutOtherColoursIsShownInTheRightOnes(t *testing.T) {
	suite.Slow(t)
	var shown []tonemaptest.Patch
	for _, p := range tonemaptest.Patches {
		if p.Transfer == "smpte2084" {
			shown = append(shown, p)
		}
	}
	const side = 32
	var raw []byte
	for range 3 { // pictures
		for plane, n := range []int{side, side / 2, side / 2} {
			for range n {
				for _, p := range shown {
					for range n {
						raw = binary.LittleEndian.AppendUint16(raw, uint16(math.Round(1023*tonemaptest.Dolby(p)[plane])))
					}
				}
			}
		}
	}
	in := ffmpegtest.Make(t, "in.mkv", "-f", "rawvideo", "-pixel_format", "yuv420p10le", "-color_range", "pc",
		"-video_size", fmt.Sprintf("%dx%d", side*len(shown), side), "-framerate", "10",
		"-i", mediatest.Write(t, "patches.raw", raw), "-c:v", "ffv1", "-color_range", "pc")
	r := ffmpegtest.Runner(t)
	info := ffmpegtest.Probe(t, r, in)
	info.Streams[0].Color = media.Color{Range: info.Streams[0].Color.Range, Matrix: "ipt-c2", Transfer: "smpte2084", Primaries: "bt2020"} // as in profile 5
	out := filepath.Join(t.TempDir(), "out.mp4")
	convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Output: out, Threads: 1}, Request: spectest.To("mp4", spec.Options{})})
	rgb := mediatest.Read(t, ffmpegtest.Make(t, "out.raw", "-i", out, "-frames:v", "1",
		"-vf", "scale=in_color_matrix=bt709:in_range=tv", "-pix_fmt", "rgb24", "-f", "rawvideo"))
	for i, p := range shown {
		at := 3 * (side*len(shown)*side/2 + i*side + side/2)
		for c, want := range p.SDR {
			if math.Abs(float64(rgb[at+c])-float64(want)) > 20 {
				t.Errorf("%s is %v in the film, want %v", p.Name, rgb[at:at+3], p.SDR)
				break
			}
		}
	}
}
