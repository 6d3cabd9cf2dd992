package encode

import (
	"errors"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// This machine's ffmpeg lists hardware that is not there.
func TestHardwareThatHasPassedNoTestIsNotUsed(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{Encoder: spec.Hardware}).Encoders()); !errors.Is(err, ffmpeg.ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrNoEncoder)
	}
	p := Task{Params: ffmpeg.Params{Input: ffmpegtest.Film(t), Output: filepath.Join(t.TempDir(), "out"), Info: plantest.Film},
		Request: spectest.To("mp4", spec.Options{Encoder: spec.Hardware})}
	if _, err := New(r).Convert(t.Context(), p, nil); !errors.Is(err, ffmpeg.ErrNoEncoder) {
		t.Errorf("got %v, want %v", err, ffmpeg.ErrNoEncoder)
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{}).Encoders()); err != nil {
		t.Error(err)
	}
	task := Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: spectest.To("mp4", spec.Options{Encoder: spec.Hardware})}
	if args, err := audioFileArgs(task); err != nil {
		t.Errorf("sound needs hardware: %v %v", args, err)
	}
}

// cardTask returns the conversion of a file with the option hardware.
func cardTask(t *testing.T, in, format, options string) Task {
	t.Helper()
	request, err := spec.NewRequest(format, []byte(`{"encoder":"hardware","copy":"never"`+options+`}`))
	if err != nil {
		t.Fatal(err)
	}
	task := taskFor(t, in, format, spec.Options{})
	task.Request, task.Output = request, filepath.Join(t.TempDir(), "out."+format)
	return task
}

// convertOnCard reports whether the card has made the result.
func convertOnCard(t *testing.T, r *ffmpeg.Runner, task Task) bool {
	t.Helper()
	report, err := New(r).Convert(t.Context(), task, nil)
	if err != nil {
		t.Fatalf("%v%s", err, ffmpegtest.Details(err))
	}
	return !slices.Contains(note.Texts(report.Notes), note.HardwareFailed.With().Text)
}

func keyedFilm(t *testing.T) string {
	return ffmpegtest.Make(t, "keyed.mp4", ffmpegtest.With(ffmpegtest.KeyedArgs, "-c:v", "libx264", "-c:a", "aac")...)
}

func TestHardwareConvertsWithEachEncoder(t *testing.T) {
	suite.Slow(t)
	for _, name := range ffmpegtest.HardwareNames {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "h264_nvenc", "hevc_qsv")
			card := ffmpegtest.NewCard(t, name)
			r := card.Proven(ffmpeg.Config{})
			codec, _, _ := strings.Cut(name, "_")
			format := map[bool]string{true: "webm", false: "mkv"}[codec == "vp9"]
			task := cardTask(t, keyedFilm(t), format, `,"video_codec":"`+codec+`"`)
			if need, have := plan.New(task.Request, task.Info).Needs().Bits(), ffmpeg.EncoderBits(r.Encoders()); need == 0 || need&have != need {
				t.Errorf("need %x, have %x", need, have)
			}
			if !convertOnCard(t, r, task) || len(card.Runs(name, task.Input, "-hwaccel")) != 1 {
				t.Fatalf("got the runs %q, want one that decodes and encodes on the card", card.Runs())
			}
			if x := ffmpegtest.Index(t, r, task.Output, ffmpegtest.Probe(t, r, task.Output)); len(everyKey(x)) != 1 {
				t.Errorf("got %d keyframes in three seconds, want 1", len(everyKey(x)))
			}
		})
	}
}

