package library_test

import (
	"fmt"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/apitest"
	libraryapi "malla/httpapi/library"
	"malla/node/library"
)

// Each item of an open playlist is there without a look at all that is open.
func TestManyOpenPlaylists(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	one, ana, bob := state.MediaID(r.AddSong("ana", "one.mp3", nil)), r.User("ana").ID, r.User("bob").ID
	cost := func() float64 {
		p, err := library.Reader(r.Log.View(), bob).Playlist("p9")
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(5, func() {
			if libraryapi.PlaylistOf(r.Log.View(), bob, &p).Count != 20 {
				t.Error("something is missing")
			}
		})
	}
	open := func(id string, items ...state.MediaID) {
		r.Log.Must(t, state.AddPlaylist{ID: state.PlaylistID(id), Owner: ana, Name: id, Media: items, At: r.Clock.Now()},
			state.AddGrant{Grant: state.Grant{Owner: ana, To: bob, Scope: state.OnePlaylist, Ref: id}})
	}
	open("p9", slices.Repeat([]state.MediaID{one}, 20)...)
	alone := cost()
	for i := range 9 {
		open(fmt.Sprint("p", i))
	}
	if among := cost(); among > 2*alone {
		t.Errorf("a playlist costs %.0f alone and %.0f among ten, want at most %v", alone, among, 2*alone)
	}
}
