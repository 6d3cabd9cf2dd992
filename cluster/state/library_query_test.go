package state

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"malla/cluster/memdb/memdbtest"
	"malla/node/nodetest/suite"
)

// TestPartsOfAWayAreTheWhole walks through libraries at once and in parts, from
// anywhere, in every order, and passes some items of them. Plain maps leap less far than
// they are asked to.
func TestPartsOfAWayAreTheWhole(t *testing.T) {
	suite.Slow(t)
	defer func(before int) { minItemsPerPart = before }(minItemsPerPart)
	minItemsPerPart = 10
	rng := rand.New(rand.NewPCG(1, 2))
	st := begin(t)
	for _, n := range []string{"n1", "n2"} {
		st.ok(RegisterNode{ID: NodeID(n), Name: n, Level: Level, At: now})
	}
	st.ok(RaiseLevel{To: Level})
	st.ok(AddUser{ID: "u3", Name: "eva", Password: "phc", At: now})
	for owner, songs := range map[UserID]int{"u1": 120, "u2": 300, "u3": 15} {
		for n := range songs {
			c := content(fmt.Sprint("sound ", rng.IntN(50)))
			c.Tags = TagsOf(map[string]string{"title": fmt.Sprint(rng.IntN(9)), "album": fmt.Sprint("Album ", rng.IntN(9)), "artist": fmt.Sprint("Artist ", rng.IntN(5))})
			st.ok(AddMedia{ID: MediaID(fmt.Sprint(owner, "-", n)), Owner: owner, Name: fmt.Sprintf("song %d.mp3", n), Content: c, At: now})
		}
	}
	st.ok(AddGrant{Grant{Owner: "u2", To: "u1", Scope: WholeLibrary, CreatedAt: now}})
	st.ok(AddGrant{Grant{Owner: "u3", To: "u1", Scope: OneItem, Ref: "u3-3", CreatedAt: now}})
	plain := New()
	plain.view.records = newRecords(memdbtest.NewPlain)
	if err := plain.Restore(bytes.NewReader(written(t, st.s.Snapshot()))); err != nil {
		t.Fatal(err)
	}
	var v *View
	places := func(w Query) (all []string) {
		for x := range v.Query(w) {
			all = append(all, x.At+string(x.Thing.ID))
		}
		return all
	}
	for i := range 300 {
		if v = st.s.View(); i%5 == 0 {
			v = plain.View()
		}
		w := Query{User: "u1", Whose: []Whose{Mine, Shared, All}[rng.IntN(3)], By: []Order{ByName, ByAge, ByTitle, ByArtist}[rng.IntN(4)], Backward: rng.IntN(2) == 0}
		if rng.IntN(2) == 0 {
			m, _ := v.Media([]MediaID{MediaID(fmt.Sprint("u2-", rng.IntN(300))), "u3-3"}[rng.IntN(2)])
			w.After = m.Cursor(w.By)
			if all := places(w); slices.Contains(all, w.After+string(m.ID)) {
				t.Fatalf("%+v begins with the last one again", w)
			}
		}
		var parts []string
		ways := v.SplitQuery(w, 1+rng.IntN(5))
		for _, part := range ways {
			parts = append(parts, places(part)...)
		}
		if whole := places(w); !slices.Equal(parts, whole) {
			t.Fatalf("%+v in %d parts is\n%q\nand at once\n%q", w, len(ways), parts, whole)
		}
		n := rng.IntN(len(parts) + 10)
		rest, passed := v.Skip(w, n)
		if !slices.Equal(places(rest), parts[passed:]) || w.Whose == Mine && passed != min(n, len(parts)) {
			t.Fatalf("%+v and %d items on, of %d: %d were passed, and %q is left", w, n, len(parts), passed, places(rest))
		}
	}
}

// TestAlbumsByTitle takes songs away and renames them.
func TestAlbumsByTitle(t *testing.T) {
	st := begin(t)
	add := func(id, album, artist string) {
		c := content(id + album)
		c.Tags = TagsOf(map[string]string{"album": album, "artist": artist})
		st.ok(AddMedia{ID: MediaID(id), Owner: "u1", Name: id + ".mp3", Content: c, Replace: true, At: now})
	}
	check := func(want ...string) {
		t.Helper()
		var got []string
		last := ""
		for x := range st.s.View().Albums(Query{User: "u1", By: ByTitle}, false) {
			if got = append(got, x.Thing.Album+" by "+x.Thing.Artist); cmp.Compare(x.At, last) <= 0 {
				t.Errorf("%q stands behind %q", x.At, last)
			}
			last = x.At
		}
		if !slices.Equal(got, want) {
			t.Errorf("albums %q, want %q", got, want)
		}
	}
	add("1", "Blue", "Zoe")
	add("2", "Amber", "Zoe")
	add("3", "Blue", "Ada")
	add("4", "Blue", "Zoe")
	add("5", "", "Zoe")
	check("amber by zoe", "blue by ada", "blue by zoe")
	add("3", "Cyan", "Ada")
	check("amber by zoe", "blue by zoe", "cyan by ada")
	st.ok(RemoveMedia{Owner: "u1", ID: "1", At: now})
	st.ok(RemoveMedia{Owner: "u1", ID: "2", At: now})
	check("blue by zoe", "cyan by ada")
}

// BenchmarkLongWay cuts a way through a library of ten thousand items for four, and
// moves to its middle.
func BenchmarkLongWay(b *testing.B) {
	l := &large{s: New()}
	for _, u := range []string{"ada", "bob", "eve"} {
		l.do(b, AddUser{ID: UserID(id(u, 1)), Name: u, Password: "phc", At: now})
	}
	for n := range 12_000 {
		owner := []string{"bob", "bob", "ada", "bob", "bob", "eve", "bob", "bob", "bob", "bob", "bob", "bob"}[n%12]
		l.do(b, AddMedia{ID: MediaID(id("m", n)), Owner: UserID(id(owner, 1)), Name: fmt.Sprintf("film %d.mp4", n), Content: film(n), At: now})
	}
	v := l.s.View()
	defer func(before int) { minItemsPerPart = before }(minItemsPerPart)
	minItemsPerPart = 2000
	for name, w := range map[string]Query{"forward": {By: ByName}, "backward": {By: ByName, Backward: true}} {
		w.User, w.Whose = UserID(id("bob", 1)), Mine
		b.Run("cut "+name, func(b *testing.B) {
			for b.Loop() {
				if len(v.SplitQuery(w, 4)) != 4 {
					b.Fatal("not in four parts")
				}
			}
		})
		b.Run("skip "+name, func(b *testing.B) {
			for b.Loop() {
				if _, n := v.Skip(w, 5000); n != 5000 {
					b.Fatal("passed ", n)
				}
			}
		})
	}
}
