package subtitle

import (
	"testing"
	"time"

	"malla/node/media"
)

func FuzzASSEditsKeepTheEvents(f *testing.F) {
	f.Add("PlayResY: 100\nFormat: Name, Fontsize, Alignment, MarginV\nStyle: a,9,8,3\nDialogue: 0,0:00:01.00,0:00:02.00,a,,0,0,0,,{\\pos(1,99)}漢\\N字\n")
	f.Add("Format: Start, Text\nDialogue: 0:00:01.00\nDialogue: 0:00:01.00,{\\a11}x")
	f.Fuzz(func(t *testing.T, script string) {
		if got, want := len(ParseASS(FitASS(script, [4]float64{0.1, 0.2, 0.1, 0}))), len(ParseASS(script)); got != want {
			t.Errorf("got %d events, want %d", got, want)
		}
		ClipASS(script, time.Second)
		SampleASS(script, media.Period{To: 10}, func(rune) bool { return true })
	})
}
