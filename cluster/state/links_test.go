package state

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"
)

// link returns the record, whether it opens something or not.
func (st *story) link(id ShareID) *Share {
	st.t.Helper()
	s := shares.Get(st.s.View().records, "id", key(string(id)))
	if s == nil {
		st.t.Fatalf("there is no link %s", id)
	}
	return s
}

func TestLinkOpensItsFiles(t *testing.T) {
	old := begin(t)
	old.ok(song("m1", "one.mp3", "one"))
	old.refused(OpenLink{Share{ID: "s1", Owner: "u1", Media: "m1", CreatedAt: now}}, Busy)

	st := upgraded(t)
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(song("m2", "two.mp3", "two"))
	st.ok(song("m3", "three.mp3", "three"))
	st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "best", Media: []MediaID{"m3", "m1"}, At: now})
	for i, row := range []struct {
		what string
		link Share
		want string
	}{
		{"one item", Share{Media: "m1"}, "[m1]"},
		{"some", Share{Scope: SomeItems, Items: []MediaID{"m2", "m1"}}, "[m2 m1]"},
		{"a playlist, in its order", Share{Scope: OnePlaylist, Ref: "p1"}, "[m3 m1]"},
		{"an inbox opens nothing", Share{Scope: Inbox, Terms: Terms{Room: 10}}, "[]"},
	} {
		row.link.ID, row.link.Owner, row.link.CreatedAt = ShareID(fmt.Sprint("s", i)), "u1", now
		st.ok(OpenLink{row.link})
		v, got := st.s.View(), []MediaID{}
		s, ok := v.Link(row.link.ID, now.Add(100*365*24*time.Hour)) // it never ends
		for m := range v.LinkedItems(&s) {
			got = append(got, m.ID)
			if _, opens := v.LinkedItem(&s, m.ID); !opens {
				t.Errorf("%s: %s is listed and not opened", row.what, m.ID)
			}
		}
		if !ok || fmt.Sprint(got) != row.want {
			t.Errorf("%s: opens %v, want %s", row.what, got, row.want)
		}
	}
	s, _ := st.s.View().Link("s1", now)
	if _, opens := st.s.View().LinkedItem(&s, "m3"); opens {
		t.Error("a link opens what is not in it")
	}
	for field, bad := range map[string]Share{
		"media":      {Scope: SomeItems},
		"scope":      {Scope: WholeLibrary},
		"room":       {Scope: Inbox},
		"downloads":  {Media: "m1", Terms: Terms{Downloads: -1}},
		"expires_at": {Media: "m1", ExpiresAt: now},
		"starts_at":  {Media: "m1", ExpiresAt: now.Add(time.Hour), Terms: Terms{StartsAt: now.Add(time.Hour)}},
	} {
		bad.ID, bad.Owner, bad.CreatedAt = "bad", "u1", now
		if _, err := st.do(OpenLink{bad}); err == nil || err.(*Error).Field != field {
			t.Errorf("%s: got %v", field, err)
		}
	}
	st.refused(OpenLink{Share{ID: "s9", Owner: "u2", Media: "m1", CreatedAt: now}}, NotFound)
	st.refused(OpenLink{Share{ID: "s0", Owner: "u1", Media: "m1", CreatedAt: now}}, Conflict)
	st.ok(Sweep{Limit: 100, At: now.Add(1000 * time.Hour)})
	st.link("s0")
}

func TestLinkCountsVisitors(t *testing.T) {
	st := upgraded(t)
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(OpenLink{Share{ID: "s1", Owner: "u1", Media: "m1", CreatedAt: now, Terms: Terms{Downloads: 2, StartsAt: now.Add(time.Minute)}}})
	comes := func(id string, after time.Duration) UseLink {
		return UseLink{ID: "s1", Visit: Visit{ID: id, At: now.Add(after)}}
	}
	st.refused(comes("a", 0), NotFound) // it has not begun
	st.ok(comes("a", time.Minute))
	st.ok(comes("a", time.Hour)) // goes on
	st.ok(comes("b", time.Hour))
	st.refused(comes("c", time.Hour), NotFound)
	st.ok(comes("b", 2*time.Hour))
	st.refused(comes("a", 48*time.Hour), NotFound) // that is another visit
	if s := st.link("s1"); s.Used != 2 || !s.DownloadLimitReached() {
		t.Errorf("two visitors were counted as %d", s.Used)
	}
	change := ChangeLink{ID: "s1", Owner: "u1", Terms: Terms{Downloads: 3}, At: now}
	st.refused(ChangeLink{ID: "s1", Owner: "u2", Terms: change.Terms, At: now}, NotFound)
	st.refused(ChangeLink{ID: "s1", Owner: "u1", Terms: Terms{Downloads: MaxDownloads + 1}, At: now}, Invalid)
	st.ok(change)
	st.ok(comes("c", 48*time.Hour))
	if s := st.link("s1"); s.Used != 3 || len(s.Visits) != 1 {
		t.Errorf("after the change it is %+v, want Used 3 and 1 Visits", s)
	}
}

