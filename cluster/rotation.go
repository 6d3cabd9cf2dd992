package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// A rotation performs this node's part in rotating the mesh secret. It follows the phases of
// [state.Rotation]: every node fetches the new secret and confirms that; every node switches to it
// but still accepts the old one; the old one is dropped.
type rotation struct {
	*leaderClient
	mu      slowLock             // serializes changes to the secrets
	renewed uint64               // epoch in which the connections were renewed
	lost    map[string]time.Time // fingerprint whose token key no node had -> when all were last asked
}

// RotateSecret generates a new mesh secret and starts the rotation. The nodes complete it in the
// background; [state.View.Rotation] reports the progress. The rotation does not wait for the nodes
// in without. User tokens signed with the old secret stay valid for keepSessions. If a rotation is
// already in progress, the call only adds to the nodes that are not waited for. If a required node
// is offline, the error has kind Conflict and names it.
func (r *rotation) RotateSecret(ctx context.Context, without []state.NodeID, keepSessions time.Duration) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.Ready(); err != nil {
		return err
	}
	if _, err := r.ReadIndex(ctx); err != nil { // an earlier attempt may have started it
		return err
	}
	view := r.cfg.State.View()
	agreed := view.Rotation()
	if agreed.Phase != state.SecretStable {
		if len(without) > 0 {
			if _, err := r.Propose(ctx, state.ExcuseFromRotation{Epoch: agreed.Epoch, Nodes: without}); err != nil {
				return err
			}
		}
		if agreed.Phase == state.SecretSwitching || r.nextSecretAvailable(agreed) {
			return nil
		}
	} else if err := r.syncSecrets(ctx, agreed); err != nil {
		return err
	}
	var silent []string
	for _, n := range view.Nodes() {
		if !slices.Contains(without, n.ID) && !r.isAlive(n.ID) && !n.ConvertOnly {
			silent = append(silent, n.Name)
		}
	}
	if len(silent) > 0 {
		return state.Errorf(state.Conflict,
			"these nodes are offline and cannot receive the new secret: %s. Start or remove them, or continue with --without and give them the new secret by hand when they return",
			strings.Join(silent, ", "))
	}
	return r.begin(ctx, without, keepSessions)
}

// begin generates the next secret, saves it to disk, and then proposes the rotation.
func (r *rotation) begin(ctx context.Context, without []state.NodeID, keepSessions time.Duration) error {
	current := r.cfg.Secrets.Current()
	next := current.Successor()
	if err := r.change(func() error { return r.cfg.Secrets.Prepare(next) }); err != nil {
		return err
	}
	_, err := r.Propose(ctx, state.BeginRotation{
		Current: current.Fingerprint(), Next: next.Fingerprint(), By: r.cfg.ID, Without: without,
		KeepSessions: keepSessions, At: time.Now().UTC(),
	})
	return err
}

// nextSecretAvailable reports whether a live node has the next secret. For this node it checks the
// keyring instead of the state.
func (r *rotation) nextSecretAvailable(agreed state.Rotation) bool {
	return slices.ContainsFunc(agreed.Holders(), func(id state.NodeID) bool {
		if id == r.cfg.ID {
			_, ok := r.cfg.Secrets.Find(agreed.Next)
			return ok
		}
		return r.isAlive(id)
	})
}

// run performs this node's steps of every rotation until ctx ends.
func (r *rotation) run(ctx context.Context) {
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Second}
	for {
		if r.Ready() == nil { // otherwise log replay would show rotations that ended long ago
			r.mu.Lock()
			err := r.step(ctx)
			r.mu.Unlock()
			if err != nil && ctx.Err() == nil {
				noise.Do(func() { r.log.Warn("replacing the mesh's secret", "err", err) })
			}
		}
		if !retry.Sleep(ctx, r.cfg.Timing.Join) {
			return
		}
	}
}

// step performs the next step. Every step is idempotent, because the node may stop between making a
// change and reporting it.
func (r *rotation) step(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	view, secrets := r.cfg.State.View(), r.cfg.Secrets
	agreed := view.Rotation()
	if agreed.Phase == state.SecretStable {
		return r.syncSecrets(ctx, agreed)
	}
	if old, ok := secrets.Previous(); ok && old.Fingerprint() != agreed.Current {
		if err := r.drop(agreed); err != nil { // left over from the previous rotation, whose end this node missed
			return err
		}
	}
	if _, ok := secrets.Find(agreed.Next); !ok {
		if agreed.Phase == state.SecretPreparing && agreed.By == r.cfg.ID && !r.nextSecretAvailable(agreed) {
			return r.restart(ctx, agreed)
		}
		if err := r.fetchSecret(ctx, agreed); err != nil {
			return err
		}
	}
	if !slices.Contains(agreed.Prepared, r.cfg.ID) {
		return r.advance(ctx, agreed, state.SecretPreparing)
	}
	if agreed.Phase == state.SecretSwitching {
		if secrets.Current().Fingerprint() != agreed.Next {
			if err := r.change(func() error { return secrets.Switch(agreed.Next) }); err != nil {
				return err
			}
			r.log.Info("this node uses the mesh's new secret")
		}
		if !slices.Contains(agreed.Switched, r.cfg.ID) {
			return r.advance(ctx, agreed, state.SecretSwitching)
		}
		if r.renewed != agreed.Epoch && len(view.Awaited(agreed, agreed.Switched)) == 0 {
			// Renew early, so that no connection is cut in mid-request when the old secret is
			// dropped.
			r.cfg.Link.ResetConnections()
			r.renewed = agreed.Epoch
		}
	}
	return nil
}

