package cards

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// smallHeight makes the tests short. Like 1080, it is no multiple of 16.
const smallHeight = 72

func testCard(t *testing.T, card *ffmpegtest.Card, height int, depth Depth) Result {
	t.Helper()
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: card.Tools})
	b, err := NewBench(r, filepath.Join(t.TempDir(), "bench"), height, depth)
	if err != nil {
		t.Fatal(err)
	}
	return b.Test(t.Context(), Result{Abilities: ffmpeg.Abilities{Card: r.FindCards(t.Context())[0]}}, nil)
}

// outcomes lists the tests. Those with a cure have its code.
func outcomes(tests []api.CardTest) string {
	var all []string
	for _, t := range tests {
		text := t.Label()
		if !t.Passed {
			text += " fails"
		}
		if t.CureCode != "" {
			text += " (" + string(t.CureCode) + ")"
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}

func TestCardThatWorksPassesEverything(t *testing.T) {
	suite.Long(t)
	got := testCard(t, ffmpegtest.NewCard(t, "h264_vaapi", "hevc_vaapi"), smallHeight, Abilities)
	const want = "h264_vaapi; hevc_vaapi; hevc_vaapi, 10 bits; decode h264; decode hevc; decode hevc, 10 bits; scale; tone mapping; playback"
	if outcomes(got.Tests) != want || len(got.Encoders) != 3 || len(got.Decodes) != 3 || !got.Scales || got.ToneMaps != ffmpeg.Alike {
		t.Errorf("got %+v, want %s", got, want)
	}
}

func TestCardThatNeedsLargePicturesPassesAtFullHD(t *testing.T) {
	suite.Long(t)
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	card.On(ffmpegtest.LargeOnly, ffmpegtest.Chatters)
	got := testCard(t, card, FullHD, Speeds)
	if want := "h264_nvenc; decode h264; scale; playback"; outcomes(got.Tests) != want || got.Tests[0].FPS <= 0 {
		t.Errorf("got %+v, want %s, with a speed", got.Tests, want)
	}
}

func TestCardLosesOnlyWhatItDoesWrong(t *testing.T) {
	suite.Slow(t)
	for fault, want := range map[ffmpegtest.Switch]string{
		ffmpegtest.NoDriver:      "h264_vaapi fails (intel_driver)",
		ffmpegtest.Fails:         "h264_vaapi fails (report)",
		ffmpegtest.WrongPictures: "h264_vaapi fails (update)",
		ffmpegtest.Pads:          "h264_vaapi (padding); decode h264; scale; playback fails (padding)",
		ffmpegtest.BadDecoder:    "h264_vaapi; decode h264 fails (update); playback",
		ffmpegtest.BadScaler:     "h264_vaapi; decode h264; scale fails (update); playback",
	} {
		t.Run(string(fault), func(t *testing.T) {
			suite.LongExcept(t, "wrong_pictures", "pads", "bad_decoder")
			card := ffmpegtest.NewCard(t, "h264_vaapi")
			card.On(fault)
			got := testCard(t, card, smallHeight, Abilities)
			if outcomes(got.Tests) != want {
				t.Errorf("got %+v, want %s", got.Tests, want)
			}
			uses := []bool{len(got.Encoders) > 0, len(got.Decodes) > 0, got.Scales, got.Playback.Name != ""}
			for i, step := range []api.CardStep{api.TestEncode, api.TestDecode, api.TestScale, api.TestPlayback} {
				if passed := slices.ContainsFunc(got.Tests, func(t api.CardTest) bool { return t.Step == step && t.Passed }); uses[i] != passed {
					t.Errorf("%s has passed: %v, but is used: %v", step, passed, uses[i])
				}
			}
		})
	}
}

func TestCardToneMapsOnlyAsWellAsItsCurveAllows(t *testing.T) {
	suite.Long(t)
	for fault, want := range map[ffmpegtest.Switch]ffmpeg.Likeness{ffmpegtest.OtherCurve: ffmpeg.Similar, ffmpegtest.NoToneMapping: ffmpeg.Unlike} {
		card := ffmpegtest.NewCard(t, "hevc_vaapi")
		card.On(fault)
		if got := testCard(t, card, smallHeight, Abilities); got.ToneMaps != want || !got.Scales {
			t.Errorf("%s: got %+v, want the likeness %d", fault, got, want)
		}
	}
}

func TestCuresFollowTheWordsOfFFmpeg(t *testing.T) {
	radeon := ffmpeg.Card{Maker: ffmpeg.AMD, Device: os.DevNull}
	for log, want := range map[string]api.CureCode{
		"[h264_nvenc @ 0x55] Cannot load libnvidia-encode.so.1":                               api.CureNVIDIAEncoder,
		"[h264_nvenc @ 0x55] Cannot load libcuda.so.1":                                        api.CureNVIDIADriver,
		"Driver does not support the required nvenc API version. Required: 13.0 Found: 12.2":  api.CureUpdate,
		"dl_fn->cuda_dl->cuInit(0) failed -> CUDA_ERROR_UNKNOWN: unknown error":               api.CureNVIDIAStart,
		"OpenEncodeSessionEx failed: incompatible client key (21): (no details)":              api.CureBusy,
		"[av1_nvenc @ 0x55] No capable devices found":                                         api.CureUnsupported,
		"[AVHWDeviceContext @ 0x55] Failed to initialise VAAPI connection: -1 (unknown libva": api.CureAMDDriver,
		"[h264_vaapi @ 0x55] No usable encoding profile found.":                               api.CureAMDDriver,
		"Error creating a MFX session: -9.":                                                   api.CureQuickSync,
		"something new":                                                                       api.CureReport,
	} {
		test := api.CardTest{Step: api.TestEncode, Codec: "h264", BitDepth: 8}
		if explain(&test, radeon, &ffmpeg.Error{Kind: ffmpeg.CardFailed, Log: log}); test.CureCode != want || test.Cure == "" || test.Reason != log {
			t.Errorf("%s: got %+v, want %s", log, test, want)
		}
	}

	var test api.CardTest
	radeon.Name, radeon.Device = "renderD128", filepath.Join(t.TempDir(), "renderD128")
	if explain(&test, radeon, errors.New("No VA display found for device "+radeon.Device)); test.CureCode != api.CureDevice {
		t.Errorf("got %+v, want the cure for a missing device", test)
	}
}

func TestRedactKeepsOnlyThePathsOfTheSystem(t *testing.T) {
	const text = `file:/srv/ana/a.mp4: no '/opt/ana/lib.so' (C:\Users\ana\x) in /usr/lib/dri for /dev/dri/renderD128 at 1/25`
	if got, want := Redact(text), `file:PATH: no 'PATH' (PATH in /usr/lib/dri for /dev/dri/renderD128 at 1/25`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTesterRepeatsWhatHasFailed(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: card.Tools})
	tester := New(Config{FFmpeg: r, Scratch: filepath.Join(t.TempDir(), "cards"), Height: smallHeight, Changed: func() {}, Logger: r.Logger()})
	encodes := func() bool { return slices.Contains(r.Encoders(), "h264_vaapi") }
	if !tester.IsTesting() || encodes() {
		t.Fatal("want a card that is not used before its test")
	}

	card.On(ffmpegtest.NoDriver)
	if tester.round(t.Context(), nil); tester.IsTesting() || encodes() || !strings.Contains(tester.Problem("h264"), "Failed to initialise") {
		t.Fatalf("got %+v, want a card that has failed", tester.Reports())
	}
	card.Off(ffmpegtest.NoDriver)
	if tester.round(t.Context(), nil); !encodes() {
		t.Fatalf("got %+v, want a card that works now", tester.Reports())
	}

	card.On(ffmpegtest.Fails)
	card.Forget()
	if tester.round(t.Context(), nil); !encodes() || len(card.Runs()) > 0 {
		t.Errorf("got %q, want no test of what has passed", card.Runs())
	}
	if tester.round(t.Context(), []string{"renderD128"}); encodes() {
		t.Error("a card that has failed at its work and at its test is still used")
	}
}

// untested returns a card that is tested as soon as a conversion asks for it.
func untested(t *testing.T) *ffmpeg.Hardware {
	t.Helper()
	r, dir := ffmpegtest.New(t, ffmpeg.Config{Tools: ffmpegtest.NewCard(t, "h264_vaapi").Tools}), t.TempDir()
	tester := New(Config{FFmpeg: r, Scratch: filepath.Join(dir, "cards"), Height: smallHeight, OnDemand: true, Changed: func() {}, Logger: r.Logger()})
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { tester.Run(t.Context()) })
	return r.Hardware()
}

