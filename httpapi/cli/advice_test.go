package cli

import (
	"context"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/outcome"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// Arguments for [transcodeRig.makeMedia].
const (
	tinyVideo = "-f lavfi -i testsrc2=s=160x120:r=25:d=0.2 "
	tinyAudio = "-f lavfi -i sine=d=0.2:r=48000 "
	tenBits   = " -preset ultrafast -pix_fmt yuv420p10le "
	hdrColors = tenBits + ffmpegtest.HDRTags
)

var adviceLine = regexp.MustCompile(`(?m)^  To keep .*, use (.*)$`)

// advisedFlags returns the flags of each advice that a command has printed.
func advisedFlags(said string) (all []string) {
	for _, m := range adviceLine.FindAllStringSubmatch(said, -1) {
		all = append(all, m[1])
	}
	return all
}

func TestAdviceSuitsTheFileAndTheOptions(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		lays(t, r.at("a.srt"), []byte("1\n00:00:00,000 --> 00:00:00,100\nHola\n"))
		r.makeMedia("in/hdr.mkv", tinyVideo+hdrColors)
		r.makeMedia("in/ten.mkv", tinyVideo+tenBits)
		r.makeMedia("in/flac.mkv", tinyVideo+tinyAudio+"-c:a flac")
		r.makeMedia("in/atmos.mkv", tinyVideo+tinyAudio+"-c:a eac3 -ac 6 -metadata:s:a title=Atmos")
		r.makeMedia("in/styles.mkv", tinyVideo+"-c:s ass", "-i", r.at("a.srt"))
		r.makeMedia("in/fields.mkv", "-f lavfi -i testsrc2=s=160x120:r=50:d=0.8 -vf interlace -flags +ildct+ilme -crf 5")
		r.ok("put", r.at("in"))
		for command, want := range map[string]string{
			"hdr.mkv -f mp4":                     "--hdr keep --video-codec hevc",
			"hdr.mkv -f mp4 --video-codec hevc":  "--hdr keep",
			"hdr.mkv -f mp4 --video-codec h264":  "--hdr keep --video-bit-depth 10",
			"hdr.mkv -f mp4 --video-codec mpeg4": "",
			"hdr.mkv -f mp4 --hdr convert":       "--video-bit-depth 10",
			"hdr.mkv -f webm":                    "--hdr keep",
			"ten.mkv -f mp4":                     "--video-bit-depth 10",
			"flac.mkv -f mp4":                    "--audio-codec copy",
			"flac.mkv -f webm":                   "--audio-codec copy --format mkv",
			"flac.mkv -f mp4 --audio-codec aac":  "",
			"flac.mkv -f mp4 --channels 2":       "",
			"atmos.mkv -f mp4":                   "--audio-codec copy",
			"atmos.mkv -f mp3":                   "",
			"styles.mkv mp4":                     "--format mkv instead of mp4",
			"styles.mkv -f avi":                  "--format mkv",
			"fields.mkv -f mp4 --crf 30":         "--fps 50|--deinterlace never",
			"fields.mkv -f webm":                 "--fps 50",
			"fields.mkv -f mp4 --fps 50":         "",
		} {
			out, said, code := r.run("", append([]string{"convert", "--dry-run"}, strings.Fields(command)...)...)
			if got := strings.Join(advisedFlags(said), "|"); code != exit.Done || got != want || !strings.Contains(out, outcome.LabelExpected) {
				t.Errorf("%s: got %d, %s%s, want a note, and the advice %q", command, code, out, said, want)
			}
		}
	})
}