func TestInboxKeepsToItsSpace(t *testing.T) {
	st := upgraded(t)
	st.ok(OpenLink{Share{ID: "s1", Owner: "u1", Scope: Inbox, CreatedAt: now, ExpiresAt: now.Add(time.Hour), Terms: Terms{Room: 10}}})
	st.ok(FillInbox{ID: "s1", File: "a", Bytes: 6, At: now})
	st.refused(FillInbox{ID: "s1", File: "b", Bytes: 5, At: now}, Full) // a is on its way
	st.ok(FillInbox{ID: "s1", File: "a", Ended: true, At: now})         // and did not come
	st.ok(FillInbox{ID: "s1", File: "b", Bytes: 5, At: now})
	st.ok(FillInbox{ID: "s1", File: "b", Ended: true, Came: 4, At: now.Add(2 * time.Hour)}) // it began in time
	st.refused(FillInbox{ID: "s1", File: "c", Bytes: 1, At: now.Add(2 * time.Hour)}, NotFound)
	st.refused(FillInbox{ID: "s1", File: "c", Bytes: 7, At: now}, Full)
	st.refused(ChangeLink{ID: "s1", Owner: "u1", Terms: Terms{Room: 20}, At: now.Add(2 * time.Hour)}, NotFound) // it has ended
	if s := st.link("s1"); s.Got != 4 || s.SpaceLeft() != 6 || s.Used != 1 {
		t.Errorf("it is %+v, want 4 received, space for 6 and 1 use", s)
	}
}

// A record of an older version opens what it did, and AddShare goes on writing such
// records: nodes of that version must come to the same bytes.
func TestLinksOfOlderVersions(t *testing.T) {
	st := begin(t)
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(AddShare{ID: "s1", Owner: "u1", Media: "m1", For: time.Hour, At: now})
	const want = `{"id":"s1","owner":"u1","media":"m1","created_at":"%s","expires_at":"%s"}`
	written, err := json.Marshal(st.link("s1"))
	if older := fmt.Sprintf(want, now.Format(time.RFC3339Nano), now.Add(time.Hour).Format(time.RFC3339Nano)); err != nil || string(written) != older {
		t.Errorf("the record is %s, want %s", written, older)
	}
	if _, m, opens := st.s.View().Share("s1", now); !opens || m.ID != "m1" {
		t.Error("it opens nothing")
	}
	if _, _, opens := st.s.View().Share("s1", now.Add(time.Hour)); opens {
		t.Error("it does not end")
	}
}

// What is gone is open to nobody, and counts among nobody's links and grants.
func TestLinksAndGrantsEndWithTheirItem(t *testing.T) {
	for level, left := range map[int]int{LinkLevel - 1: 2, LinkLevel: 0} {
		st := begin(t)
		for _, n := range []string{"n1", "n2"} {
			st.ok(RegisterNode{ID: NodeID(n), Name: n, Level: level, At: now})
		}
		st.ok(RaiseLevel{To: level})
		st.ok(song("m1", "one.mp3", "one"))
		st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "best", At: now})
		st.ok(AddGrant{Grant{Owner: "u1", Scope: OneItem, Ref: "m1"}})
		st.ok(AddGrant{Grant{Owner: "u1", Scope: OnePlaylist, Ref: "p1"}})
		if level >= LinkLevel {
			st.ok(OpenLink{Share{ID: "s1", Owner: "u1", Scope: OnePlaylist, Ref: "p1", CreatedAt: now}})
		}
		st.ok(trashIt("m1"))
		if n := len(collect(st.s.View().GrantsOf("u1"))); n != 2 {
			t.Errorf("%d grants while the file is in the trash, want 2", n)
		}
		st.ok(PurgeMedia{ID: "m1", Owner: "u1"})
		st.ok(RemovePlaylist{ID: "p1", Owner: "u1"})
		v := st.s.View()
		if grants, links := len(collect(v.GrantsOf("u1"))), len(collect(v.SharesOf("u1"))); grants != left || links > 0 {
			t.Errorf("at level %d %d grants and %d links are left, want grants %v and links 0", level, grants, links, left)
		}
	}
}

