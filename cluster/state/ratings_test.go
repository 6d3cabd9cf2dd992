package state

import (
	"bytes"
	"testing"
	"time"
)

// tagged is a song with tags, by which it stands on an album.
func tagged(id, artist, album string) AddMedia {
	c := song(id, id+".mp3", id)
	c.Content.Kind = "audio"
	c.Content.Tags = TagsOf(map[string]string{"artist": artist, "album": album})
	return c
}

func album(artist, title string) string { return AlbumKey{"u1", artist, title}.String() }

func (st *story) plays(at int64, more ...int64) int {
	st.t.Helper()
	plays := []Play{{User: "u2", Media: "m1", At: at}}
	for _, at := range more {
		plays = append(plays, Play{User: "u2", Media: "m1", At: at})
	}
	st.ok(AddPlays{Plays: plays})
	return st.s.View().Rating("u2", "m1").Plays
}

func TestPlaysCountOnce(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "one.mp3", "one"))
	for _, step := range []struct {
		name string
		at   []int64
		want int
	}{
		{"the first", []int64{1000}, 1},
		{"the same again", []int64{1000, 1000}, 1},
		{"one that a phone tells later", []int64{500}, 2},
		{"that again, with a new one", []int64{500, 2000}, 3},
	} {
		if got := st.plays(step.at[0], step.at[1:]...); got != step.want {
			t.Errorf("%s: %d plays, want %d", step.name, got, step.want)
		}
	}
	if at := st.s.View().Rating("u2", "m1").PlayedAt(); at.Unix() != 2000 {
		t.Errorf("played last at %s, want 2000 s after the epoch", at)
	}
	for i := range int64(maxLatest) {
		st.plays(3000 + i)
	}
	if got := st.plays(1000, 2000, 3000, 100); got != 3+maxLatest {
		t.Errorf("%d plays after old ones were told again, want %v", got, 3+maxLatest)
	}
	st.ok(AddPlays{Plays: []Play{{User: "u1", Media: "m1", At: 7, Count: 12}, {User: "u1", Media: "m1", At: 7, Count: 12}, {User: "u1", Media: "gone", At: 7}, {User: "gone", Media: "m1", At: 7}}})
	if x := st.s.View().Rating("u1", "m1"); x.Plays != 12 || ratings.Len(st.s.View().records) != 2 {
		t.Errorf("from another program: %+v", x)
	}
}

func TestRatingsBelongToOneUser(t *testing.T) {
	old := begin(t)
	old.ok(song("m1", "one.mp3", "one"))
	old.refused(SetTaste{User: "u1", Of: "m1", Favourite: new(true), At: now}, Busy)
	old.refused(AddPlays{Plays: []Play{{User: "u1", Media: "m1", At: 1}}}, Busy)

	st := agreed(t)
	st.ok(tagged("m1", "Tide", "Blue Hour"))
	for _, of := range []string{"m1", album("tide", "blue hour"), album("tide", "")} {
		st.ok(SetTaste{User: "u2", Of: of, Favourite: new(true), At: now})
		st.ok(SetTaste{User: "u2", Of: of, Favourite: new(true), Rating: new(80), At: now.Add(time.Hour)})
		if x := st.s.View().Rating("u2", of); !x.FavouriteAt.Equal(now) || x.Rating != 80 {
			t.Errorf("%s is %+v", of, x)
		}
		if x := st.s.View().Rating("u1", of); x.Rating != 0 {
			t.Errorf("%s is %+v to somebody else, want Rating 0", of, x)
		}
	}
	st.refused(SetTaste{User: "u2", Of: "m2", Rating: new(1)}, NotFound)
	st.refused(SetTaste{User: "u2", Of: album("tide", "other"), Rating: new(1)}, NotFound)
	st.refused(SetTaste{User: "u3", Of: "m1", Rating: new(1)}, NotFound)
	st.refused(SetTaste{User: "u2", Of: "m1", Rating: new(101)}, Invalid)
	st.refused(SetTaste{User: "u2", Of: "m1", Rating: new(-1)}, Invalid)
	st.ok(SetTaste{User: "u2", Of: "m1", Favourite: new(false), Rating: new(0)})
	st.ok(SetTaste{User: "u1", Of: "m1", Favourite: new(false)})
	if n := len(collect(st.s.View().Ratings("u1"))) + len(collect(st.s.View().Ratings("u2"))); n != 2 {
		t.Errorf("%d ratings, of which some tell nothing, want 2", n)
	}
	var b bytes.Buffer
	if err := st.s.Snapshot().Write(&b); err != nil {
		t.Fatal(err)
	}
	other := New()
	if err := other.Restore(&b); err != nil || other.View().Rating("u2", album("tide", "")).Rating != 80 {
		t.Errorf("after a restore: %v", err)
	}
}

