package cli

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/cli/exit"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// brightPixels makes FFmpeg write 32 bytes for each frame, which say how much of each area is bright.
const brightPixels = `-vf lut=y=16+219*gt(val\,128),scale=8:4:flags=area -fps_mode passthrough -pix_fmt gray -f rawvideo`

// writeSubtitledFilm writes in/Film.mkv and its subtitle files. It returns the flags that add two of them.
func (r *transcodeRig) writeSubtitledFilm() (srt, ass string) {
	const (
		latin1 = "1\r\n00:00:01,000 --> 00:00:02,000\r\n<font color=Red>Ma\xf1ana</font> <sighs>\r\n\r\n2\r\n01:00:00,000 --> 01:00:05,000\r\nToo late\r\n"
		script = "[Script Info]\nScriptType: v4.00+\n\n[V4+ Styles]\nFormat: Name, Fontsize, PrimaryColour, ScaleX, ScaleY\nStyle: Sign,60,&H00FFFFFF,100,100\n\n" +
			"[Events]\n" +
			"Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\nDialogue: 0,0:00:14.00,0:00:15.00,Sign,,0,0,0,,{\\pos(99,99)}Exit\n"
	)
	lays(r.t, r.at("in/Film.mkv"), mediatest.Read(r.t, ffmpegtest.Make(r.t, "film.mkv",
		strings.Fields("-f lavfi -i color=s=320x180:r=24:d=16 -f lavfi -i sine=r=48000:d=16 -preset ultrafast -g 48 -c:a flac")...)))
	lays(r.t, r.at("in/Film.es.srt"), []byte(latin1))
	lays(r.t, r.at("in/Film.en.forced.ass"), []byte(script))
	lays(r.t, r.at("in/Film.de.forced.srt"), []byte("\ufeff\r\n"))
	return "--subtitle-file=" + r.at("in/Film.es.srt"), "--subtitle-file=" + r.at("in/Film.en.forced.ass")
}

// wantText checks the subtitles that FFmpeg reads from a result of [transcodeRig.writeSubtitledFilm].
func (r *transcodeRig) wantText(file, options string, want ...string) {
	r.t.Helper()
	got := string(r.ffmpegOutput(file, options))
	if slices.ContainsFunc(want, func(w string) bool { return !strings.Contains(got, w) }) || strings.Contains(got, "Too late") {
		r.t.Errorf("%s: got %q, want %q in it", file, got, want)
	}
}

func TestSubtitleFilesAreAdded(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
		srt, ass := r.writeSubtitledFilm()
		recorded := time.Date(2006, 7, 14, 12, 0, 0, 0, time.UTC)
		if err := os.Chtimes(r.at("in/Film.mkv"), recorded, recorded); err != nil {
			t.Fatal(err)
		}

		folder := []string{"transcode", r.at("in"), r.at("out"), "--format", "mkv", "--external-subtitles"}
		r.ok(folder...)
		r.wantText("out/Film.mkv", "-map 0:s:m:language:eng -c copy -f ass", "Style: Sign,60,", `0:00:14.00,0:00:15.00,Sign,,0,0,0,,{\pos(99,99)}Exit`)
		r.wantText("out/Film.mkv", "-map 0:s:m:language:spa -c copy -f srt", "00:00:01,000 --> 00:00:02,000", `<font color="#ff0000">Mañana</font>`)
		if info, err := os.Stat(r.at("out/Film.mkv")); err != nil || !info.ModTime().Equal(recorded) {
			t.Errorf("got %v, %v, want the date of the source", info, err)
		}
		if out := r.ok(append(folder, "--json")...); !strings.Contains(out, `"status":"skipped"`) {
			t.Errorf("got %s, want the film skipped", out)
		}

		r.transcodeJob("in/Film.mkv", "part.mkv", ass, srt, "--from", "13", "--preset", "ultrafast")
		r.wantText("part.mkv", "-map 0:s:0 -c copy -f ass", "0:00:01.0")

		lays(t, r.at("in/Film.es.srt"), []byte("no times"))
		r.fails(exit.Failed, "other options", folder...)
		r.fails(exit.Failed, `cannot use "Film.es.srt"`, append(folder, "--overwrite")...)
		r.fails(ExitUsage, "no such file", "transcode", r.at("in/Film.mkv"), r.at("x.mkv"), "--subtitle-file", r.at("none.srt"))
		r.fails(ExitUsage, "choose a video format", "transcode", r.at("in/Film.mkv"), r.at("x.mp3"), srt)
		r.fails(ExitUsage, "for one film", "transcode", r.at("in"), r.at("x"), "--format", "mkv", srt)
		r.wantEmptyMesh()
	})
}

