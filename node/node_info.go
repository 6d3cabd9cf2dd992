package node

import (
	"cmp"
	"math"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// A nodeInfo combines everything that this node knows about a node of the mesh. Its methods convert it
// to the node types of the other packages.
type nodeInfo struct {
	record state.Node     // from the replicated state
	member cluster.Member // from gossip; zero if gossip has forgotten the node or not seen it yet
	weight float64        // placement weight
	self   bool
	pieces bool // all nodes can transfer chunks in pieces

	helper bool    // it is no member, and its host has told what gossip would
	line   float64 // of a helper; see [schedule.Node]
}

// nodeInfos returns all nodes of the mesh, sorted by name.
func (p *peers) nodeInfos() []nodeInfo {
	members := byID(p.cluster.Members())
	view := p.state.View()
	nodes := view.Nodes()
	weights := newNodeWeights(nodes)
	all := make([]nodeInfo, len(nodes))
	for i, n := range nodes {
		all[i] = nodeInfo{record: n, member: members[n.ID], weight: weights.of(n), self: n.ID == p.self, pieces: view.Level() >= state.OfflineLevel}
	}
	return all
}

// alive reports whether a node is believed to be up.
func (p *peers) alive(id state.NodeID) bool {
	return slices.ContainsFunc(p.nodeInfos(), func(k nodeInfo) bool { return k.record.ID == id && k.alive() })
}

func byID(members []cluster.Member) map[state.NodeID]cluster.Member {
	all := make(map[state.NodeID]cluster.Member, len(members))
	for _, m := range members {
		all[m.ID] = m
	}
	return all
}

// alive reports whether the node is believed to be up.
func (k nodeInfo) alive() bool {
	return k.self || k.member.State == cluster.Alive || k.member.State == cluster.Suspect
}

// peer returns the node as the blob store sees it.
func (k nodeInfo) peer() blobs.Peer {
	return blobs.Peer{
		Holder: blobs.Holder{ID: string(k.record.ID), Zone: k.record.Zone, Weight: k.weight},
		Alive:  k.alive(), Gone: k.member.Since, Draining: !k.record.DrainingAt.IsZero() || k.record.ConvertOnly, ConvertOnly: k.record.ConvertOnly,
		Full: k.member.Load.Full, GivenUp: k.member.Load.GivenUp,
		Distant: k.member.Connection.Distant && k.pieces, Latency: k.member.Connection.Fastest,
	}
}

// worker returns the node as the scheduler sees it, and whether it may be given tasks. It may not
// if it is draining, suspect, down or cut off, has no slots (no FFmpeg, for example), or has a full disk.
func (k nodeInfo) worker() (schedule.Node, bool) {
	l := k.member.Load
	if !k.record.DrainingAt.IsZero() || k.member.State != cluster.Alive || k.member.CutOff || l.Slots == 0 || l.Full {
		return schedule.Node{}, false
	}
	n := schedule.Node{ID: k.record.ID, Slots: l.Slots, CPU: l.CPU, Encoders: l.Encoders, Builds: k.member.Builds, Cards: k.member.Cards}
	n.Pace = schedule.StoredPace(k.record, time.Now())
	if k.helper {
		n.Helper, n.Line, n.DiskFree = true, k.line, l.DiskFree
	}
	if l.MemoryTotal > 0 {
		n.Memory = float64(l.MemoryUsed) / float64(l.MemoryTotal)
		n.MemoryFree = l.MemoryTotal - min(l.MemoryUsed, l.MemoryTotal)
	}
	return n, true
}

// onDuty reports whether the node is neither paused nor outside its hours.
func (k nodeInfo) onDuty() bool { return !k.record.Paused && !k.record.OffHours(time.Now()) }

// presences maps gossip states to whether a node keeps its tasks. A suspect node keeps them,
// because high CPU load makes nodes look slow.
var presences = map[cluster.MemberState]schedule.Presence{
	cluster.Alive: schedule.Present, cluster.Suspect: schedule.Present,
	cluster.Dead: schedule.Gone, cluster.Left: schedule.Departed,
}

// status returns the node as the API shows it, without Role and Waits.
func (k nodeInfo) status() httpapi.NodeStatus {
	r, l := k.record, k.member.Load
	s := httpapi.NodeStatus{
		ID: string(r.ID), Name: r.Name, State: string(k.member.State), URL: apiURL(r), Self: k.self, Zone: r.Zone, Version: r.Version,
		Capacity: r.Capacity, Converted: r.Converted, Failed: r.Failed, AsideUntil: r.AsideUntil, Draining: draining(r, l),

		CPU: l.CPU, MemoryUsed: l.MemoryUsed, MemoryTotal: l.MemoryTotal, DiskFree: l.DiskFree, DiskTotal: l.DiskTotal, NetRx: l.NetRx, NetTx: l.NetTx,
		Tasks: l.Tasks, Slots: l.Slots, NoFFmpeg: l.NoFFmpeg, LoadScore: loadScore(l), Damaged: l.Damaged, Stored: l.Stored, UpdatedAt: k.member.LoadAt,
		ClockOff: k.member.State == cluster.Alive && l.ClockOff, Since: k.member.Since, CertificateEnds: timeOf(l.CertificateEnds), Unjailed: l.Unjailed != 0,
		WaitingUploads: l.WaitingUploads, RefusedUploads: l.RefusedUploads, WaitingChanges: l.WaitingChanges,
	}
	if r.URL != "" {
		s.InternalURL = origin(r.HTTPS, r.HTTP)
	}
	if from := k.member.UnreachableFrom; len(from) > 0 {
		s.Unreachable = &api.Unreachable{From: from, Isolated: k.member.Isolated}
	}
	if k.helper {
		s.URL, s.Role, s.Line, s.Since = "", string(cluster.Nonvoter), uint64(k.line), cmp.Or(s.Since, r.AwaySince)
	}
	s.ConvertOnly, s.Paused, s.Faulty = r.ConvertOnly, r.Paused, r.Faulty
	if r.Hours != "" {
		s.Hours, s.TimeZone, s.OffHours = string(r.Hours), r.TimeZone(), r.OffHours(time.Now())
	}
	switch k.member.State {
	case "":
		s.State = string(cluster.Dead)
		return s
	case cluster.Dead, cluster.Left:
		return s // its last report on disk and repair is stale
	}
	s.Latency, s.Loss = k.member.Connection.Latency.Round(100*time.Microsecond).Seconds(), math.Round(1000*k.member.Connection.Loss)/1000
	s.Disk, s.Log = diskState(l), logState(l)
	s.HardwareEncoders = ffmpeg.HardwareIn(l.Encoders)
	s.Freeing, s.FreeIn = l.Freeing, l.FreeIn
	if l.Left > 0 {
		s.Repair = &httpapi.Repair{Chunks: l.Left, Bytes: l.LeftBytes, Rate: l.Rate}
		if l.Rate > 0 {
			s.Repair.Seconds = l.LeftBytes / l.Rate
		}
	}
	return s
}

// draining returns the drain state of a node, according to its own report.
func draining(rec state.Node, l cluster.Load) httpapi.Draining {
	switch {
	case rec.DrainingAt.IsZero():
		return ""
	case l.Emptied, rec.ConvertOnly && l.Tasks == 0:
		return httpapi.IsEmpty
	}
	return httpapi.IsDraining
}

// loadScore returns 0 for an idle node and 100 for a fully loaded one. CPU load and slot usage
// count half each.
func loadScore(l cluster.Load) int {
	score := 50 * l.CPU
	if l.Slots > 0 {
		score += 50 * float64(l.Tasks) / float64(l.Slots)
	}
	return int(min(100, max(0, score)))
}

// diskBroken is the result of diskState for a failing disk.
const diskBroken = "broken"

// diskState returns the state of a node's disk as the API shows it.
func diskState(l cluster.Load) string {
	switch {
	case l.Broken:
		return diskBroken
	case l.Full:
		return "full"
	}
	return ""
}

// logState returns the state of a node's Raft log as the API shows it.
func logState(l cluster.Load) string {
	switch {
	case l.LogHalted:
		return "halted"
	case l.LogLow:
		return "low"
	}
	return ""
}
