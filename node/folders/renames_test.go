package folders

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
)

// songs is a served folder whose files are all songs.
func songs(t *testing.T) (*scanner, *library) {
	r, lib, _ := reading(t, 0, state.Source{})
	r.cfg.Extensions = []string{"mp3"}
	r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		return add(ctx, lib, lib, one, "audio")
	}
	return r, lib
}

// Recordings swap names, leave, return and overwrite each other at random.
func TestRenamesKeepEachRecordingInItsItem(t *testing.T) {
	r, lib := songs(t)
	chance, ids := rand.New(rand.NewPCG(1, 1)), map[int]state.MediaID{}
	for round := range 60 {
		if err := os.RemoveAll(r.at("a")); err != nil {
			t.Fatal(err)
		}
		recordings := chance.Perm(5 + round/10)[:2+chance.IntN(4)]
		for n, x := range recordings {
			lay(t, r.at(fmt.Sprintf("a/%d.mp3", n)), fmt.Sprintf("%*d", x+1, x))
		}
		looks(t, r)
		for n, x := range recordings {
			m, _ := lib.View().FileAt("u1", fmt.Sprintf("a/%d.mp3", n))
			if ids[x] == "" {
				ids[x] = m.ID
			}
			if m.ID != ids[x] || m.Content.Blob.Size != int64(x+1) || m.MissingAt != 0 || m.Name != m.FileName() {
				t.Fatalf("round %d: file %d is %+v, want recording %d in item %s", round, n, m, x, ids[x])
			}
		}
		if s, _ := lib.View().Source("s1"); lib.View().CountMedia("u1", "") != len(ids) || s.Missing != len(ids)-len(recordings) {
			t.Fatalf("round %d: got %+v, want %d items of which %d are present", round, s, len(ids), len(recordings))
		}
	}
}

func TestRenamesAreFoundWhileTheOldNameIsWritten(t *testing.T) {
	r, lib := songs(t)
	lay(t, r.at("1.mp3"), "speech")
	looks(t, r)
	want, _ := lib.View().FileAt("u1", "1.mp3")
	lay(t, r.at("2.mp3"), "speech")
	if err := os.WriteFile(r.at("1.mp3"), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	if got, _ := lib.View().FileAt("u1", "2.mp3"); got.ID != want.ID || got.MissingAt != 0 {
		t.Errorf("got %+v, want item %s", got, want.ID)
	}
}

func TestRenamesKeepDeletedFilesDeleted(t *testing.T) {
	r, lib := songs(t)
	lay(t, r.at("1.mp3"), "deleted")
	lay(t, r.at("2.mp3"), "kept")
	looks(t, r)
	deleted, _ := lib.View().FileAt("u1", "1.mp3")
	kept, _ := lib.View().FileAt("u1", "2.mp3")
	if _, err := lib.Propose(t.Context(), state.RemoveMedia{ID: deleted.ID, Owner: "u1"}); err != nil {
		t.Fatal(err)
	}
	lay(t, r.at("2.mp3"), "deleted")
	lay(t, r.at("1.mp3"), "kept")
	looks(t, r)
	looks(t, r)
	if got, _ := lib.View().FileAt("u1", "1.mp3"); got.ID != kept.ID || lib.View().CountMedia("u1", "") != 1 {
		t.Errorf("got %+v among %d items, want only %s", got, lib.View().CountMedia("u1", ""), kept.ID)
	}
}

func TestRecordingHashesAreAddedToOlderItems(t *testing.T) {
	r, lib := songs(t)
	r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		one.Recording = 0
		return add(ctx, lib, lib, one, "audio")
	}
	lay(t, r.at("1.mp3"), "speech")
	looks(t, r)
	r.cache.Files["1.mp3"].Recording = 0
	looks(t, r)
	if m, _ := lib.View().FileAt("u1", "1.mp3"); m.Recording == 0 {
		t.Errorf("got no hash after a scan: got %v, want more than 0", m.Recording)
	}
}

// Two nodes serve one network share, and either may scan it first.
func TestRenamesOnAShareOfTwoNodes(t *testing.T) {
	for seed := range uint64(10) {
		r, lib := songs(t)
		second := &scanner{Folders: r.Folders, source: state.Source{ID: "s2", Node: "n2", Owner: "u1", Dir: r.source.Dir}, log: r.log, file: r.file + "2"}
		for _, cmd := range []state.Command{state.RegisterNode{ID: "n2", Name: "two", Level: state.Level}, state.AddSource{Source: second.source}} {
			if _, err := lib.Propose(t.Context(), cmd); err != nil {
				t.Fatal(err)
			}
		}
		second.load()
		chance, ids, story := rand.New(rand.NewPCG(seed, 1)), map[int]state.MediaID{}, ""
		var recordings []int
		for round := range 4 {
			if err := os.RemoveAll(r.at("a")); err != nil {
				t.Fatal(err)
			}
			recordings = append(recordings, 2*round, 2*round+1)
			chance.Shuffle(len(recordings), func(i, j int) { recordings[i], recordings[j] = recordings[j], recordings[i] })
			recordings = recordings[chance.IntN(min(3, len(recordings))):]
			order := chance.Perm(2)
			story += fmt.Sprint(recordings, " scanned by ", order, "; ")
			for n, x := range recordings {
				lay(t, r.at(fmt.Sprintf("a/%d.mp3", n)), fmt.Sprintf("%*d", x+1, x))
			}
			for _, i := range order {
				looks(t, []*scanner{r, second}[i])
			}
			bad := ""
			for n, x := range recordings {
				m, _ := lib.View().FileAt("u1", fmt.Sprintf("a/%d.mp3", n))
				if ids[x] == "" {
					ids[x] = m.ID
				}
				if m.ID != ids[x] || m.Content.Blob.Size != int64(x+1) || m.MissingAt != 0 {
					bad = "misplaced"
				}
			}
			if lib.View().CountMedia("u1", "") != len(ids) {
				bad = "duplicate"
			}
			if bad != "" {
				for m := range lib.View().AllMedia() {
					story += fmt.Sprintf("%d at %s from %s %s, missing: %t; ", m.Content.Blob.Size-1, m.FileName(), m.Source, m.In, m.MissingAt != 0)
				}
				t.Errorf("%s items after %s", bad, story)
				break
			}
		}
	}
}

func TestRecordingHashesAreAddedRightAfterAnUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, lib := songs(t)
		lib.State = state.New()
		commit := func(all ...state.Command) {
			for _, cmd := range all {
				if _, err := lib.Propose(t.Context(), cmd); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Second) // simulated
		}
		lay(t, r.at("1.mp3"), "speech")
		r.cfg.Ready = func() error { return nil }
		r.cfg.Watch = func(Events) (Watcher, error) { return nil, errors.ErrUnsupported }
		go r.Run(t.Context())
		commit(state.RegisterNode{ID: "n1", Name: "one", Level: state.Level}, state.RaiseLevel{To: state.ArrivalLevel},
			state.AddUser{ID: "u1", Name: "ana", Password: "a hash"}, state.AddSource{Source: r.source})
		commit(state.RaiseLevel{To: state.DurableLevel})
		if m, _ := lib.View().FileAt("u1", "1.mp3"); m.Recording == 0 {
			t.Errorf("got %+v, want a hash", m)
		}
	})
}
