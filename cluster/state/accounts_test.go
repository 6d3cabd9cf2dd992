package state

import (
	"fmt"
	"testing"
	"time"
)

func (st *story) user(id UserID) User {
	u, _ := st.s.View().User(id)
	return u
}

func TestAdministratorsLookAfterAccounts(t *testing.T) {
	st := upgraded(t)
	yes, no, admin, member := true, false, Admin, Member
	st.ok(AddFirstAdmin{AddUser{ID: "r1", Name: "root", Password: "phc", At: now}})
	for what, c := range map[string]ChangeUser{"locked": {User: "r1", Locked: &yes, At: now}, "a plain user": {User: "r1", Role: &member}, "kept waiting": {User: "r1", Waiting: &yes}} {
		if _, err := st.do(c); err == nil {
			t.Errorf("the last administrator was %s", what)
		}
	}
	st.refused(RemoveUser{User: "r1", At: now}, Conflict)

	st.ok(MakeUser{ID: "r2", Name: "second", Role: Admin, At: now})
	st.refused(ChangeUser{User: "r1", Role: &member}, Conflict) // the other one has no password yet
	st.ok(SetPassword{User: "r2", Password: "phc"})
	st.refused(MakeUser{ID: "u3", Name: "SECOND", Role: Member}, Conflict)
	st.refused(MakeUser{ID: "u3", Name: "third", Role: "king"}, Invalid)
	before := st.user("r1").Session
	st.ok(ChangeUser{User: "r1", Role: &member, At: now})
	if u := st.user("r1"); u.Role != Member || u.Session == before {
		t.Errorf("who is no administrator any more: %+v, want Role %q and Session other than %v", u, Member, before)
	}
	st.ok(ChangeUser{User: "u1", Role: &admin, Locked: &yes, At: now})
	st.refused(ChangeUser{User: "r2", Locked: &yes, At: now}, Conflict) // the other one is locked out
	before = st.user("u1").Session
	st.ok(ChangeUser{User: "u1", Locked: &no, At: now})
	if u := st.user("u1"); !u.Active() || u.Role != Admin || u.Session != before {
		t.Errorf("let in again: %+v", u)
	}
	st.refused(ChangeUser{User: "nobody", Locked: &yes}, NotFound)
}

func TestAccountRestoreKeepsEverything(t *testing.T) {
	st := upgraded(t)
	st.ok(song("m1", "song.mp3", "sound"))
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary}})
	st.ok(AddShare{ID: "s1", Owner: "u1", Media: "m1", For: time.Hour, At: now})
	m, _ := st.s.View().Media("m1")
	changed := st.s.View().MediaChanged()
	st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
	v := st.s.View()
	_, _, shared := v.Share("s1", now)
	if _, found := v.UserByName("ana"); found || shared || v.MayRead("u2", &m) || v.MediaChanged() == changed || v.CountAccounts() != 1 {
		t.Error("something of a deleted user is still there for others")
	}
	st.refused(RemoveUser{User: "u1", At: now}, NotFound)
	st.ok(AddUser{ID: "u3", Name: "Ana", Password: "phc", At: now})
	st.refused(RestoreUser{User: "u1"}, Conflict)
	st.ok(RestoreUser{User: "u1", Name: "ana-2"})
	v = st.s.View()
	if u, _ := v.UserByName("ana-2"); u.ID != "u1" || !v.MayRead("u2", &m) {
		t.Errorf("restored: %+v", u)
	}

	st.ok(convert("j1"))
	st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
	sweep := Sweep{Limit: 1, At: now.Add(2 * time.Hour)}
	if v := st.s.View(); v.NeedsSweep(Sweep{At: now}) || !v.NeedsSweep(sweep) {
		t.Error("it goes too early, or never")
	}
	for n := 0; st.s.View().NeedsSweep(sweep); n++ {
		if st.ok(sweep); n > 10 {
			t.Fatalf("there is always something left: got %v, want at most 10", n)
		}
	}
	v = st.s.View()
	if _, there := v.User("u1"); there || v.CountMedia("u1", "") > 0 || len(collect(v.JobsOf("u1"))) > 0 || len(collect(v.GrantsOf("u1"))) > 0 {
		t.Error("something is left when the time is over")
	}
	for range v.Blobs() {
		t.Fatal("its bytes are still kept")
	}
}

func TestAccountLibraryGoesToAnotherUser(t *testing.T) {
	st := upgraded(t)
	for i := range 3 {
		one := song(fmt.Sprint("m", i), fmt.Sprintf("song%d.mp3", i), fmt.Sprint("sound", i))
		one.Content.Tags = TagsOf(map[string]string{"artist": "Tide", "album": "Blue Hour"})
		st.ok(one)
	}
	theirs := song("m9", "song1.mp3", "another")
	theirs.Owner = "u2"
	st.ok(theirs)
	st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "Summer", Media: []MediaID{"m1"}, At: now})
	st.ok(AddShare{ID: "s1", Owner: "u1", Media: "m1", For: time.Hour, At: now})
	m1, _ := st.s.View().Media("m1")
	for id, s := range map[ShareID]Share{"s2": {Scope: OneAlbum, Ref: m1.AlbumKey().String()}, "s3": {Scope: OnePlaylist, Ref: "p1"}, "s4": {Scope: SomeItems, Items: []MediaID{"m1", "m2"}}} {
		s.ID, s.Owner, s.CreatedAt = id, "u1", now
		st.ok(OpenLink{s})
	}
	st.refused(GiveLibrary{From: "u1", To: "u1", Limit: 2}, Invalid)
	st.refused(GiveLibrary{From: "u1", To: "nobody", Limit: 2}, NotFound)
	if more := st.ok(GiveLibrary{From: "u1", To: "u2", Limit: 2}); more == "" {
		t.Error("a part was said to be all")
	}
	for more := "more"; more != ""; {
		more = st.ok(GiveLibrary{From: "u1", To: "u2", Limit: 2})
	}
	v := st.s.View()
	for _, id := range []ShareID{"s1", "s2", "s3", "s4"} {
		if s, _ := v.Link(id, now); len(collect(v.LinkedItems(&s))) == 0 {
			t.Errorf("the link %s opens nothing", id)
		}
	}
	m, _ := v.Media("m1")
	if v.CountMedia("u2", "") != 4 || v.CountMedia("u1", "") != 0 || m.Name != "song1 (2).mp3" || len(collect(v.PlaylistsOf("u2"))) != 1 {
		t.Errorf("u2 has %d items, and %+v", v.CountMedia("u2", ""), m)
	}
	st.ok(RemoveShare{ID: "s1", Owner: "u2"})
}
