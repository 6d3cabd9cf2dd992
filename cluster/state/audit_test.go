package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// recordOf is the record in short, the newest deed first.
func recordOf(v *View) string {
	var all []string
	for x := range v.AuditLog("") {
		d := x.Thing
		all = append(all, strings.TrimRight(fmt.Sprintf("%s %s>%s %s", d.Kind, d.ByName, d.ToName, d.From), " "))
	}
	return strings.Join(all, ", ")
}

func TestAuditEntryIsAddedOnlyWithItsCommand(t *testing.T) {
	st := upgraded(t)
	admin, nobody := Admin, Role("king")
	deed := AuditEntry{Kind: RoleChanged, By: "u1", To: "u2", From: "10.0.0.7", At: now}
	st.refused(Recorded{[]AuditEntry{deed}, ChangeUser{User: "u2", Role: &nobody, At: now}}, Invalid)
	if got := recordOf(st.s.View()); got != "" {
		t.Errorf("what was refused is noted: %s, want none", got)
	}
	st.ok(Recorded{[]AuditEntry{deed}, ChangeUser{User: "u2", Role: &admin, At: now}})
	if u, _ := st.s.View().User("u2"); u.Role != Admin {
		t.Errorf("the command was not carried out: got %q, want %q", u.Role, Admin)
	}
	v := st.s.View()
	one, _ := v.User("u1")
	two, _ := v.User("u2")
	if got, want := recordOf(v), fmt.Sprintf("role_changed %s>%s 10.0.0.7", one.Name, two.Name); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAuditLogSurvivesDeletionButNotErasure(t *testing.T) {
	st := upgraded(t)
	st.ok(Recorded{[]AuditEntry{{Kind: AccountCreated, By: "u9", From: "10.0.0.9", At: now}}, MakeUser{ID: "u9", Name: "eve", Role: Member, At: now}})
	st.ok(Recorded{[]AuditEntry{{Kind: AccountDeleted, By: "u1", To: "u9", From: "10.0.0.1", At: now}}, RemoveUser{User: "u9", At: now}})
	if got := recordOf(st.s.View()); strings.Count(got, "eve") != 2 {
		t.Errorf("after the account was deleted, without a trash too: %s", got)
	}
	for st.ok(Recorded{[]AuditEntry{{Kind: AccountErased, By: "u1", To: "u9", From: "10.0.0.1", At: now}}, EraseUser{User: "u9", Limit: 10, At: now}}) != "" {
	}
	st.ok(NoteDeeds{[]AuditEntry{{Kind: SignInFailed, To: "u9", From: "10.0.0.8", At: now}}}) // gathered before
	got := recordOf(st.s.View())
	if strings.Contains(got, "eve") || strings.Contains(got, "10.0.0.9") || !strings.Contains(got, "account_made >") || !strings.Contains(got, "account_deleted") {
		t.Errorf("after it was erased: %s", got)
	}
}

func TestAuditLogIsBounded(t *testing.T) {
	st := upgraded(t)
	st.ok(NoteDeeds{[]AuditEntry{{Kind: RoleChanged, To: "u1", At: now}}})
	some := make([]AuditEntry, MaxAuditBatch+1)
	for i := range some {
		some[i] = AuditEntry{Kind: SignInFailed, At: now.Add(time.Minute), From: strings.Repeat("é", 1000), What: strings.Repeat("x", 1000)}
	}
	for range MaxAuditEntries/MaxAuditBatch + 2 {
		st.ok(NoteDeeds{some})
	}
	v := st.s.View()
	if n := auditLog.Len(v.records); n != MaxAuditEntries+1 {
		t.Errorf("%d deeds, want %v", n, MaxAuditEntries+1)
	}
	for x := range v.AuditLog("") {
		if len(x.Thing.From) > maxFrom || len(x.Thing.What) > maxWhat {
			t.Fatal("one is longer than it may be")
		}
	}
	if got := recordOf(v); !strings.HasSuffix(got, "role_changed >"+nameIn(v, "u1")) {
		t.Error("many of one kind took the place of another kind")
	}
	over := Sweep{Limit: 1, At: now.Add(AuditRetention + time.Second)}
	if v.NeedsSweep(Sweep{Limit: 1, At: now.Add(AuditRetention - time.Hour)}) || !v.NeedsSweep(over) {
		t.Error("a deed goes after ninety days, and not before")
	}
	st.ok(over)
	if n := auditLog.Len(st.s.View().records); n != MaxAuditEntries {
		t.Errorf("%d deeds after their time, want %v", n, MaxAuditEntries)
	}
}

func nameIn(v *View, id UserID) string {
	u, _ := v.User(id)
	return u.Name
}

func TestAuditLogPages(t *testing.T) {
	st := upgraded(t)
	for i := range 5 {
		st.ok(NoteDeeds{[]AuditEntry{{Kind: TokenCreated, What: fmt.Sprint(i), At: now}, {Kind: TokenRevoked, What: fmt.Sprint(i), At: now}}}) // all at the same time
	}
	after, seen := "", ""
	for range 5 {
		n := 0
		for x := range st.s.View().AuditLog(after) {
			if n++; n > 2 {
				break
			}
			after, seen = x.At, seen+x.Thing.What
		}
	}
	if want := "4433221100"; seen != want {
		t.Errorf("in parts: %s, want %q", seen, want)
	}
}

func TestAuditLogWaitsForItsLevel(t *testing.T) {
	st := begin(t)
	st.refused(NoteDeeds{[]AuditEntry{{Kind: TokenCreated, At: now}}}, Busy)
	st.refused(Recorded{nil, EndSessions{User: "u1"}}, Busy)
}
