package state

import (
	"bytes"
	"reflect"
	"regexp"
	"time"

	"malla/cluster/memdb"
)

// NodeID identifies a node permanently. It is a random string stored in the node's data directory,
// never an address.
type NodeID string

// A Node is a member of the mesh, whether it is alive or not.
type Node struct {
	ID        NodeID    `json:"id"`
	Name      string    `json:"name"`
	Zone      string    `json:"zone,omitempty"`
	Version   string    `json:"version"`
	Level     int       `json:"level,omitempty"` // newest format level that it supports
	HTTP      string    `json:"http"`            // host:port of its API
	Peer      string    `json:"peer"`            // host:port for connections from other nodes
	Gossip    string    `json:"gossip"`          // host:port for gossip
	Key       []byte    `json:"key,omitempty"`   // Ed25519 public key, which distinguishes it from others who know the secret; empty for old versions
	Converted uint64    `json:"converted"`
	Failed    uint64    `json:"failed"`
	JoinedAt  time.Time `json:"joined_at"`

	HTTPS bool   `json:"https,omitempty"` // whether its API uses HTTPS
	Dir   string `json:"dir,omitempty"`   // its data directory, if it chose its name itself
	URL   string `json:"url,omitempty"`   // at which clients reach its API, if not at HTTP; since [PreserveLevel]

	Capacity   uint64    `json:"capacity,omitempty"`   // disk space for chunks in bytes, coarsely rounded; 0 for old versions
	DrainingAt time.Time `json:"draining_at,omitzero"` // when draining began; zero if not draining

	ConvertOnly bool  `json:"convert_only,omitempty"` // it stores no copies and never votes
	Paused      bool  `json:"paused,omitempty"`       // it runs no tasks
	Faulty      bool  `json:"faulty,omitempty"`       // it was paused because it made wrong pictures; since [FilmLevel]
	Hours       Hours `json:"hours,omitempty"`
	UTCOffset   int   `json:"utc_offset,omitempty"` // of its time zone, in seconds

	Pace Pace `json:"pace,omitzero"` // since [PreserveLevel]

	// Only of a helper.
	AwaySince   time.Time `json:"away_since,omitzero"`    // see [MarkHelpersAway]
	KnowsSecret bool      `json:"knows_secret,omitempty"` // it has joined with the current secret

	Suspicions  int       `json:"suspicions,omitempty"`  // consecutive failed attempts
	SucceededAt time.Time `json:"succeeded_at,omitzero"` // last successful attempt
	SuspectedAt time.Time `json:"suspected_at,omitzero"` // first of the consecutive failures
	Asides      int       `json:"asides,omitempty"`      // consecutive suspensions
	AsideUntil  time.Time `json:"aside_until,omitzero"`  // suspended: gets no tasks before this time
}

// A node is suspended after maxConsecutiveFailures failures in a row, for at least minSuspension.
const (
	maxConsecutiveFailures = 3
	minSuspension          = time.Minute
)

// MaxSuspension is the longest time for which a failing node is suspended.
const MaxSuspension = time.Hour

// recordSuccess records a successful attempt.
func (n *Node) recordSuccess(at time.Time) {
	n.Converted++
	n.SucceededAt, n.Suspicions, n.Asides, n.AsideUntil = at, 0, 0, time.Time{}
}

// recordFailure records a failure that was not caused by the input. A node that fails repeatedly while
// others succeed is suspended, for longer each time.
func (t *tx) recordFailure(k *Task, at time.Time) {
	t.updateNode(k.Node, func(n *Node) {
		if n.Suspicions++; n.Suspicions == 1 {
			n.SuspectedAt = at
		}
		if n.Suspicions < maxConsecutiveFailures || !t.othersSucceed(n.ID, n.SuspectedAt) {
			return
		}
		n.AsideUntil = at.Add(min(minSuspension<<min(n.Asides, 10), MaxSuspension))
		n.Suspicions = 0
		n.Asides++
	})
}

// othersSucceed reports whether an attempt has succeeded on another node since the given time.
func (t *tx) othersSucceed(but NodeID, since time.Time) bool {
	for _, tb := range []*table[Node]{&nodes, &helpers} {
		for n := range tb.Each(t.records, "id", "") {
			if n.ID != but && !n.SucceededAt.Before(since) && !n.SucceededAt.IsZero() {
				return true
			}
		}
	}
	return false
}

