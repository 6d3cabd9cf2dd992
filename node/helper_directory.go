package node

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster"
	"malla/cluster/state"
	"malla/node/helper/host"
)

const helpersPath = "/helpers"

// trustListFor is the age at which a list is fetched again, because the number that tells of news may repeat.
const trustListFor = 30 * time.Second

// A helperDirectory knows which helper is connected to which node. Gossip carries only a number for each host, and its list
// is fetched when that changes. So idle helpers cause almost no traffic between nodes.
type helperDirectory struct {
	peers *peers
	host  *host.Host // of this node

	mu    sync.Mutex // guards the field below
	lists map[state.NodeID]helperList
}

// A helperList is what a host has said about its helpers.
type helperList struct {
	news      uint64
	at        time.Time
	presences []host.Presence
}

// A hostedHelper is the presence of a helper at its host.
type hostedHelper struct {
	host.Presence
	host state.NodeID
}

func (d *helperDirectory) serve(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(d.host.Presences())
}

// follow keeps the lists of the other hosts up to date until ctx ends.
func (d *helperDirectory) follow(ctx context.Context) error {
	const every = 250 * time.Millisecond
	for retry.Sleep(ctx, every) {
		if view := d.peers.state.View(); view.CountHelpers() == 0 {
			select {
			case <-view.Changed():
			case <-ctx.Done():
			}
			continue
		}
		d.update(ctx)
	}
	return ctx.Err()
}

func (d *helperDirectory) update(ctx context.Context) {
	d.mu.Lock()
	old := maps.Clone(d.lists)
	d.mu.Unlock()
	lists := map[state.NodeID]helperList{}
	var outdated []cluster.Member
	for _, m := range d.peers.cluster.Members() {
		if m.ID == d.peers.self || m.Load.HelperNews == 0 || m.State != cluster.Alive && m.State != cluster.Suspect {
			continue
		}
		if lists[m.ID] = old[m.ID]; old[m.ID].news != m.Load.HelperNews || len(old[m.ID].presences) > 0 && time.Since(old[m.ID].at) > trustListFor {
			outdated = append(outdated, m)
		}
	}
	var fetching sync.WaitGroup
	var mu sync.Mutex // guards lists
	for _, m := range outdated {
		fetching.Go(func() {
			if presences, err := d.fetch(ctx, m.ID); err == nil {
				mu.Lock()
				defer mu.Unlock()
				lists[m.ID] = helperList{m.Load.HelperNews, time.Now(), presences}
			}
		})
	}
	fetching.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lists = lists
}

func (d *helperDirectory) fetch(ctx context.Context, from state.NodeID) (all []host.Presence, err error) {
	const timeout, longest = 3 * time.Second, 4 << 20
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err = d.peers.link.GetJSON(ctx, string(from), helpersPath, longest, &all)
	return all, err
}

// all returns where each helper is, or was a moment ago. A host may take a while to notice that a helper has moved, so
// the latest connection counts.
func (d *helperDirectory) all() map[state.NodeID]hostedHelper {
	all := map[state.NodeID]hostedHelper{}
	add := func(at state.NodeID, presences []host.Presence) {
		for _, p := range presences {
			old, known := all[p.ID]
			connected, was := p.State == host.Connected, old.State == host.Connected
			if !known || connected && !was || connected == was && p.Since.After(old.Since) {
				all[p.ID] = hostedHelper{p, at}
			}
		}
	}
	add(d.peers.self, d.host.Presences())
	d.mu.Lock()
	defer d.mu.Unlock()
	for at, list := range d.lists {
		add(at, list.presences)
	}
	return all
}

// hostOf returns the node that a helper is connected to, or "".
func (d *helperDirectory) hostOf(id state.NodeID) state.NodeID {
	if at := d.all()[id]; at.State == host.Connected {
		return at.host
	}
	return ""
}

// helperInfos returns all helpers of the mesh, sorted by name.
func (p *peers) helperInfos() (all []nodeInfo) {
	view := p.state.View()
	if view.CountHelpers() == 0 {
		return nil
	}
	hosted, now, tasks := p.helpers.all(), time.Now().UTC(), map[state.NodeID]int{}
	for k := range view.TasksAssigned() {
		tasks[k.Node]++
	}
	all = make([]nodeInfo, 0, view.CountHelpers())
	for record := range view.Helpers() {
		at, found := hosted[record.ID]
		if !found {
			at.Since = record.AwaySince
		}
		all = append(all, nodeInfo{record: *record, member: helperMember(at.Presence, found, tasks[record.ID], now), helper: true, line: at.Load.Line})
	}
	return all
}

// workerInfos returns the members and then the helpers.
func (p *peers) workerInfos() []nodeInfo { return append(p.nodeInfos(), p.helperInfos()...) }

// markAway starts the time after which helpers are forgotten, for those that were not connected at the last call either.
func (l *leader) markAway(ctx context.Context) {
	absent, mark := map[state.NodeID]bool{}, state.MarkHelpersAway{At: time.Now().UTC()}
	for _, k := range l.peers.helperInfos() {
		if absent[k.record.ID] = !k.alive() && k.record.AwaySince.IsZero(); absent[k.record.ID] && l.absentHelpers[k.record.ID] {
			mark.IDs = append(mark.IDs, k.record.ID)
		}
	}
	if l.absentHelpers = absent; len(mark.IDs) > 0 && l.cluster.ClockError() == nil {
		l.propose(ctx, mark)
	}
}
