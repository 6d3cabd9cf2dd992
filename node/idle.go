package node

import (
	"slices"
	"sync"
	"time"

	"malla/cluster"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/httpapi/api"
)

// idleReasonsAge is how long the reasons of idle nodes are reused. Many pages and helpers ask for them.
const idleReasonsAge = time.Second

// idleReasons tells why connected nodes have no work. Each node derives that from the state and the gossip.
type idleReasons struct {
	peers *peers

	mu    sync.Mutex // guards the fields below
	at    time.Time
	byID  map[state.NodeID]api.IdleCode
	named []api.IdleNode
}

var obstacleCodes = map[schedule.Obstacle]api.IdleCode{
	schedule.LacksEncoder: api.IdleEncoder, schedule.NotLent: api.IdleNotLent, schedule.LacksDisk: api.IdleDisk, schedule.LacksMemory: api.IdleMemory,
	schedule.HasFailed: api.IdleFailures, schedule.LacksFont: api.IdleFont, schedule.OtherBuild: api.IdleVersion, schedule.SlowLine: api.IdleLine,
	schedule.SlowProcessor: api.IdleSpeed, schedule.OnePiece: api.IdleOnePiece, schedule.OtherCard: api.IdleCard,
}

// of returns the reason of a node, or nil.
func (r *idleReasons) of(id state.NodeID) *api.Idle {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	if code := r.byID[id]; code != "" {
		return new(code.Explained())
	}
	return nil
}

// all returns the nodes that have a reason.
func (r *idleReasons) all() []api.IdleNode {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	return slices.Clone(r.named)
}

func (r *idleReasons) refresh() {
	view, now := r.peers.state.View(), time.Now()
	if view.CountJobs("", state.Running)+view.CountJobs("", state.Queued) == 0 {
		r.at, r.byID, r.named = time.Time{}, nil, nil
		return
	}
	if now.Sub(r.at) < idleReasonsAge {
		return
	}
	nodes := r.peers.workerInfos()
	obstacles := schedule.Idle(view, meshOf(nodes), now)
	r.at, r.byID, r.named = now, map[state.NodeID]api.IdleCode{}, nil
	for _, k := range nodes {
		if code := k.idleCode(obstacles[k.record.ID]); code != "" {
			r.byID[k.record.ID], r.named = code, append(r.named, api.IdleNode{Node: k.record.Name, Idle: code.Explained()})
		}
	}
}

// idleCode returns why a node has no work, or "". The scheduler knows obstacles only for the nodes that it may use.
func (k nodeInfo) idleCode(obstacle schedule.Obstacle) api.IdleCode {
	switch l := k.member.Load; {
	case k.member.State != cluster.Alive || !k.record.DrainingAt.IsZero():
		return ""
	case l.NoFFmpeg:
		return api.IdleNoFFmpeg
	case l.Slots == 0:
		return ""
	case k.record.Faulty:
		return api.IdleFailures
	case k.record.Paused:
		return api.IdlePaused
	case !k.onDuty() && l.Tasks == 0:
		return api.IdleHours
	case l.Full && l.Tasks == 0:
		return api.IdleDisk
	}
	return obstacleCodes[obstacle]
}
