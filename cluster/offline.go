package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"malla/cluster/raftlog"
)

// Raft applies the log only when a leader says how much of it is committed. So that a node can
// serve after a restart without the others, it keeps that knowledge in the file "contact".

// A contact is what a node knew when it last had a leader.
type contact struct {
	Index uint64    `json:"index"` // of the last applied entry
	Term  uint64    `json:"term"`  // of that entry; 0 if it is only in a snapshot
	At    time.Time `json:"at"`
}

const (
	contactFile = "contact"
	// refreshContact is how often the file is written while nothing changes. Writing more often
	// would keep disks from sleeping.
	refreshContact = 24 * time.Hour
	// offlineTimeouts is after how many election timeouts without a leader a node is offline.
	offlineTimeouts = 6
)

// offlineState tracks since when this node has had no leader.
type offlineState struct {
	contactAt atomic.Pointer[time.Time] // nil if it never had one
	loaded    atomic.Bool               // the state was loaded from the log, without a leader
}

// trackContact keeps the file "contact" up to date until ctx ends. If the node finds no leader after
// its start, it loads the state that the file describes.
func (s *localNode) trackContact(ctx context.Context) {
	path, started := filepath.Join(s.cfg.Dir, contactFile), time.Now()
	var saved contact
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &saved) != nil {
		saved = contact{} // the node waits for a leader
	}
	now, load := saved, saved.Index > 0
	save := func() {
		text, _ := json.Marshal(now)
		if err := raftlog.WriteFile(path, text); err != nil {
			s.log.Debug("could not record the contact with the mesh", "err", err)
		}
		saved = now
	}
	ticker := time.NewTicker(2 * s.cfg.Timing.Raft)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-s.Changed():
		case <-ctx.Done():
		}
		_, led := s.Leader()
		ready := s.Ready() == nil
		switch {
		case ready:
			load, now.At = false, time.Now()
			s.offline.contactAt.Store(new(now.At))
		case load && !led && time.Since(started) >= 4*s.cfg.Timing.Raft && !s.cfg.Link.SecretMismatch() && ctx.Err() == nil:
			load = false
			s.startOffline(saved)
		}
		if index := s.cfg.State.Index(); index != now.Index && s.lead.caughtUp() != nil {
			var entry raft.Log
			s.raft.log.GetLog(index, &entry) // the term stays 0 if only a snapshot has the entry
			now.Index, now.Term = index, entry.Term
		}
		if now != saved && (now.Index != saved.Index || !ready || ctx.Err() != nil || now.At.Sub(saved.At) > refreshContact) {
			save()
		}
		if ctx.Err() != nil {
			return
		}
	}
}

// startOffline applies the entries that were committed before the node stopped.
func (s *localNode) startOffline(last contact) {
	if err := s.raft.fsm.load(s.raft.log, last); err != nil {
		s.log.Warn("this node cannot serve until it reaches the others", "err", err)
		return
	}
	if _, member := s.cfg.State.View().Node(s.cfg.ID); !member {
		return
	}
	if last.At.After(time.Now()) { // a machine without a battery starts with an old clock
		last.At = time.Now()
	}
	s.offline.contactAt.CompareAndSwap(nil, &last.At)
	s.offline.loaded.Store(true)
	s.log.Warn("this node cannot reach the mesh and serves what it has stored", "last_contact", last.At.Format(time.DateTime))
}

// load applies the log up to an entry that is known to be committed. Raft's own calls skip these
// entries later.
func (m *fsm) load(log raft.LogStore, last contact) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	from := m.state.Index() + 1
	if from > last.Index {
		return nil
	}
	// Logs with the same term at an index are equal up to there. Anything else is a new log.
	var entry raft.Log
	if err := log.GetLog(last.Index, &entry); err != nil || entry.Term != last.Term {
		return fmt.Errorf("the log no longer has entry %d of term %d", last.Index, last.Term)
	}
	for index := from; index <= last.Index; index++ {
		var entry raft.Log
		if err := log.GetLog(index, &entry); err != nil {
			return fmt.Errorf("read entry %d of the log: %w", index, err)
		}
		if entry.Type == raft.LogCommand {
			if err := m.apply(&entry).err; err != nil {
				return err
			}
			m.loadedTo = index
		}
	}
	return nil
}

// LastContact returns when this node last had a leader, even before a restart, or the zero time.
func (s *localNode) LastContact() time.Time {
	if at := s.offline.contactAt.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

// Offline reports whether this node has a state to serve but cannot reach enough voters to change
// it. Unlike an election, that is not expected to end within seconds.
func (s *localNode) Offline() bool {
	if _, led := s.Leader(); led || s.Begun() != nil {
		return false
	}
	reached, voters := s.reachableVoters()
	without := min(time.Since(s.LastContact()), time.Since(time.UnixMilli(int64(s.gossip.started))))
	return without > s.cfg.Timing.Propose && (reached < quorum(voters) || without > offlineTimeouts*s.electionTimeout())
}
