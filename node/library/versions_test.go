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
