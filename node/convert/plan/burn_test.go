package plan

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestBurnChoosesItsTrack(t *testing.T) {
	info, _ := plantest.Feature720(1)
	info.Streams = info.Streams[:1]
	for i, traits := range []media.Traits{{Forced: true}, {HearingImpaired: true}, {}, {}} {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "subtitle", Codec: "subrip", Language: "ger", Default: true, Traits: traits})
	}
	for asked, want := range map[string]int{"deu": 3, "forced": 1, "4": 4, "5": 0, "en": 0} {
		s := spectest.To("mkv", spec.Options{BurnSubtitles: asked})
		got, _ := burnedTrack(New(s, info))
		if err := New(s, info).Check(); got.Index != want || strings.Contains(fmt.Sprint(err), "1 (de), 2 (de)") != (want == 0) {
			t.Errorf("%s: got track %d, %v, want %d", asked, got.Index, err, want)
		}
		if kept := New(s, info).Tracks.Subtitles(); want != 0 && (len(kept) != 3 || kept[0].Default || len(New(s, info).Notes()) > 0) {
			t.Errorf("%s: got %+v, want three tracks that are off, and no notes", asked, kept)
		}
	}
}
