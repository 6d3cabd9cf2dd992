package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// promiseTime is how long a node's promise to bootstrap a mesh with another node lasts. The other
// node relies on it for only half that time.
const promiseTime = 10 * time.Second

// A bootstrapPromise is a node's promise to bootstrap a new mesh with one particular node.
type bootstrapPromise struct {
	mu    sync.Mutex // guards the fields below
	with  state.NodeID
	until time.Time
}

// promise promises to bootstrap only with the given node for a while. It reports false if another
// promise is still valid.
func (f *bootstrapPromise) promise(to state.NodeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	if f.with != "" && f.with != to && now.Before(f.until) {
		return false
	}
	f.with, f.until = to, now.Add(promiseTime)
	return true
}

// A joiner joins or rejoins this node to the mesh, or creates a mesh.
type joiner struct {
	*leaderClient
	members      *membership
	memberCheck  *memberCheck
	bootstrap    bootstrapPromise
	secretProven bool           // used only by [joiner.joinMesh]
	rejoinState  rejoinProgress // used only by [joiner.joinMesh]
}

// begin starts Raft on a node that must first check what other meshes exist.
func (e *joiner) begin(ctx context.Context) error {
	wait := e.checkOldMesh
	if e.raft.logLocked() {
		wait = e.replaceLog
	}
	if err := wait(ctx); err != nil {
		return err
	}
	return e.startRaft()
}

