package library

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

func albumKeysOf(albums []state.Album) (keys []state.AlbumKey) {
	for _, a := range albums {
		keys = append(keys, a.Key)
	}
	return keys
}

// scanAlbumsByYear is [User.AlbumsByYear] without an index.
func (n *neighbourhood) scanAlbumsByYear(u User, from, to int) []state.AlbumKey {
	all, _, err := u.Albums(Query{Whose: state.All})
	n.must(err)
	l := &listing{passes: u.ruleFilter(state.Rules{FromYear: min(from, to), ToYear: max(from, to)})}
	all = slices.DeleteFunc(all, func(a state.Album) bool { return !u.hasSong(a.Key, l) })
	slices.SortFunc(all, func(a, b state.Album) int {
		return cmp.Or((a.Year-b.Year)*cmp.Or(to-from, 1), cmp.Compare(a.Key.SortKey(state.ByArtist), b.Key.SortKey(state.ByArtist)), cmp.Compare(a.Key.Owner, b.Key.Owner))
	})
	return albumKeysOf(all)
}

func TestAlbumsByYearFollowEditsAndShares(t *testing.T) {
	suite.Slow(t)
	n, r := newNeighbourhood(t), suite.Rand(t)
	values := map[string][]string{"date": {"", "1980", "1985", "1990"}, "track": {"1", "2", "3"}, "album": {"blue", "red", "a", "ab"}, "artist": {"tide", "ebb"}}
	names := []string{"date", "track", "album", "artist"}
	draw := func(name string) string { return values[name][r.IntN(len(values[name]))] }
	n.must(errorOnly(n.user("eva").Share(state.WholeLibrary, "", "ana")))
	n.must(errorOnly(n.user("ana").Share(state.OneAlbum, n.View().AlbumID(blueAlbum), "eva")))
	n.must(errorOnly(n.user("ana").Share(state.OneItem, "red", "eva")))
	for range 200 {
		i := r.IntN(40)
		id, owner := state.MediaID(fmt.Sprint("song", i)), []state.UserID{"ana", "eva"}[i%2]
		switch name := names[r.IntN(len(names))]; {
		case n.View().Item(id) == nil:
			n.commit(n.file(owner, id, "Music/"+string(id)+".mp3", map[string]string{"date": draw("date"), "album": draw("album"), "artist": draw("artist")}))
		case r.IntN(4) == 0:
			n.commit(state.RemoveMedia{Owner: owner, ID: id})
		default:
			n.commit(state.EditMedia{Owner: owner, ID: id, Tags: map[string]*string{name: new(draw(name))}})
		}
		for _, u := range []User{n.user("ana"), n.user("eva"), n.user("bob")} {
			for _, years := range [][2]int{{0, 0}, {0, 9999}, {1985, 1985}, {1990, 1981}} {
				want := n.scanAlbumsByYear(u, years[0], years[1])
				var got []state.AlbumKey
				for offset := 0; offset <= len(want); offset += 3 {
					got = append(got, albumKeysOf(u.AlbumsByYear(years[0], years[1], offset, 3))...)
				}
				if !slices.Equal(got, want) {
					t.Fatalf("%s, %v: got %v, want %v", u.ID, years, got, want)
				}
			}
		}
	}
}