// The card rejects all options that the help of the real encoder does not have.
func TestHardwareKnowsItsOptions(t *testing.T) {
	suite.Slow(t)
	all := []string{`"crf":0,"preset":"ultrafast"`, `"crf":51,"preset":"veryslow","max_bitrate":"1M","encoder_params":"rc-lookahead=20:bframes=2"`,
		`"video_bitrate":"300k","preset":"fast"`, `"video_bit_depth":10,"preset":"slow"`, `"profile":"baseline"`, `"profile":"high"`}
	for _, name := range ffmpegtest.HardwareNames {
		t.Run(name, func(t *testing.T) {
			card := ffmpegtest.NewCard(t, name)
			use := ffmpeg.CardUse{HardwareEncoder: ffmpegtest.Hardware(t, name)}
			for _, options := range all {
				request, err := spec.NewRequest("mkv", []byte(`{"encoder":"hardware","video_codec":"`+use.Codec+`",`+options+`}`))
				if err != nil {
					continue // the codec has no such option
				}
				a := newAttempt(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: request})
				a.card = use
				if err := card.Accepts(outputArgs(a)...); err != nil {
					t.Errorf("%s: %v", options, err)
				}
			}
		})
	}

	card := ffmpegtest.NewCard(t, "h264_nvenc")
	for _, wrong := range []string{"-crf 20", "-rc_mode CQP", "-preset veryslow", "-cq 52", "-pix_fmt vaapi", "-filter:v:0 scale_cuda=w=2:h=2"} {
		if card.Accepts(strings.Fields("-c:v h264_nvenc "+wrong+" out")...) == nil {
			t.Errorf("the pretended card accepts %s", wrong)
		}
	}
}

func TestHardwareThatMisbehavesGivesWayToSoftware(t *testing.T) {
	suite.Slow(t)
	for _, fault := range []ffmpegtest.Switch{ffmpegtest.Fails, ffmpegtest.Hangs, ffmpegtest.WrongPictures, ffmpegtest.Pads, ffmpegtest.LargeOnly} {
		t.Run(string(fault), func(t *testing.T) {
			suite.LongExcept(t, "wrong_pictures", "pads")
			card := ffmpegtest.NewCard(t, "h264_vaapi")
			task := cardTask(t, keyedFilm(t), "mp4", `,"preset":"ultrafast"`)
			limits, knownAtOnce := ffmpeg.Limits{}, fault == ffmpegtest.Pads || fault == ffmpegtest.LargeOnly
			if fault == ffmpegtest.Hangs {
				limits.Stall = 16 * time.Second
			}
			if card.OnFor(fault, task.Input); knownAtOnce {
				card.On(fault)
			}

			r := card.Proven(ffmpeg.Config{Limits: limits})
			if convertOnCard(t, r, task) {
				t.Error("got no note that software has encoded the video")
			}
			if film, _ := ffmpegtest.Probe(t, r, task.Output).Video(); film.Height != 120 {
				t.Errorf("got %d rows, want 120", film.Height)
			}
			if runs := card.Runs(task.Input); knownAtOnce && len(runs) > 0 {
				t.Errorf("the card has encoded the film in vain: %q", runs)
			}

			x := ffmpegtest.Index(t, r, task.Input, task.Info)
			task.Request = task.Request.On("h264_vaapi")
			if _, err := New(r).Segment(t.Context(), task, x, everyKey(x)[1], nil); !errors.Is(err, ffmpeg.ErrCardFailed) {
				t.Errorf("a segment: got %v, want %v, since software does not fit to the others", err, ffmpeg.ErrCardFailed)
			}
		})
	}
}

func TestHardwareThatMissesASizeGivesWayToSoftware(t *testing.T) {
	suite.Long(t)
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	card.On(ffmpegtest.HighRates)
	if convertOnCard(t, card.Proven(ffmpeg.Config{}), cardTask(t, ffmpegtest.Film(t), "mp4", `,"size_mb":0.1`)) {
		t.Error("got no note that software has encoded the video")
	}
}

func TestHardwareThatAJobHasGotFailsAsACardIfItIsMissing(t *testing.T) {
	suite.Slow(t)
	r, task := ffmpegtest.Runner(t), cardTask(t, keyedFilm(t), "mp4", `,"preset":"ultrafast"`)
	task.Request = task.Request.On("h264_nvenc")
	x := ffmpegtest.Index(t, r, task.Input, task.Info)
	if _, err := New(r).Segment(t.Context(), task, x, everyKey(x)[0], nil); !errors.Is(err, ffmpeg.ErrCardFailed) || convertOnCard(t, r, task) {
		t.Errorf("a segment: got %v, want %v, and the whole film in software", err, ffmpeg.ErrCardFailed)
	}
}