var nodes = table[Node]{Table: memdb.Table[Node]{
	Name: "nodes",
	Indexes: memdb.Indexes[Node]{
		"id":   memdb.Unique(func(n *Node) string { return key(string(n.ID)) }),
		"name": memdb.Unique(func(n *Node) string { return key(n.Name) }),
	},
}}

var nodeName = regexp.MustCompile(`^[a-zA-Z0-9_.-]{1,63}$`)

// CheckNodeName returns an error if name is not valid for a node.
func CheckNodeName(name string) error {
	if !nodeName.MatchString(name) {
		return InvalidField("name", "%q is not a valid node name: use 1 to 63 letters, digits, dots, dashes or underscores", name)
	}
	return nil
}

// maxLevel returns the newest format level that the node supports.
func (n *Node) maxLevel() int { return max(1, n.Level) }

// RegisterNode adds a node or updates its name and addresses. It fails with Conflict if another
// node has the name, if the node's key has changed, or if its version does not support the mesh's
// format level. A new node is refused with Busy during a secret rotation, so that knowing the old
// secret is not enough to get the new one.
type RegisterNode struct {
	ID      NodeID    `json:"id"`
	Name    string    `json:"name"`
	Zone    string    `json:"zone,omitempty"`
	Version string    `json:"version"`
	Level   int       `json:"level,omitempty"`
	HTTP    string    `json:"http"`
	Peer    string    `json:"peer"`
	Gossip  string    `json:"gossip"`
	Key     []byte    `json:"key,omitempty"`
	At      time.Time `json:"at"`

	Capacity uint64 `json:"capacity,omitempty"`
	HTTPS    bool   `json:"https,omitempty"` // since HTTPSLevel
	Dir      string `json:"dir,omitempty"`   // since DurableLevel
	URL      string `json:"url,omitempty"`   // since PreserveLevel

	UTCOffset   int  `json:"utc_offset,omitempty"`   // since DurableLevel
	ConvertOnly bool `json:"convert_only,omitempty"` // since DurableLevel; ignored for a member, see [SetConvertOnly]

	// Known means that the node is already a member. If it has been removed in the meantime, the
	// command fails with NotFound.
	Known bool `json:"known,omitempty"`
}

// Registration returns the command that registers the node with its current values.
func (n Node) Registration(at time.Time) RegisterNode {
	return RegisterNode{
		ID: n.ID, Name: n.Name, Zone: n.Zone, Version: n.Version, Level: n.Level, HTTP: n.HTTP, Peer: n.Peer, Gossip: n.Gossip,
		Key: n.Key, Capacity: n.Capacity, HTTPS: n.HTTPS, Dir: n.Dir, URL: n.URL, UTCOffset: n.UTCOffset, At: at, Known: true,
	}
}

// HTTPSLevel is the first format level at which nodes record whether their API uses HTTPS.
const HTTPSLevel = 6

func (c RegisterNode) level() int {
	if c.URL != "" {
		return PreserveLevel
	}
	if c.Dir != "" || c.UTCOffset != 0 || c.ConvertOnly {
		return DurableLevel
	}
	if c.HTTPS {
		return HTTPSLevel
	}
	return 1
}

// updated returns n updated with the command's values.
func (c RegisterNode) updated(n Node) Node {
	n.Name, n.Zone, n.Version, n.Level, n.HTTP, n.Peer, n.Gossip, n.Capacity, n.HTTPS =
		c.Name, c.Zone, c.Version, c.Level, c.HTTP, c.Peer, c.Gossip, c.Capacity, c.HTTPS
	n.Dir, n.URL, n.UTCOffset = c.Dir, c.URL, c.UTCOffset
	if len(c.Key) > 0 {
		n.Key = c.Key
	}
	return n
}

// Changes reports whether the command would change n.
func (c RegisterNode) Changes(n Node) bool { return !reflect.DeepEqual(c.updated(n), n) }

