package state

import (
	"fmt"
	"testing"
	"time"
)

func TestOfflineModeAfterAnUpgrade(t *testing.T) {
	for _, c := range []struct {
		zones         []string
		level         int
		before, after time.Duration
		offline       bool
	}{
		{[]string{"a", "a", "b"}, 8, OfflineCutOff, OfflineCutOff, true},
		{[]string{"a", "b"}, 8, 0, 0, true},
		{[]string{"a", "b"}, 7, 24 * time.Hour, 24 * time.Hour, true},
		{[]string{"a", "b"}, 8, time.Minute, time.Minute, false},
		{[]string{"", "", ""}, 8, OfflineCutOff, time.Minute, false},
		{[]string{"a", "a"}, 8, OfflineCutOff, time.Minute, false},
		{[]string{"", ""}, 8, 24 * time.Hour, 24 * time.Hour, false},
		{[]string{"", ""}, 7, OfflineCutOff, OfflineCutOff, false}, // somebody chose it
	} {
		s := New()
		for i, zone := range c.zones {
			commit(t, s, "", RegisterNode{ID: NodeID(fmt.Sprint("n", i)), Name: fmt.Sprint("n", i), Zone: zone, Level: Level})
		}
		commit(t, s, "", RaiseLevel{To: c.level})
		commit(t, s, "", SetSettings{Settings: Settings{Signup: SignupOpen, Copies: 3, Ack: "majority", Voters: 3, JobsKeep: time.Hour, MaxDuration: time.Hour, CutOff: c.before}})
		if got := s.View().OfflineMode(); got != (c.offline && c.level == OfflineLevel) {
			t.Errorf("%+v: got offline mode %t during the upgrade, want %v", c, got, (c.offline && c.level == OfflineLevel))
		}
		commit(t, s, "", RaiseLevel{To: DurableLevel})
		if got, _ := s.View().Settings(); got.CutOff != c.after || got.Offline != c.offline || s.View().OfflineMode() != c.offline {
			t.Errorf("%+v: got cut-off %s, offline %t", c, got.CutOff, got.Offline)
		}
	}
}

func TestOfflineUploadsKnowWhyASessionEnded(t *testing.T) {
	lock, unlock := ChangeUser{User: "bea", Locked: new(true), At: outageStart}, ChangeUser{User: "bea", Locked: new(false)}
	remove, restore, end := RemoveUser{User: "bea", Keep: time.Hour, Heir: "ana", At: outageStart}, RestoreUser{User: "bea"}, EndSessions{User: "bea"}
	for name, c := range map[string]struct {
		steps     []Command
		revoked   bool
		successor UserID
	}{
		"locked twice":            {[]Command{lock, unlock, lock, unlock}, false, "bea"},
		"deleted":                 {[]Command{lock, remove}, false, "ana"},
		"restored":                {[]Command{remove, restore}, false, "bea"},
		"signed out, then locked": {[]Command{end, lock, unlock}, true, "bea"},
		"locked, then signed out": {[]Command{lock, unlock, end}, true, "bea"},
		"demoted while locked":    {[]Command{lock, ChangeUser{User: "bea", Role: new(Viewer)}, unlock}, true, "bea"},
	} {
		s := beforeOutage(t)
		commit(t, s, "", AddUser{ID: "bea", Name: "bea", Password: "x", At: outageStart})
		before, _ := s.View().User("bea")
		for _, cmd := range c.steps {
			commit(t, s, "", cmd)
		}
		if u, _ := s.View().User("bea"); u.Revoked(before.Session) != c.revoked || u.Revoked(u.Session) || s.View().Successor("bea") != c.successor {
			t.Errorf("%s: got revoked %t and successor %s", name, u.Revoked(before.Session), s.View().Successor("bea"))
		}
	}
}

func TestOfflineAdditionsStayOutOfAPlaylistThatWasSharedMeanwhile(t *testing.T) {
	s := beforeOutage(t)
	home := goOffline(t, s, "n1")
	home.do(EditPlaylist{ID: "p", Owner: "ana", Add: []MediaID{"s3"}, Remove: []uint64{1}, At: outageStart.Add(time.Hour)})
	commit(t, s, "", AddUser{ID: "carl", Name: "carl", Password: "x", At: outageStart})
	commit(t, s, "", AddGrant{Grant{Owner: "ana", To: "carl", Scope: OnePlaylist, Ref: "p"}})
	commit(t, s, "", home.queue)
	got := map[string]string{}
	for p := range s.View().PlaylistsOf("ana") {
		for _, e := range p.Entries {
			got[p.Name] += string(e.Media)
		}
	}
	private, _ := s.View().Media("s3")
	if s.View().MayRead("carl", &private) || got["Mix"] != "s1s2" || got["Mix (added offline)"] != "s3" {
		t.Errorf("got the playlists %v, want s3 only in a private one", got)
	}
}
