package state

import (
	"slices"
	"testing"
	"time"
)

// household has u1, whose library is that of the house with the songs m1 and m2, u2, who has
// m3, and two who only play: u3 as a viewer, u4 as a child.
func household(t *testing.T) *story {
	st := upgraded(t)
	for id, role := range map[UserID]Role{"u3": Viewer, "u4": Child} {
		st.ok(MakeUser{ID: id, Name: "the-" + string(role), Password: "phc", Role: role, At: now})
	}
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(song("m2", "two.mp3", "two"))
	other := song("m3", "three.mp3", "three")
	other.Owner = "u2"
	st.ok(other)
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true, CreatedAt: now}})
	return st
}

// sees lists what a user finds, and fails where another way to it says something else.
func (st *story) sees(user UserID) (ids []MediaID) {
	st.t.Helper()
	v := st.s.View()
	for x := range v.Query(Query{User: user, Whose: All, By: ByName}) {
		ids = append(ids, x.Thing.ID)
	}
	for _, id := range []MediaID{"m1", "m2", "m3"} {
		if m, _ := v.Media(id); v.MayRead(user, &m) != slices.Contains(ids, id) {
			st.t.Errorf("%s finds %v, and may read %s: %v", user, ids, id, v.MayRead(user, &m))
		}
	}
	slices.Sort(ids)
	return ids
}

func TestHouseholdLibrary(t *testing.T) {
	st := household(t)
	check := func(when string, want map[UserID][]MediaID) {
		t.Helper()
		for user, ids := range want {
			if got := st.sees(user); !slices.Equal(got, ids) {
				t.Errorf("%s %s finds %v, want %v", when, user, got, ids)
			}
		}
	}
	check("at first", map[UserID][]MediaID{"u1": {"m1", "m2"}, "u2": {"m1", "m2", "m3"}, "u3": {"m1", "m2"}, "u4": nil})
	st.ok(AddUser{ID: "u5", Name: "later", Password: "phc", At: now})
	check("who comes later,", map[UserID][]MediaID{"u5": {"m1", "m2"}})
	if v := st.s.View(); !v.HasHousehold("u3") || v.HasHousehold("u4") || !v.IsHousehold("u1") || v.IsHousehold("u2") {
		t.Error("it is not told whose library is that of the house")
	}

	st.ok(AddGrant{Grant{Owner: "u1", To: "u4", Scope: OneItem, Ref: "m1", CreatedAt: now}})
	check("with one song opened by name,", map[UserID][]MediaID{"u4": {"m1"}})
	st.ok(AddPlaylist{ID: "p1", Owner: "u2", Name: "For you", Media: []MediaID{"m2", "m3"}, At: now})
	st.ok(AddGrant{Grant{Owner: "u2", Scope: OnePlaylist, Ref: "p1", CreatedAt: now}})
	check("with a playlist that is open to everyone,", map[UserID][]MediaID{"u4": {"m1"}})
	st.ok(AddGrant{Grant{Owner: "u2", To: "u4", Scope: OnePlaylist, Ref: "p1", CreatedAt: now}})
	check("with a playlist that somebody made for them,", map[UserID][]MediaID{"u4": {"m1", "m2", "m3"}})

	st.ok(RemoveGrant{Grant: Grant{Owner: "u1", Scope: WholeLibrary}, At: now})
	check("when the house has none any more,", map[UserID][]MediaID{"u2": {"m3"}, "u3": {"m3"}, "u4": {"m1", "m3"}, "u5": {"m3"}})

	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, CreatedAt: now}})
	if st.s.View().HasHousehold("u2") {
		t.Error("whoever opens a library makes it that of the house")
	}
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true, CreatedAt: now}})
	if !st.s.View().HasHousehold("u2") {
		t.Error("what is open already cannot become the house's")
	}
	st.refused(AddGrant{Grant{Owner: "u2", To: "u1", Scope: WholeLibrary, House: true}}, Invalid)
	st.refused(AddGrant{Grant{Owner: "u2", Scope: OneItem, Ref: "m3", House: true}}, Invalid)
}

func TestHouseholdViewerLosesOtherRights(t *testing.T) {
	st := household(t)
	role := Viewer
	st.ok(AddShare{ID: "s1", Owner: "u2", Media: "m3", For: time.Hour, At: now})
	job := convert("j1")
	job.Owner, job.Media = "u2", "m3"
	st.ok(job)
	before := st.user("u2").Session
	st.ok(ChangeUser{User: "u2", Role: &role, At: now})
	if j, _ := st.s.View().Job("j1"); j.State != Canceled {
		t.Errorf("their conversion is %s, want %q", j.State, Canceled)
	}
	if _, opens := st.s.View().Link("s1", now); opens || st.user("u2").Session == before {
		t.Error("their link opens something, or their session goes on")
	}
	role = Member
	before = st.user("u2").Session
	st.ok(ChangeUser{User: "u2", Role: &role, At: now})
	if _, opens := st.s.View().Link("s1", now); !opens || st.user("u2").Session != before {
		t.Error("with more rights again their link opens nothing, or their session ended")
	}
}

func TestHouseholdInvitationGivesItsRoleWithSingleSignOn(t *testing.T) {
	st := household(t)
	st.ok(AddTicket{ID: "t", Role: Child, By: Shell, For: time.Hour, At: now})
	st.ok(JoinBy{MakeUser: MakeUser{ID: "u6", Name: "leo", Role: Member, At: now}, Identity: Identity{Issuer: "https://id", Subject: "6"}, Ticket: "t"})
	if u := st.user("u6"); u.Role != Child {
		t.Errorf("leo was invited as a child, and is %s, want %q", u.Role, Child)
	}
}

// TestOldMeshesHaveOldRoles: nodes that know no other roles refuse them in the same words.
func TestOldMeshesHaveOldRoles(t *testing.T) {
	st := begin(t)
	for _, n := range []NodeID{"n1", "n2"} {
		st.ok(RegisterNode{ID: n, Name: string(n), Level: PlaceLevel - 1})
	}
	st.ok(RaiseLevel{To: PlaceLevel - 1})
	st.refused(MakeUser{ID: "u3", Name: "leo", Role: Child, At: now}, Busy)
	st.refused(MakeUser{ID: "u3", Name: "leo", Role: "king", At: now}, Invalid)
	st.refused(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}}, Busy)
}
