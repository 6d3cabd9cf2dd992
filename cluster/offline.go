package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"malla/blobs/files"
)

// Raft applies the log only when a leader says how much of it is committed. So that a node can
// serve after a restart without the others in offline mode, it keeps that knowledge in the file "contact".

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
	excluded  atomic.Bool               // since its last leader, it has met a node with another secret

	saving sync.Mutex // guards the field below, and is held while the file is written
	saved  contact
}

// trackContact keeps the file "contact" up to date until ctx ends. If the node finds no leader after
// its start, it loads the state that the file describes.
func (s *localNode) trackContact(ctx context.Context) {
	started := time.Now()
	var last contact
	if text, err := os.ReadFile(s.contactPath()); err != nil || json.Unmarshal(text, &last) != nil {
		last = contact{} // the node waits for a leader
	}
	load := last.Index > 0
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
			load = false
			s.offline.contactAt.Store(new(time.Now()))
			s.offline.excluded.Store(false)
		case !led && s.cfg.Link.SecretMismatch():
			if load = false; !s.offline.excluded.Swap(true) {
				s.dropContact()
			}
		case load && !led && time.Since(started) >= 4*s.cfg.Timing.Raft && ctx.Err() == nil:
			load = false
			s.startOffline(last)
		}
		if ready && ctx.Err() == nil {
			s.saveContact(refreshContact)
		} else {
			s.saveContact(0)
		}
		if ctx.Err() != nil {
			return
		}
	}
}

func (s *localNode) contactPath() string { return filepath.Join(s.cfg.Dir, contactFile) }

// Remember returns once this node would not serve an older state than the current one after a
// restart without the others. Concurrent calls share one write.
func (s *localNode) Remember() { s.saveContact(refreshContact) }

// saveContact writes the file if the state is newer, or the last contact is more than slack later.
func (s *localNode) saveContact(slack time.Duration) {
	needed := s.cfg.State.Index()
	s.offline.saving.Lock()
	defer s.offline.saving.Unlock()
	now, saved := contact{Index: s.cfg.State.Index(), At: s.LastContact()}, s.offline.saved
	if s.lead.caughtUp() == nil || s.offline.excluded.Load() || needed <= saved.Index && now.At.Sub(saved.At) <= slack {
		return
	}
	if now.At.IsZero() {
		now.At = time.Now() // it has only just caught up
	}
	var entry raft.Log
	s.raft.log.GetLog(now.Index, &entry) // the term stays 0 if only a snapshot has the entry
	now.Term = entry.Term
	text, _ := json.Marshal(now)
	if err := files.Replace(s.contactPath(), text); err != nil {
		s.log.Debug("could not record the contact with the mesh", "err", err)
		os.Remove(s.contactPath()) // without the file, it waits for a leader
		return
	}
	s.offline.saved = now
}

// dropContact makes this node wait for a leader after its next start.
func (s *localNode) dropContact() {
	s.offline.saving.Lock()
	defer s.offline.saving.Unlock()
	s.offline.saved = contact{}
	os.Remove(s.contactPath()) // if that fails, the node learns of the new secret again
}

// Excluded returns an error if this node has learned that the mesh replaced its secret.
func (s *localNode) Excluded() error {
	if s.offline.excluded.Load() {
		return errSecretRotated
	}
	return nil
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
	if !s.cfg.State.View().OfflineMode() {
		return
	}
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
