package library

import (
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
)

func (n *neighbourhood) addConversion(id, of state.MediaID) {
	c := n.file("ana", id, string(id)+".mp3", n.View().Item(of).Tags())
	c.At = c.At.Add(time.Hour)
	n.commit(c, state.SetOriginals{Items: []state.Converted{{ID: id, From: of}}})
}

func (n *neighbourhood) listed(user state.UserID, q Query) []string {
	n.t.Helper()
	page, err := n.user(user).Media(q)
	n.must(err)
	return itemIDs(slices.Values(page.Items))
}

func TestVersionsLeaveTheirAlbumAmongTheNewest(t *testing.T) {
	n := newNeighbourhood(t)
	n.addConversion("small", "red")
	if albums, _, err := n.user("ana").Albums(Query{Sort: "-created"}); err != nil || len(albums) != 2 {
		t.Errorf("got %d albums, %v, want 2", len(albums), err)
	}
}

func TestVersionsLetSearchFindTheirSong(t *testing.T) {
	n := newNeighbourhood(t)
	finds := func(user state.UserID, want string) {
		t.Helper()
		rows, err := n.user(user).Search("ringtone")
		n.must(err)
		n.expect("the search of "+string(user), cardsByRow(rows)["songs"], want)
		for _, kind := range []string{"", "audio"} {
			n.expect("the list of "+string(user), n.listed(user, Query{Words: "ringtone", Kind: kind, Whose: state.All, NoVersions: true}), want)
		}
	}
	finds("ana", "")
	n.addConversion("ringtone1", "red")
	n.addConversion("ringtone2", "red")
	finds("ana", "red")
	n.expect("the list of files", n.listed("ana", Query{Words: "ringtone1", Kind: "audio"}), "ringtone1")

	n.must(errorOnly(n.user("ana").Share(state.OneItem, "red", "bob")))
	finds("bob", "")
	n.must(errorOnly(n.user("ana").Share(state.OneItem, "ringtone1", "bob")))
	finds("bob", "red")
	n.must(errorOnly(n.user("ana").Share(state.OneItem, "ringtone1", "eva")))
	finds("eva", "ringtone1")

	n.commit(state.RemoveMedia{Owner: "ana", ID: "ringtone1"}, state.RemoveMedia{Owner: "ana", ID: "ringtone2"})
	finds("ana", "")
}

func TestVersionsReplaceADeletedSongInPlaylistsWithoutBeingShared(t *testing.T) {
	n := newNeighbourhood(t)
	n.addConversion("small", "red")
	n.must(errorOnly(n.user("ana").Share(state.OnePlaylist, "list", "bob")))
	n.commit(state.RemoveMedia{Owner: "ana", ID: "red"})
	n.expect("for the owner", n.listed("ana", Query{Playlist: "list"}), "small")
	n.expect("for a friend", n.listed("bob", Query{Playlist: "list"}), "")
}

func TestVersionsThatAreBothMarkedAreListedOnce(t *testing.T) {
	n := newNeighbourhood(t)
	for _, id := range []string{"1080p", "720p"} {
		n.commit(n.file("ana", state.MediaID(id), "Up (2009) - "+id+".mkv", nil))
		n.must(errorOnly(n.user("ana").Rate(id, RatingChange{Favourite: new(true), Later: new(true)})))
	}
	n.expect("for later", n.listed("ana", Query{Later: true}), "1080p")
	n.expect("favourites", n.listed("ana", Query{Rules: state.Rules{Favourite: true}, NoVersions: true}), "1080p")
}
