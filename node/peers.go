package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi"
	"malla/node/convert"
	"malla/node/convert/worker"
	"malla/node/probe"
)

// peers describes the mesh to components that must not depend on gossip or Raft.
type peers struct {
	state   *state.State
	cluster interface{ Members() []cluster.Member }
	link    *transport.Link
	self    state.NodeID
	worker  *worker.Worker
	helpers helperDirectory
	idle    idleReasons
}

// Nodes implements [blobs.Peers]. Membership comes from the replicated state,
// liveness from gossip.
func (p *peers) Nodes() []blobs.Peer {
	var all []blobs.Peer
	for _, k := range p.nodeInfos() {
		all = append(all, k.peer())
	}
	return all
}

// Do implements [blobs.Peers].
func (p *peers) Do(ctx context.Context, node string, req *http.Request) (*http.Response, error) {
	return p.link.Do(ctx, node, req)
}

// encoders returns the encoder bit set of each node that converts.
func (p *peers) encoders() []uint64 {
	var all []uint64
	for _, k := range p.workerInfos() {
		if k.member.Load.Slots > 0 && k.alive() {
			all = append(all, k.member.Load.Encoders)
		}
	}
	return all
}

// absentEncoders returns the last known encoder bit set of each node that does not convert now, but
// may later. It is 0 if unknown.
func (p *peers) absentEncoders() []uint64 {
	var all []uint64
	for _, k := range p.workerInfos() {
		if l := k.member.Load; (l.Slots == 0 || !k.alive()) && !l.NoFFmpeg {
			all = append(all, l.Encoders)
		}
	}
	return all
}

// preferring returns the nodes that pass the filter, or all if none does.
func preferring(nodes []nodeInfo, pass func(nodeInfo) bool) []nodeInfo {
	if !slices.ContainsFunc(nodes, pass) {
		return nodes
	}
	return slices.DeleteFunc(nodes, func(k nodeInfo) bool { return !pass(k) })
}

// makers returns the nodes that make streams and previews. Playback cannot wait, so paused and
// convert-only nodes do that if no other can.
func (p *peers) makers() []nodeInfo {
	able := slices.DeleteFunc(p.nodeInfos(), func(k nodeInfo) bool { _, ok := k.worker(); return !ok })
	return preferring(preferring(able, nodeInfo.onDuty), func(k nodeInfo) bool { return !k.record.ConvertOnly })
}

// makerEncoders returns the encoder bit set of each node that makes streams, by its id.
func (p *peers) makerEncoders() map[string]uint64 {
	all := map[string]uint64{}
	for _, k := range p.makers() {
		all[string(k.record.ID)] = k.member.Load.Encoders
	}
	return all
}

// slots returns the number of task slots of each node that converts, and is fast enough to be worth shorter segments.
func (p *peers) slots() []int {
	var nodes []schedule.Node
	able := slices.DeleteFunc(p.workerInfos(), func(k nodeInfo) bool { return k.member.Load.Slots == 0 || !k.alive() })
	for _, k := range preferring(able, nodeInfo.onDuty) {
		nodes = append(nodes, schedule.Node{Slots: k.member.Load.Slots, Pace: schedule.StoredPace(k.record, time.Now())})
	}
	return schedule.UsefulSlots(nodes)
}

// machines returns the nodes that can be given tasks, now or once they are on duty.
func (p *peers) machines() (all []convert.Machine) {
	for _, k := range p.workerInfos() {
		if n, able := k.worker(); able {
			all = append(all, convert.Machine{Node: n, OffDuty: !k.onDuty()})
		}
	}
	return all
}

// workers returns the nodes that can now be given tasks that need these encoders.
func (p *peers) workers(needs uint64) []state.NodeID { return ableWorkers(p.workerInfos(), needs) }

func ableWorkers(nodes []nodeInfo, needs uint64) (all []state.NodeID) {
	for _, k := range nodes {
		if n, able := k.worker(); able && k.onDuty() && (n.Encoders == 0 || needs&^n.Encoders == 0) {
			all = append(all, n.ID)
		}
	}
	return all
}

// previewMakers returns the nodes that can currently make previews.
func (p *peers) previewMakers() []blobs.Holder {
	var all []blobs.Holder
	for _, k := range p.makers() {
		all = append(all, k.peer().Holder)
	}
	return all
}

