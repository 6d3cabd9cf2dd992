package state

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"
)

func helperKey(n byte) []byte { return bytes.Repeat([]byte{n}, 32) }

func newHelper(n byte, name string) RegisterHelper {
	return RegisterHelper{Key: helperKey(n), New: NodeID(fmt.Sprint("h", n)), Name: name, Version: "v1", Level: Level, At: now}
}

func beginLending(t *testing.T) *story {
	st := begin(t)
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: Level})
	return st
}

func (st *story) wantHelpers(want ...string) {
	st.t.Helper()
	var got []string
	for n := range st.s.View().Helpers() {
		got = append(got, n.Name)
	}
	if !slices.Equal(got, want) {
		st.t.Errorf("got the helpers %q, want %q", got, want)
	}
}

func TestHelperNeedsAValidCodeOfItsKind(t *testing.T) {
	st := beginLending(t)
	st.ok(AddJoinCode{ID: "full", By: Shell, At: now})
	st.ok(AddJoinCode{ID: "lend", By: Shell, At: now, ConvertOnly: true, For: 48 * time.Hour})
	st.refused(UseJoinCode{ID: "lend", At: now}, ErrJoinCode.Kind)
	st.refused(RegisterHelper{Key: helperKey(1), At: now}, NotFound)
	for code, after := range map[TicketID]time.Duration{"full": 0, "none": 0, "lend": 49 * time.Hour} {
		c := newHelper(1, "pc")
		c.Code, c.At = code, now.Add(after)
		st.refused(c, ErrJoinCode.Kind)
	}
	c := newHelper(1, "pc")
	c.Code, c.At = "lend", now.Add(47*time.Hour)
	st.ok(c)
	st.wantHelpers("pc")
	if n, _ := st.s.View().Helper("h1"); c.Changes(st.s.View(), n) {
		t.Error("connecting again would write to the log")
	}
}

func TestHelperNeverTakesAName(t *testing.T) {
	st := beginLending(t)
	for i, name := range []string{"node1", "pc", "pc"} {
		st.ok(newHelper(byte(i), name))
	}
	st.wantHelpers("node1-2", "pc", "pc-2")
	st.ok(RegisterNode{ID: "n3", Name: "pc", Level: Level, At: now})
	st.wantHelpers("node1-2", "pc-2", "pc-3")
	st.refused(RegisterHelper{Key: helperKey(9), New: "n1", Name: "thief", At: now}, Invalid)
}

func TestHelperIsForgottenAfterTwoWeeks(t *testing.T) {
	st := beginLending(t)
	for i, name := range []string{"back", "gone", "idle"} {
		st.ok(newHelper(byte(i), name))
	}
	st.ok(MarkHelpersAway{IDs: []NodeID{"h0", "h1"}, At: now})
	st.ok(Sweep{Limit: 100, At: now.Add(HelperRetention - time.Hour)})
	st.wantHelpers("back", "gone", "idle")
	st.ok(RegisterHelper{Key: helperKey(0), At: now.Add(HelperRetention - time.Hour)})
	st.ok(Sweep{Limit: 100, At: now.Add(HelperRetention + time.Hour)})
	st.wantHelpers("back", "idle")
}

func TestHelperThatIsRemovedFreesItsTasks(t *testing.T) {
	st := beginLending(t)
	st.ok(newHelper(1, "pc"))
	st.ok(song("m1", "a.mp3", "a"))
	st.ok(convert("j1"))
	for k := range st.s.View().TasksOf("j1") {
		st.ok(AssignTasks{Assignments: []Assignment{{Task: k.ID, Node: "h1"}}, At: now})
	}
	if len(slices.Collect(st.s.View().TasksAssigned())) != 1 {
		t.Fatal("it got no task")
	}
	st.ok(RemoveHelper{ID: "h1", At: now})
	if waiting := slices.Collect(st.s.View().TasksWaiting()); len(waiting) != 1 || len(st.s.View().Rotation().KnownTo) > 0 {
		t.Errorf("%d tasks wait, and the secret is known to %q", len(waiting), st.s.View().Rotation().KnownTo)
	}
}

func TestHelperThatWasAMemberStillKnowsTheSecret(t *testing.T) {
	st := beginLending(t)
	st.refused(MakeHelper{ID: "n2", At: now}, NotFound)
	st.ok(RegisterNode{ID: "n3", Name: "laptop", Key: helperKey(3), ConvertOnly: true, Level: Level, At: now})
	st.ok(MakeHelper{ID: "n3", At: now})
	_, member := st.s.View().Node("n3")
	if n, _ := st.s.View().HelperWithKey(helperKey(3)); member || n.ID != "n3" || len(st.s.View().Rotation().KnownTo) > 0 {
		t.Errorf("got %+v, member: %v, want only a helper, and no warning yet", n, member)
	}
	st.ok(RemoveHelper{ID: "n3", At: now})
	if known := st.s.View().Rotation().KnownTo; !slices.Equal(known, []string{"laptop"}) {
		t.Errorf("the secret is known to %q, want laptop", known)
	}
}
