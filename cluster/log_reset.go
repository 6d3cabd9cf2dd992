package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/time/rate"

	"malla/cluster/raftlog"
)

// A node started with --rejoin fetches a new log from the other nodes. If all nodes were started
// that way and dropped their logs, nobody could supply one. So a node leaves its log in place, and
// stays out of Raft, until a mesh with a leader agrees to admit it. [Recovery] can still find a log
// that was moved aside.

// moveLogAside moves the log aside, together with the join status and generation files.
func moveLogAside(dir string) (to string, err error) {
	return raftlog.MoveAside(dir, joinStatusName, generationName)
}

// needsNewLog reports whether --rejoin has to move this node's log aside. That happens only once, so
// that a flag left in a script does not discard the log at every start.
func (c *Config) needsNewLog(knowsOthers bool) (bool, error) {
	m, err := readJoinStatus(c.Dir)
	if err != nil {
		return false, err
	}
	if !c.Rejoin {
		if m == rejoined {
			return false, writeJoinStatus(c.Dir, joined)
		}
		return false, nil
	}
	there, err := raftlog.Exists(c.Dir)
	if err != nil {
		return false, fmt.Errorf("--rejoin: %w", err)
	}
	switch m {
	case neverJoined:
		return false, nil // a normal start: there is no log to move
	case joining, rejoining:
		if unused, err := raftlog.Unused(c.Dir); err == nil && unused {
			return false, nil // not admitted yet, or it would have received a log
		}
	case left:
		return false, nil // this is reported later, with the log in place
	case rejoined:
		if _, err := c.CheckLog(c.Dir); !errors.Is(err, raftlog.ErrDamaged) && there {
			c.Logger.Warn("ignoring --rejoin because it was already done at the last start: remove it from the command line")
			return false, nil
		}
	}
	if !knowsOthers && len(c.Join) == 0 {
		return false,
			fmt.Errorf("--rejoin: no other node is known to get the log from: specify one with --join, or restore a single-node mesh from a backup (malla restore --help)")
	}
	if there {
		return true, nil
	}
	return false, c.resetLog()
}

// resetLog moves any existing log aside. The new log will come from the other nodes.
func (c *Config) resetLog() error {
	to, err := moveLogAside(c.Dir)
	if err != nil {
		return fmt.Errorf("--rejoin: %w", err)
	}
	if to != "" {
		c.Logger.Warn("moved the log aside; the other nodes have a copy", "path", to)
	}
	return writeJoinStatus(c.Dir, rejoining)
}

// lockLog locks the log without opening it, so that no other process can use it.
func (a *raftNode) lockLog(cfg *Config) (err error) {
	a.unlockLog, err = raftlog.Lock(cfg.Dir)
	return err
}

// logLocked reports whether the log is locked and waiting to be moved aside.
func (a *raftNode) logLocked() bool { return a.unlockLog != nil }

// unlockAndResetLog unlocks the log and moves it aside.
func (a *raftNode) unlockAndResetLog(cfg *Config) error {
	a.opening.Lock()
	defer a.opening.Unlock()
	if a.closed {
		return errClosed
	}
	err := a.unlockLog()
	a.unlockLog = func() error { return nil }
	return errors.Join(err, cfg.resetLog())
}

// replaceLog waits until a mesh can supply a new log, and only then moves the old one aside.
func (e *joiner) replaceLog(ctx context.Context) error {
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Second}
	for began := time.Now(); ; {
		changed := e.Changed()
		_, why := e.findRejoinTarget(ctx)
		if why == "" {
			break
		}
		if time.Since(began) > e.cfg.Timing.Join/2 { // the first attempt runs before gossip has found any node
			noise.Do(func() {
				e.log.Warn("--rejoin: the log stays where it is until a node with a leader can replace it: " + why)
			})
		}
		select {
		case <-time.After(e.cfg.Timing.Join/2 + rand.N(e.cfg.Timing.Join)):
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := e.raft.unlockAndResetLog(&e.cfg); err != nil {
		return err
	}
	return e.raft.open(&e.cfg, e.disk)
}