func (c RegisterNode) apply(t *tx) (string, error) {
	if err := CheckNodeName(c.Name); err != nil {
		return "", err
	}
	if other := nodes.Get(t.records, "name", key(c.Name)); other != nil && other.ID != c.ID {
		return "", Errorf(Conflict, "the name %q belongs to another node of this mesh (%s): start this one with another --name", c.Name, other.ID)
	}
	if agreed := t.view().Level(); max(1, c.Level) < agreed {
		return "", Errorf(Conflict, "version %s of malla is too old for this mesh, which uses format level %d: upgrade this node", c.Version, agreed)
	}
	n := Node{ID: c.ID, JoinedAt: c.At, ConvertOnly: c.ConvertOnly}
	old := nodes.Get(t.records, "id", key(string(c.ID)))
	if _, helper := t.view().Helper(c.ID); old != nil {
		n = *old
	} else if c.Known || helper {
		return "", Errorf(NotFound, "node %s was removed from this mesh: start it as a new node, with an empty data directory", c.Name)
	} else if t.view().Rotation().Phase != SecretStable {
		return "", errRotating
	}
	if len(n.Key) > 0 && len(c.Key) > 0 && !bytes.Equal(n.Key, c.Key) {
		return "", Errorf(Conflict,
			"node %s has a different key than when it joined: start it with the node-key file from its own data directory, or as a new node with an empty data directory", n.Name)
	}
	n = c.updated(n)
	t.makeRoomFor(&n, c.At)
	nodes.put(t, &n)
	return string(n.ID), nil
}

// DrainNode starts to empty a node: it gets no new chunks or tasks, and its chunks move to other
// nodes. This lasts across restarts, until [UndrainNode]. It fails with Conflict if no node would
// be left to store chunks.
type DrainNode struct {
	ID NodeID    `json:"id"`
	At time.Time `json:"at"`
}

func (c DrainNode) apply(t *tx) (string, error) {
	old, ok := t.view().Worker(c.ID)
	if !ok {
		return "", Errorf(NotFound, "no such node")
	}
	if !old.DrainingAt.IsZero() {
		return string(c.ID), nil
	}
	others := 0
	for n := range nodes.Each(t.records, "id", "") {
		if n.ID != c.ID && n.DrainingAt.IsZero() && !n.ConvertOnly {
			others++
		}
	}
	if others == 0 {
		return "", Errorf(Conflict, "%s is the last node that is not being drained: its chunks would have nowhere to go", old.Name)
	}
	t.updateNode(c.ID, func(n *Node) { n.DrainingAt = c.At })
	return string(c.ID), nil
}

// UndrainNode lets a node store chunks and run tasks again.
type UndrainNode struct {
	ID NodeID `json:"id"`
}

func (c UndrainNode) apply(t *tx) (string, error) {
	if _, ok := t.view().Worker(c.ID); !ok {
		return "", Errorf(NotFound, "no such node")
	}
	t.updateNode(c.ID, func(n *Node) { n.DrainingAt = time.Time{} })
	return string(c.ID), nil
}

// RemoveNode removes a node from the mesh. Its tasks are queued again.
type RemoveNode struct {
	ID NodeID    `json:"id"`
	At time.Time `json:"at"`
}

func (c RemoveNode) apply(t *tx) (string, error) {
	n := nodes.Get(t.records, "id", key(string(c.ID)))
	if n == nil {
		return "", Errorf(NotFound, "no such node")
	}
	t.dropNode(n, c.At)
	t.noteSecretExposed(n)
	return string(n.ID), nil
}

func (t *tx) dropNode(n *Node, at time.Time) {
	t.releaseTasksOf(n.ID, at)
	for _, s := range collect(t.view().SourcesOf(n.ID)) {
		gone := *s
		gone.AwayAt = at
		sources.put(t, &gone)
	}
	if p := syncs.Get(t.records, "id", key(string(n.ID))); p != nil {
		syncs.drop(t, p)
	}
	nodes.drop(t, n)
}

// releaseTasksOf queues the tasks of a node that is removed.
func (t *tx) releaseTasksOf(id NodeID, at time.Time) {
	for _, k := range collect(t.view().TasksOn(id)) {
		if j := jobs.Get(t.records, "id", key(string(k.Job))); j != nil {
			t.endAttempt(k, j, attemptEnd{cause: Moved, reason: "the node was removed from the mesh", at: at, notBefore: at})
		}
	}
}

// updateNode applies change to the record of a member or a helper, if it exists.
func (t *tx) updateNode(id NodeID, change func(*Node)) {
	for _, tb := range []*table[Node]{&nodes, &helpers} {
		if old := tb.Get(t.records, "id", key(string(id))); old != nil {
			n := *old
			change(&n)
			tb.put(t, &n)
		}
	}
}

// Node returns the node with the given ID.
func (v *View) Node(id NodeID) (Node, bool) {
	return deref(nodes.Get(v.records, "id", key(string(id))))
}

// Nodes returns all nodes, sorted by name.
func (v *View) Nodes() []Node {
	var all []Node
	for n := range nodes.Each(v.records, "name", "") {
		all = append(all, *n)
	}
	return all
}