func TestSubtitleFilesAreBurnedIn(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
		srt, ass := r.writeSubtitledFilm()
		job := r.transcodeJob("in/Film.mkv", "burned.mp4", ass, srt, "--burn-subtitles", "file", "--preset", "veryslow")
		if job.Segments < 2 || job.Redone != "" {
			t.Errorf("got %+v, want segments", job)
		}
		r.wantText("burned.mp4", "-map 0:s -f srt", "00:00:01,000 --> 00:00:02,000", "Mañana", "sighs>")
		frames := r.ffmpegOutput("burned.mp4", brightPixels)
		for i := range 16 * 24 {
			if light := slices.Max(frames[32*i : 32*i+32]); (light > 9) != (i/24 == 14) {
				t.Fatalf("frame %d has the brightness %d, want text only in second 14", i, light)
			}
		}
		r.wantEmptyMesh()
	}, wrappedFFmpeg(t, 0, ""))
}

func TestTranscodeTellsWhatItFoundInThePicture(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		lays(t, r.at("dvd.mkv"), mediatest.Read(t, ffmpegtest.Make(t, "dvd.mkv", "-f", "lavfi", "-i",
			`nullsrc=s=96x64:r=24000/1001:d=1.5,geq=lum=if(lt(mod(X+7*N\,48)\,16)\,235\,80):cb=128:cr=128,pad=96:96:0:16,telecine`,
			"-c:v", "mpeg2video", "-q:v", "2", "-flags", "+ildct")))
		_, said, code := r.run("", "transcode", r.at("dvd.mkv"), r.at("out.mp4"), "--crop", "auto", "--preset", "ultrafast")
		if code != 0 || !strings.Contains(said, "telecined") || !strings.Contains(said, "16:16:0:0") {
			t.Errorf("got %d, %q, want notes about the telecine and the crop", code, said)
		}
	})
}

func TestSubtitleFilesKeepTheirTimesInMPEGStreams(t *testing.T) {
	suite.Long(t)
	const film = "-f lavfi -i color=s=320x180:r=25 -f lavfi -i sine=r=48000 -c:v mpeg2video -b:v 1M -minrate 1M -maxrate 1M -bufsize 100k -c:a mp2 "
	for name, parts := range map[string][]string{
		"in.ts":      {"-t 16"},
		"in.vob":     {"-t 16"},
		"spliced.ts": {"-t 8", "-t 8 -mpegts_start_pid 512 -tables_version 1 -output_ts_offset 8"},
	} {
		t.Run(name, func(t *testing.T) {
			withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
				var data []byte
				for _, part := range parts {
					data = append(data, mediatest.Read(t, ffmpegtest.Make(t, name, strings.Fields(film+part)...))...)
				}
				lays(t, r.at(name), data)
				lays(t, r.at("a.srt"), []byte("1\n00:00:14,020 --> 00:00:15,020\nHOLA HOLA HOLA\n"))
				srt := "--subtitle-file=" + r.at("a.srt")
				job := r.transcodeJob(name, "out.mp4", srt, srt, "--burn-subtitles", "file", "--preset", "veryslow")
				if (job.Segments > 1) != (len(parts) == 1) || job.Redone != "" {
					t.Errorf("got %+v, want segments unless it is spliced", job)
				}
				if got := string(r.ffmpegOutput("out.mp4", "-map 0:s -f srt")); !strings.Contains(got, "00:00:14,0") {
					t.Errorf("got %q, want a track with text in second 14", got)
				}
				var lit []int
				for i, frame := range slices.Collect(slices.Chunk(r.ffmpegOutput("out.mp4", brightPixels), 32)) {
					if slices.Max(frame) > 3 {
						lit = append(lit, i)
					}
				}
				if len(lit) != 25 || lit[0] < 350 || lit[0] > 352 {
					t.Errorf("got text in the frames %v, want 25 from 351", lit)
				}
			})
		})
	}
}