func TestLinkWorksFromItsStartUntilItsEnd(t *testing.T) {
	st := neighbours(t)
	start, end := now.Add(time.Hour), now.Add(3*time.Hour)
	st.ok(OpenLink{Share{ID: "s", Owner: "u1", Media: "red", CreatedAt: now, ExpiresAt: end, Terms: Terms{StartsAt: start, Downloads: 9}}})
	st.ok(OpenLink{Share{ID: "in", Owner: "u1", Scope: Inbox, CreatedAt: now, ExpiresAt: end, Terms: Terms{StartsAt: start, Room: 9}}})
	for _, row := range []struct {
		at    time.Time
		works bool
	}{{start.Add(-1), false}, {start, true}, {end.Add(-1), true}, {end, false}} {
		_, link := st.s.View().Link("in", row.at)
		_, _, item := st.s.View().Share("s", row.at)
		_, visit := st.do(UseLink{ID: "s", Visit: Visit{ID: "a", At: row.at}})
		_, upload := st.do(FillInbox{ID: "in", File: "a", Bytes: 1, At: row.at})
		for what, got := range map[string]bool{"link": link, "item": item, "visit": visit == nil, "upload": upload == nil} {
			expectSame(t, fmt.Sprint(what, " works at ", row.at), got, row.works)
		}
	}
}

func TestLinkChangeReplacesTermsAndEnd(t *testing.T) {
	st := neighbours(t)
	st.ok(OpenLink{Share{ID: "s", Owner: "u1", Media: "red", CreatedAt: now, Terms: Terms{Password: "old"}}})
	st.ok(UseLink{ID: "s", Visit: Visit{ID: "a", At: now}})
	terms, end := Terms{Password: "new", Downloads: 1}, now.Add(time.Hour)
	st.refused(ChangeLink{ID: "s", Owner: "u1", ExpiresAt: end, At: end}, Invalid)
	st.ok(ChangeLink{ID: "s", Owner: "u1", Terms: terms, ExpiresAt: end, At: now})
	expectSame(t, "terms", st.link("s").Terms, terms)
	expectSame(t, "end", st.link("s").ExpiresAt, end)
	st.refused(UseLink{ID: "s", Visit: Visit{ID: "b", At: now}}, NotFound)
}

func TestLinkIsOffWhileItsOwnerMayNotShare(t *testing.T) {
	st := neighbours(t)
	st.ok(OpenLink{Share{ID: "s", Owner: "u1", Media: "red", CreatedAt: now}})
	for name, offAndOn := range map[string][2]Command{
		"locked":   {ChangeUser{User: "u1", Locked: new(true), At: now}, ChangeUser{User: "u1", Locked: new(false)}},
		"waiting":  {ChangeUser{User: "u1", Waiting: new(true)}, ChangeUser{User: "u1", Waiting: new(false)}},
		"a viewer": {ChangeUser{User: "u1", Role: new(Viewer)}, ChangeUser{User: "u1", Role: new(Member)}},
		"a child":  {ChangeUser{User: "u1", Role: new(Child)}, ChangeUser{User: "u1", Role: new(Member)}},
		"deleted":  {RemoveUser{User: "u1", Keep: time.Hour, At: now}, RestoreUser{User: "u1"}},
	} {
		for i, cmd := range offAndOn {
			st.ok(cmd)
			_, works := st.s.View().Link("s", now)
			expectSame(t, name+": the link works", works, i == 1)
		}
	}
}