// streamMakers returns the nodes that can currently make stream segments, weighted by their number of
// slots.
func (p *peers) streamMakers() []blobs.Holder {
	var all []blobs.Holder
	for _, k := range p.makers() {
		all = append(all, blobs.Holder{ID: string(k.record.ID), Weight: float64(k.member.Load.Slots)})
	}
	return all
}

// lockoutNodes returns the nodes that count password attempts for the mesh: all live storage nodes.
func (p *peers) lockoutNodes() []string {
	var all []string
	for _, k := range p.nodeInfos() {
		if (k.self || k.member.State == cluster.Alive) && !k.record.ConvertOnly {
			all = append(all, string(k.record.ID))
		}
	}
	return all
}

const progressPath = "/progress"

// progressTimeout is the timeout for asking a node for task progress. It limits how long a user's
// request waits for a node that has just died.
const progressTimeout = time.Second

// serveProgress sends the progress of this node's tasks, or of one of its helpers, to another node.
func (p *peers) serveProgress(w http.ResponseWriter, r *http.Request) {
	progress, err := p.localProgress(state.NodeID(r.URL.Query().Get("helper")))
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(progress)
}

// Progress returns the progress of tasks, from 0 to 1, by asking each node that runs one. Tasks of
// nodes that do not answer are left out.
func (p *peers) Progress(ctx context.Context, tasks []state.Task) map[state.TaskID]httpapi.TaskProgress {
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	asked := map[state.NodeID]bool{}
	var mu sync.Mutex // guards all
	all := map[state.TaskID]httpapi.TaskProgress{}
	var wg sync.WaitGroup
	for _, t := range tasks {
		if t.State == state.Assigned {
			asked[t.Node] = true
		}
		if t.IsDuplicated() {
			asked[t.Duplicate.Node] = true
		}
	}
	for node := range asked {
		wg.Go(func() {
			theirs, err := p.progressOf(ctx, node)
			if err != nil {
				return // slow or down; its progress will show later
			}
			mu.Lock()
			defer mu.Unlock()
			for id, progress := range theirs {
				if other, twice := all[id]; !twice || progress.Fraction > other.Fraction {
					all[id] = progress
				}
			}
		})
	}
	wg.Wait()
	return all
}

// taskProgress adds to the progress of tasks what only this node knows.
type taskProgress struct {
	*peers
	prober *probe.Prober
}

// IndexProgress implements [jobs.ReadingProgress].
func (p taskProgress) IndexProgress(blob blobs.Blob) float64 { return p.prober.IndexProgress(blob) }

// StoreRate implements [jobs.StoringProgress].
func (p taskProgress) StoreRate() float64 { return p.worker.StoreRate() }

var errNoHost = errors.New("the convert-only node is not connected")

// localProgress returns the progress of this node's tasks or, if helper is set, of that one's.
func (p *peers) localProgress(helper state.NodeID) (map[state.TaskID]httpapi.TaskProgress, error) {
	progress, connected := p.helpers.host.Progress(helper)
	if helper == "" {
		progress = p.worker.Progress()
	} else if !connected {
		return nil, errNoHost
	}
	all := map[state.TaskID]httpapi.TaskProgress{}
	for id, f := range progress {
		all[id] = httpapi.TaskProgress{Fraction: f.Fraction, Speed: f.Speed, Waiting: f.Waiting, Moved: f.Moved,
			Fetching: f.Fetching, FPS: f.FPS, Size: f.Size, Phase: string(f.Phase), PhaseDone: f.Done, PhaseLeft: f.Left}
	}
	return all, nil
}

func (p *peers) progressOf(ctx context.Context, node state.NodeID) (map[state.TaskID]httpapi.TaskProgress, error) {
	helper := state.NodeID("")
	if _, is := p.state.View().Helper(node); is {
		if helper, node = node, p.helpers.hostOf(node); node == "" {
			return nil, errNoHost
		}
	}
	if node == p.self {
		return p.localProgress(helper)
	}
	var theirs map[state.TaskID]httpapi.TaskProgress
	err := p.link.GetJSON(ctx, string(node), progressPath+"?helper="+string(helper), 1<<20, &theirs)
	return theirs, err
}
