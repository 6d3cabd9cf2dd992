package api

// A Finding is a problem or notice about the health of the mesh. The web page and the commands turn
// its kind and figures into a message with advice. No findings means that the mesh is healthy.
type Finding struct {
	Kind  string   `json:"kind"`            // what was found
	Level string   `json:"level"`           // severity
	Nodes []string `json:"nodes,omitempty"` // names of the affected nodes
	From  []string `json:"from,omitempty"`  // names of the nodes that cannot reach them

	For   int64 `json:"for_seconds,omitzero"`  // how long it has lasted
	Left  int64 `json:"left_seconds,omitzero"` // time until it ends or happens; 0 if unknown
	Bytes int64 `json:"bytes,omitzero"`        // bytes affected
	Count int   `json:"count,omitzero"`        // number of reachable voters, conversions, files, folders or changes
	Of    int   `json:"of,omitzero"`           // total number of voters

	// for offline nodes. safe: other nodes have copies of all files; away: some files are unavailable until the nodes return; empty: probably safe
	Files string `json:"files,omitempty"`
	Edge  bool   `json:"edge,omitempty"` // one more failure would make the mesh read-only
	// the node that answers has no majority, and refuses to read too. Until then, left_seconds says how long it still reads
	CutOff  bool `json:"cut_off,omitempty"`
	Offline bool `json:"offline_mode,omitempty"` // it has no majority, but lets uploads and some changes wait
	// for offline nodes that cannot be removed because the mesh is read-only. start: they may soon be back; shrink: it has two nodes; recover: it has more
	Cure     string   `json:"cure,omitempty"`
	Waits    Waits    `json:"waits,omitempty"`    // what a draining node is waiting for
	Versions []string `json:"versions,omitempty"` // versions in use
}

// Values of Finding.Cure: what to do if the offline nodes of a read-only mesh are gone for good.
const (
	CureStart   = "start" // too early to give them up
	CureShrink  = "shrink"
	CureRecover = "recover"
)

// Values of Finding.Level.
const (
	Bad  = "bad"  // something is broken: act immediately
	Risk = "risk" // it works, but something should be done
	Note = "note" // good to know
)

// Values of Finding.Kind, most severe first.
const (
	FoundNoNetwork   = "nonetwork"   // the node that answers has no route to any other
	FoundMoved       = "moved"       // it has found no other node since its address changed
	FoundUnreachable = "unreachable" // running nodes cannot be reached by others

	FoundCutOff   = "cutoff"   // the node that answers refuses to read too: it has had no leader since its start, or for longer than the setting cut_off
	FoundStopped  = "stopped"  // too few voters are reachable: the mesh is read-only
	FoundGone     = "gone"     // nodes are dead
	FoundLost     = "lost"     // some files have chunks that no disk has
	FoundDisk     = "disk"     // a disk fails or is read-only
	FoundHalted   = "halted"   // a Raft log cannot be written
	FoundNoRoom   = "noroom"   // no node accepts files
	FoundIdle     = "idle"     // conversions are waiting, but no node can convert
	FoundNoFFmpeg = "noffmpeg" // nodes have no FFmpeg, so they cannot convert or accept uploads
	FoundOff      = "off"      // nodes were stopped
	FoundSilent   = "silent"   // nodes are not responding at the moment
	FoundCopies   = "copies"   // files have too few copies; repair is in progress
	FoundRefused  = "refused"  // waiting uploads were refused, and need a person
	FoundWaiting  = "waiting"  // uploads wait to sync, and have one copy
	FoundFull     = "full"     // some disks are full
	FoundFilling  = "filling"  // the disks will be full soon
	FoundLow      = "low"      // little space is left for a Raft log
	FoundStuck    = "stuck"    // a node cannot be drained
	FoundClock    = "clock"    // clocks differ too much from the leader's
	FoundFaulty   = "faulty"   // nodes were paused because they made wrong pictures
	FoundEdge     = "edge"     // all nodes are up, but the mesh cannot lose a voter
	FoundAlone    = "alone"    // there is one node
	FoundPair     = "pair"     // there are two nodes
	FoundExternal = "external" // served folders have files that no other node has
	FoundVersions = "versions" // nodes run different versions
	FoundDraining = "draining" // nodes are draining
	FoundEmpty    = "empty"    // nodes are drained and can be removed
	FoundAwaits   = "awaits"   // unreferenced data is kept: the mesh was rebuilt from an older state, and returning nodes may reference it
	FoundAside    = "aside"    // nodes get no conversions for a while, because conversions failed there
	FoundUnjailed = "unjailed" // FFmpeg is not sandboxed: it can open every file that its node can
	FoundChanges  = "changes"  // favourites, ratings, plays, positions or playlist edits wait to sync
	FoundZones    = "zones"    // there are several zones, and offline mode is off
	FoundRatings  = "ratings"  // videos in the family library have age ratings that cannot be read, and are kept from children
)
