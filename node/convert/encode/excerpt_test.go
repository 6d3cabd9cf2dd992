package encode

import (
	"path/filepath"
	"testing"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

func samplesIn(t *testing.T, path string) string {
	t.Helper()
	out, err := ffmpegtest.Command(t, "-v", "error", "-i", path, "-f", "s32le", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// Excerpts that follow each other have each sample of the file, once.
func TestExcerptsFollowEachOther(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, row := range []struct {
		name  string
		args  []string
		exact bool // nothing is lost
	}{
		{"cd.wav", nil, true},
		{"deep.flac", []string{"-sample_fmt", "s32", "-ar", "48000"}, true},
		{"apple.m4a", []string{"-c:a", "alac", "-sample_fmt", "s16p"}, true},
		{"pack.wv", []string{"-sample_fmt", "s16p"}, true},
		{"album.mp3", []string{"-q:a", "4"}, false},
		{"album.m4a", []string{"-c:a", "aac"}, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "cd.wav", "album.mp3")
			t.Parallel()
			path := ffmpegtest.Make(t, row.name, append([]string{"-f", "lavfi", "-i", "anoisesrc=duration=9:sample_rate=44100:seed=3:amplitude=0.3",
				"-ac", "2", "-metadata", "title=Whole"}, row.args...)...)
			info := ffmpegtest.Probe(t, r, path)
			samples, bounds := "", []float64{0, 3 + 1.0/75, 6 + 74.0/75, 0}
			for i, from := range bounds[:3] {
				to, err := plan.Excerpt(info, from, bounds[i+1])
				if err != nil {
					t.Fatal(err)
				}
				out := filepath.Join(t.TempDir(), "out.flac")
				task := Task{Params: ffmpeg.Params{Input: path, Output: out, Info: info}, Request: to, Retag: map[string]string{"title": "Part"}}
				if _, err := New(r).Convert(t.Context(), task, nil); err != nil {
					t.Fatal(err, ffmpegtest.Details(err))
				}
				if made := ffmpegtest.Probe(t, r, out); made.Container != media.FLAC || made.Tags["title"] != "Part" {
					t.Errorf("it is %s of the title %q", made.Type, made.Tags["title"])
				}
				samples += samplesIn(t, out)
			}
			want := samplesIn(t, path)
			if !row.exact { // without the encoder's padding, which FFmpeg may decode
				want = want[:9*44100*2*4]
			}
			if len(samples) != len(want) || row.exact && samples != want {
				t.Errorf("they have %d bytes of samples, the file has %d", len(samples), len(want))
			}
		})
	}
}
