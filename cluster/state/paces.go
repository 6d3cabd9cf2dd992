package state

import "time"

// A Pace says how long a slot of a node needs for the same work as that of other nodes: one with 2 takes twice as long as one with 1.
type Pace struct {
	Factor float64   `json:"factor"`
	At     time.Time `json:"at"` // when it was measured
}

// RecordPaces stores what the leader has measured. It skips unknown nodes.
type RecordPaces struct {
	Paces []NodePace `json:"paces"`
	At    time.Time  `json:"at"`
}

// A NodePace is the factor of a node's [Pace].
type NodePace struct {
	Node   NodeID  `json:"node"`
	Factor float64 `json:"factor"`
}

func (RecordPaces) level() int { return PreserveLevel }

func (c RecordPaces) apply(t *tx) (string, error) {
	for _, p := range c.Paces {
		t.updateNode(p.Node, func(n *Node) { n.Pace = Pace{p.Factor, c.At} })
	}
	return "", nil
}