func TestAdviceComesBeforeTheWorkAndHelps(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.makeMedia("a.mkv", tinyVideo+tinyAudio+hdrColors+"-c:a eac3 -ac 6 -metadata:s:a title=Atmos")
		command := []string{"transcode", r.at("a.mkv"), r.at("a.mp4"), "--preset", "ultrafast"}
		ctx, cancel := context.WithCancel(t.Context())
		r.env.ctx, r.hook = ctx, func(req *http.Request) {
			if req.URL.Query().Has("wait") {
				cancel()
			}
		}
		_, early, code := r.run("", command...)
		if code != exit.Interrupted || !strings.Contains(early, "HDR was converted") || !strings.Contains(early, "Atmos") {
			t.Errorf("got %d, %q, want the losses before the command waits", code, early)
		}

		r.env.ctx = t.Context()
		out, said, _ := r.run("", command...)
		if out != r.at("a.mp4")+"\n" || strings.Count(said, "HDR was converted") != 1 || strings.Count(said, "Atmos") != 1 {
			t.Errorf("got %q and %q, want the path, and each note once", out, said)
		}

		flags := strings.Fields(strings.Join(advisedFlags(early), " ") + " --preset ultrafast")
		if lost := outcome.LostNotes(r.transcodeJob("a.mkv", "b.mp4", flags...).NoteDetails); len(lost) > 0 {
			t.Errorf("with %v: got %+v, want no loss", flags, lost)
		}
	})
}

func TestAdviceAndNotesComeOnceForManyFiles(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.makeMedia("in/a.mkv", tinyVideo+tinyAudio+"-c:a flac")
		r.makeMedia("in/b.mkv", tinyVideo+tinyAudio+"-c:a flac -crf 30")
		r.ok("put", r.at("in"))
		const lossy, copied, advice = "is now lossy", "The video was copied", "--audio-codec copy"
		for _, c := range []struct {
			command []string
			want    map[string]int
		}{
			{[]string{"transcode", r.at("in"), r.at("out"), "-f", "mp4"},
				map[string]int{outcome.LabelExpected: 1, advice: 1, "Note (2 files): The audio track was lossless": 1, copied: 1, "Not split (2 files)": 1}},
			{[]string{"transcode", r.at("in"), r.at("new"), "-f", "mp4", "--dry-run"}, map[string]int{lossy: 0, advice: 1}},
			{[]string{"transcode", r.at("in/a.mkv"), r.at("a.mp4"), "--estimate"}, map[string]int{lossy: 1, advice: 1}},
			{[]string{"convert", "a.mkv", "b.mkv", "mp4"}, map[string]int{"Expected note (2 files)": 1, lossy: 1, advice: 1}},
			{[]string{"convert", "a.mkv", "mp4", "--wait"}, map[string]int{lossy: 1, advice: 1}},
			{[]string{"convert", "a.mkv", "mp4", "--wait", "--json"}, map[string]int{lossy: 0, advice: 0}},
		} {
			_, said, code := r.run("", c.command...)
			for text, times := range c.want {
				if code != exit.Done || strings.Count(said, text) != times {
					t.Errorf("%v: got %d, %q, want %q %d times", c.command, code, said, text, times)
				}
			}
		}

		r.refuse = func(request string) int { return map[string]int{"POST /convert/plan": http.StatusNotFound}[request] }
		if _, said, code := r.run("", "convert", "a.mkv", "mp4"); code != exit.Done || !strings.Contains(said, lossy) || advisedFlags(said) != nil {
			t.Errorf("without dry runs: got %d, %q, want the note without advice", code, said)
		}
	})
}

func TestAdviceComesDuringTheUploadOfALargeFilm(t *testing.T) {
	suite.Long(t)
	withFilmRig(t, 2, func(t *testing.T, f *filmRig) {
		f.writeFilm("a.mkv")
		ctx, cancel := context.WithCancel(t.Context())
		f.env.ctx, f.hook = ctx, func(req *http.Request) {
			if req.URL.Query().Has("wait") {
				cancel()
			}
		}
		_, said, _ := f.run("", append([]string{"transcode", f.at("a.mkv"), f.at("b.mp4")}, splitFilm...)...)
		if !slices.Contains(advisedFlags(said), "--format mkv and a destination that ends in .mkv") || f.gone.Load() >= f.size {
			t.Errorf("got %q after %d of %d bytes, want the advice before all are sent", said, f.gone.Load(), f.size)
		}
	})
}
