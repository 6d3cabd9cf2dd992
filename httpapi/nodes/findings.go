package nodes

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// fullWarning is how far ahead a full disk is warned about.
const fullWarning = 14 * 24 * time.Hour

// repairDelay is the time after which re-replication of a missing node's data has certainly started.
const repairDelay = 10 * time.Minute

// recoverAfter is how long most voters must have been dead before malla recover is mentioned.
const recoverAfter = time.Hour

// A healthInput is the input of the health checks.
type healthInput struct {
	nodes     []api.NodeStatus
	copies    int   // target number of copies of each file
	queued    int   // queued conversions
	lost      int   // files with parts that no disk has
	lostBytes int64 // total size of the lost files
	ratings   int   // see [state.View.CountAgeProblems]
	uncopied  bool  // an offline node serves files that no other node has
	fullIn    time.Duration
	recovery  state.Recovery // the recovery that created this mesh, if any
	offline   bool           // offline mode is on
	now       time.Time

	cutOff   bool          // the node that answers refuses to read
	readsFor time.Duration // until it will; 0 if that is not expected

	unreplicated []state.NodeID // the node of each served folder with files that no other node has

	converters []api.NodeStatus // the convert-only nodes, which [healthInput.findings] moves out of nodes
}

// findings runs all health checks and returns their findings, the most severe first.
func (s healthInput) findings() []api.Finding {
	all := []api.Finding{}
	for _, n := range s.nodes {
		if n.ConvertOnly {
			s.converters = append(s.converters, n)
		}
	}
	s.nodes = slices.DeleteFunc(slices.Clone(s.nodes), func(n api.NodeStatus) bool { return n.ConvertOnly && n.Role != "voter" && n.Role != "leader" })
	for _, look := range []func(healthInput) []api.Finding{
		healthInput.checkNetwork, healthInput.checkQuorum, healthInput.checkCutOff, healthInput.checkOffline,
		healthInput.checkLostFiles, healthInput.checkDisks,
		healthInput.checkWorkers, healthInput.checkStorage, healthInput.checkWaiting, healthInput.checkCertificates,
		healthInput.checkDraining, healthInput.checkRecovery, healthInput.checkAnomalies, healthInput.checkSize,
		healthInput.checkFolders, healthInput.checkZones, healthInput.checkRatings,
	} {
		all = append(all, look(s)...)
	}
	rank := map[string]int{api.Bad: 0, api.Risk: 1, api.Note: 2}
	slices.SortStableFunc(all, func(a, b api.Finding) int { return cmp.Compare(rank[a.Level], rank[b.Level]) })
	return all
}

// withConverters adds the convert-only nodes that are running.
func (s healthInput) withConverters() healthInput {
	for _, n := range s.converters {
		if IsUp(n) && n.Role == "nonvoter" {
			s.nodes = append(slices.Clip(s.nodes), n)
		}
	}
	return s
}

// findingFor returns one finding for the nodes that satisfy so, or nil if none does.
func (s healthInput) findingFor(kind, level string, so func(api.NodeStatus) bool) []api.Finding {
	if names := s.names(so); len(names) > 0 {
		return []api.Finding{{Kind: kind, Level: level, Nodes: names}}
	}
	return nil
}

