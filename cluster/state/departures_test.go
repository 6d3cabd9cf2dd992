package state

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
)

// withAlbum returns a story with the song m1 at Music/Soup/1.mp3, and the IDs of both folders.
func withAlbum(t *testing.T) (st *story, music, soup FolderID) {
	st = begin(t)
	for _, n := range []NodeID{"n1", "n2"} {
		st.ok(RegisterNode{ID: n, Name: string(n), Level: Level})
	}
	st.ok(RaiseLevel{To: Level})
	music, soup = FolderID(st.ok(MakeFolder{Owner: "u1", Path: "Music"})), FolderID(st.ok(MakeFolder{Owner: "u1", Path: "Music/Soup"}))
	add := song("m1", "1.mp3", "one")
	add.Place, add.Content.Tags = "Music/Soup/1.mp3", TagsOf(map[string]string{"artist": "Ana", "album": "Soup"})
	st.ok(add)
	return st, music, soup
}

func TestDeparturesSayWhereThingsWere(t *testing.T) {
	_, music, soup := withAlbum(t)
	file := Departure{Owner: "u1", Folder: soup, Kind: "audio", File: "m1", Name: "1.mp3", Album: AlbumKey{"u1", "ana", "soup"}}
	folder := Departure{Owner: "u1", Folder: music, Left: soup, Name: "Soup"}
	move := func(to ...Placement) Command { return PlaceFiles{Owner: "u1", Files: to} }
	for name, c := range map[string]struct {
		cmd  Command
		want []Departure
	}{
		"a file is deleted":       {RemoveMedia{Owner: "u1", ID: "m1"}, []Departure{file}},
		"a file moves":            {move(Placement{ID: "m1", Path: "1.mp3"}), []Departure{file}},
		"a file is renamed":       {move(Placement{ID: "m1", Path: "Music/Soup/2.mp3"}), []Departure{file}},
		"a move is rolled back":   {move(Placement{ID: "m1", Path: "1.mp3"}, Placement{ID: "none"}), nil},
		"a song changes title":    {EditMedia{Owner: "u1", ID: "m1", Tags: map[string]*string{"title": new("Rain")}}, nil},
		"a song changes album":    {EditMedia{Owner: "u1", ID: "m1", Tags: map[string]*string{"album": new("Stew")}}, []Departure{file}},
		"a file arrives":          {song("m2", "2.mp3", "two"), nil},
		"a folder moves":          {MoveFolder{Owner: "u1", ID: soup, Path: "Soup"}, []Departure{folder}},
		"a folder is renamed":     {MoveFolder{Owner: "u1", ID: soup, Path: "Music/Stew"}, []Departure{folder}},
		"a folder changes kind":   {SetFolderKind{Owner: "u1", ID: soup, Kind: BookFolder}, []Departure{folder}},
		"a full folder is erased": {RemoveFolder{Owner: "u1", ID: soup, Limit: 10}, []Departure{folder, file}},
	} {
		st, _, _ := withAlbum(t)
		before := st.s.View()
		st.do(c.cmd)
		if got, ok := st.s.View().departuresSince(before.Index()); !ok || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, %t, want %v, true", name, got, ok, c.want)
		}
		if got, _ := before.departuresSince(1); len(got) > 0 {
			t.Errorf("%s: got %v in the earlier view, want none", name, got)
		}
	}
}

func TestDeparturesAreUnknownBeforeSnapshot(t *testing.T) {
	st, _, _ := withAlbum(t)
	st.ok(RemoveMedia{Owner: "u1", ID: "m1"})
	var snapshot bytes.Buffer
	if err := st.s.Snapshot().Write(&snapshot); err != nil {
		t.Fatal(err)
	}
	restored := New()
	if err := restored.Restore(&snapshot); err != nil {
		t.Fatal(err)
	}
	for since, want := range map[uint64]bool{st.index - 1: false, st.index: true} {
		if _, got := restored.View().departuresSince(since); got != want {
			t.Errorf("known since %d, with a snapshot at %d: got %t, want %t", since, st.index, got, want)
		}
	}
}

func TestDeparturesAreCompleteOrUnknown(t *testing.T) {
	const last = 3*keepDepartures + 1
	v := New().View()
	for index := uint64(1); index <= last; index++ {
		v.records.departures.add(Departure{Folder: FolderID(fmt.Sprint(index))}, index)
	}
	v.index = last
	for since, want := range map[uint64]int{last: 0, last - 2: 2, 2 * keepDepartures: keepDepartures + 1} {
		if got, ok := v.departuresSince(since); !ok || len(got) != want {
			t.Errorf("since %d: got %d departures, %t, want %d, true", since, len(got), ok, want)
		}
	}
	if got, ok := v.departuresSince(2*keepDepartures - 1); ok {
		t.Errorf("got %d departures since before the oldest one kept, want unknown", len(got))
	}
}
