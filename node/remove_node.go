package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs/retry"
	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
)

const sparesPath = "/spares"

// sparesTimeout is the timeout for asking a node whether it still needs another node.
const sparesTimeout = 3 * time.Second

// serveSpares responds with whether this node has all the chunks that it should hold if the node in
// the query were removed.
func (n *Node) serveSpares(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.replica.CanSpare(r.URL.Query().Get("node")))
}

// spares asks the node at whether it has all the chunks that it should hold if the node without
// were removed.
func (p *peers) spares(ctx context.Context, at, without string) (spared bool, err error) {
	err = p.link.GetJSON(ctx, at, sparesPath+"?node="+url.QueryEscape(without), 64, &spared)
	return spared, err
}

// CanForget implements [httpapi.Mesh]. A running node must be drained. For a node that is down, the
// others must have everything that it stored. In both cases they must also have copies of the files
// in its served folders, unless the node was replaced: its successor may have those folders. The
// same rules apply to a node that has not returned since the mesh was recovered.
func (n *Node) CanForget(ctx context.Context, id string) error {
	if n.helper != nil {
		return errOnlyConverts
	}
	if err := n.catchUp(ctx); err != nil {
		return err // there may be nodes that this one does not know yet
	}
	nodes := n.Nodes()
	var target httpapi.NodeStatus
	for _, s := range nodes {
		if s.ID == id {
			target = s
		}
	}
	if target.ConvertOnly {
		return nil
	}
	if target.ID == "" {
		r, _ := n.state.View().Recovery()
		absent, _ := r.Missing(id)
		target = httpapi.NodeStatus{ID: id, Name: absent.Name}
	}
	if !cluster.Replaced(state.Node{ID: state.NodeID(id), Name: target.Name}) {
		if err := n.checkFolders(ctx, state.NodeID(id), httpapi.Uncopied.Refusal); err != nil {
			return err
		}
	}
	if isAlive(target) {
		if err := checkWaiting(target); err != nil {
			return err
		}
		if target.Draining != httpapi.IsEmpty {
			return state.Errorf(state.Conflict, "%s is running and stores files: empty it first (malla nodes leave %s empties and removes it)",
				target.Name, target.Name)
		}
		return nil
	}
	there, away := storageNodes(nodes, id)
	return cmp.Or(n.checkRemoval(ctx, target, there, away).refusal(target.Name), checkUnseenUploads(n.state.View(), target))
}

// storageNodes returns the other nodes that should store files, split into those that can be asked and
// those that are down or have a broken disk. Draining and convert-only nodes are left out.
func storageNodes(nodes []httpapi.NodeStatus, but string) (there, away []httpapi.NodeStatus) {
	for _, s := range nodes {
		switch {
		case s.ID == but || s.Draining != "" || s.ConvertOnly:
		case isAlive(s) && s.Disk != diskBroken:
			there = append(there, s)
		default:
			away = append(away, s)
		}
	}
	return there, away
}

// An removalBlockers lists, by node name, what prevents removing a node that is down.
type removalBlockers struct {
	asked       int      // number of nodes that were asked
	lack        []string // asked nodes that need the node that is down, or did not answer
	unavailable []string // other nodes that are unavailable
	needed      []string // unavailable nodes whose share some node relies on
}

// refusal returns an error that explains why the node that is down must not be removed and what to
// do, or nil. Another unavailable node stops being an obstacle once the others have copied its
// share too: then they have everything without both.
func (a removalBlockers) refusal(gone string) error {
	const force = "force the removal and lose the data that only %s has"
	switch away := strings.Join(a.unavailable, ", "); {
	case a.asked == 0 && away == "":
		return state.Errorf(state.Conflict,
			"no other node stores files, so there is no copy of the data of %s: add a node, stop emptying one, or "+force, gone, gone)
	case a.asked == 0:
		return state.Errorf(state.Conflict, "the nodes that could have copies of the data of %s are offline: start %s, or "+force, gone, away, gone)
	case len(a.lack) > 0 && away != "":
		return state.Errorf(state.Conflict,
			"the data of %s is not yet copied to %s, or cannot be copied while %s is offline, which may have it: start that node and wait until nothing is left to copy, or "+force,
			gone, strings.Join(a.lack, ", "), away, gone)
	case len(a.lack) > 0:
		return state.Errorf(state.Conflict, "the data of %s is not yet copied to %s, or cannot be copied: wait until nothing is left to copy, or "+force,
			gone, strings.Join(a.lack, ", "), gone)
	case len(a.needed) > 0:
		needed := strings.Join(a.needed, ", ")
		return state.Errorf(state.Conflict,
			"%s is offline and may lack data of %s: start it, wait until the other nodes have rebuilt its copies too (this starts after a minute offline), or "+
				force, needed, gone, gone)
	}
	return nil
}

