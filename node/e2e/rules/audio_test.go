package rules_test

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// audioHashes returns a hash of each audio track of a file.
func audioHashes(t *testing.T, data []byte) string {
	file := nodetest.File(t, "film", data)
	return string(must(exec.CommandContext(t.Context(), "ffmpeg", "-i", file, "-map", "0:a", "-c", "copy", "-f", "streamhash", "-").Output()))
}

func TestRuleCopiesTheAudioOrKeepsTheOriginal(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	film := func(codecs string) []byte {
		return video(t, "a.mkv", strings.Fields("-f lavfi -i sine=d=3:r=48000 -map 0 -map 1 -map 1 -c:v rawvideo "+codecs)...)
	}
	fits := film("-c:a:0 aac -c:a:1 ac3 -ac:a:1 6")
	replaced := h.put("Films/fits.mkv", fits)
	h.put("Films/other.mkv", film("-c:a:0 aac -c:a:1 wmav2"))
	must(h.SavePreset(ctx, api.NewPreset{Name: "shrink", Format: "mp4", Options: json.RawMessage(`{"crf": 15, "preset": "veryfast", "copy": "never"}`)}))
	id := h.add(api.NewRule{Folder: new("Films"), Preset: "shrink", Replace: true})
	r := h.rule(id, "both files are done", func(r api.Rule) bool { return r.Replaced+r.Skipped+r.Failed == 2 })
	if r.Replaced != 1 || len(r.Problems) != 1 || !strings.Contains(r.Problems[0].Reason, "MP4 cannot hold audio track 2 (wmav2)") {
		t.Errorf("got %+v, want one film replaced, and one kept for its audio", r)
	}
	if got, want := audioHashes(t, nodetest.Read(t, must(h.Open(ctx, replaced, 0)).Body)), audioHashes(t, fits); got != want {
		t.Errorf("got the audio %s, want %s", got, want)
	}
}
