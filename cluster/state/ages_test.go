package state

import (
	"slices"
	"testing"
	"time"
)

func TestAgeLimit(t *testing.T) {
	st := upgraded(t)
	st.ok(MakeUser{ID: "leo", Name: "leo", Password: "phc", Role: Child, At: now})
	family := Grant{Owner: "u1", Scope: WholeLibrary, House: true, CreatedAt: now}
	st.ok(AddGrant{family})
	st.ok(AddGrant{Grant{Owner: "u2", Scope: WholeLibrary, CreatedAt: now}})
	rate := func(id MediaID, age int) SetAges {
		m, _ := st.s.View().Media(id)
		return SetAges{[]VideoAge{{ID: id, Modified: m.Modified, Age: &age}}}
	}
	add := func(id string, owner UserID, guest bool) {
		film := song(id, id+".mp4", id)
		film.Owner, film.Guest, film.Content.Kind = owner, guest, "video"
		st.ok(film)
	}
	add("m1", "u1", false)
	add("m2", "u1", false)
	add("m3", "u2", false) // shared with everyone, but no family library
	add("unrated", "u1", false)
	add("guest", "u1", true)
	for id, age := range map[MediaID]int{"m1": 0, "m2": 12, "m3": 0, "guest": 0} {
		st.ok(rate(id, age))
	}
	after := func(cmd Command, want ...MediaID) {
		t.Helper()
		st.ok(cmd)
		if got := st.sees("leo"); !slices.Equal(got, want) {
			t.Errorf("after %+v, leo finds %v, want %v", cmd, got, want)
		}
		if v := st.s.View(); len(v.SharedIndividually("leo")) != len(want) {
			t.Errorf("after %+v, leo has other files than %v", cmd, want)
		}
	}
	limit := func(age int) ChangeUser { return ChangeUser{User: "leo", MaxAge: &age, At: now} }
	after(limit(0), "m1")
	after(limit(12), "m1", "m2")
	if st.s.View().MediaChanged() != st.index {
		t.Error("cached lists outlive a change of the limit")
	}
	if _, known := st.s.View().Count(Query{User: "leo", Whose: All, By: ByName}, ""); known {
		t.Error("the count leaves out what is allowed by age")
	}
	item := Grant{Owner: "u1", To: "leo", Scope: OneItem, Ref: "m2", CreatedAt: now}
	after(AddGrant{item}, "m1", "m2") // once
	after(RemoveGrant{Grant: item}, "m1", "m2")
	late := rate("m2", 6)
	after(EditMedia{ID: "m2", Owner: "u1", Tags: map[string]*string{AgeRatingTag: new("16")}}, "m1")
	after(late, "m1")
	after(rate("m2", 16), "m1")
	after(RemoveGrant{Grant: family})
	after(AddGrant{family}, "m1")
	after(limit(NoAgeLimit))
	after(limit(18), "m1", "m2")
	st.ok(ChangeUser{User: "leo", Role: new(Viewer), At: now})
	st.refused(limit(12), Invalid)
	after(ChangeUser{User: "leo", Role: new(Child), At: now})
	st.refused(limit(19), Invalid)
	st.refused(limit(-2), Invalid)

	old := begin(t)
	for _, cmd := range []Command{limit(12), late, SetSidecarTags{}} {
		old.refused(cmd, Busy)
	}
}

func TestSetSidecarTags(t *testing.T) {
	st := upgraded(t)
	nfo := song("n1", "movie.nfo", "text")
	nfo.Place, nfo.Content.Kind = "Up/movie.nfo", Sidecar
	st.ok(nfo)
	tags := TagsOf(map[string]string{AgeRatingTag: "PG"})
	st.ok(SetSidecarTags{[]SidecarTags{{"n1", content("replaced").Blob.Ref, tags}, {"gone", nfo.Content.Blob.Ref, tags}}})
	if f, _ := st.s.View().File("n1"); f.Parsed || f.Content.Tags == tags {
		t.Error("it got the tags of other content")
	}
	st.ok(SetSidecarTags{[]SidecarTags{{"n1", nfo.Content.Blob.Ref, tags}}})
	if f, _ := st.s.View().File("n1"); !f.Parsed || f.Content.Tags != tags || f.Modified != st.index {
		t.Errorf("it is %+v", f)
	}
}

func TestAgeLimitOpensOnlySuitableFamilyVideos(t *testing.T) {
	st := neighbours(t)
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}})
	for _, id := range []MediaID{"clip", "red"} {
		m, _ := st.s.View().Media(id)
		st.ok(SetAges{[]VideoAge{{ID: id, Modified: m.Modified, Age: new(12)}}})
	}
	after := func(cmd Command, items string) {
		t.Helper()
		st.ok(cmd)
		st.expectShared("leo", sharedWith{items: items})
	}
	after(ChangeUser{User: "leo", MaxAge: new(11)}, "")
	after(ChangeUser{User: "leo", MaxAge: new(12)}, "clip")
	after(ChangeUser{User: "leo", NoCode: true}, "clip")
	after(EditMedia{ID: "clip", Owner: "u1", Tags: map[string]*string{"title": new("New")}}, "clip")
	after(RemoveUser{User: "u1", Keep: time.Hour, At: now}, "")
	after(RestoreUser{User: "u1"}, "clip")
	for fits, want := range map[bool]int{true: 1, false: 0} {
		found := st.s.View().Query(Query{User: "leo", Whose: All, By: ByName, Fits: func(*Media) bool { return fits }})
		expectSame(t, "search results", len(slices.Collect(found)), want)
	}
	whole := Grant{Owner: "u1", To: "leo", Scope: WholeLibrary}
	st.ok(AddGrant{whole})
	st.expectShared("leo", wholeOfAna)
	after(RemoveGrant{Grant: whole, At: now}, "clip")
	after(EditMedia{ID: "clip", Owner: "u1", Tags: map[string]*string{AgeRatingTag: nil}}, "")
}