// joinMesh joins the mesh, however long that takes, and then keeps this node's record in the
// replicated state up to date.
func (e *joiner) joinMesh(ctx context.Context) {
	began, noise := time.Now(), rate.Sometimes{First: 1, Interval: 10 * time.Second}
	for !e.isMeshMember() || e.raft.status == rejoining {
		changed := e.Changed()
		why, err := e.tryJoin(ctx)
		if err != nil {
			e.fail(err)
			return
		}
		if e.isMeshMember() && e.raft.status != rejoining {
			break
		}
		if why != "" && time.Since(began) > e.cfg.Timing.Join/2 { // the first attempt runs before gossip has found any node
			noise.Do(func() { e.log.Info("not in the mesh yet: " + why) })
		}
		select {
		case <-time.After(e.cfg.Timing.Join/2 + rand.N(e.cfg.Timing.Join)):
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
	if err := e.checkOwnMesh(ctx); err != nil {
		e.fail(err)
		return
	}
	e.memberCheck.awaitLeader(ctx)
	if err := e.memberCheck.checkSuperseded(ctx); err != nil {
		e.fail(err)
		return
	}
	if e.raft.status != joined && e.raft.status != rejoined {
		if err := writeJoinStatus(e.cfg.Dir, joined); err != nil {
			e.fail(err)
			return
		}
	}
	e.gossip.savePeers(e.registeredNodes()) // from here on it must be able to find its mesh after a restart
	e.gossip.updateMeta(func(m *meta) { m.joined = true })
	e.log.Info("this node is in the mesh")
	e.keepRegistered(ctx)
}

// discoveryTimeout is how long a single-node mesh checks whether its --join addresses belong to
// another mesh.
const discoveryTimeout = 3 * time.Second

// checkOwnMesh detects that a node which already created its own mesh was started with --join. There
// would then be two meshes with the same secret.
func (e *joiner) checkOwnMesh(ctx context.Context) error {
	if !e.raft.hadState || len(e.cfg.Join) == 0 || len(e.raft.roles()) != 1 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	for {
		changed := e.Changed()
		for _, p := range e.gossip.table.livePeers() {
			if p.meta.id != e.cfg.ID && p.meta.joined && p.meta.generation >= e.raft.generation.Load() && e.raft.roles()[p.meta.id] == "" {
				return errOwnMesh(p)
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// errOwnMesh explains how to join the mesh of p. A recovered or restored mesh accepts the node with
// its files, any other mesh only without them.
func errOwnMesh(p peer) error {
	const what = "this data directory has its own mesh, and %s is in another"
	if p.meta.generation > 0 {
		return fmt.Errorf(what+
			": start once with --rejoin to join that mesh, which keeps the files but not their names or the accounts, or without --join to run alone",
			p.meta.name)
	}
	return fmt.Errorf(what+
		": start with an empty data directory to join that mesh, which gets none of this node's data, or without --join to run alone", p.meta.name)
}

// tryJoin makes one attempt to join an existing mesh or, if allowed, to create one. It returns
// what it is waiting for. An error means that retrying will not help.
func (e *joiner) tryJoin(ctx context.Context) (why string, err error) {
	var inMesh, free []state.NodeID
	newest := uint64(0) // the mesh from before a recovery may still be running
	for _, p := range e.gossip.table.livePeers() {
		switch {
		case p.meta.id == e.cfg.ID:
		case p.meta.joined:
			if p.meta.generation > newest {
				newest, inMesh = p.meta.generation, nil
			}
			if p.meta.generation == newest {
				inMesh = append(inMesh, p.meta.id)
			}
		case int(p.meta.expect) == e.cfg.BootstrapExpect:
			free = append(free, p.meta.id)
		default:
			why = fmt.Sprintf("node %s expects %d nodes, this one %d; ", p.meta.name, p.meta.expect, e.cfg.BootstrapExpect)
		}
	}
	switch {
	case len(inMesh) > 0 && e.raft.status == rejoining:
		return e.rejoin(ctx)
	case len(inMesh) > 0:
		if why, err := e.adoptGeneration(newest); why != "" || err != nil {
			return why, err
		}
		// This node was a member but its own log no longer lists it, so it was probably removed.
		// Only the mesh knows, and a removed node must not ask to join.
		if e.raft.status == joined || e.raft.status == rejoined {
			if err := e.memberCheck.checkMembership(ctx); errors.Is(err, ErrRemoved) {
				return "", err
			} else if err != nil {
				return "could not confirm that this node is still a member: " + err.Error(), nil
			}
		}
		return e.requestJoin(ctx, inMesh[rand.IntN(len(inMesh))])
	case e.raft.hadState || e.raft.status != neverJoined:
		return "this node was in a mesh before and is waiting for one of its nodes; specify one with --join", nil
	case e.cfg.BootstrapExpect > 1:
		reason, err := e.bootstrapTogether(ctx, free)
		return why + reason, err
	case len(e.cfg.Join) == 0:
		return "", e.createMesh()
	}
	return fmt.Sprintf("no node answers at %s: is that its gossip address, is the port open for TCP and UDP in its firewall, and is the secret the same?",
		strings.Join(e.cfg.Join, ", ")), nil
}

// createMesh creates a mesh with this node as its only member.
func (e *joiner) createMesh() error {
	e.proveSecret()
	if err := e.raft.bootstrap(e.ctx); err != nil {
		return fmt.Errorf("create a mesh: %w", err)
	}
	if e.cfg.Timing.Network == Local { // a command may be waiting for its temporary node
		e.raft.electNow()
	}
	e.log.Info("made a new mesh", "mesh", e.cfg.Secrets.MeshID())
	return nil
}

// bootstrapTogether bootstraps a mesh from several nodes that were started together. The node with
// the smallest ID asks the others to promise not to create any other mesh. If all agree it creates
// the mesh, and they join it in the normal way.
func (e *joiner) bootstrapTogether(ctx context.Context, free []state.NodeID) (why string, err error) {
	want := e.cfg.BootstrapExpect
	if len(free)+1 < want {
		return fmt.Sprintf("%d of %d nodes are here", len(free)+1, want), nil
	}
	slices.Sort(free)
	if free[0] < e.cfg.ID {
		return "another node is creating the mesh", nil
	}
	if !e.bootstrap.promise(e.cfg.ID) {
		return "another node is creating the mesh", nil
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, promiseTime/2)
	defer cancel()
	errs := make([]error, want-1)
	var wg sync.WaitGroup
	for i, id := range free[:want-1] {
		wg.Go(func() { _, errs[i] = e.call(ctx, id, pathPromise, nil) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return "the others do not agree yet: " + err.Error(), nil
	}
	if time.Since(began) > promiseTime/2 {
		return "the others took too long to agree", nil
	}
	if e.seesMesh() {
		return "found a mesh to join", nil
	}
	return "", e.createMesh()
}

// servePromise answers a node that wants to bootstrap a mesh.
func (e *joiner) servePromise(_ context.Context, from state.NodeID, _ []byte) (state.Result, error) {
	m, err := readJoinStatus(e.cfg.Dir)
	switch {
	case err != nil:
		return state.Result{}, err
	case m != neverJoined || e.raft.hadState || e.isMeshMember():
		return state.Result{}, state.Errorf(state.Conflict, "node %s belongs to a mesh", e.cfg.Name)
	case e.seesMesh():
		return state.Result{}, state.Errorf(state.Conflict, "node %s has found a mesh to join", e.cfg.Name)
	case !e.bootstrap.promise(from):
		return state.Result{}, state.Errorf(state.Busy, "node %s is waiting for another node", e.cfg.Name)
	}
	return state.Result{}, nil
}

// seesMesh reports whether any live node is already in a mesh.
func (e *joiner) seesMesh() bool {
	return slices.ContainsFunc(e.gossip.table.livePeers(), func(p peer) bool { return p.meta.joined })
}

// requestJoin asks a member to admit this node. After the first attempt this node never creates its
// own mesh, because it may have been added without knowing.
func (e *joiner) requestJoin(ctx context.Context, through state.NodeID) (why string, err error) {
	e.gossip.savePeers(nil)
	if e.raft.status == neverJoined {
		if err := writeJoinStatus(e.cfg.Dir, joining); err != nil {
			return "", err
		}
		e.raft.status = joining
	}
	e.proveSecret()
	body, err := json.Marshal(e.request(e.record()))
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, 3*tryTimeout)
	defer cancel()
	_, err = e.call(ctx, through, pathJoin, body)
	if refusal, ok := errors.AsType[*state.Error](err); ok && refusal.Field == dialBackField {
		if before := e.joinRefusal.Swap(&refusal.Msg); before == nil || *before != refusal.Msg {
			e.log.Warn("this node cannot join: " + refusal.Msg)
		}
		return "", nil
	} else if err == nil {
		e.joinRefusal.Store(nil)
	}
	if isNameTaken(err) && e.cfg.Rename != nil && e.raft.status == joining {
		if next := e.rename(); e.cfg.HostName || !errors.Is(next, ErrRestart) {
			return "", next
		}
	}
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrInvalid) || errors.Is(err, state.ErrDenied) {
		return "", fmt.Errorf("the mesh refuses this node: %w", err)
	}
	if err != nil {
		return "asked to join: " + err.Error(), nil
	}
	return "accepted, waiting for the log", nil
}

// proveSecret reports, once, that this node has found or created its mesh with its secret.
func (e *joiner) proveSecret() {
	if e.secretProven || e.cfg.SecretProven == nil {
		return
	}
	e.secretProven = true
	if err := e.cfg.SecretProven(); err != nil {
		e.log.Warn("could not update the secret in the data directory", "err", err)
	}
}

// serveJoin forwards a join request to the leader.
func (e *joiner) serveJoin(ctx context.Context, from state.NodeID, body []byte) (state.Result, error) {
	var n state.RegisterNode
	if err := json.Unmarshal(body, &n); err != nil || n.ID != from {
		return state.Result{}, state.Errorf(state.Invalid, "the record does not belong to the requesting node")
	}
	if !e.isMeshMember() {
		return state.Result{}, errNoLeader
	}
	if err := e.memberCheck.checkAcceptsJoins(ctx); err != nil {
		return state.Result{}, err
	}
	if err := e.dialBack(ctx, n); err != nil {
		return state.Result{}, err
	}
	return e.atLeader(ctx, pathAdmit, body, e.members.admit)
}

// record returns this node's record as it should be in the replicated state.
func (e *joiner) record() state.RegisterNode {
	self := e.gossip.selfPeer()
	_, member := e.cfg.State.View().Node(e.cfg.ID)
	dir, offset := "", 0
	if e.cfg.State.View().Level() >= state.DurableLevel {
		dir = e.dataDir()
		_, offset = time.Now().Zone()
	}
	url := ""
	if e.cfg.State.View().Level() >= state.PreserveLevel {
		url = e.cfg.URL
	}
	return state.RegisterNode{
		Dir: dir, URL: url, ID: e.cfg.ID, Name: e.cfg.Name, Zone: e.cfg.Zone, Version: e.cfg.Version, Level: state.Level,
		HTTP: self.httpAddr(), Peer: self.peerAddr(), Gossip: self.gossip, Key: e.cfg.Link.PublicKey(), At: time.Now().UTC(), Capacity: e.cfg.Capacity,
		HTTPS: e.cfg.HTTPS && e.cfg.State.View().Level() >= state.HTTPSLevel, UTCOffset: offset, ConvertOnly: e.cfg.ConvertOnly && !member,
	}
}

// keepRegistered proposes this node's record whenever the committed one differs. A node may restart
// with new addresses, a new name or a new version.
func (e *joiner) keepRegistered(ctx context.Context) {
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Second}
	for {
		changed := e.Changed()
		want := e.record()
		if _, led := e.Leader(); led {
			e.proveSecret()
		}
		// The node that created the mesh has no record yet. A node with a record may be removed
		// while this proposal is in flight, and a removed node sees the new configuration first.
		// Neither of those may register itself again.
		if e.raft.claim.yields() && len(e.raft.roles()) > 1 {
			if err := e.raft.dropClaim(e.cfg.Dir); err != nil {
				e.log.Warn("could not clear the recovery claim: this node may stop if it meets the original mesh", "err", err)
			}
		}
		have, known := e.cfg.State.View().Node(e.cfg.ID)
		want.Known = known
		if (known || e.isMeshMember()) && want.Changes(have) && e.Ready() == nil {
			if known && have.Peer != want.Peer { // a copy of this node's data directory may be running there
				e.gossip.table.addDuplicate(have.Peer)
			}
			err := e.reregister(ctx, have, want)
			if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrInvalid) {
				e.fail(fmt.Errorf("the mesh refuses this node: %w", err))
				return
			}
			if err != nil && ctx.Err() == nil {
				noise.Do(func() { e.log.Info("could not register this node yet", "err", err) })
				retry.Sleep(ctx, e.cfg.Timing.Join) // a refusal takes log entries, and the attempt itself may have closed changed
			}
		}
		pause := 10 * e.cfg.Timing.Raft
		if have.URL != e.cfg.URL { // it waits for the format level, and clients get a wrong address until then
			pause = e.cfg.Timing.Raft / 4
		}
		select {
		case <-changed:
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

// reregister proposes this node's record. If another node has the name, the leader checks whether
// that node is dead.
func (e *joiner) reregister(ctx context.Context, have state.Node, want state.RegisterNode) error {
	if err := e.undrainIfReplaced(ctx, have); err != nil {
		return err
	}
	_, err := e.Propose(ctx, want)
	if !errors.Is(err, state.ErrConflict) {
		return err
	}
	body, err := json.Marshal(e.request(want))
	if err != nil {
		return err
	}
	ctx, cancel := e.withDefaultTimeout(ctx)
	defer cancel()
	_, err = e.atLeader(ctx, pathAdmit, body, e.members.admit)
	return err
}
