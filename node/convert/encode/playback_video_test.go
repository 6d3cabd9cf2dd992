package encode_test

import (
	"bytes"
	"image/color"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/previews"
	"malla/node/stream/transcode"
)

// streamed encodes a whole video as one clip of its stream.
func streamed(t *testing.T, r *ffmpeg.Runner, in string) string {
	t.Helper()
	p := ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "clip.mp4"), Info: ffmpegtest.Probe(t, r, in), Threads: 1}
	x := ffmpegtest.Index(t, r, in, p.Info)
	if _, err := transcode.New(r).Clip(t.Context(), p, x, media.Segment{To: len(x.Pictures)}, transcode.View{Short: 360, Rate: 800_000}); err != nil {
		t.Fatalf("clip: %v%s", err, ffmpegtest.Details(err))
	}
	return p.Output
}

// These fail only with FFmpeg 7 and later.
func TestColorTagsThatFiltersRefuseAreStreamed(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, tags := range ffmpegtest.OddColors {
		t.Run(name, func(t *testing.T) {
			if ffmpegtest.IsVersion5() {
				suite.LongExcept(t, "YCgCo")
			}
			if got := ffmpegtest.Probe(t, r, streamed(t, r, ffmpegtest.WithColors(t, tags))).Duration; got < 1.5 {
				t.Errorf("got a clip of %v s, want 2 s", got)
			}
		})
	}
}

func TestVideoHeaderKeepsSphereAnd3D(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	want := media.Traits{Projection: media.Equirectangular, Sphere: media.Sphere{Pose: [3]int{90}, Bounds: [4]float64{0, 0, 0.25, 0.25}}, Stereo: "left_right"}
	in := encode.VideoWith(t, "mp4", want)
	for _, format := range suite.Size([]string{"mp4", "mkv"}, []string{"mp4", "mov", "mkv", "webm"}) {
		encode.WantVideoTraits(t, r, want, encode.BothWays(t, r, in, spectest.To(format, spec.Options{}))...)
		encode.WantVideoTraits(t, r, want, encode.BothWays(t, r, in, spectest.To(format, spec.Options{Resolution: "240p", Preset: "ultrafast"}))...)
	}
	encode.WantVideoTraits(t, r, want, streamed(t, r, in))

	packed := ffmpegtest.Make(t, "packed.mp4", append(encode.PlainVideoArgs, "-x264-params", "frame-packing=4")...)
	for _, format := range suite.Size([]string{"mkv"}, []string{"mp4", "mkv", "webm"}) {
		encode.WantVideoTraits(t, r, media.Traits{Stereo: "top_bottom"}, encode.BothWays(t, r, packed, spectest.To(format, spec.Options{}))...)
	}
	encode.WantVideoTraits(t, r, media.Traits{},
		encode.BothWays(t, r, encode.VideoWith(t, "mkv", media.Traits{Stereo: "checkerboard_lr"}), spectest.To("webm", spec.Options{}))...)
}

func TestVideoHeaderHasLightLevelsOnlyForHDR(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	inSEI := ffmpegtest.Make(t, "sei.mkv", append(encode.PlainVideoArgs,
		"-vf", "format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc", "-c:v", "libx265",
		"-x265-params", "log-level=error:open-gop=0:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(40000000,50):max-cll=3200,450")...)
	inHeader := encode.BothWays(t, r, inSEI, spectest.To("webm", spec.Options{HDR: spec.HDRKeep, Preset: "ultrafast"}))
	encode.WantVideoTraits(t, r, encode.HDR10, append(inHeader, inSEI)...)
	for _, in := range suite.Size([]string{inSEI}, []string{inSEI, inHeader[1]}) {
		sdr := []string{streamed(t, r, in)}
		for _, format := range suite.Size([]string{"mp4"}, []string{"mp4", "mkv"}) {
			for _, out := range encode.BothWays(t, r, in,
				spectest.To(format, spec.Options{HDR: spec.HDRKeep, VideoCodec: spec.X265.Name, Resolution: "240p", Preset: "ultrafast"})) {
				encode.WantVideoTraits(t, r, encode.HDR10, out, ffmpegtest.Make(t, "without-header.ts", "-i", out, "-c", "copy"))
			}
			sdr = append(sdr, encode.BothWays(t, r, in, spectest.To(format, spec.Options{Preset: "ultrafast"}))...)
		}
		encode.WantVideoTraits(t, r, media.Traits{}, sdr...)
		for _, out := range sdr {
			if frames, _ := ffmpegtest.Command(t, "-i", out, "-vf", "showinfo", "-f", "null", "-").CombinedOutput(); bytes.Contains(frames, []byte("MaxCLL")) {
				t.Errorf("the frames of %s have light levels after tone mapping", filepath.Base(out))
			}
		}
	}
}

