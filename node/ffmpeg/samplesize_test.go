package ffmpeg

import (
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// A tone so quiet that 16 bits have no room for it comes out of every WAV that is
// as deep as its source.
func TestAWAVIsAsDeepAsItsSource(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	quiet := []string{"-f", "lavfi", "-i", "aevalsrc=0.00001*sin(2*PI*440*t):s=48000:d=0.2"}
	deep := with(quiet, "-sample_fmt", "s32", "-bits_per_raw_sample", "24")
	rows := []struct {
		file string
		args []string
		want string
	}{
		{"24.flac", deep, "pcm_s24le"},
		{"24.m4a", with(quiet, "-c:a", "alac", "-sample_fmt", "s32p", "-bits_per_raw_sample", "24"), "pcm_s24le"},
		{"24.wav", with(quiet, "-c:a", "pcm_s24le"), "pcm_s24le"},
		{"32.aiff", with(quiet, "-c:a", "pcm_s32be"), "pcm_s32le"},
		{"float.wav", with(quiet, "-c:a", "pcm_f32le"), "pcm_f32le"},
		{"16.flac", with(quiet, "-sample_fmt", "s16"), "pcm_s16le"},
		{"lossy.mp3", quiet, "pcm_s16le"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			in := makeMedia(t, row.file, row.args...)
			info := probe(t, r, in)
			out := convert(t, r, Params{Input: in, Info: info, To: to("wav", Options{Copy: copyNever}), Threads: 1})
			if s, _ := out.Audio(); s.Codec != row.want {
				t.Errorf("%s became %s, want %q", info.Streams[0].Samples, s.Codec, row.want)
			}
			for i := range info.Streams { // as earlier versions stored it
				info.Streams[i].Samples = ""
			}
			if s := (Conversion{audio: pcm}).withBitDepth(info); row.want != "pcm_s16le" && s.audio.codec == "pcm_s16le" {
				t.Error("without a word about its samples it loses some")
			}
		})
	}
}

func TestTransparencyIsKeptOrNamed(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := makeMedia(t, "alpha.webm", "-f", "lavfi", "-i", "color=red@0.5:size=64x64:rate=10:duration=0.5,format=yuva420p", "-c:v", "libvpx-vp9", "-cpu-used", "8", "-auto-alt-ref", "0")
	info := probe(t, r, in)
	for format, kept := range map[string]bool{"webm": true, "mp4": false} {
		named := slices.Contains(to(format, Options{}).Notes(info), "Transparency was left out.")
		out := convert(t, r, Params{Input: in, Info: info, To: to(format, Options{}), Threads: 1})
		if film, _ := out.Video(); named == kept || strings.HasPrefix(film.PixFmt, "yuva") != kept {
			t.Errorf("%s: named %v, the output has %s", format, named, film.PixFmt)
		}
	}
	for format, want := range map[string]bool{"gbrap10le": true, "rgba64be": true, "ya8": true, "yuva444p10le": true, "yuv420p": false, "gbrp": false, "yuyv422": false} {
		if transparent.MatchString(format) != want {
			t.Errorf("%s is transparent: %v", format, !want)
		}
	}
}