func TestTesterMakesAResumedTaskWaitForTheFirstTests(t *testing.T) {
	suite.Slow(t)
	work := ffmpeg.CardWork{Codec: "h264", Width: 64, Height: 48, Scratch: filepath.Join(t.TempDir(), "size")}
	if err := untested(t).CheckSize(t.Context(), work); err != nil {
		t.Errorf("got %v%s, want it to use the card", err, ffmpegtest.Details(err))
	}
}

func TestTesterFindsACardThatComesLater(t *testing.T) {
	root := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		r := ffmpegtest.New(t, ffmpeg.Config{Tools: &ffmpeg.Tools{Root: root}})
		changed := make(chan struct{}, 16)
		tester := New(Config{FFmpeg: r, Scratch: filepath.Join(root, "cards"), Changed: func() { changed <- struct{}{} }, Logger: r.Logger()})
		if tester.IsTesting() {
			t.Error("requests wait for a machine without cards")
		}
		go tester.Run(t.Context())
		<-changed

		began := time.Now()
		if err := os.MkdirAll(filepath.Join(root, "dev/nvidiactl"), 0o700); err != nil {
			t.Fatal(err)
		}
		if <-changed; len(tester.Reports()) != 1 || time.Since(began) != firstRetry {
			t.Errorf("got %+v after %v, want the card after %v", tester.Reports(), time.Since(began), firstRetry)
		}
	})
}

// A film keeps the steps with which it begins, and a command without a mesh always begins during the tests.
func TestTesterMakesALongFilmWaitForTheTestsOfDecoding(t *testing.T) {
	suite.Slow(t)
	work := ffmpeg.CardWork{
		Codec: "h264", Width: 64, Height: 48, Seconds: 7200, Scratch: filepath.Join(t.TempDir(), "size"),
		Source: media.Stream{Codec: "h264", PixFmt: "yuv420p"}, Steps: ffmpeg.CardSteps{Decode: true},
	}
	var got ffmpeg.CardSteps
	err := untested(t).Use(t.Context(), work, func(use ffmpeg.CardUse) error { got = use.Steps; return nil })
	if err != nil || !got.Decode {
		t.Errorf("got %+v and %v, want the card to decode", got, err)
	}
}
