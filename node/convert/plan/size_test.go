package plan

import (
	"encoding/json"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestImpossibleSizesNameTheSmallest(t *testing.T) {
	for _, row := range []struct {
		info              media.Info
		format, raw, want string
	}{
		{plantest.Song, "mp3", `{"size_mb": 0.02}`, "options.size_mb: 0.02 is too small for 10.0 s; choose 0.05 or more, or a shorter part"},
		{plantest.Film, "mp4", `{"size_mb": 0.05}`, "options.size_mb: 0.05 is too small for 10.0 s; choose"},
		{media.Info{Kind: media.Audio, Container: media.AAC, Streams: plantest.Song.Streams[:1]}, "mp3",
			`{"size_mb": 1}`, "options.size_mb: needs a file with a known duration"},
	} {
		o, err := spectest.Options(row.format, json.RawMessage(row.raw))
		if err != nil {
			t.Fatal(err)
		}
		err = New(spectest.To(row.format, o), row.info).Check()
		if err == nil || !strings.HasPrefix(err.Error(), row.want) {
			t.Errorf("%s %s: got %v, want an error and the prefix %q", row.format, row.raw, err, row.want)
		}
		var smallest float64
		if _, after, ok := strings.Cut(err.Error(), "choose "); ok && json.Unmarshal([]byte(strings.Fields(after)[0]), &smallest) == nil {
			if err := New(spectest.To(row.format, spec.Options{SizeMB: smallest}), row.info).Check(); err != nil {
				t.Errorf("%s: the smallest is no good: %v", row.format, err)
			}
		}
	}
}
