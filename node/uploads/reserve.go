package uploads

import (
	"context"
	"errors"
	"io"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
)

// Reserve counts size bytes towards the owner's limits before they arrive, and returns the index of
// that entry in the log, or 0. A small file of a user without limits needs no entry. Neither does an
// upload while the mesh has no leader: the limits are checked again when it is imported.
//
// Unless the upload is resumable, its reservation ends soon after ctx.
func (m *Manager) Reserve(ctx context.Context, owner state.UserID, id string, size int64) (uint64, error) {
	view := m.cfg.State.View()
	if view.Level() < state.SettingsLevel || m.cfg.Ready() != nil {
		return 0, nil
	}
	if _, known := view.Upload(id); !m.Limited(owner) && !known && size < blobs.ChunkSize {
		return 0, nil
	}
	begin := state.BeginUpload{ID: id, Owner: owner, Size: max(0, size), At: m.cfg.Now().UTC()}
	if view.Level() >= state.DurableLevel {
		begin.Node = m.self
	}
	m.requests.add(ctx, id)
	done, err := m.propose(ctx, begin)
	if errors.Is(err, state.ErrFull) && m.makeRoom(ctx, view, owner) {
		done, err = m.propose(ctx, begin)
	}
	if errors.Is(err, state.ErrNoLeader) {
		return 0, nil
	}
	return done.Index, err
}

// Limited reports whether a reservation for this owner can be refused.
func (m *Manager) Limited(owner state.UserID) bool {
	limits := m.cfg.State.View().LimitsOf(owner)
	_, room := limits.Bytes.Max()
	_, many := limits.Uploads.Max()
	return room || many
}

// Reserved returns those of the uploads that have a reservation, without duplicates, and their
// total size.
func (m *Manager) Reserved(ids ...string) (found []string, bytes int64) {
	view := m.cfg.State.View()
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if u, there := view.Upload(id); there && !u.Released {
			found, bytes = append(found, id), bytes+u.Size
		}
	}
	return found, bytes
}

// Release ends the reservations of uploads. If that cannot be committed now, [Manager.Maintain]
// ends them later.
func (m *Manager) Release(ctx context.Context, ids ...string) {
	if ids, _ = m.Reserved(ids...); len(ids) == 0 {
		return
	}
	if _, err := m.propose(ctx, state.EndUploads{IDs: ids}); err != nil {
		m.cfg.Logger.Info("cannot release the storage reserved for an upload; it will expire later", "uploads", ids, "err", err)
	}
}

// A Growing is the body of an upload of unknown length.
type Growing struct {
	Body     io.Reader
	Owner    state.UserID
	ID       func() string     // of the upload; not called before the first byte
	Offset   int64             // bytes of the upload so far
	Reserved int64             // bytes that may arrive without another check
	Refuse   func(error) error // converts a refusal to the error that Read returns
}

// Grow returns a reader of g.Body that reserves storage for bytes before it returns them.
func (m *Manager) Grow(ctx context.Context, g Growing) io.Reader {
	return &growing{Growing: g, m: m, ctx: ctx}
}

type growing struct {
	Growing
	m   *Manager
	ctx context.Context
	err error
}

// growStep is how many bytes are reserved ahead, if the owner has that many left.
const growStep = blobs.ChunkSize

func (g *growing) Read(p []byte) (int, error) {
	if g.err != nil {
		return 0, g.err
	}
	n, err := g.Body.Read(p)
	if g.Offset += int64(n); g.Offset > g.Reserved {
		if refused := g.grow(); refused != nil {
			g.err = g.Refuse(refused)
			return 0, g.err
		}
	}
	return n, err
}

func (g *growing) grow() error {
	if err := g.m.cfg.Fits(g.Offset - g.Reserved); err != nil {
		return err
	}
	view := g.m.cfg.State.View()
	most, limited := view.LimitsOf(g.Owner).Bytes.Max()
	if !limited {
		g.Reserved = g.Offset + growStep
		return nil
	}
	now, _ := view.Upload(g.ID())
	left := most - view.UsedBy(g.Owner, g.m.cfg.Now()).Bytes + now.Size
	g.Reserved = max(g.Offset, min(g.Offset+growStep, left))
	_, err := g.m.Reserve(g.ctx, g.Owner, g.ID(), g.Reserved)
	if errors.Is(err, state.ErrFull) && g.Reserved > g.Offset { // another upload was faster
		g.Reserved = g.Offset
		_, err = g.m.Reserve(g.ctx, g.Owner, g.ID(), g.Reserved)
	}
	return err
}
