package doctor

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestDoctorSaysWhatWorksAndCuresTheRest(t *testing.T) {
	suite.Slow(t)
	t.Setenv("CUDA_VISIBLE_DEVICES", "GPU-serial")
	card, data := ffmpegtest.NewCard(t, "h264_vaapi"), t.TempDir()
	card.OnFor(ffmpegtest.NoDriver, card.AddDevice())
	card.Tools.Encoders = slices.DeleteFunc(card.Tools.Encoders, func(name string) bool { return name == "libopus" })
	r, err := Examine(t.Context(), Config{Version: "v1", Data: data + "/not/yet", Progress: func(string) {}, Tools: card.Tools, Height: 72})
	if err != nil || !r.Converts || len(r.Cards) != 2 || r.Software[0].FPS <= 0 || r.Cards[0].Tests[0].FPS <= 0 {
		t.Fatalf("got %+v, %v, want two cards, and speeds", r, err)
	}
	for _, want := range []string{
		"ok  FFmpeg: version " + card.Tools.Version, "no  FFmpeg: it lacks libopus", "Fonts: ", "no  Sandbox: ", "free for the data directory", "ok  libx264: ",
		"Intel 8086:46d1 (renderD128)\nok  h264_vaapi: ", "ok  playback", "(renderD129)\nno  h264_vaapi\n", "Failed to initialise VAAPI",
		api.Cures[api.CureIntelDriver], api.CardTip,
	} {
		if !strings.Contains(r.String(), want) {
			t.Errorf("got\n%s\nwant %q in it", r, want)
		}
	}

	text, _ := json.Marshal(r)
	host, _ := os.Hostname()
	for _, personal := range []string{os.TempDir(), "GPU-serial", `"` + host} {
		if strings.Contains(string(text), personal) || !slices.Contains(r.DriverVars, "CUDA_VISIBLE_DEVICES") {
			t.Errorf("got %s, want the name of the variable, and no %s", text, personal)
		}
	}
}

func TestDoctorWithoutFFmpegSaysSo(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	r, err := Examine(t.Context(), Config{Data: ".", Progress: func(string) {}})
	if err != nil || r.Converts || !strings.Contains(r.String(), "Install FFmpeg") {
		t.Errorf("got %v and\n%s\nwant the cure", err, r)
	}
}