func TestHardwareKeepsDynamicHDROfATrimmedFilm(t *testing.T) {
	suite.Long(t)
	card := ffmpegtest.NewCard(t, "hevc_vaapi")
	task := cardTask(t, ffmpegtest.DynamicFilm{}.Make(t, "in.mp4"), "mkv", `,"video_codec":"hevc","hdr":"keep","from":0.5,"to":2.5`)
	if !convertOnCard(t, card.Proven(ffmpeg.Config{}), task) || len(card.Runs(task.Input)) != 1 || len(card.Runs("-hwaccel")) != 1 {
		t.Fatalf("got the runs %q, want one that decodes and encodes on the card", card.Runs())
	}
	wantDynamic(t, task.Output, ffmpegtest.NumberedData("8.1", 13, 63))
}

func TestHardwareDriverThatChattersIsNoDamage(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	card.On(ffmpegtest.Chatters)
	report, err := New(card.Proven(ffmpeg.Config{})).Convert(t.Context(), cardTask(t, keyedFilm(t), "mp4", ""), nil)
	if err != nil || len(report.Notes) > 0 || len(card.Runs("-hwaccel")) != 1 {
		t.Errorf("got %v, the notes %q and the runs %q, want one without notes", err, note.Texts(report.Notes), card.Runs())
	}
}

func lightFilm(t *testing.T) string {
	return ffmpegtest.Make(t, "hdr10.mkv", strings.Fields("-f lavfi -i testsrc2=s=480x272:r=10:d=2,gblur=1 "+
		"-vf format=yuv420p10le,setparams=color_trc=smpte2084:color_primaries=bt2020:colorspace=bt2020nc -c:v libx265 -preset ultrafast -x265-params "+
		"log-level=error:keyint=10:open-gop=0:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,50):max-cll=1000,400")...)
}

func TestHardwareStepsFallBackOneByOne(t *testing.T) {
	suite.Slow(t)
	steps := []string{"-hwaccel:", "scale_vaapi=", "tonemap_vaapi="}
	for _, row := range []struct {
		name, broken string
		want         []string
	}{{"nothing", "^$", steps}, {"tone mapping", steps[2], steps[:2]}, {"scaling", steps[1], []string{steps[0], steps[2]}}, {"decoding", steps[0], nil}} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "nothing")
			card := ffmpegtest.NewCard(t, "h264_vaapi")
			card.OnFor(ffmpegtest.Fails, row.broken)
			if !convertOnCard(t, card.Proven(ffmpeg.Config{}), cardTask(t, lightFilm(t), "mp4", `,"resolution":"240p"`)) {
				t.Fatalf("software has encoded the video, after %q", card.Runs())
			}
			runs := card.Runs()
			got := slices.DeleteFunc(slices.Clone(steps), func(step string) bool { return !strings.Contains(runs[len(runs)-1], step) })
			if !slices.Equal(got, row.want) {
				t.Errorf("got %q on the card, want %q", got, row.want)
			}
		})
	}
}

