package cli

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestFlagErrorsUseTheSpellingOfFlags(t *testing.T) {
	var known api.Conversions
	for name := range strings.FieldsSeq("crf size_mb level audio sample_rate encoder") {
		known.Options = append(known.Options, api.OptionText{Name: name})
	}
	for text, want := range map[string]string{
		"my_size_mb.mkv: options.size_mb: cannot be combined with crf; omit one": "my_size_mb.mkv: --size-mb: cannot be combined with --crf; omit one",
		"options.level: choose a higher level or omit options.encoder":           "--level: choose a higher level or omit --encoder",
		"options.crf: does not apply to wav; wav takes sample_rate, audio":       "--crf: does not apply to wav; wav takes --sample-rate, --audio",
		"options.audio: track 1: sample_rate cannot go with size_mb":             "--audio: track 1: sample_rate cannot go with --size-mb",
		"options.crf: cannot be combined with the size_mb 5":                     "--crf: cannot be combined with --size-mb 5",
		"purpose: choose one of phone":                                           "--purpose: choose one of phone",
		"purpose: choose av1, and use only size_mb, crf, level":                  "--purpose: choose av1, and use only --size-mb, --crf, --level",
		"size_mb: no such file":                                                  "size_mb: no such file",
	} {
		cause := errors.New(text)
		err := cause
		if spellAsFlags(&err, optionFlags(known), "--purpose"); err.Error() != want || !errors.Is(err, cause) {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}

func TestTranscodeGivesEachSceneItsCRFAndEachTrackItsCodec(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 2, func(t *testing.T, r *transcodeRig) {
		const scenes = "testsrc=s=160x96:d=7,gblur=sigma=3,format=yuv420p[a];testsrc2=s=160x96:d=7,noise=c0s=12:c0f=t[b];[a][b]concat"
		lays(t, r.at("a.mkv"), mediatest.Read(t, ffmpegtest.Make(t, "a.mkv",
			strings.Fields("-f lavfi -i "+scenes+" -f lavfi -i sine=r=48000:d=14 -preset superfast -crf 8 -c:a ac3 -ac 6")...)))
		job := r.transcodeJob("a.mkv", "b.mp4", "--per-scene", "--target-ssim", "0.97", "--preset", "veryslow",
			"--encoder-params", "ref=2", "--encoder-params", "aq-mode=3",
			"--audio", "1:codec=aac,channels=2", "--audio", "1:codec=copy")
		scored := func(k api.Task) bool { return k.Kind == "segment" && k.CRF > 0 && k.Size > 0 && k.Score >= 0.97 }
		if n := len(job.Scenes); n < 2 || job.Segments < 2 || job.Scenes[0].CRF < job.Scenes[n-1].CRF+4 || job.Metric != "ssim" || job.Score < 0.97 ||
			!slices.ContainsFunc(job.Scenes, func(s api.Scene) bool { return s.Start == 7 }) || !slices.ContainsFunc(job.Tasks, scored) {
			t.Errorf("got %+v, want an easy and a hard scene that reach the target", job)
		}
		if !bytes.Contains(job.Options, []byte("ref=2")) || !bytes.Contains(job.Options, []byte("aq-mode=3")) {
			t.Errorf("got %s, want both parameters", job.Options)
		}
		got := string(r.ffmpegOutput("b.mp4", "-map 0:a -c copy -t 0.1 -f framecrc"))
		if !strings.Contains(got, "codec_id 0: aac") || !strings.Contains(got, "codec_id 1: ac3") {
			t.Errorf("got %s, want AAC and AC-3", got)
		}
		if out := r.ok("job", job.ID); !strings.Contains(out, "SCENE") || !strings.Contains(out, "0:07.00") {
			t.Errorf("got %s, want a table of the scenes", out)
		}
		if phone := r.transcodeJob("a.mkv", "phone.mp4", "--preset", "phone", "--to", "1"); !strings.Contains(string(phone.Options), "720p") {
			t.Errorf("got %s, want the options of the preset phone", phone.Options)
		}
	})
}

// These are the recipes of ab-av1, with the best metric that FFmpeg has.
func TestTranscodeFindsOneCRFForTheScoreAfterDenoising(t *testing.T) {
	suite.Long(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		lays(t, r.at("a.mkv"), mediatest.Read(t, ffmpegtest.Make(t, "a.mkv",
			strings.Fields("-f lavfi -i testsrc2=s=160x96:d=2,noise=c0s=4:c0f=t -f lavfi -i sine=r=48000:d=2 -preset superfast -crf 8 -c:a ac3")...)))
		for _, row := range []struct {
			metric         ffmpeg.Metric
			target, spread float64
		}{{ffmpeg.VMAF, 94, 2}, {ffmpeg.XPSNR, 33, 1}, {ffmpeg.SSIM, 0.98, 0.005}} {
			name := strings.ToLower(row.metric.Label())
			flags := append(strings.Fields("--video-codec av1 --preset 10 --denoise medium --audio-codec copy --target-"+name), fmt.Sprint(row.target))
			if ffmpegtest.Runner(t).CheckEncoders(row.metric.Needs()) != nil {
				r.fails(1, "--target-"+name+": No available node can measure "+row.metric.Label()+". Install",
					append([]string{"transcode", r.at("a.mkv"), r.at("b.mkv")}, flags...)...)
				continue
			}
			if job := r.transcodeJob("a.mkv", "b.mkv", flags...); job.Metric != name || math.Abs(job.Score-row.target) > row.spread || job.Scenes != nil {
				t.Errorf("got %s %v at CRF %v, want about %v", job.Metric, job.Score, job.CRF, row.target)
			}
			const packets = "-map 0:a -c copy -f data"
			if !bytes.Equal(r.ffmpegOutput("a.mkv", packets), r.ffmpegOutput("b.mkv", packets)) {
				t.Error("the audio is no copy")
			}
			return
		}
	})
}
