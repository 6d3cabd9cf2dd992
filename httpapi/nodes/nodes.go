package nodes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

func (c call) workerStats() error {
	c.Look()
	return c.SendJSON(c.Workers(c.View()))
}

// Workers returns the load of all nodes, the storage usage and the health findings.
func (s *Server) Workers(view *state.View) api.WorkerStats {
	nodes := s.All()
	stats := api.WorkerStats{Workers: []api.Worker{}, Strength: s.Mesh.Strength()}
	sum := &stats.Summary
	cpu := 0.0
	for _, n := range nodes {
		w := api.Worker{
			ID: n.Name, Status: api.Available, CPULoad: api.Round2(n.CPU), MemoryMB: api.Round2(float64(n.MemoryUsed) / 1e6), JobsInProgress: n.Tasks,
			LoadScore: n.LoadScore, Success: n.Converted, Failed: n.Failed, UpdatedAt: api.WireTime(n.UpdatedAt),
			Role: n.Role, Slots: n.Slots, MemoryTotal: api.Round2(float64(n.MemoryTotal) / 1e6), DiskFree: n.DiskFree, DiskTotal: n.DiskTotal,
			Disk: n.Disk, Log: n.Log, Damaged: n.Damaged, Draining: n.Draining, Waits: n.Waits, Repair: n.Repair,
			AsideUntil: api.WireTime(n.AsideUntil), CannotConvert: !canConvert(n) || n.Paused || n.OffHours, Availability: n.Availability, Idle: n.Idle,
		}
		switch {
		case n.State == "dead" || n.State == "left":
			w.Status, w.CPULoad, w.MemoryMB, w.JobsInProgress, w.LoadScore = api.Offline, 0, 0, 0, 0
		case n.Tasks > 0:
			w.Status = api.Busy
		}
		if w.Status != api.Offline {
			sum.Active++
			cpu += n.CPU
		}
		if w.Status != api.Offline || !n.ConvertOnly {
			sum.Total++
		}
		stats.Workers = append(stats.Workers, w)
	}
	sum.Queued, sum.Processing = view.CountJobs("", state.Queued), view.CountJobs("", state.Running)
	sum.Success, sum.Failed = uint64(view.CountJobs("", state.Done)), uint64(view.CountJobs("", state.Failed))
	sum.CPULoad = api.Round2(cpu / float64(max(1, sum.Active)))
	slices.SortFunc(stats.Workers, func(a, b api.Worker) int { return cmp.Compare(a.ID, b.ID) })
	stats.Storage, stats.OfflineMode = s.History.Storage(), view.OfflineMode()
	lost, gone := countLost(view)
	made, _ := view.Recovery()
	health := healthInput{
		recovery: made, offline: stats.OfflineMode, ratings: view.CountAgeProblems(),
		lost: lost, lostBytes: gone, uncopied: servedOnlyByOffline(view, nodes), unreplicated: unreplicatedFolders(view),
		nodes: nodes, copies: s.Env.Settings(view).Copies, queued: sum.Queued, fullIn: time.Duration(stats.Storage.FullIn) * time.Second, now: s.Env.Now(),
	}
	if s.CutOff != nil {
		health.cutOff, health.readsFor = s.CutOff(view)
	}
	stats.Findings = health.findings()
	stats.Format = api.FormatLevel{Level: view.Level(), Newest: state.Level, Held: view.LevelHeld()}
	return stats
}

// listNodes lists the nodes. Only administrators get all details.
func (c call) listNodes() error {
	list := api.NodeList{Nodes: []api.NodeStatus{}, Strength: c.Mesh.Strength()}
	self := c.Mesh.Self().ID
	for _, n := range c.All() {
		if c.Caller().User.Role != state.Admin {
			n = ForUsers(n)
		}
		n.Self = n.ID == self
		list.Nodes = append(list.Nodes, n)
	}
	slices.SortFunc(list.Nodes, func(a, b api.NodeStatus) int { return cmp.Compare(a.Name, b.Name) })
	return c.SendJSON(list)
}

