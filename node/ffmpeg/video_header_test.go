package ffmpeg

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// bothWays converts in one piece and, if the video is encoded, also in segments.
func bothWays(t *testing.T, r *Runner, in string, c Conversion) []string {
	t.Helper()
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "whole."+c.format.Name), Info: probe(t, r, in), To: c, Threads: 1}
	convert(t, r, p)
	if c.copies(p.Info).Film || c.from != 0 || c.fps != 0 || !seeks(p.Info.Container) {
		return []string{p.Output}
	}
	x := index(t, r, in, p.Info)
	joined, err := encodeInPieces(t, r, p, x, everyKey(x))
	if err != nil {
		t.Fatalf("segments of %s: %v%s", c.format.Name, err, details(err))
	}
	return []string{p.Output, joined}
}

// streamed encodes a whole video as one clip of its stream.
func streamed(t *testing.T, r *Runner, in string) string {
	t.Helper()
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "clip.mp4"), Info: probe(t, r, in), Threads: 1}
	x := index(t, r, in, p.Info)
	if _, err := r.Clip(t.Context(), p, x, media.Segment{To: len(x.Pictures)}, View{Short: 360, Rate: 800_000}); err != nil {
		t.Fatalf("clip: %v%s", err, details(err))
	}
	return p.Output
}

func wantVideoTraits(t *testing.T, r *Runner, want media.Traits, paths ...string) {
	t.Helper()
	for _, path := range paths {
		got, _ := probe(t, r, path).Video()
		for i, share := range want.Sphere.Bounds {
			if near(got.Sphere.Bounds[i], share, 0.01) { // ffprobe rounds to pixels
				got.Sphere.Bounds[i] = share
			}
		}
		if got.Traits != want || got.SampleAspect > 1.01 {
			t.Errorf("%s in %s: got %s with pixel aspect %v, want %s", got.Codec, filepath.Base(path), got.Encode(), got.SampleAspect, want.Encode())
		}
		if out, err := program(t, "-v", "error", "-i", path, "-f", "null", "-").CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("decode %s: %v: %s, want none", filepath.Base(path), err, out)
		}
	}
}

var (
	plainVideoArgs = []string{"-f", "lavfi", "-i", "color=gray:size=512x256:rate=10:duration=2", "-f", "lavfi", "-i", "sine=duration=2", "-g", "10", "-preset", "ultrafast"}

	hdr10 = media.Traits{
		Mastering: media.Mastering{Points: [8]uint16{13250, 34500, 7500, 3000, 34000, 16000, 15635, 16450}, Max: 40_000_000, Min: 50},
		Light:     media.LightLevel{MaxCLL: 3200, MaxFALL: 450},
	}
)

// videoWith makes a video whose container has the traits.
func videoWith(t *testing.T, format string, traits media.Traits) string {
	t.Helper()
	s, c := to(format, Options{}), StreamMap{Film: &media.Stream{Traits: traits}}
	path := makeMedia(t, "in."+format, append(append(plainVideoArgs, s.format.muxArgs...), s.videoHeaderArgs(c)...)...)
	report := Report{Bytes: int64(len(readFile(t, path)))}
	if err := newRunner(t, Limits{}).fixVideoHeader(s, path, c, &report); err != nil {
		t.Fatal(err)
	}
	if st, err := os.Stat(path); err != nil || st.Size() != report.Bytes {
		t.Fatalf("the report has the wrong size %d: %v", report.Bytes, err)
	}
	return path
}

func TestVideoHeaderIsReadByFFmpeg(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	want := hdr10
	want.Projection, want.Sphere, want.Stereo = media.Cubemap, media.Sphere{Pose: [3]int{-90, 10, 5}, Padding: 4}, "top_bottom"
	wantVideoTraits(t, newRunner(t, Limits{}), want, videoWith(t, "mp4", want), videoWith(t, "mkv", want))
}

func TestVideoHeaderKeepsSphereAnd3D(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	want := media.Traits{Projection: media.Equirectangular, Sphere: media.Sphere{Pose: [3]int{90}, Bounds: [4]float64{0, 0, 0.25, 0.25}}, Stereo: "left_right"}
	in := videoWith(t, "mp4", want)
	for _, format := range suite.Rows(1, []string{"mp4", "mov", "mkv", "webm"}) {
		wantVideoTraits(t, r, want, bothWays(t, r, in, to(format, Options{}))...)
		wantVideoTraits(t, r, want, bothWays(t, r, in, to(format, Options{Resolution: "240p", Preset: "ultrafast"}))...)
	}
	wantVideoTraits(t, r, want, streamed(t, r, in))

	packed := makeMedia(t, "packed.mp4", append(plainVideoArgs, "-x264-params", "frame-packing=4")...)
	for _, format := range suite.Rows(1, []string{"mp4", "mkv", "webm"}) {
		wantVideoTraits(t, r, media.Traits{Stereo: "top_bottom"}, bothWays(t, r, packed, to(format, Options{}))...)
	}
	wantVideoTraits(t, r, media.Traits{}, bothWays(t, r, videoWith(t, "mkv", media.Traits{Stereo: "checkerboard_lr"}), to("webm", Options{}))...)
}

func TestVideoHeaderHasLightLevelsOnlyForHDR(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	inSEI := makeMedia(t, "sei.mkv", append(plainVideoArgs, "-vf", "format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc", "-c:v", "libx265",
		"-x265-params", "log-level=error:open-gop=0:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(40000000,50):max-cll=3200,450")...)
	inHeader := bothWays(t, r, inSEI, to("webm", Options{HDR: hdrKeep, Preset: "ultrafast"}))
	wantVideoTraits(t, r, hdr10, append(inHeader, inSEI)...)
	for _, in := range suite.Rows(1, []string{inSEI, inHeader[1]}) {
		sdr := []string{streamed(t, r, in)}
		for _, format := range suite.Rows(1, []string{"mp4", "mkv"}) {
			for _, out := range bothWays(t, r, in, to(format, Options{HDR: hdrKeep, VideoCodec: x265.Name, Resolution: "240p", Preset: "ultrafast"})) {
				wantVideoTraits(t, r, hdr10, out, makeMedia(t, "without-header.ts", "-i", out, "-c", "copy"))
			}
			sdr = append(sdr, bothWays(t, r, in, to(format, Options{Preset: "ultrafast"}))...)
		}
		wantVideoTraits(t, r, media.Traits{}, sdr...)
		for _, out := range sdr {
			if frames, _ := program(t, "-i", out, "-vf", "showinfo", "-f", "null", "-").CombinedOutput(); bytes.Contains(frames, []byte("MaxCLL")) {
				t.Errorf("the frames of %s have light levels after tone mapping", filepath.Base(out))
			}
		}
	}
}