func TestColoursOfABroadcastThatChangesToHD(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	part := func(size, matrix, start string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, "part.ts", "-f", "lavfi", "-i", "color=0x14C83C:rate=5:duration=2:size="+size+",format=rgb24",
			"-vf", "scale=out_color_matrix="+matrix+",format=yuv420p,setparams=colorspace="+matrix,
			"-c:v", "libx264", "-preset", "ultrafast", "-output_ts_offset", start))
	}
	in := mediatest.Write(t, "in.ts", append(part("64x48", "smpte170m", "0"), part("128x96", "bt709", "2")...))
	p := ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "remuxed"), Info: ffmpegtest.Probe(t, r, in)}
	if _, err := transcode.New(r).Remux(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	for _, out := range append(encode.BothWays(t, r, in, spectest.To("mp4", spec.Options{})), streamed(t, r, p.Output)) {
		rgb := mediatest.Read(t, ffmpegtest.Make(t, "rgb", "-i", out, "-pix_fmt", "rgb24", "-f", "rawvideo"))
		if first, last := rgb[1], rgb[len(rgb)-2]; !mediatest.Near(float64(first), 200, 7) || !mediatest.Near(float64(last), 200, 7) {
			t.Errorf("%s: green goes from %d to %d, want 200", filepath.Base(out), first, last)
		}
	}
}

func TestColoursLookTheSameInPlayers(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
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
			wantGreen := func(what string, got ...uint8) {
				if !mediatest.Near(float64(got[0]), 20, 7) || !mediatest.Near(float64(got[1]), 200, 7) || !mediatest.Near(float64(got[2]), 60, 7) {
					t.Errorf("%s: got %v, want [20 200 60]", what, got[:3])
				}
			}
			in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=0x14C83C:rate=5:duration=1:size="+row.size+",format=rgb24",
				"-vf", row.filter, "-c:v", row.codec)
			outputs := []string{streamed(t, r, in)}
			for _, c := range []spec.Request{spectest.To("mp4", spec.Options{Preset: "ultrafast"}), spectest.To("webm", spec.Options{Resolution: "240p"}),
				spectest.To("avi", spec.Options{Resolution: "240p"}), spectest.To("mov", spec.Options{Resolution: "240p", VideoCodec: spec.MPEG4.Name})} {
				outputs = append(outputs, encode.BothWays(t, r, in, c)...)
			}
			for _, out := range outputs {
				s, _ := ffmpegtest.Probe(t, r, out).Video()
				matrix := "bt601"
				if s.Color.Matrix == "bt709" || s.Color.Matrix == "" && s.Height > 576 {
					matrix = "bt709"
				}
				wantGreen(filepath.Base(out), mediatest.Read(t, ffmpegtest.Make(t, "rgb", "-i", out, "-frames:v", "1",
					"-vf", "crop=16:16,scale=flags=accurate_rnd+full_chroma_int:in_color_matrix="+matrix+",format=rgb24", "-f", "rawvideo"))...)
			}
			seen, err := previews.NewDecoder(r).Look(t.Context(),
				ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{filepath.Base(in)}, Info: ffmpegtest.Probe(t, r, in)})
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

