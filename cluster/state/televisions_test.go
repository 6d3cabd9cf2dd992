package state

import (
	"slices"
	"testing"
	"time"
)

func TestTelevisionsShowOnlyTheChosenItems(t *testing.T) {
	st := household(t)
	st.ok(AddPlaylist{ID: "p1", Owner: "u2", Name: "Both", Media: []MediaID{"m2", "m3"}, At: now})
	st.ok(AddPlaylist{ID: "p2", Owner: "u1", Name: "One of another", Media: []MediaID{"m1", "m3"}, At: now})
	st.ok(AddPlaylist{ID: "p3", Owner: "u1", Name: "Ruled", Rules: &Rules{}, At: now})
	st.ok(SetSettings{Settings: usual, At: now})
	shown := func() (ids []MediaID) {
		v := st.s.View()
		for _, id := range []MediaID{"m1", "m2", "m3"} {
			if m, ok := v.Media(id); ok && v.Televised().Has(&m) {
				ids = append(ids, id)
			}
		}
		if v.Televised().Empty() != (len(ids) == 0) {
			t.Errorf("nothing is shown: %v, with %v, want %v", v.Televised().Empty(), ids, (len(ids) == 0))
		}
		return ids
	}
	choose := func(what Televisions) SetSettings {
		s, _ := st.s.View().Settings()
		before := s.Changed
		s.Televisions = what
		return SetSettings{Settings: s, Before: before, At: now}
	}
	if ids := shown(); ids != nil {
		t.Errorf("before anybody chose something %v are shown, want nil", ids)
	}
	for _, row := range []struct {
		what Televisions
		want []MediaID
	}{
		{Televisions{House: true}, []MediaID{"m1", "m2"}},
		{Televisions{User: "u2"}, []MediaID{"m3"}},
		{Televisions{Playlist: "p1"}, []MediaID{"m2", "m3"}}, // one is of the house
		{Televisions{Playlist: "p2"}, []MediaID{"m1"}},       // the other is of somebody who opened nothing
		{Televisions{}, nil},
	} {
		st.ok(choose(row.what))
		if got := shown(); !slices.Equal(got, row.want) {
			t.Errorf("with %+v %v are shown, want %v", row.what, got, row.want)
		}
	}
	for _, wrong := range []Televisions{{User: "u9"}, {Playlist: "p9"}, {Playlist: "p3"}} {
		st.refused(choose(wrong), Invalid)
	}

	st.ok(choose(Televisions{Playlist: "p1"}))
	st.ok(RemovePlaylist{ID: "p1", Owner: "u2"})
	if ids := shown(); ids != nil {
		t.Errorf("of a playlist that is gone %v are shown, want nil", ids)
	}
	s, _ := st.s.View().Settings()
	other := s
	other.Copies = 2
	st.ok(SetSettings{Settings: other, Before: s.Changed, At: now}) // what is gone hinders no other change
}

func TestOldNodesKnowNoTelevisions(t *testing.T) {
	if (SetSettings{Settings: Settings{Televisions: Televisions{House: true}}}).level() != PlaceLevel {
		t.Error("older nodes would lose what televisions are shown")
	}
	if (SetSettings{Settings: usual}).level() != SettingsLevel {
		t.Error("settings without televisions wait for new nodes")
	}
}

func TestTelevisionsShowNothingUnchosenOrOfDeletedUsers(t *testing.T) {
	for _, row := range []struct {
		choice        Televisions
		deleted       UserID
		before, after string
	}{
		{Televisions{House: true}, "u1", wholeOfAna.items, ""},
		{Televisions{User: "u3"}, "u3", "theirs", ""},
		{Televisions{Playlist: "p1"}, "u1", "red", ""},
		{Televisions{Playlist: "p3"}, "u3", "blue2 theirs", ""},
		{Televisions{Playlist: "p3"}, "u1", "blue2 theirs", "theirs"},
	} {
		st, settings := neighbours(t), usual
		st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary, House: true}})
		st.ok(AddGrant{Grant{Owner: "u3", Scope: WholeLibrary}})
		settings.Televisions = row.choice
		st.ok(SetSettings{Settings: settings, At: now})
		expectWords(t, "shown", st.itemsWhere(st.s.View().Televised().Has), row.before)
		st.ok(RemoveUser{User: row.deleted, Keep: time.Hour, At: now})
		expectWords(t, "shown without "+string(row.deleted), st.itemsWhere(st.s.View().Televised().Has), row.after)
	}
}