func TestHardwareSegmentsJoinAndKeepTheirLight(t *testing.T) {
	suite.Slow(t)
	for name, raw := range map[string]string{"hevc_nvenc": "bare.hevc", "av1_vaapi": "bare.ivf"} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "hevc_nvenc")
			card := ffmpegtest.NewCard(t, name)
			r := card.Proven(ffmpeg.Config{})
			codec, _, _ := strings.Cut(name, "_")
			task := cardTask(t, lightFilm(t), "mp4", `,"hdr":"keep","video_codec":"`+codec+`"`)
			task.Request = task.Request.On(name)
			x := ffmpegtest.Index(t, r, task.Input, task.Info)
			joined, err := encodeInPieces(t, r, task, x, everyKey(x))
			if err != nil || len(card.Runs(task.Input)) != 2 || len(card.Runs(name, "-hwaccel")) != 2 {
				t.Fatalf("got %v and the runs %q, want two on the card", err, card.Runs())
			}

			bare := ffmpegtest.Make(t, raw, "-i", joined, "-c", "copy") // without what the container says
			shown := outputOf(t, exec.Command(card.Tools.FFprobe, "-v", "error", "-skip_frame", "nokey", "-show_frames", bare))
			for _, want := range []string{"max_content=1000", "max_luminance=(10000000/10000|256000/256)", "green_x=(13250/50000|17367/65536)"} {
				if n := len(regexp.MustCompile(want).FindAll(shown, -1)); n != 2 {
					t.Errorf("%d keyframes have %s, want 2", n, want)
				}
			}
		})
	}
}

func TestHardwareLeavesDamagedFilmsToTheDecoderInSoftware(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	task := cardTask(t, mediatest.Write(t, "damaged.mp4", zeroed(5, 5.5)(mediatest.Read(t, keyedFilm(t)))), "mp4", "")
	if !convertOnCard(t, card.Proven(ffmpeg.Config{}), task) {
		t.Error("software has encoded the video")
	}
	if runs := card.Runs(task.Input); len(runs) != 2 || strings.Contains(runs[1], "-hwaccel") {
		t.Errorf("got the runs %q, want a second one that only encodes on the card", runs)
	}
}

// The first two rows are the recipes of HandBrake and Tdarr for NVENC.
func TestHardwareGetsTheSettingsInItsOwnWords(t *testing.T) {
	for _, row := range []struct{ encoder, options, want string }{
		{"hevc_nvenc", `"crf":27,"encoder_params":"rc-lookahead=10"`, "-rc vbr -cq 27 -b:v 0 -preset p4 -g:v:0 250 -rc-lookahead 10"},
		{"hevc_nvenc", `"video_bitrate":"4M","max_bitrate":"5200k","audio_codec":"copy"`, "-b:v 4000k -maxrate:v:0 5200k -bufsize:v:0 10400k"},
		{"h264_nvenc", `"crf":0,"preset":"veryslow"`, "-cq 1 -b:v 0 -preset p7"},
		{"hevc_nvenc", `"video_bit_depth":10`, "-pix_fmt:v:0 p010le"},
		{"av1_nvenc", `"encoder_params":"keyint=9"`, "-g:v:0 9"},
		{"av1_qsv", `"preset":"ultrafast"`, "-global_quality:v:0 32 -preset veryfast"},
		{"h264_qsv", `"crf":0`, "-global_quality:v:0 1 "},
		{"av1_vaapi", `"video_bit_depth":10,"preset":"slow"`, "format=p010le,hwupload -c:v:0 av1_vaapi -rc_mode CQP -global_quality:v:0 128 -compression_level:v:0 3"},
		{"hevc_amf", `"preset":"slow","max_bitrate":"8M"`, "-rc vbr_peak -b:v 6000k -maxrate:v:0 8000k -bufsize:v:0 16000k -quality:v:0 quality"},
		{"hevc_videotoolbox", `"crf":0,"video_bit_depth":10`, "-q:v:0 100 -g:v:0 250 -profile:v:0 main10"},
	} {
		h := ffmpegtest.Hardware(t, row.encoder)
		request, err := spec.NewRequest("mkv", []byte(`{"encoder":"hardware","video_codec":"`+h.Codec+`",`+row.options+`}`))
		if err != nil {
			t.Fatal(err)
		}
		a := newAttempt(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: request})
		a.card.HardwareEncoder = h
		if got := strings.Join(outputArgs(a), " "); !strings.Contains(got, row.want) {
			t.Errorf("%s with %s: got %s, want %s in it", row.encoder, row.options, got, row.want)
		}
	}
}