// TestLetterboxForAPictureThatChangesShape converts television that goes from one form to
// another: of other pixels, and of another number of them.
func TestLetterboxForAPictureThatChangesShape(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	part := func(size, aspect, begin string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, "part.ts", "-f", "lavfi", "-i", "color=white:size="+size+":rate=10:duration=1",
			"-aspect", aspect, "-c:v", "mpeg2video", "-r", "25",
			"-muxdelay", "0", "-output_ts_offset", begin))
	}
	first := part("160x128", "4:3", "0")
	for _, row := range []struct {
		name        string
		then        []byte
		above, side bool // are there bars
	}{
		{"wide pixels", part("160x128", "16:9", "1"), true, false},
		{"upright", part("96x160", "9:16", "1"), false, true},
		{"the same", part("320x256", "4:3", "1"), false, false},
	} {
		in := mediatest.Write(t, "in.ts", slices.Concat(first, row.then))
		shapes, _ := ffmpegtest.Command(t, "-i", in, "-vf", "showinfo", "-f", "null", "-").CombinedOutput()
		if row.above && !bytes.Contains(shapes, []byte("sar:64/45")) {
			t.Log("FFmpeg 7 and later tell no filter that the shape of the pixels has changed, as docs/reference/conversions.md says")
			continue
		}
		copied := filepath.Join(t.TempDir(), "copy")
		if _, err := transcode.New(r).Remux(t.Context(), ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Output: copied}); err != nil {
			t.Fatal(err)
		}
		for from, in := range map[string]string{"the film": in, "its copy for players": copied} {
			out := filepath.Join(t.TempDir(), "out.mp4")
			task := encode.Task{Params: ffmpeg.Params{Input: in, Output: out, Threads: 1}, Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
			encode.Converted(t, r, task)
			raw := mediatest.Read(t, ffmpegtest.Make(t, "out.raw", "-i", out, "-vf", "extractplanes=y", "-f", "rawvideo"))
			const w, h = 160, 128
			white := func(picture []byte, x, y int) bool { return picture[y*w+x] > 128 }
			begin, end := raw[:w*h], raw[len(raw)-w*h:]
			if !white(begin, 2, 2) || !white(end, w/2, h/2) || white(end, w/2, 2) == row.above || white(end, 2, h/2) == row.side {
				t.Errorf("%s, %s: above %v, at the side %v", row.name, from, white(end, w/2, 2), white(end, 2, h/2))
			}
			if film, _ := ffmpegtest.Probe(t, r, out).Video(); math.Abs(film.SampleAspect-16.0/15) > 1e-3 {
				t.Errorf("%s, %s: pixels of %v", row.name, from, film.SampleAspect)
			}
		}
	}
}

// TestEditListHidesTrimmedFrames: a film that was trimmed on a phone still has all from the key picture
// before the cut on, and tells players to begin later. Here that part is dark.
func TestEditListHidesTrimmedFrames(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	whole := ffmpegtest.Make(t, "whole.mp4", "-f", "lavfi", "-i", "color=black:size=64x48:rate=25:duration=1",
		"-f", "lavfi", "-i", "color=white:size=64x48:rate=25:duration=3",
		"-filter_complex", "concat", "-c:v", "libx264", "-bf", "2", "-g", "45", "-sc_threshold", "0", "-pix_fmt", "yuv420p")
	in := ffmpegtest.Make(t, "in.mp4", "-ss", "1.2", "-i", whole, "-c", "copy")
	info := ffmpegtest.Probe(t, r, in)
	seen, err := previews.NewDecoder(r).Look(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{"in.mp4"}, Info: info})
	if err != nil || len(seen.Scenes) == 0 || len(seen.Thumbs) == 0 {
		t.Fatalf("%+v, %v, want some Scenes and some Thumbs", seen, err)
	}
	if seen.Scenes[0].Y[0] < 200 || seen.Thumbs[0].Y[0] < 200 {
		t.Error("the poster is from before the cut")
	}
	made := map[string]string{"in pieces": encode.InPieces(t, r, in, "mkv")}
	for _, format := range []string{"mp4", "mkv", "avi"} {
		made[format] = filepath.Join(t.TempDir(), "out."+format)
		task := encode.Task{Params: ffmpeg.Params{Input: in, Info: info, Output: made[format], Threads: 1}, Request: spectest.To(format, spec.Options{})}
		encode.Converted(t, r, task)
	}
	for name, path := range made {
		all := encode.Pictures(t, path)
		if len(all) < 69 || len(all) > 71 || all[0][0] < 200 {
			t.Errorf("%s: %d pictures, the first as light as %d, want length from 69 to 71 and all[0][0] at least 200",
				name, len(all), all[0][0])
		}
	}
}