// restart restarts a rotation whose secret this node generated but no longer has. That happens if
// the proposal was committed only after this node had discarded the secret. All other nodes are
// waiting to fetch it from this one.
func (r *rotation) restart(ctx context.Context, agreed state.Rotation) error {
	if news, err := r.outdated(ctx, agreed); news || err != nil {
		return err
	}
	r.log.Warn("this node no longer has the new secret that it generated, and is generating another")
	return r.begin(ctx, agreed.Without, agreed.KeepSessions)
}

// outdated reports whether the rotation has advanced since seen was read.
func (r *rotation) outdated(ctx context.Context, seen state.Rotation) (bool, error) {
	if _, err := r.ReadIndex(ctx); err != nil {
		return false, err
	}
	now := r.cfg.State.View().Rotation()
	return now.Epoch != seen.Epoch || now.Phase != seen.Phase, nil
}

func (r *rotation) advance(ctx context.Context, agreed state.Rotation, phase state.SecretPhase) error {
	_, err := r.Propose(ctx, state.AdvanceRotation{Epoch: agreed.Epoch, Node: r.cfg.ID, Phase: phase})
	return err
}

// drive runs on the leader and advances the rotation to the next phase once all required nodes are
// ready.
func (r *rotation) drive(ctx context.Context) {
	var epoch uint64    // in which all nodes have switched
	var since time.Time // when this node first saw that
	for {
		view := r.cfg.State.View()
		agreed := view.Rotation()
		var next state.Command
		var absent []state.NodeID
		if agreed.Phase != state.SecretStable {
			absent = slices.DeleteFunc(r.absentConverters(view), func(id state.NodeID) bool { return slices.Contains(agreed.Without, id) })
		}
		switch {
		case len(absent) > 0:
			next = state.ExcuseFromRotation{Epoch: agreed.Epoch, Nodes: absent}
		case agreed.Phase == state.SecretPreparing && len(view.Awaited(agreed, agreed.Prepared)) == 0:
			next = state.SwitchSecret{Epoch: agreed.Epoch, At: time.Now().UTC()}
		case agreed.Phase == state.SecretSwitching && len(view.Awaited(agreed, agreed.Switched)) == 0:
			if epoch != agreed.Epoch {
				epoch, since = agreed.Epoch, time.Now()
			}
			if time.Since(since) >= r.cfg.Timing.Overlap {
				next = state.DropSecret{Epoch: agreed.Epoch, At: time.Now().UTC()}
			}
		}
		if next != nil {
			if _, err := r.Propose(ctx, next); err != nil && ctx.Err() == nil {
				r.log.Info("secret rotation cannot continue yet", "phase", agreed.Phase, "err", err)
			}
		}
		if !retry.Sleep(ctx, r.cfg.Timing.Join) {
			return
		}
	}
}

// syncSecrets updates the keyring when no rotation is in progress. One may have completed or failed
// while this node was down.
func (r *rotation) syncSecrets(ctx context.Context, agreed state.Rotation) error {
	secrets := r.cfg.Secrets
	if next, ok := secrets.Next(); ok {
		change := secrets.DiscardNext
		if next.Fingerprint() == agreed.Current {
			change = func() error { return secrets.Switch(agreed.Current) }
		} else if news, err := r.outdated(ctx, agreed); news || err != nil {
			return err // other nodes may be waiting to fetch it from this one
		}
		if err := r.change(change); err != nil {
			return err
		}
	}
	if err := r.drop(agreed); err != nil {
		return err
	}
	return r.fetchTokenKeys(ctx, agreed)
}

// drop discards the previous secret.
func (r *rotation) drop(agreed state.Rotation) error {
	keep := map[string]time.Time{}
	for _, s := range agreed.Sessions {
		if time.Now().Before(s.Until) {
			keep[s.Secret] = s.Until
		}
	}
	if _, ok := r.cfg.Secrets.Previous(); !ok {
		return r.cfg.Secrets.DiscardPrevious(keep) // removes expired token keys
	}
	err := r.change(func() error { return r.cfg.Secrets.DiscardPrevious(keep) })
	if err == nil {
		r.log.Info("the mesh's old secret is no longer valid")
	}
	return err
}

// change updates the keyring on disk, and then the link and gossip keys derived from it.
func (r *rotation) change(how func() error) error {
	if err := how(); err != nil {
		return err
	}
	secrets := r.cfg.Secrets
	return errors.Join(
		r.cfg.Link.Trust(secrets.Current(), secrets.Accepted()[1:]...),
		setGossipKeys(r.gossip.keys, secrets),
	)
}