func (s healthInput) names(so func(api.NodeStatus) bool) (names []string) {
	for _, n := range s.nodes {
		if so(n) {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}

// IsUp reports whether a node is alive according to gossip and pings.
func IsUp(n api.NodeStatus) bool { return n.State == "alive" }

// canConvert reports whether the scheduler may give tasks to a node, apart from its pause and hours.
func canConvert(n api.NodeStatus) bool {
	return IsUp(n) && !isIsolated(n) && n.Slots > 0 && n.Draining == "" && n.Disk == ""
}

// isExpected reports whether a node should be up: it was neither drained nor replaced.
func isExpected(n api.NodeStatus) bool {
	return n.Draining != api.IsEmpty && n.Waits != api.WaitsReplaced
}

// quorumMargin returns the number of voters, how many of them can vote, and how many more may fail
// without losing quorum.
func (s healthInput) quorumMargin() (voters, able, spare int) {
	for _, n := range s.nodes {
		if n.Role != "leader" && n.Role != "voter" {
			continue
		}
		voters++
		if IsUp(n) && !isIsolated(n) && n.Log != "halted" {
			able++
		}
	}
	return voters, able, able - voters/2 - 1
}

func (s healthInput) checkQuorum() []api.Finding {
	voters, able, spare := s.quorumMargin()
	if voters == 0 || spare >= 0 {
		return nil
	}
	missing := s.names(func(n api.NodeStatus) bool {
		return (n.Role == "voter" || n.Role == "leader") && (!IsUp(n) && n.Unreachable == nil || n.Log == "halted")
	})
	if s.hasNoNetwork() {
		missing = nil // they may well be running
	}
	return []api.Finding{{
		Kind: api.FoundStopped, Level: api.Bad, Nodes: missing, Count: able, Of: voters,
		CutOff: s.cutOff, Offline: s.offline && !s.cutOff, Left: int64(s.readsFor.Seconds()),
	}}
}

// A CutOffFunc reports whether this node refuses to read for lack of a leader. Until it does, left is the time that remains, if there is a limit.
type CutOffFunc func(*state.View) (refuses bool, left time.Duration)

func (s healthInput) checkCutOff() []api.Finding {
	return s.findingFor(api.FoundCutOff, api.Bad, func(n api.NodeStatus) bool { return n.Self && s.cutOff })
}

// checkOffline reports nodes that do not respond.
func (s healthInput) checkOffline() []api.Finding {
	if s.hasNoNetwork() {
		return nil
	}
	_, _, spare := s.quorumMargin()
	files := s.fileSafety()
	var all []api.Finding
	for _, kind := range []struct{ kind, level, state string }{
		{api.FoundGone, api.Bad, "dead"},
		{api.FoundOff, api.Risk, "left"},
		{api.FoundSilent, api.Risk, "suspect"},
	} {
		found := s.findingFor(kind.kind, kind.level, func(n api.NodeStatus) bool {
			return n.State == kind.state && isExpected(n) && n.Unreachable == nil
		})
		for _, f := range found {
			f.For, f.Files, f.Edge = s.since(f.Nodes), files, spare == 0 && len(s.nodes) > 2
			f.Cure = s.cure()
			if files == "away" {
				f.Level = api.Bad
			}
			all = append(all, f)
		}
	}
	return all
}

// cure returns how a read-only mesh can do without its offline nodes, or "" if it can remove them.
func (s healthInput) cure() string {
	switch voters, _, spare := s.quorumMargin(); {
	case voters == 0 || spare >= 0:
		return ""
	case voters == 2 && len(s.nodes) == 2:
		return api.CureShrink
	}
	// Recovering loses changes and sets all other nodes aside. It is for a majority that seems to be lost.
	voters, _, _ := s.quorumMargin()
	lost := s.names(func(n api.NodeStatus) bool {
		return (n.Role == "voter" || n.Role == "leader") && n.State == "dead" && n.Unreachable == nil && s.now.Sub(n.Since) >= recoverAfter
	})
	if voters-len(lost) > voters/2 {
		return api.CureStart
	}
	return api.CureRecover
}

// since returns the longest time that any of the named nodes has been in its current state.
func (s healthInput) since(names []string) (seconds int64) {
	for _, n := range s.nodes {
		if slices.Contains(names, n.Name) && !n.Since.IsZero() {
			seconds = max(seconds, int64(s.now.Sub(n.Since).Seconds()))
		}
	}
	return seconds
}

// fileSafety returns whether the files on the missing nodes are "safe", "away" or unknown (""); see
// [api.Finding]. An upload is acknowledged once a majority of its copies is on disk. The data of a
// node that has long been missing has been re-replicated if there is a quorum and no repair is
// pending.
func (s healthInput) fileSafety() string {
	_, _, spare := s.quorumMargin()
	keep, missing, settled := 0, 0, spare >= 0
	for _, n := range s.nodes {
		switch {
		case !isExpected(n) || IsUp(n) && n.Draining != "":
		case IsUp(n):
			keep++
			settled = settled && n.Repair == nil
		default:
			keep++
			missing++
			settled = settled && s.now.Sub(n.Since) > repairDelay
		}
	}
	switch copies := min(s.copies, keep); {
	case s.uncopied, slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return !IsUp(n) && n.WaitingUploads > 0 }):
		return "away"
	case settled || missing <= copies/2:
		return "safe"
	case missing >= copies:
		return "away"
	}
	return ""
}

// maxSampled is how many files of a served folder [hasFileInPlace] checks, because anybody may
// request the findings.
const maxSampled = 1000

