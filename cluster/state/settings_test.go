package state

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"
)

// upgraded is a mesh whose nodes know all that this version does.
func upgraded(t *testing.T) *story {
	st := begin(t)
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: Level})
	return st
}

// usual are settings that can be.
var usual = Settings{
	Signup: SignupOpen, Copies: 3, Ack: "majority", Voters: 5,
	TrashKeep: time.Hour, JobsKeep: time.Hour, MaxDuration: time.Hour, CutOff: time.Minute,
}

func TestSettingsChangeOneAfterTheOther(t *testing.T) {
	old := begin(t)
	old.refused(SetSettings{Settings: usual, At: now}, Busy)

	st := upgraded(t)
	if _, there := st.s.View().Settings(); there {
		t.Error("there are settings before anybody made them")
	}
	st.ok(SetSettings{Settings: usual, At: now})
	st.refused(SetSettings{Settings: usual, At: now}, Stale) // another leader that begins
	first, _ := st.s.View().Settings()
	closed := first
	closed.Signup = SignupClosed
	st.ok(SetSettings{Settings: closed, Before: first.Changed, At: now})
	st.refused(SetSettings{Settings: first, Before: first.Changed, At: now}, Stale)
	if s, there := st.s.View().Settings(); !there || s.Signup != SignupClosed || s.Changed != closed.Changed+2 {
		t.Errorf("the settings are %+v, want Signup %q and Changed %v", s, SignupClosed, closed.Changed+2)
	}
	now, _ := st.s.View().Settings()
	for field, spoil := range map[string]func(*Settings){
		"signup":       func(s *Settings) { s.Signup = "maybe" },
		"public_url":   func(s *Settings) { s.PublicURL = "media.example.org" },
		"copies":       func(s *Settings) { s.Copies = 0 },
		"ack":          func(s *Settings) { s.Ack = "none" },
		"voters":       func(s *Settings) { s.Voters = 4 },
		"trash_keep":   func(s *Settings) { s.TrashKeep = -1 },
		"jobs_keep":    func(s *Settings) { s.JobsKeep = 0 },
		"max_duration": func(s *Settings) { s.MaxDuration = 0 },
		"cut_off":      func(s *Settings) { s.CutOff = time.Second },
	} {
		bad := now
		spoil(&bad)
		if _, err := st.do(SetSettings{Settings: bad, Before: now.Changed}); err == nil || err.(*Error).Field != field {
			t.Errorf("%s: got %v", field, err)
		}
	}
}

func TestLimitsOfAUserOverrideTheSettings(t *testing.T) {
	st := upgraded(t)
	all := usual
	all.Limits = Limits{Bytes: AtMost(100), Jobs: AtMost(3)}
	st.ok(SetSettings{Settings: all, At: now})
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: Unlimited, Shares: AtMost(0)}})
	st.refused(SetLimits{User: "nobody"}, NotFound)
	st.refused(SetLimits{User: "u1", Limits: Limits{Jobs: AtMost(1)}}, Stale) // from limits that nobody has any more
	st.refused(SetLimits{User: "u2", Limits: Limits{Requests: AtMost(0)}}, Invalid)
	text, _ := json.Marshal([]Limits{st.s.View().LimitsOf("u1"), st.s.View().LimitsOf("u2")})
	if want := `[{"bytes":-1,"jobs":3,"shares":0},{"bytes":100,"jobs":3}]`; string(text) != want {
		t.Errorf("limits are %s, want %s", text, want)
	}
	var l Limits
	if err := json.Unmarshal([]byte(`{"bytes":-2}`), &l); err == nil {
		t.Error("a limit of -2 is taken")
	}
}

func TestLimitsOfAUser(t *testing.T) {
	st := upgraded(t)
	all := usual
	all.Limits = Limits{Bytes: AtMost(100), Uploads: AtMost(2), Jobs: AtMost(1), Shares: AtMost(1)}
	st.ok(SetSettings{Settings: all, At: now})
	file := func(id, name string, size int64, uploads ...string) AddMedia {
		add := song(id, name, id)
		add.Content.Blob.Size, add.Uploads = size, uploads
		return add
	}
	holds := func(bytes, uploads, shares int64) {
		t.Helper()
		if u := st.s.View().UsedBy("u1", now); u.Bytes != bytes || u.Uploads != uploads || u.Shares != shares {
			t.Errorf("there is %+v, want %d bytes, %d uploads, %d links", u, bytes, uploads, shares)
		}
	}
	st.refused(BeginUpload{ID: "a", Owner: "u1", Size: 101, At: now}, Full)
	st.ok(BeginUpload{ID: "a", Owner: "u1", Size: 60, At: now})
	st.refused(BeginUpload{ID: "b", Owner: "u1", Size: 41, At: now}, Full)
	st.refused(file("m9", "x.mp3", 41), Full) // the room is another one's
	st.ok(BeginUpload{ID: "b", Owner: "u1", Size: 40, At: now})
	st.refused(BeginUpload{ID: "c", Owner: "u1", At: now}, Full)
	st.ok(BeginUpload{ID: "b", Owner: "u1", Size: 30, At: now})
	holds(90, 2, 0)
	st.refused(file("m1", "a.mp3", 71, "a"), Full) // it lied about its size; its room stays
	holds(90, 2, 0)
	st.ok(file("m1", "a.mp3", 60, "a"))
	st.ok(EndUploads{IDs: []string{"b"}})
	holds(60, 0, 0)
	st.ok(convert("j2"))
	st.refused(convert("j3"), Full) // while the first waits
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "j2-t", Node: "n1"}}, At: now})
	st.refused(convert("j3"), Full) // while it runs
	st.ok(CancelJob{ID: "j2", Owner: "u1", At: now})
	st.ok(convert("j3"))
	st.ok(CancelJob{ID: "j3", Owner: "u1", At: now})
	st.ok(AddShare{ID: "s1", Owner: "u1", Media: "m1", For: time.Minute, At: now})
	st.refused(AddShare{ID: "s2", Owner: "u1", Media: "m1", For: time.Minute, At: now}, Full)
	st.ok(AddShare{ID: "s2", Owner: "u1", Media: "m1", For: time.Hour, At: now.Add(time.Minute)}) // the first has expired
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now})
	holds(60, 0, 2) // the trash counts
	st.refused(file("m2", "b.mp3", 41), Full)
	st.ok(PurgeMedia{ID: "m1", Owner: "u1"})
	holds(0, 0, 0)
	st.ok(file("m2", "b.mp3", 100))
	big := file("m3", "b.mp3", 101)
	big.Replace = true
	st.refused(big, Full)
	st.refused(AddJob{ID: "j1", Owner: "u1", Media: "m2", Format: "ogg", Tasks: []NewTask{{}}, At: now}, Full)
	st.ok(file("m4", "theirs.mp3", 100).of("u2")) // each owner has their own
	if n := st.s.View().AllBytes(); n != 200 {
		t.Errorf("all have %d bytes, want 200", n)
	}
	var copied State
	copied.view = New().View()
	var text bytes.Buffer
	if err := st.s.Snapshot().Write(&text); err != nil {
		t.Fatal(err)
	}
	if err := copied.Restore(&text); err != nil || copied.View().UsedBy("u1", now) != st.s.View().UsedBy("u1", now) {
		t.Errorf("after a restore %+v, %v", copied.View().UsedBy("u1", now), err)
	}
}

func (c AddMedia) of(owner UserID) AddMedia {
	c.Owner = owner
	return c
}