func TestTastesGoWithWhatTheyAreOf(t *testing.T) {
	blue, tide := album("tide", "blue hour"), album("tide", "")
	begun := func() *story {
		st := agreed(t)
		st.ok(tagged("m1", "Tide", "Blue Hour"))
		st.ok(tagged("m2", "Tide", "Blue Hour"))
		for _, of := range []string{"m1", blue, tide} {
			st.ok(SetTaste{User: "u2", Of: of, Rating: new(80)})
		}
		return st
	}
	edit := func(id MediaID, album string) EditMedia {
		return EditMedia{Owner: "u1", ID: id, Tags: map[string]*string{"album": &album}}
	}
	for _, test := range []struct {
		name  string
		steps []Command
		left  []string
	}{
		{"in the trash and back", []Command{RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now}, RemoveMedia{ID: "m2", Owner: "u1", Keep: time.Hour, At: now}, RestoreMedia{ID: "m1", Owner: "u1"}}, []string{"m1", blue, tide}},
		{"one song deleted", []Command{RemoveMedia{ID: "m1", Owner: "u1"}}, []string{blue, tide}},
		{"both deleted", []Command{RemoveMedia{ID: "m1", Owner: "u1"}, RemoveMedia{ID: "m2", Owner: "u1"}}, nil},
		{"both purged", []Command{RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now}, RemoveMedia{ID: "m2", Owner: "u1", Keep: time.Hour, At: now}, PurgeMedia{ID: "m1", Owner: "u1"}, PurgeMedia{ID: "m2", Owner: "u1"}}, nil},
		{"one song on another album", []Command{edit("m1", "Red")}, []string{"m1", blue, tide}},
		{"an album with another title", []Command{edit("m1", "Blue"), edit("m2", "Blue")}, []string{"m1", album("tide", "blue"), tide}},
		{"the library given to somebody", []Command{GiveLibrary{From: "u1", To: "u2", Limit: 10}}, []string{"m1", AlbumKey{"u2", "tide", "blue hour"}.String(), AlbumKey{"u2", "tide", ""}.String()}},
		{"the user deleted", []Command{RemoveUser{User: "u2", Keep: time.Hour, At: now}, EraseUser{User: "u2", Limit: 10, At: now}}, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			st := begun()
			for _, cmd := range test.steps {
				st.ok(cmd)
			}
			for _, of := range test.left {
				if st.s.View().Rating("u2", of).Rating != 80 {
					t.Errorf("that of %s is gone", of)
				}
			}
			if n := ratings.Len(st.s.View().records); n != len(test.left) {
				t.Errorf("%d are left, want %d", n, len(test.left))
			}
		})
	}
}