// servedOnlyByOffline reports whether a served folder has files that are only on offline nodes.
func servedOnlyByOffline(view *state.View, nodes []api.NodeStatus) bool {
	up := map[state.NodeID]bool{}
	for _, n := range nodes {
		up[state.NodeID(n.ID)] = IsUp(n)
	}
	for s := range view.Sources() {
		if !up[s.Node] && hasFileInPlace(view, s, func(id state.NodeID) bool { return up[id] }) {
			return true
		}
	}
	return false
}

// unreplicatedFolders returns the node of each served folder with files that no other node has.
func unreplicatedFolders(view *state.View) (nodes []state.NodeID) {
	for s := range view.Sources() {
		if hasFileInPlace(view, s, func(id state.NodeID) bool { return id != s.Node }) {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// hasFileInPlace reports whether a folder without copies has a file that the mesh does not store, and that no node serves
// for which counts is true.
func hasFileInPlace(view *state.View, s *state.Source, counts func(state.NodeID) bool) bool {
	if s.Copies > 0 {
		return false
	}
	sampled := 0
	for m := range view.FilesFrom(s.ID) {
		_, origins := view.Origins(m.Content.Blob.Ref)
		if len(origins) > 0 && view.InPlace(m.Content.Blob.Ref) && !slices.ContainsFunc(origins, counts) {
			return true
		}
		if sampled++; sampled == maxSampled {
			break
		}
	}
	return false
}

// checkFolders reports served folders without copies. A single node has a finding that says more.
func (s healthInput) checkFolders() []api.Finding {
	if len(s.nodes) < 2 {
		return nil
	}
	found := s.findingFor(api.FoundExternal, api.Note, func(n api.NodeStatus) bool { return slices.Contains(s.unreplicated, state.NodeID(n.ID)) })
	for i := range found {
		found[i].Count = len(s.unreplicated)
	}
	return found
}

// checkRatings reports videos that are kept from children because their age rating cannot be read.
func (s healthInput) checkRatings() []api.Finding {
	if s.ratings == 0 {
		return nil
	}
	return []api.Finding{{Kind: api.FoundRatings, Level: api.Note, Count: s.ratings}}
}

// checkLostFiles reports lost files.
func (s healthInput) checkLostFiles() []api.Finding {
	if s.lost == 0 {
		return nil
	}
	return []api.Finding{{Kind: api.FoundLost, Level: api.Bad, Count: s.lost, Bytes: s.lostBytes}}
}

func (s healthInput) checkDisks() []api.Finding {
	all := s.findingFor(api.FoundDisk, api.Bad, func(n api.NodeStatus) bool { return IsUp(n) && n.Disk == "broken" })
	all = append(all, s.findingFor(api.FoundHalted, api.Bad, func(n api.NodeStatus) bool { return IsUp(n) && n.Log == "halted" })...)
	return append(all, s.findingFor(api.FoundLow, api.Risk, func(n api.NodeStatus) bool { return IsUp(n) && n.Log == "low" })...)
}

func (s healthInput) checkWorkers() []api.Finding {
	s = s.withConverters()
	level := api.Bad
	if slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return IsUp(n) && !n.NoFFmpeg }) {
		level = api.Risk
	}
	all := s.findingFor(api.FoundNoFFmpeg, level, func(n api.NodeStatus) bool { return IsUp(n) && n.NoFFmpeg })
	switchedOff := slices.ContainsFunc(s.converters, func(n api.NodeStatus) bool { return !IsUp(n) }) // the jobs say so
	if s.queued > 0 && !switchedOff && !slices.ContainsFunc(s.nodes, canConvert) {
		all = append(all, api.Finding{Kind: api.FoundIdle, Level: api.Bad, Count: s.queued})
	}
	return all
}

// checkStorage reports missing copies and disks that are full or filling up.
func (s healthInput) checkStorage() []api.Finding {
	var all []api.Finding
	lacking := api.Finding{Kind: api.FoundCopies, Level: api.Risk}
	takes := func(n api.NodeStatus) bool { return IsUp(n) && n.Disk == "" && n.Draining == "" }
	for _, n := range s.nodes {
		if IsUp(n) && n.Draining == "" && n.Repair != nil {
			lacking.Bytes += int64(n.Repair.Bytes)
			lacking.Left = max(lacking.Left, int64(n.Repair.Seconds))
		}
	}
	if lacking.Bytes > 0 {
		all = append(all, lacking)
	}
	full := func(n api.NodeStatus) bool { return IsUp(n) && n.Disk == "full" }
	kind, level := api.FoundNoRoom, api.Bad
	if slices.ContainsFunc(s.nodes, takes) {
		kind, level = api.FoundFull, api.Risk
	}
	for _, f := range s.findingFor(kind, level, full) {
		for _, n := range s.nodes {
			if full(n) {
				f.Bytes += int64(n.Freeing)
				f.Left = max(f.Left, int64(n.FreeIn))
			}
		}
		all = append(all, f)
	}
	if s.fullIn > 0 && s.fullIn < fullWarning {
		all = append(all, api.Finding{Kind: api.FoundFilling, Level: api.Risk, Left: int64(s.fullIn.Seconds())})
	}
	return all
}

// checkDraining reports nodes that are draining or drained.
func (s healthInput) checkDraining() []api.Finding {
	var all []api.Finding
	for _, n := range s.nodes {
		if n.Draining != api.IsDraining || n.Waits == api.WaitsReplaced {
			continue
		}
		f := api.Finding{Kind: api.FoundDraining, Level: api.Note, Nodes: []string{n.Name}, Waits: n.Waits}
		if n.Waits == api.WaitsRoom || n.Waits == api.WaitsDisk || n.Waits == api.WaitsNode || n.Waits == api.WaitsUploads {
			f.Kind, f.Level = api.FoundStuck, api.Risk
		}
		if n.Repair != nil {
			f.Bytes, f.Left = int64(n.Repair.Bytes), int64(n.Repair.Seconds)
		}
		all = append(all, f)
	}
	return append(all, s.findingFor(api.FoundEmpty, api.Note, func(n api.NodeStatus) bool { return n.Draining == api.IsEmpty })...)
}

func (s healthInput) checkAnomalies() []api.Finding {
	s = s.withConverters()
	all := s.findingFor(api.FoundClock, api.Risk, func(n api.NodeStatus) bool { return n.ClockOff })
	all = append(all, s.findingFor(api.FoundFaulty, api.Risk, func(n api.NodeStatus) bool { return IsUp(n) && n.Faulty })...)
	run := map[string]bool{}
	for _, n := range s.nodes {
		if IsUp(n) && n.Version != "" {
			run[n.Version] = true
		}
	}
	if len(run) > 1 {
		all = append(all, api.Finding{Kind: api.FoundVersions, Level: api.Note, Versions: slices.Sorted(maps.Keys(run))})
	}
	all = append(all, s.findingFor(api.FoundAside, api.Note, func(n api.NodeStatus) bool { return IsUp(n) && !n.AsideUntil.IsZero() && !n.Faulty })...)
	return append(all, s.findingFor(api.FoundUnjailed, api.Note, func(n api.NodeStatus) bool { return IsUp(n) && n.Unjailed })...)
}

// checkRecovery reports the nodes that have not returned since a recovery. The mesh keeps unreferenced
// data until they do, and they may have the only copies of some files.
func (s healthInput) checkRecovery() []api.Finding {
	if !s.recovery.Awaits(s.now) {
		return nil
	}
	f := api.Finding{Kind: api.FoundAwaits, Level: api.Note, Left: int64(s.recovery.Until.Sub(s.now).Seconds())}
	for _, a := range s.recovery.Away {
		f.Nodes = append(f.Nodes, a.Name)
	}
	if s.recovery.Misses(s.now) && slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return n.Repair != nil }) {
		f.Level = api.Risk
	}
	return []api.Finding{f}
}

// checkSize reports a healthy mesh that cannot tolerate a node failure.
func (s healthInput) checkSize() []api.Finding {
	_, _, spare := s.quorumMargin()
	switch missing := slices.ContainsFunc(s.nodes, func(n api.NodeStatus) bool { return !IsUp(n) || isIsolated(n) }); {
	case len(s.nodes) == 1:
		return []api.Finding{{Kind: api.FoundAlone, Level: api.Note}}
	case len(s.nodes) == 2 && !missing:
		return []api.Finding{{Kind: api.FoundPair, Level: api.Note}}
	case len(s.nodes) > 2 && !missing && spare == 0:
		return []api.Finding{{Kind: api.FoundEdge, Level: api.Risk}}
	}
	return nil
}