// checkRemoval asks each available node whether it would have all its chunks without gone, and likewise
// without each node in away. If so, the first node in each chunk's placement order has the chunk,
// because no node relies on one that cannot answer for itself.
func (n *Node) checkRemoval(ctx context.Context, gone httpapi.NodeStatus, there, away []httpapi.NodeStatus) removalBlockers {
	ctx, cancel := context.WithTimeout(ctx, sparesTimeout)
	defer cancel()
	a := removalBlockers{asked: len(there)}
	var mu sync.Mutex // guards a and needed
	needed := map[string]bool{}
	var wg sync.WaitGroup
	for _, s := range there {
		wg.Go(func() {
			spared := n.canSpare(ctx, s, gone)
			var counted []string
			for _, other := range away {
				if spared && !n.canSpare(ctx, s, other) {
					counted = append(counted, other.Name)
				}
			}
			mu.Lock()
			defer mu.Unlock()
			if !spared {
				a.lack = append(a.lack, s.Name)
			}
			for _, name := range counted {
				needed[name] = true
			}
		})
	}
	wg.Wait()
	slices.Sort(a.lack)
	for _, s := range away {
		a.unavailable = append(a.unavailable, s.Name)
	}
	a.needed = slices.Sorted(maps.Keys(needed))
	return a
}

// canSpare reports whether asked confirms that it has all its chunks without other.
func (n *Node) canSpare(ctx context.Context, asked, other httpapi.NodeStatus) bool {
	if asked.Self {
		return n.replica.CanSpare(other.ID)
	}
	spared, err := n.peers.spares(ctx, asked.ID, other.ID)
	if err != nil {
		n.log.Debug("cannot ask a node whether it still needs another", "asked", asked.Name, "other", other.Name, "err", err)
	}
	return spared && err == nil
}

// removeReplaced removes replaced nodes from the mesh once the others have copied their data. It
// runs only on the leader.
func (n *Node) removeReplaced(ctx context.Context) {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	noise := rate.Sometimes{First: 1, Interval: 10 * time.Minute}
	for {
		view := n.state.View()
		some := n.returnFolders(ctx, view) != nil
		for _, rec := range view.Nodes() {
			if !cluster.Replaced(rec) {
				continue
			}
			some = true
			err := n.handOverFolders(ctx, view, rec)
			if err == nil {
				err = n.CanForget(ctx, string(rec.ID))
			}
			if err == nil {
				err = n.cluster.Remove(ctx, rec.ID)
			}
			if err != nil {
				if ctx.Err() == nil {
					noise.Do(func() { n.log.Info("cannot remove a replaced node yet", "name", rec.Name, "err", err) })
				}
				continue
			}
			n.log.Info("removed a replaced node: the other nodes have copies of its data", "name", rec.Name, "id", rec.ID)
		}
		var again <-chan time.Time // poll: there is no notification when copying is done
		if some {
			again = ticker.C
		}
		select {
		case <-again:
		case <-view.Changed():
		case <-ctx.Done():
			return
		}
	}
}

// handOverFolders moves the served folders of a replaced node to its successor. Either they are on another
// disk than the node's data and still exist, or the successor reports them as disconnected.
func (n *Node) handOverFolders(ctx context.Context, view *state.View, from state.Node) error {
	to, ok := cluster.Successor(view, from)
	if !ok || view.Level() < state.ArrivalLevel {
		return nil
	}
	return n.moveFolders(ctx, view, from.ID, to.ID)
}

// returnFolders gives the served folders of a node from before a restore to the node that has its name now.
func (n *Node) returnFolders(ctx context.Context, view *state.View) (err error) {
	recovery, _ := view.Recovery()
	for _, absent := range recovery.Away {
		if _, back := view.Node(absent.ID); back {
			continue
		}
		for _, to := range view.StorageNodes() {
			if to.Name == absent.Name {
				err = errors.Join(err, n.moveFolders(ctx, view, absent.ID, to.ID))
			}
		}
	}
	return err
}

func (n *Node) moveFolders(ctx context.Context, view *state.View, from, to state.NodeID) error {
	for s := range view.SourcesOf(from) {
		if view.CheckNoOverlap(to, s.Dir) != nil { // already added there; the change would always be rejected
			continue
		}
		if _, err := n.cluster.Propose(ctx, state.ChangeSource{ID: s.ID, Node: to}); err != nil && !errors.Is(err, state.ErrConflict) {
			return err
		}
	}
	return nil
}

