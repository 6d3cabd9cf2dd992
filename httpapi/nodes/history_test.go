package nodes

import (
	"fmt"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node/nodetest/suite"
)

func TestHistory(t *testing.T) {
	suite.Slow(t)
	start := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	var h History
	if s := h.Storage(); s != (api.Storage{}) || len(h.Moments()) > 0 {
		t.Errorf("an empty one has %+v", s)
	}
	h.Note(api.Moment{At: start.Add(time.Hour + time.Second), Files: 300, Room: 1000, CPU: 1})
	h.Note(api.Moment{At: start, Files: 100, Room: 1200}, api.Moment{At: start.Add(time.Hour), CPU: 0.5}) // of another node
	all := h.Moments()
	if len(all) != 2 || !all[0].At.Equal(start) || all[1].CPU != 1 {
		t.Errorf("there are %+v", all)
	}
	if s := h.Storage(); s.Files != 300 || s.Room != 1000 || s.FullIn != 5*3601 {
		t.Errorf("after an hour it has %+v, want Files 300 and Room 1000 and FullIn %v", s, 5*3601)
	}
	for i := range 5000 {
		h.Note(api.Moment{At: start.Add(time.Duration(i) * HistoryStep)})
	}
	if n := len(h.Moments()); n != int(historySpan/HistoryStep)+1 {
		t.Errorf("it keeps %d moments, want %v", n, int(historySpan/HistoryStep)+1)
	}
	if few := downsample(h.Moments(), 360); len(few) > 360 || len(few) < 300 {
		t.Errorf("got %d moments, want 300 to 360", len(few))
	}
}

func TestMomentsAreJoined(t *testing.T) {
	few := downsample([]api.Moment{{CPU: 1, Busiest: 1, Running: 4, Files: 1}, {Gone: 1, Files: 2, Sent: 8}, {CPU: 0.5}}, 2)
	if got, want := fmt.Sprint(len(few), few[0].CPU, few[0].Busiest, few[0].Running, few[0].Files, few[0].Sent, few[0].Gone, few[1].CPU),
		"2 0.5 1 2 2 4 1 0.5"; got != want {
		t.Errorf("they are %s, want %q", got, want)
	}
}
