package ffmpeg

import (
	"image/color"
	"path/filepath"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// A film of full range is white at 255, and an encoded one at 235. What a
// container does not tell, a player takes for that.
func TestColoursStayWhatTheyAre(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=white:size=64x48:rate=10:duration=2", "-vf", "scale=out_range=pc,format=yuv420p,setparams=range=pc:colorspace=bt709:color_primaries=bt709:color_trc=bt709",
		"-c:v", "libvpx-vp9", "-deadline", "realtime", "-g", "10", "-color_range", "pc", "-colorspace", "bt709", "-color_primaries", "bt709", "-color_trc", "bt709")
	info := probe(t, r, in)
	if s, _ := info.Video(); s.Color != (media.Color{Range: "pc", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) {
		t.Fatalf("%+v", s.Color)
	}
	x := index(t, r, in, info)
	for _, row := range []struct{ format, codec string }{{"mkv", x264.Name}, {"webm", vp8.Name}, {"mkv", mpeg4.Name}} {
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "whole."+row.format), Info: info, To: to(row.format, Options{VideoCodec: row.codec}), Threads: 1}
		convert(t, r, p)
		joined, err := encodeInPieces(t, r, p, x, everyKey(x))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{p.Output, joined} {
			out := probe(t, r, path)
			white := readFile(t, makeMedia(t, "white.raw", "-i", path, "-map", "0:v", "-frames:v", "1", "-vf", "extractplanes=y,scale=1:1:in_range=pc:out_range=pc", "-f", "rawvideo"))
			if s, _ := out.Video(); s.Color != (media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}) || white[0] < 233 || white[0] > 237 {
				t.Errorf("%s in %s: white is %d of %+v", row.codec, filepath.Base(path), white[0], s.Color)
			}
		}
	}
}

func TestColoursLookTheSameInPlayers(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	const untagged = ",format=yuv420p,setparams=colorspace=unknown"
	for name, row := range map[string]struct{ size, filter, codec string }{
		"RGB":                        {"1280x720", "null", "libx264rgb"},
		"RGB that may be interlaced": {"1280x480", "format=gbrp", "utvideo"},
		"untagged HD":                {"1280x720", "scale=out_color_matrix=bt709" + untagged, "libx264"},
		"untagged SD":                {"320x256", "scale=out_color_matrix=bt601" + untagged, "libx264"},
		"BT.709 SD in full range":    {"320x256", "scale=out_color_matrix=bt709:out_range=pc,format=yuv420p,setparams=colorspace=bt709:range=pc", "libx264"},
		"JPEG in HD":                 {"1280x720", "format=yuvj420p", "mjpeg"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "untagged_HD")
			wantGreen := func(what string, got ...uint8) {
				if !near(float64(got[0]), 20, 7) || !near(float64(got[1]), 200, 7) || !near(float64(got[2]), 60, 7) {
					t.Errorf("%s: got %v, want [20 200 60]", what, got[:3])
				}
			}
			in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=0x14C83C:rate=5:duration=1:size="+row.size+",format=rgb24", "-vf", row.filter, "-c:v", row.codec)
			outputs := []string{streamed(t, r, in)}
			for _, c := range []Conversion{to("mp4", Options{Preset: "ultrafast"}), to("webm", Options{Resolution: "240p"}),
				to("avi", Options{Resolution: "240p"}), to("mov", Options{Resolution: "240p", VideoCodec: mpeg4.Name})} {
				outputs = append(outputs, bothWays(t, r, in, c)...)
			}
			for _, out := range outputs {
				s, _ := probe(t, r, out).Video()
				matrix := "bt601"
				if s.Color.Matrix == "bt709" || s.Color.Matrix == "" && s.Height > 576 {
					matrix = "bt709"
				}
				wantGreen(filepath.Base(out), readFile(t, makeMedia(t, "rgb", "-i", out, "-frames:v", "1",
					"-vf", "crop=16:16,scale=flags=accurate_rnd+full_chroma_int:in_color_matrix="+matrix+",format=rgb24", "-f", "rawvideo"))...)
			}
			seen, err := r.Look(t.Context(), InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: probe(t, r, in)})
			if err != nil {
				t.Fatal(err)
			}
			for what, pixel := range map[string]color.YCbCr{"poster": seen.Scenes[0].YCbCrAt(8, 8), "thumbnail": seen.Thumbs[0].YCbCrAt(8, 8)} {
				red, green, blue := color.YCbCrToRGB(pixel.Y, pixel.Cb, pixel.Cr)
				wantGreen(what, red, green, blue)
			}
		})
	}
}

func TestColoursOfABroadcastThatChangesToHD(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	part := func(size, matrix, start string) []byte {
		return readFile(t, makeMedia(t, "part.ts", "-f", "lavfi", "-i", "color=0x14C83C:rate=5:duration=2:size="+size+",format=rgb24",
			"-vf", "scale=out_color_matrix="+matrix+",format=yuv420p,setparams=colorspace="+matrix, "-c:v", "libx264", "-preset", "ultrafast", "-output_ts_offset", start))
	}
	in := writeFile(t, "in.ts", append(part("64x48", "smpte170m", "0"), part("128x96", "bt709", "2")...))
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "remuxed"), Info: probe(t, r, in)}
	if _, err := r.Remux(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	for _, out := range append(bothWays(t, r, in, to("mp4", Options{})), streamed(t, r, p.Output)) {
		rgb := readFile(t, makeMedia(t, "rgb", "-i", out, "-pix_fmt", "rgb24", "-f", "rawvideo"))
		if first, last := rgb[1], rgb[len(rgb)-2]; !near(float64(first), 200, 7) || !near(float64(last), 200, 7) {
			t.Errorf("%s: green goes from %d to %d, want 200", filepath.Base(out), first, last)
		}
	}
}
