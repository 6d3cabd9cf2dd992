package state

import (
	"strings"
	"testing"
	"time"
)

// serverAndLaptop is a mesh with a storage node and a convert-only one.
func serverAndLaptop(t *testing.T) *story {
	st := &story{t: t, s: New()}
	st.ok(RegisterNode{ID: "server", Name: "server", Level: Level})
	laptop := RegisterNode{ID: "laptop", Name: "laptop", Level: Level, ConvertOnly: true}
	st.refused(laptop, Busy)
	st.refused(ChangeNode{ID: "server", Paused: new(true)}, Busy)
	st.ok(RaiseLevel{To: Level})
	st.ok(laptop)
	return st
}

func TestConvertOnlyNeedsADrainedNodeWithoutFolders(t *testing.T) {
	st := serverAndLaptop(t)
	st.ok(AddUser{ID: "u1", Name: "ana", Password: "phc", At: now})
	folder := AddSource{Source: Source{ID: "s", Node: "laptop", Owner: "u1", Dir: "/films"}}
	st.refused(folder, Invalid)
	st.refused(DrainNode{ID: "server", At: now}, Conflict)
	st.refused(SetConvertOnly{ID: "server", On: true}, Conflict)
	st.ok(RegisterNode{ID: "server", Name: "server", Level: Level, ConvertOnly: true})
	if st.s.View().IsConvertOnly("server") {
		t.Error("a member became convert-only without a drain")
	}
	st.ok(SetConvertOnly{ID: "laptop"})
	st.ok(folder)
	st.ok(DrainNode{ID: "laptop", At: now})
	st.refused(SetConvertOnly{ID: "laptop", On: true}, Conflict)
	st.ok(UndrainNode{ID: "laptop"})
	st.ok(DrainNode{ID: "server", At: now})
	st.ok(SetConvertOnly{ID: "server", On: true})
	if n, _ := st.s.View().Node("server"); !n.ConvertOnly || !n.DrainingAt.IsZero() {
		t.Errorf("got %+v, want it convert-only and not draining", n)
	}
}

func TestConvertOnlyNodeDoesNotHoldBackTheLevel(t *testing.T) {
	if got := serverAndLaptop(t).s.View().nodesBelowLevel(Level + 1); got != "server runs " {
		t.Errorf("got %q, want only the server", got)
	}
}

func TestHoursAreCheckedAndSurviveARestart(t *testing.T) {
	st := serverAndLaptop(t)
	for _, bad := range []Hours{"night", "22:00", "22-7", "07:00-07:00", "24:00-00:00", "25:00-07:00", "01:00-02:00,"} {
		st.refused(ChangeNode{ID: "laptop", Hours: &bad}, Invalid)
	}
	st.ok(ChangeNode{ID: "laptop", Hours: new(Hours("22:00-7:00"))})
	st.ok(ChangeNode{ID: "laptop", Paused: new(true)})
	st.ok(RegisterNode{ID: "laptop", Name: "laptop", Level: Level, UTCOffset: -12600})
	if n, _ := st.s.View().Node("laptop"); !n.ConvertOnly || !n.Paused || n.Hours != "22:00-7:00" || n.TimeZone() != "UTC-03:30" {
		t.Errorf("got %+v", n)
	}
}

func TestHoursFollowTheNodesTimeZone(t *testing.T) {
	for _, row := range []struct {
		hours  Hours
		offset int
		utc    string
		off    bool
	}{
		{"", 0, "12:00", false}, {"09:00-24:00", 0, "23:59", false},
		{"22:00-07:00", 0, "21:59", true}, {"22:00-07:00", 0, "22:00", false}, {"22:00-07:00", 0, "06:59", false}, {"22:00-07:00", 0, "07:00", true},
		{"22:00-07:00", 3600, "21:00", false}, {"22:00-00:00", 0, "00:00", true},
		{"00:00-07:00,09:00-17:00", 0, "08:00", true}, {"00:00-07:00,09:00-17:00", 0, "09:00", false},
	} {
		at, _ := time.Parse("15:04", row.utc)
		if got := (Node{Hours: row.hours, UTCOffset: row.offset}).OffHours(at); got != row.off {
			t.Errorf("%+v: got %v, want %v", row, got, row.off)
		}
	}
}

func FuzzHours(f *testing.F) {
	f.Add("22:00-07:00,9:00-24:00")
	f.Fuzz(func(t *testing.T, text string) {
		last := text[strings.LastIndex(text, ",")+1:]
		if from, _, _ := parseHours(last); Hours(text).valid() && (Node{Hours: Hours(text)}).OffHours(time.Unix(int64(60*from), 0)) {
			t.Errorf("%q does not include the start of its last period", text)
		}
	})
}