// Forget implements [httpapi.Mesh].
func (n *Node) Forget(ctx context.Context, id string) error {
	if n.helper != nil {
		return errOnlyConverts
	}
	if _, is := n.state.View().Helper(state.NodeID(id)); is {
		_, err := n.cluster.Propose(ctx, state.RemoveHelper{ID: state.NodeID(id), At: n.cluster.Now().UTC()})
		return err
	}
	return n.cluster.Remove(ctx, state.NodeID(id))
}

// Strength implements [httpapi.Mesh].
func (n *Node) Strength() httpapi.Strength {
	if n.helper != nil {
		return httpapi.Strength{Text: errOnlyConverts.Msg}
	}
	s := n.cluster.Strength()
	if n.invited != nil {
		return httpapi.Strength{Nodes: s.Nodes, Voters: s.Voters, Alive: s.Alive, Text: "this node runs for one command"}
	}
	// Pings notice a failure seconds before gossip does, and the findings already report it.
	responding := s.Voters
	for _, other := range n.members() {
		if role := cluster.Role(other.Role); (role == cluster.Leader || role == cluster.Voter) && other.State != string(cluster.Alive) {
			responding--
		}
	}
	if silent := s.Alive - responding; silent > 0 {
		s.Alive, s.Survives = responding, s.Survives-silent
	}
	return httpapi.Strength{Nodes: s.Nodes, Voters: s.Voters, Alive: s.Alive, Survives: s.Survives, Text: s.String()}
}

// Leave drains this node and removes it from the mesh permanently, however long that takes. Call
// [Node.Close] afterwards.
//
// After an error, including that of ctx, the node is still a member, and draining continues if it
// has started. An error of kind Conflict or Full means that the other nodes cannot take its data,
// or that one of its served folders has files that are not being copied.
func (n *Node) Leave(ctx context.Context) error {
	if n.helper != nil {
		return n.helper.Goodbye(ctx, true)
	}
	if n.state.View().IsConvertOnly(n.id) {
		return n.retryWithoutLeader(ctx, func() error { return n.cluster.Leave(ctx) })
	}
	if err := n.retryWithoutLeader(ctx, func() error { return n.checkFolders(ctx, n.id, httpapi.Uncopied.Loss) }); err != nil {
		return err
	}
	if rec, _ := n.state.View().Node(n.id); rec.DrainingAt.IsZero() {
		if err := n.CanDrain(string(n.id)); err != nil {
			return err
		}
		err := n.retryWithoutLeader(ctx, func() error {
			_, err := n.cluster.Propose(ctx, state.DrainNode{ID: n.id, At: time.Now().UTC()})
			return err
		})
		if err != nil {
			return err
		}
	}
	n.log.Info("emptying this node before it leaves the mesh; a second signal stops it immediately, and it stays a member")
	if err := n.waitEmpty(ctx); err != nil {
		return err
	}
	err := n.retryWithoutLeader(ctx, func() error {
		if err := n.checkFolders(ctx, n.id, httpapi.Uncopied.Refusal); err != nil { // a folder may have been added meanwhile
			return err
		}
		return n.removeFolders(ctx)
	})
	if err != nil {
		return err
	}
	if err := n.waitEmpty(ctx); err != nil { // files in served folders may have fewer copies than other files
		return err
	}
	if err := n.retryWithoutLeader(ctx, func() error { return n.cluster.Leave(ctx) }); err != nil {
		return err
	}
	n.log.Info("this node left the mesh")
	return nil
}

// waitEmpty waits until no data on this node is needed any more.
func (n *Node) waitEmpty(ctx context.Context) error {
	ticker := time.NewTicker(500 * time.Millisecond)
	defer ticker.Stop()
	for !n.load().Emptied || n.folders.Leaving() {
		if !waitFor(ctx, ticker.C) {
			return ctx.Err()
		}
	}
	return nil
}

// retryWithoutLeader calls do, and retries for as long as it fails because the mesh has no leader.
func (n *Node) retryWithoutLeader(ctx context.Context, do func() error) error {
	for {
		err := do()
		if !errors.Is(err, state.ErrNoLeader) {
			return err
		}
		n.log.Warn("this node cannot leave yet", "err", err)
		if !retry.Sleep(ctx, time.Second) {
			return err
		}
	}
}
