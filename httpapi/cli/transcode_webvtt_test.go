package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// youTubeCaptions has lines of one space, as the automatic captions of YouTube do.
const youTubeCaptions = "WEBVTT\nKind: captions\nLanguage: en\n\n" +
	"00:00:00.000 --> 00:00:01.000 align:start position:0%\n \ngood<00:00:00.500><c> morning</c>\n\n" +
	"00:00:01.000 --> 00:00:02.000 align:start position:0%\n \n \n\n" +
	"00:00:02.000 --> 00:00:03.000 align:start position:0%\nit&#39;s\n \nlate\n"

func layYouTubeFilm(t *testing.T, r *transcodeRig) {
	lays(t, r.at("film.mkv"), mediatest.Read(t, ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", "color=s=320x180:r=1:d=3", "-c:v", "libvpx")))
	lays(t, r.at("film.en.vtt"), []byte(youTubeCaptions))
}

// wantYouTubeCaptions converts a film with [youTubeCaptions] to each format, and burns them in.
func wantYouTubeCaptions(t *testing.T, r *transcodeRig, film string, flags ...string) {
	t.Helper()
	for _, out := range []string{"out.mkv", "out.mp4", "out.webm"} {
		r.transcodeJob(film, out, flags...)
		got := strings.ReplaceAll(string(r.ffmpegOutput(out, "-map 0:s -c:s text -f srt")), "\r", "")
		if strings.Count(got, "-->") != 2 || !strings.Contains(got, "good morning\n") || !strings.Contains(got, "it's\nlate") {
			t.Errorf("%s: got %q, want both cues", out, got)
		}
	}

	r.transcodeJob(film, "burned.mp4", append(flags, "--burn-subtitles", "eng", "--preset", "ultrafast")...)
	frames := r.ffmpegOutput("burned.mp4", brightPixels)
	for i, want := range []bool{true, false, true} {
		if light := slices.Max(frames[32*i : 32*i+32]); (light > 3) != want {
			t.Errorf("second %d has the brightness %d, want text: %v", i, light, want)
		}
	}
}

func TestWebVTTFileFromYouTubeKeepsItsCues(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		layYouTubeFilm(t, r)
		wantYouTubeCaptions(t, r, "film.mkv", "--subtitle-file", r.at("film.en.vtt"))
	})
}

func TestWebVTTTrackFromMkvmergeKeepsItsCues(t *testing.T) {
	suite.Long(t)
	mkvmerge := suite.Tool(t, "mkvmerge")
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		layYouTubeFilm(t, r)
		merge := exec.Command(mkvmerge, "-o", r.at("merged.mkv"), r.at("film.mkv"), "--language", "0:eng", r.at("film.en.vtt"))
		if out, err := merge.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		wantYouTubeCaptions(t, r, "merged.mkv")
	})
}

func TestWebVTTTrackInWebMKeepsItsCues(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		layYouTubeFilm(t, r)
		unplaced := strings.ReplaceAll(youTubeCaptions, " align:start position:0%", "")
		lays(t, r.at("film.en.vtt"), []byte(unplaced+"&lt;music&gt;\n"))
		lays(t, r.at("film.webm"), mediatest.Read(t, ffmpegtest.Make(t, "film.webm", "-i", r.at("film.mkv"), "-i", r.at("film.en.vtt"), "-c", "copy")))

		job := r.transcodeJob("film.webm", "out.mkv")
		got := string(r.ffmpegOutput("out.mkv", "-map 0:s -f srt"))
		if !strings.Contains(got, "good morning") || !strings.Contains(got, "music>") || len(job.Flaws) > 0 {
			t.Errorf("got %q with the flaws %v, want all text and no flaws", got, job.Flaws)
		}
	})
}