func TestPlaylistsWithRules(t *testing.T) {
	old := begin(t)
	old.refused(AddPlaylist{ID: "p1", Owner: "u1", Name: "Jazz", Rules: &Rules{}, At: now}, Busy)

	st := agreed(t)
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "Jazz", Rules: &Rules{Genre: "Jazz"}, At: now})
	st.ok(AddPlaylist{ID: "p2", Owner: "u1", Name: "By hand", Media: []MediaID{"m1"}, At: now})
	st.ok(EditPlaylist{ID: "p1", Owner: "u1", Name: new("Rock"), At: now})
	st.ok(EditPlaylist{ID: "p1", Owner: "u1", Rules: &Rules{Genre: "Rock"}, At: now})
	if p, _ := st.s.View().Playlist("p1"); p.Name != "Rock" || p.Rules.Genre != "Rock" {
		t.Errorf("it is %+v, want Name \"Rock\" and Rules.Genre \"Rock\"", p)
	}
	for _, rules := range []Rules{{Kind: "text"}, {Genre: "a\nb"}, {FromYear: -1}, {MinRating: 101}, {MaxPlays: new(-1)}, {Limit: MaxPlaylist + 1}} {
		st.refused(EditPlaylist{ID: "p1", Owner: "u1", Rules: &rules, At: now}, Invalid)
	}
	st.refused(EditPlaylist{ID: "p1", Owner: "u1", Add: []MediaID{"m1"}, At: now}, Invalid)
	st.refused(EditPlaylist{ID: "p2", Owner: "u1", Rules: &Rules{}, At: now}, Invalid)
	st.refused(AddPlaylist{ID: "p3", Owner: "u1", Name: "Both", Media: []MediaID{"m1"}, Rules: &Rules{}, At: now}, Invalid)
	st.refused(AddGrant{Grant{Owner: "u1", To: "u2", Scope: OnePlaylist, Ref: "p1", CreatedAt: now}}, Invalid)
	st.refused(OpenLink{Share{ID: "s1", Owner: "u1", Scope: OnePlaylist, Ref: "p1", CreatedAt: now}}, Invalid)
}

func TestLaterAndDismissedWaitForTheirLevel(t *testing.T) {
	cmds := []Command{
		SetTaste{User: "u1", Of: "m1", Later: new(true), At: now},
		SetPositions{Positions: []Position{{User: "u1", Media: "m1", Dismissed: true, At: now}}},
	}
	st := agreed(t)
	st.ok(song("m1", "one.mp3", "one"))
	for _, cmd := range cmds {
		if levelOf(cmd) != 8 {
			t.Errorf("older nodes would get %+v", cmd)
		}
		st.ok(cmd)
	}
	if p, _ := st.s.View().Position("u1", "m1"); !p.Dismissed || !st.s.View().Rating("u1", "m1").LaterAt.Equal(now) {
		t.Errorf("they are not kept: %+v", p)
	}
	st.ok(SetTaste{User: "u1", Of: "m1", Later: new(false), At: now})
	st.ok(SetPositions{Positions: []Position{{User: "u1", Media: "m1", At: now}}})
	if n := len(collect(st.s.View().Ratings("u1"))) + len(collect(st.s.View().Positions("u1"))); n != 0 {
		t.Errorf("%d ratings and positions tell nothing, want 0", n)
	}
}

func TestWatchLaterDropsAWatchedFilmForGood(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "one.mp3", "one"))
	st.ok(SetTaste{User: "u1", Of: "m1", Later: new(true), At: now})
	for i, step := range []struct {
		position Position
		stays    bool
	}{{Position{Seconds: 5}, true}, {Position{Seen: true}, false}, {Position{Seen: true, Seconds: 5}, false}, {Position{}, false}} {
		p := step.position
		p.User, p.Media, p.At = "u1", "m1", now.Add(time.Duration(i+1)*time.Minute)
		st.ok(SetPositions{Positions: []Position{p}})
		if stays := !st.s.View().Rating("u1", "m1").LaterAt.IsZero(); stays != step.stays {
			t.Errorf("after %+v, it is on the list: %v, want %v", step.position, stays, step.stays)
		}
	}
}
