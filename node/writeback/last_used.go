package writeback

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
)

// uses holds uncommitted uses of sessions and tokens. No request waits for the commit, so that
// users can sign in while the mesh has no leader.
type uses struct {
	mu       sync.Mutex // guards the fields below
	sessions map[state.SessionID]state.Session
	tokens   map[state.TokenID]time.Time
}

const (
	useInterval = 6 * time.Hour // minimum time between two recorded uses
	maxUses     = 1_000         // maximum number of pending sessions
)

// UseToken queues the use of a token, unless a recent use is already recorded.
func (n *Buffer) UseToken(id state.TokenID) {
	now := n.cfg.Now().UTC()
	if x, ok := n.cfg.State.View().Token(id); !ok || now.Sub(x.UsedAt) <= useInterval {
		return
	}
	u := &n.uses
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.tokens == nil {
		u.tokens = map[state.TokenID]time.Time{}
	}
	u.tokens[id] = now
}

// UseSession queues the use of a session, unless a recent use is already recorded. It calls session
// only if needed.
func (n *Buffer) UseSession(id state.SessionID, session func() state.Session) {
	if known, ok := n.cfg.State.View().Session(id); ok && n.cfg.Now().Sub(known.SeenAt) <= useInterval {
		return
	}
	u := &n.uses
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.sessions == nil {
		u.sessions = map[state.SessionID]state.Session{}
	}
	if _, noted := u.sessions[id]; !noted && len(u.sessions) < maxUses {
		u.sessions[id] = session()
	}
}

// flushUses commits the pending uses. If that fails they are dropped, and queued again on the next
// use.
func (n *Buffer) flushUses(ctx context.Context) {
	u := &n.uses
	u.mu.Lock()
	news := state.NoteUses{
		Tokens:   u.tokens,
		Sessions: slices.SortedFunc(maps.Values(u.sessions), func(x, y state.Session) int { return x.SeenAt.Compare(y.SeenAt) }),
	}
	u.sessions, u.tokens = nil, nil
	u.mu.Unlock()
	if len(news.Sessions)+len(news.Tokens) == 0 || n.cfg.State.View().Level() < state.SessionLevel {
		return
	}
	if err := n.propose(ctx, news); err != nil {
		n.cfg.Logger.Debug("cannot save when sessions were last used", "err", err)
	}
}
