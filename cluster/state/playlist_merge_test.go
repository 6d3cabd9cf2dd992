package state

import (
	"bytes"
	"fmt"
	"testing"
	"time"
)

func minutesIntoOutage(n int) time.Time { return outageStart.Add(time.Duration(n) * time.Minute) }

func TestPlaylistMergeWithOnlineEdits(t *testing.T) {
	edit := func(minute int, c EditPlaylist) Command {
		c.ID, c.Owner, c.At = "p", "ana", minutesIntoOutage(minute)
		return c
	}
	rename := func(minute int, name string) Command { return edit(minute, EditPlaylist{Name: &name}) }
	move := func(minute int, n, after uint64) Command {
		return edit(minute, EditPlaylist{Move: []uint64{n}, After: &after})
	}
	remove := func(minute int, n uint64) Command { return edit(minute, EditPlaylist{Remove: []uint64{n}}) }
	add := func(minute int, ids ...MediaID) Command { return edit(minute, EditPlaylist{Add: ids}) }
	replace := func(minute int, ids ...MediaID) Command { return edit(minute, EditPlaylist{Clear: true, Add: ids}) }
	offline := Settings{Signup: SignupOpen, Copies: 1, Ack: "all", Voters: 1, JobsKeep: time.Hour, MaxDuration: time.Hour, Offline: true}
	deleted := RemovePlaylist{ID: "p", Owner: "ana"}
	for _, c := range []struct {
		name                       string
		otherHome, online, offline Command // committed in this order
		want                       string
	}{
		{"an earlier name loses", nil, rename(2, "On"), rename(1, "Off"), "On s0 s1 s2"},
		{"a later name wins", nil, rename(1, "On"), rename(2, "Off"), "Off s0 s1 s2"},
		{"a name does not lose against other edits", nil, add(2, "s3"), rename(1, "Off"), "Off s0 s1 s2 s3"},
		{"the rest of an edit applies", nil, rename(2, "On"), edit(1, EditPlaylist{Name: new("Off"), Remove: []uint64{1}}), "On s1 s2"},
		{"another home's name outlasts an online edit", rename(2, "Other"), add(3, "s3"), rename(1, "Off"), "Other s0 s1 s2 s3"},
		{"an earlier move does not undo a removal", nil, remove(2, 3), move(1, 3, 0), "Mix s0 s1"},
		{"a later move does not undo a removal", nil, remove(1, 3), move(2, 3, 0), "Mix s0 s1"},
		{"a move does not undo another home's removal", remove(1, 3), nil, move(2, 3, 0), "Mix s0 s1"},
		{"a removal applies after a later move", nil, move(2, 3, 0), remove(1, 3), "Mix s0 s1"},
		{"an earlier move loses", nil, move(2, 3, 1), move(1, 3, 0), "Mix s0 s2 s1"},
		{"a later move wins", nil, move(1, 3, 1), move(2, 3, 0), "Mix s2 s0 s1"},
		{"saving the whole list does not undo a removal", nil, remove(2, 3), replace(1, "s2", "s1", "s0", "s3"), "Mix s1 s0 s3"},
		{"a removal applies after the whole list was saved", nil, replace(2, "s2", "s1", "s0"), remove(1, 2), "Mix s2 s0"},
		{"saving the whole list twice doubles nothing", nil, replace(2, "s2", "s1", "s0"), replace(1, "s1", "s0", "s2"), "Mix s2 s1 s0"},
		{"a name does not bring back a playlist", nil, deleted, rename(1, "Off"), ""},
		{"a move does not bring back a playlist", nil, deleted, move(1, 3, 0), ""},
		{"a playlist returns with only what was added", nil, deleted, replace(1, "s0", "s3"), "Mix s3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := beforeOutage(t)
			commit(t, s, "", SetSettings{Settings: offline})
			home, other := goOffline(t, s, "fir"), goOffline(t, s, "oak")
			home.do(c.offline)
			if c.otherHome != nil {
				other.do(c.otherHome)
				commit(t, s, "", other.queue)
			}
			if c.online != nil {
				commit(t, s, "", c.online)
			}
			restarted := New()
			if err := restarted.Restore(bytes.NewReader(written(t, s.Snapshot()))); err != nil {
				t.Fatal(err)
			}
			commit(t, restarted, "", home.queue)
			p, _ := restarted.View().Playlist("p")
			got := p.Name
			for _, e := range p.Entries {
				got += fmt.Sprint(" ", e.Media)
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestOfflineAndOnlineValuesKeepTheLaterOne(t *testing.T) {
	values := func(n int, at time.Time) []Command { // 0 clears them
		return []Command{
			SetTaste{User: "ana", Of: "s0", Favourite: new(n > 0), Later: new(n > 0), Rating: &n, At: at},
			SetPositions{Positions: []Position{{User: "ana", Media: "s0", Seconds: float64(n), At: at}}},
			EditPlaylist{ID: "smart", Owner: "ana", Rules: &Rules{Limit: n}, At: at},
		}
	}
	for _, c := range []struct{ online, offline int }{{0, 20}, {20, 0}, {20, 40}} {
		for minute, want := range map[int]int{1: c.online, 3: c.offline} {
			s := beforeOutage(t)
			commit(t, s, "", AddPlaylist{ID: "smart", Owner: "ana", Name: "Smart", Rules: &Rules{Limit: 5}, At: outageStart})
			home := goOffline(t, s, "fir")
			for _, cmd := range values(c.offline, minutesIntoOutage(minute)) {
				home.do(cmd)
			}
			for _, cmd := range values(c.online, minutesIntoOutage(2)) {
				commit(t, s, "", cmd)
			}
			commit(t, s, "", home.queue)
			x := s.View().Rating("ana", "s0")
			position, _ := s.View().Position("ana", "s0")
			p, _ := s.View().Playlist("smart")
			got := fmt.Sprint(!x.FavouriteAt.IsZero(), !x.LaterAt.IsZero(), x.Rating, position.Seconds, p.Rules.Limit)
			if want := fmt.Sprint(want > 0, want > 0, want, want, want); got != want {
				t.Errorf("%+v, offline in minute %d and online in minute 2: got %s, want %s", c, minute, got, want)
			}
		}
	}
}
