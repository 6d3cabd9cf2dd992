package encode

import (
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// A tone so quiet that 16 bits have no room for it comes out of every WAV that is
// as deep as its source.
func TestAWAVIsAsDeepAsItsSource(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	quiet := []string{"-f", "lavfi", "-i", "aevalsrc=0.00001*sin(2*PI*440*t):s=48000:d=0.2"}
	deep := ffmpegtest.With(quiet, "-sample_fmt", "s32", "-bits_per_raw_sample", "24")
	rows := []struct {
		file string
		args []string
		want string
	}{
		{"24.flac", deep, "pcm_s24le"},
		{"24.m4a", ffmpegtest.With(quiet, "-c:a", "alac", "-sample_fmt", "s32p", "-bits_per_raw_sample", "24"), "pcm_s24le"},
		{"24.wav", ffmpegtest.With(quiet, "-c:a", "pcm_s24le"), "pcm_s24le"},
		{"32.aiff", ffmpegtest.With(quiet, "-c:a", "pcm_s32be"), "pcm_s32le"},
		{"float.wav", ffmpegtest.With(quiet, "-c:a", "pcm_f32le"), "pcm_f32le"},
		{"16.flac", ffmpegtest.With(quiet, "-sample_fmt", "s16"), "pcm_s16le"},
		{"lossy.mp3", quiet, "pcm_s16le"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			in := ffmpegtest.Make(t, row.file, row.args...)
			info := ffmpegtest.Probe(t, r, in)
			task := Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To("wav", spec.Options{Copy: spec.CopyNever})}
			out := convert(t, r, task)
			if s, _ := out.Audio(); s.Codec != row.want {
				t.Errorf("%s became %s, want %q", info.Streams[0].Samples, s.Codec, row.want)
			}
			for i := range info.Streams { // as earlier versions stored it
				info.Streams[i].Samples = ""
			}
			if s := plan.New(spectest.To("wav", spec.Options{}), info); row.want != "pcm_s16le" && s.Audio.Codec.ID == "pcm_s16le" {
				t.Error("without a word about its samples it loses some")
			}
		})
	}
}

func TestTransparencyIsKeptOrNamed(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "alpha.webm", "-f", "lavfi", "-i", "color=red@0.5:size=64x64:rate=10:duration=0.5,format=yuva420p",
		"-c:v", "libvpx-vp9", "-cpu-used", "8", "-auto-alt-ref", "0")
	info := ffmpegtest.Probe(t, r, in)
	for format, kept := range map[string]bool{"webm": true, "mp4": false} {
		named := slices.Contains(note.Texts(plan.New(spectest.To(format, spec.Options{}), info).Notes()), "Transparency was left out.")
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})})
		if film, _ := out.Video(); named == kept || strings.HasPrefix(film.PixFmt, "yuva") != kept {
			t.Errorf("%s: named %v, the output has %s", format, named, film.PixFmt)
		}
	}
}
