package storage_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// fill writes to a file until its disk has not one byte left.
func fill(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	for block := make([]byte, 1<<20); len(block) > 0; {
		switch _, err := f.Write(block); {
		case errors.Is(err, syscall.ENOSPC):
			block = block[:len(block)/2]
		case err != nil:
			return err
		}
	}
	return nil
}

// sharing makes one public link after another, through each client in turn,
// until end, which returns the ids of those that were confirmed.
func sharing(t *testing.T, ref string, through ...*httpapi.Client) (end func() []string) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan []string, 1)
	go func() {
		var ids []string
		for i := 0; ctx.Err() == nil; i++ {
			if made, err := through[i%len(through)].Share(ctx, ref, 60); err == nil {
				ids = append(ids, made.ID)
			}
			time.Sleep(10 * time.Millisecond) // requests take no simulated time
		}
		done <- ids
	}()
	end = sync.OnceValue(func() []string { cancel(); return <-done })
	t.Cleanup(func() { end() })
	return end
}

// lists tells whether all of these public links are there.
func lists(c *httpapi.Client, ids []string) error {
	shares, err := c.Shares(context.Background())
	if err != nil {
		return err
	}
	there := map[string]bool{}
	for _, s := range shares {
		there[s.ID] = true
	}
	if lost := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return there[id] }); len(lost) > 0 {
		return fmt.Errorf("%d of %d are lost", len(lost), len(ids))
	}
	return nil
}

// TestFreeSpaceRunsOutForTheLog fills the disk on which one node of four keeps
// its log, while all the time something is written: first a little room is made
// by throwing off the ballast, then there is none. Nothing that was confirmed is
// lost, and with room the node votes again, and its vote counts.
func TestFreeSpaceRunsOutForTheLog(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		var dir string
		m := nodetest.New(t, 4, func(i int, cfg *node.Config) {
			cfg.Timing.VoteLost = time.Second
			if i == 0 {
				dir = filepath.Join(cfg.Data, "raft")
				mounted(t, dir)
			}
		})
		small, other, filler := m.Node(0), m.Node(1), filepath.Join(dir, "filler")
		small.MayExit()
		is := func(what, log string, roles ...cluster.Role) {
			t.Helper()
			nodetest.Eventually(t, what, func() error {
				s := e2e.StatusOf(other, small)
				if s.Log != log || len(roles) > 0 && !slices.Contains(roles, cluster.Role(s.Role)) {
					return fmt.Errorf("its log is %q, it is a %s", s.Log, s.Role)
				}
				return nil
			})
		}
		ana := other.User("ana")
		e2e.Upload(t, ana, "song.mp3", e2e.Generated(t, "song.mp3"))
		end := sharing(t, "song.mp3", ana, ana.At(small.URL()))
		full := func() {
			t.Helper()
			if err := fill(filler); err != nil {
				t.Fatal(err)
			}
		}

		full()
		is("it says so, and the one that stands by votes in its place", "low", cluster.Nonvoter)
		m.WaitVotes()
		// That takes as many writes as the journal in front of the log has room for.
		nodetest.Eventually(t, "its log cannot be written", func() error {
			full() // also what the ballast left
			if s := e2e.StatusOf(other, small); s.Log != "halted" {
				return fmt.Errorf("its log is %q", s.Log)
			}
			return nil
		})
		if err := os.Remove(filler); err != nil {
			t.Fatal(err)
		}
		select {
		case err := <-small.Failed():
			if !errors.Is(err, node.ErrRestart) {
				t.Fatalf("got %v, want %v", err, node.ErrRestart)
			}
		case <-time.After(30 * time.Second):
			t.Fatal("it does not notice that there is room")
		}
		small.Stop()
		small.Restart()
		is("it stands by", "", cluster.Nonvoter)

		m.Node(3).Kill()
		is("it votes again", "", cluster.Voter, cluster.Leader)
		m.Node(2).Kill()
		confirmed := end()
		full()
		is("it keeps a vote that nobody can take", "low", cluster.Voter, cluster.Leader)
		nodetest.Eventually(t, "two of three voters agree, of which it is one", func() error {
			made, err := ana.Share(t.Context(), "song.mp3", 60)
			if err == nil {
				confirmed = append(confirmed, made.ID)
			}
			return err
		})
		for _, nd := range []*nodetest.Node{small, other} {
			nodetest.Eventually(t, nd.Name()+" has every link that was confirmed", func() error { return lists(ana.At(nd.URL()), confirmed) })
		}
		t.Logf("%d links were confirmed", len(confirmed))
	})
}
