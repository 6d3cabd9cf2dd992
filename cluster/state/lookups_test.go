package state

import (
	"bytes"
	"testing"
	"time"
)

func (st *story) setOnline(o Online) {
	st.t.Helper()
	old, _ := st.s.View().Settings()
	st.ok(SetSettings{Before: old.Changed, Settings: Settings{Signup: SignupOpen, Copies: 1, Ack: "all", Voters: 1, JobsKeep: time.Hour, MaxDuration: time.Hour, Online: o}})
}

// matched returns a story in which the items m1 and m2 share a lookup with a description.
func matched(t *testing.T) (*story, Lookup) {
	st := upgraded(t)
	st.setOnline(Online{TMDBKey: "key"})
	st.ok(song("m1", "a.mp3", "one"))
	st.ok(song("m2", "b.mp3", "two"))
	st.ok(LinkLookups{[]LookupLink{{Item: "m1", Key: "k"}, {Item: "m2", Key: "k"}, {Item: "gone", Key: "other"}}})
	l := Lookup{Key: "k", Service: TMDB, ID: "949", At: now, NFO: content("nfo").Blob, Tags: TagsOf(map[string]string{"genre": "Crime"})}
	st.ok(SaveLookups{[]Lookup{l}})
	return st, l
}

func TestLookupRemoval(t *testing.T) {
	for name, steps := range map[string]func(*story) Command{
		"with its last item": func(st *story) Command {
			st.ok(RemoveMedia{ID: "m1", Owner: "u1", At: now})
			st.ok(RemoveMedia{ID: "m2", Owner: "u1", Keep: time.Hour, At: now})
			return Sweep{Limit: 10, At: now.Add(2 * time.Hour)}
		},
		"with its user": func(st *story) Command {
			st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
			return EraseUser{User: "u1", Limit: 10, At: now}
		},
		"before it is six months old": func(st *story) Command {
			st.ok(Sweep{Limit: 10, At: now.AddDate(0, 5, 0)})
			return Sweep{Limit: 10, At: now.AddDate(0, 6, -5)}
		},
		"after the service is turned off": func(st *story) Command {
			st.setOnline(Online{})
			return Sweep{Limit: 10, At: now}
		},
		"when it is lost": func(*story) Command { return ClearLookup{Key: "k"} },
		"when the owner rejects the match": func(*story) Command {
			return ChooseMatch{Owner: "u1", Links: []LookupLink{{Item: "m1", Key: "k"}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			st, l := matched(t)
			last := steps(st)
			if !named(st.s.View(), l.NFO.Ref) {
				t.Fatal("it was removed too early")
			}
			if st.ok(last); named(st.s.View(), l.NFO.Ref) {
				t.Error("it is still there")
			}
		})
	}
}

func TestLookupKeepsTheOwnersMatch(t *testing.T) {
	st, l := matched(t)
	choice := ChooseMatch{Owner: "u2", Links: []LookupLink{{Item: "m1", Key: "k"}}, ID: "7"}
	st.refused(choice, NotFound)
	choice.Owner = "u1"
	st.ok(choice)
	st.refused(SaveLookups{[]Lookup{l}}, Stale)
	l.ID, l.Chosen = "7", st.index-1
	st.ok(SaveLookups{[]Lookup{l}})

	var saved bytes.Buffer
	restored := New()
	if err := st.s.Snapshot().Write(&saved); err != nil || restored.Restore(&saved) != nil || !bytes.Equal(dump(t, restored), dump(t, st.s)) {
		t.Errorf("a snapshot does not restore it: %v", err)
	}
	st.ok(Sweep{Limit: 10, At: now.AddDate(1, 0, 0)})
	if got, _ := st.s.View().Lookup("k", ""); got.ID != "7" || got.Tags != "" || named(st.s.View(), l.NFO.Ref) {
		t.Errorf("after it expired: %+v", got)
	}
}

func TestUnwantedLookupsAreRefused(t *testing.T) {
	st, l := matched(t)
	st.refused(SaveLookups{[]Lookup{{Key: "other", Service: TMDB}}}, Stale)
	st.setOnline(Online{})
	st.refused(SaveLookups{[]Lookup{l}}, Stale)
	for _, cmd := range []Command{LinkLookups{}, SaveLookups{}, ChooseMatch{}, ClearLookup{}, SetSettings{Settings: Settings{Online: Online{TMDBLanguage: "es"}}}} {
		if levelOf(cmd) != 8 {
			t.Errorf("%T has level %d, want 8", cmd, levelOf(cmd))
		}
	}
}