// ForUsers returns the fields of a node's status that any user may see.
func ForUsers(n api.NodeStatus) api.NodeStatus {
	return api.NodeStatus{
		ID: n.ID, Name: n.Name, Role: n.Role, State: n.State, URL: n.URL, Draining: n.Draining, AsideUntil: n.AsideUntil, ClockOff: n.ClockOff, Since: n.Since,
		Availability: n.Availability, Idle: n.Idle, Unreachable: n.Unreachable, NoNetwork: n.NoNetwork, Moved: n.Moved, NoFFmpeg: n.NoFFmpeg,
		HardwareEncoders: n.HardwareEncoders,
	}
}

// drainNode starts draining a node. Draining continues across restarts until it is undone; GET
// /nodes shows the progress.
func (c call) drainNode() error {
	n, err := c.findNode()
	if err != nil {
		return err
	}
	if n.Draining == "" {
		if err := c.Mesh.CanDrain(n.ID); err != nil {
			return err
		}
	}
	return endpoint.Commit(c, state.DrainNode{ID: state.NodeID(n.ID), At: c.Env.Now().UTC()})
}

// undrainNode lets a node store chunks and run tasks again.
func (c call) undrainNode() error {
	n, err := c.findNode()
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.UndrainNode{ID: state.NodeID(n.ID)})
}

// removeNode permanently removes a node: a drained one, or a dead one whose data has been
// re-replicated. With force it is removed at once, and data that only it has is lost. For a node
// that has not returned since a recovery, the mesh stops waiting.
func (c call) removeNode() error {
	n, err := c.findNode()
	if err != nil {
		made, _ := c.View().Recovery()
		a, absent := made.Missing(c.Param("id"))
		if !absent {
			return err
		}
		n = api.NodeStatus{ID: string(a.ID), Name: a.Name, State: "dead"}
	}
	force, err := c.force()
	if err != nil {
		return err
	}
	if !force {
		if err := c.Mesh.CanForget(c.R().Context(), n.ID); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(c.R().Context(), endpoint.ProposeTime)
	defer cancel()
	if err := c.Mesh.Forget(ctx, n.ID); err != nil {
		return err
	}
	c.Env.Logger.Warn("a node was removed from the mesh", "removed", n.Name, "id", n.ID, "state", n.State, "force", force, "user", c.Caller().User.Name)
	c.Audit(state.NodeRemoved, n.Name)
	c.Agreed(0)
	return c.SendJSON(api.Done{OK: true})
}

// force reads the parameter of that name.
func (c call) force() (bool, error) {
	v := c.Query("force")
	if v != "" && v != "false" && v != "true" {
		return false, state.InvalidField("force", "%q: must be true or false", v)
	}
	return v == "true", nil
}

// findNode returns the node in the path, given by ID or name.
func (c call) findNode() (api.NodeStatus, error) { return c.Find(c.Param("id")) }

// Find returns the node with the given name or ID.
func (s *Server) Find(named string) (api.NodeStatus, error) {
	for _, n := range s.All() {
		if n.ID == named || n.Name == named {
			return n, nil
		}
	}
	return api.NodeStatus{}, state.Errorf(state.NotFound, "there is no node %q", named)
}

// All returns the nodes as this node sees them. It clears AsideUntil if that time has passed.
func (s *Server) All() []api.NodeStatus {
	all := slices.Clone(s.Mesh.Nodes())
	for i := range all {
		if !all[i].AsideUntil.After(s.Env.Now()) {
			all[i].AsideUntil = time.Time{}
		}
	}
	return all
}

// Mesh is this node's view of the mesh, and the operations on its members.
type Mesh interface {
	Self() api.NodeStatus
	Nodes() []api.NodeStatus // includes this node and dead nodes
	Ready() error            // why this node is not ready: no leader, or not caught up
	Begun() error            // like Ready, but always nil once the node has been ready
	// CanDrain returns a *state.Error if the node cannot be drained now.
	CanDrain(id string) error
	// CanForget returns a *state.Error if the node cannot be removed now without data loss.
	CanForget(ctx context.Context, id string) error
	// Forget permanently removes a node.
	Forget(ctx context.Context, id string) error
	Strength() api.Strength
	// RotateSecret starts rotating the mesh's secret and does not wait for the nodes in without.
	// Tokens signed with the old secret stay valid for keepSessions.
	RotateSecret(ctx context.Context, without []state.NodeID, keepSessions time.Duration) error
}
