package library

import (
	"testing"
	"time"

	"malla/cluster/state"
)

func TestLinkHasExactlyOneTarget(t *testing.T) {
	n := newNeighbourhood(t)
	for want, to := range map[string]LinkTarget{
		"blue1": {Media: []string{"blue1.mp3"}}, "blue2 red": {Media: []string{"red", "blue2"}},
		"blue1 blue2": {Album: blueAlbum.String()}, "red": {Playlist: "list"}, "": {Inbox: true},
	} {
		s := state.Share{Owner: "ana"}
		n.must(n.user("ana").Link(&s, to))
		n.expect("linked items", itemIDs(n.View().LinkedItems(&s)), want)
	}
	for name, to := range map[string]LinkTarget{"no target": {}, "two targets": {Playlist: "list", Inbox: true}} {
		n.expectError(name, n.user("ana").Link(&state.Share{}, to), state.ErrInvalid)
	}
}

func TestLinksListsOwnLinksThatCanStillWork(t *testing.T) {
	n := newNeighbourhood(t)
	for _, s := range []state.Share{
		{ID: "endless", Owner: "ana", Scope: state.OnePlaylist, Ref: "list"},
		{ID: "ending", Owner: "ana", Media: "red", ExpiresAt: n.Now().Add(1)},
		{ID: "expired", Owner: "ana", Media: "red", ExpiresAt: n.Now()},
		{ID: "future", Owner: "ana", Media: "red", Terms: state.Terms{StartsAt: n.Now().Add(time.Hour)}},
		{ID: "trashed", Owner: "ana", Media: "blue1"},
		{ID: "evas", Owner: "eva", Media: "private"},
	} {
		n.commit(state.OpenLink{Share: s})
	}
	n.commit(state.RemoveMedia{ID: "blue1", Owner: "ana", Keep: time.Hour, At: n.Now()})
	var ids []string
	for s := range n.user("ana").Links() {
		ids = append(ids, string(s.ID))
	}
	n.expect("links", ids, "ending endless future")
}
