package encode

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTrimIsExact(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	mp4 := ffmpegtest.Make(t, "in.mp4", countArgs...)
	rows := []struct {
		raw      string
		from, to float64
	}{
		{`{"video_codec": "ffv1", "from": 1, "to": 2.2}`, 1, 2.2},
		{`{"video_codec": "ffv1", "from": "0:02.52"}`, 2.52, 10},
		{`{"video_codec": "ffv1", "to": "0:00:01.04"}`, 0, 1.04},
		{`{"video_codec": "ffv1", "from": 1.02, "to": 2.2}`, 1.02, 2.2}, // between two frames
	}
	for ext, some := range map[string]int{"mp4": 4, "mkv": 1, "avi": 1, "ts": 1} {
		in := mp4
		switch ext {
		case "mkv", "ts":
			in = ffmpegtest.Make(t, "in."+ext, "-i", mp4, "-map", "0", "-c", "copy")
		case "avi":
			in = ffmpegtest.Make(t, "in."+ext, "-i", mp4, "-c:v", "ffv1", "-c:a", "mp3")
		}
		t.Run(ext, func(t *testing.T) {
			suite.LongExcept(t, "mp4", "ts")
			t.Parallel()
			all := frames(t, in)
			for _, row := range rows[:some] {
				_, path := asked(t, r, in, "mkv", row.raw)
				got := frames(t, path)
				if want := hashes(all, row.from, row.to); len(want) < 20 || !slices.Equal(hashes(got, 0, 10), want) {
					t.Errorf("%s: %d frames instead of %d", row.raw, len(got), len(want))
				}
				if got[0].at > 0.041 {
					t.Errorf("%s: begins at %v s, want at most 0.041", row.raw, got[0].at)
				}
			}
		})
	}
	samples := func(path string) int {
		return len(say(t, "-v", "error", "-i", path, "-f", "s16le", "-ac", "1", "-")) / 2
	}
	for _, in := range []string{ffmpegtest.Song(t), ffmpegtest.Make(t, "in.ogg", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libvorbis")...),
		ffmpegtest.Make(t, "in.aac", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "aac")...)} {
		_, path := asked(t, r, in, "wav", `{"from": 0.5, "to": 1.25}`)
		if n := samples(path); !mediatest.Near(float64(n), 0.75*44100, 50) {
			t.Errorf("%s: %d samples", filepath.Base(in), n)
		}
	}
}

func TestTrimKeepsCoverAndChapters(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, format := range []string{"mp3", "m4a", "flac"} {
		out, _ := asked(t, r, ffmpegtest.SongWithCover(t, "a.mp3", "c.jpg"), format, `{"from": 0.5, "to": 1.5}`)
		if _, ok := out.Cover(); !ok || !mediatest.Near(out.Duration, 1, 0.1) || out.Tags["title"] != "Ça va" {
			t.Errorf("%s: %+v", format, out)
		}
	}
}

// Two subtitles lie in the part, one over each of its ends.
func TestTrimKeepsWhatLiesInThePart(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	srt := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,200 --> 00:00:01,500\nover the beginning\n\n2\n00:00:01,600 --> 00:00:02,000\nfirst\n\n"+
		"3\n00:00:02,200 --> 00:00:02,800\nsecond\n\n4\n00:00:02,900 --> 00:00:03,900\nover the end\n"))
	meta := mediatest.Write(t, "m.txt", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=2000\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=2000\nEND=3500\ntitle=Two\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=3500\nEND=4000\ntitle=Three\n"))
	in := ffmpegtest.Make(t, "in.mkv", "-i", ffmpegtest.Make(t, "in.mp4", countArgs...), "-i", srt, "-i", meta,
		"-map", "0", "-map", "1", "-map_chapters", "2", "-c", "copy", "-c:s", "srt")
	for _, format := range []string{"mkv", "mp4", "mov", "webm"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			raw := `{"from": 1, "to": 3, "preset": "ultrafast"}`
			out, path := asked(t, r, in, format, raw)
			// FFmpeg puts all a little later, for the beginning of the sound.
			film, _ := out.Video()
			var at []float64
			var lines []string
			for _, word := range strings.Fields(subtitleLines(t, path, "0")) {
				if when, err := time.Parse("15:04:05,000", word); err == nil {
					at = append(at, when.Sub(when.Truncate(24*time.Hour)).Seconds()-film.Start)
				} else {
					lines = append(lines, word)
				}
			}
			if got, want := strings.Join(lines, " "), "1 --> first 2 --> second"; got != want {
				t.Errorf("subtitles %s, want %q", got, want)
			}
			for i, want := range []float64{0.6, 1, 1.2, 1.8} {
				if i >= len(at) || !mediatest.Near(at[i], want, 0.011) {
					t.Errorf("subtitles at %v", at)
				}
			}
			if out.Chapters != 2 || !mediatest.Near(out.Duration, 2, 0.12) || film.Start > 0.05 {
				t.Errorf("%d chapters, %v s, from %v s", out.Chapters, out.Duration, film.Start)
			}
		})
	}
	if _, _, codes, err := notesOf(t, r, in, "mkv", spec.Options{From: 1, Preset: "ultrafast"}); err != nil || codes != "cues_outside_range" {
		t.Errorf("got the notes %q, %v, want cues_outside_range", codes, err)
	}
}

// FFmpeg 5.1 reads on while it waits for audio that ends there, and then repeats the last frame up to where it has got.
func TestTrimWithAnotherFrameRateRepeatsNoFrameAtTheEnd(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, in := ffmpegtest.Runner(t), numberedFilm(t, "progressive", "in.ts", 0)
	p := Task{Params: ffmpeg.Params{Input: in, Output: in + ".mkv", Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mkv", spec.Options{FPS: 25, To: 3.92, Preset: "ultrafast"})}
	convert(t, r, p)
	if got := numbersIn(t, p.Output); len(got) != 98 || got[97] != 97 {
		t.Errorf("got the pictures %v, want 0 to 97", got)
	}
}