func TestLinkOpensOnlyItsOwnersLinkedItems(t *testing.T) {
	st := neighbours(t)
	for _, row := range []struct {
		name string
		link Share
		want string
	}{
		{"an item", Share{Media: "red"}, "red"},
		{"an item that changed its owner", Share{Media: "theirs"}, ""},
		{"some items", Share{Scope: SomeItems, Items: []MediaID{"gone", "theirs", "solo", "red"}}, "red solo"},
		{"a playlist", Share{Scope: OnePlaylist, Ref: "p1"}, "red"},
		{"a deleted playlist", Share{Scope: OnePlaylist, Ref: "p9"}, ""},
		{"an album", Share{Scope: OneAlbum, Ref: album("tide", "blue")}, "blue1 blue2"},
		{"another user's album", Share{Scope: OneAlbum, Ref: AlbumKey{"u3", "tide", "blue"}.String()}, ""},
		{"an inbox", Share{Scope: Inbox}, ""},
	} {
		row.link.Owner = "u1"
		opens := func(m *Media) bool { _, ok := st.s.View().LinkedItem(&row.link, m.ID); return ok }
		expectWords(t, row.name+", listed", idsOfItems(st.s.View().LinkedItems(&row.link)), row.want)
		expectWords(t, row.name+", by ID", st.itemsWhere(opens), row.want)
	}
}

func TestLinkRefusals(t *testing.T) {
	st := neighbours(t)
	st.ok(AddPlaylist{ID: "smart", Owner: "u1", Name: "smart", Rules: &Rules{}, At: now})
	open := func(s Share) OpenLink {
		s.ID, s.Owner, s.CreatedAt = ShareID(fmt.Sprint("s", st.index)), "u1", now
		return OpenLink{s}
	}
	st.refused(open(Share{Scope: SomeItems, Items: []MediaID{"red", "theirs", "solo"}}), NotFound)
	st.refused(open(Share{Scope: SomeItems, Items: make([]MediaID, MaxLinkItems+1)}), Invalid)
	st.refused(open(Share{Scope: OnePlaylist, Ref: "smart"}), Invalid)
	st.refused(open(Share{Media: "red", Terms: Terms{Room: 1}}), Invalid)
	st.refused(OpenLink{Share{ID: "s", Owner: "nobody", Scope: Inbox, Terms: Terms{Room: 1}}}, NotFound)
	st.ok(SetLimits{User: "u1", Limits: Limits{Shares: AtMost(1)}})
	id := st.ok(open(Share{Media: "red", Terms: Terms{Downloads: MaxDownloads}}))
	st.refused(open(Share{Media: "solo"}), Full)
	st.refused(FillInbox{ID: ShareID(id), File: "a", Bytes: 1, At: now}, NotFound)
}

func TestLinkRemembersAVisitorForADay(t *testing.T) {
	s, end := Share{Visits: []Visit{{ID: "a", From: "home", At: now}}}, now.Add(24*time.Hour)
	for visit, want := range map[Visit]bool{{"a", "home", end}: true, {"a", "home", end.Add(1)}: false, {"b", "work", now}: false} {
		expectSame(t, fmt.Sprint("known browser of ", visit), s.Visited(visit), want)
		expectSame(t, fmt.Sprint("known network of ", visit), s.VisitedFrom(visit.From, visit.At), want)
	}
	expectSame(t, "another browser in the network is known", s.Visited(Visit{"b", "home", now}), false)
}

func TestInboxChargesEachUploadOnce(t *testing.T) {
	st := upgraded(t)
	st.ok(OpenLink{Share{ID: "s", Owner: "u1", Scope: Inbox, CreatedAt: now, Terms: Terms{Room: 20}}})
	st.refused(FillInbox{ID: "s", File: "a", At: now}, Full)
	for _, step := range []struct {
		name string
		fill FillInbox
		left int64
	}{
		{"an upload begins", FillInbox{File: "a", Bytes: 5, At: now}, 15},
		{"another begins", FillInbox{File: "b", Bytes: 7, At: now}, 8},
		{"the first ends", FillInbox{File: "a", Ended: true, Came: 3, At: now}, 10},
		{"its end is reported again", FillInbox{File: "a", Ended: true, Came: 3, At: now}, 10},
		{"the second ends", FillInbox{File: "b", Ended: true, Came: 6, At: now}, 11},
		{"a third begins", FillInbox{File: "c", Bytes: 9, At: now}, 2},
		{"the rest is taken a day later", FillInbox{File: "d", Bytes: 2, At: now.Add(24 * time.Hour)}, 0},
		{"the third is abandoned", FillInbox{File: "e", Bytes: 1, At: now.Add(24*time.Hour + 1)}, 8},
	} {
		step.fill.ID = "s"
		st.ok(step.fill)
		expectSame(t, "space after "+step.name, st.link("s").SpaceLeft(), step.left)
	}
}
