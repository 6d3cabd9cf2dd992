package state

import "slices"

// SetConvertOnly changes whether a member only converts. The node proposes it itself, because only
// it knows that it is empty. Turning it on ends the drain, and fails with Conflict if the node is
// not drained or serves a folder.
type SetConvertOnly struct {
	ID NodeID `json:"id"`
	On bool   `json:"on"`
}

func (SetConvertOnly) level() int { return DurableLevel }

func (c SetConvertOnly) apply(t *tx) (string, error) {
	n, ok := t.view().Node(c.ID)
	switch {
	case !ok:
		return "", Errorf(NotFound, "no such node")
	case n.ConvertOnly == c.On:
		return string(c.ID), nil
	case c.On && n.DrainingAt.IsZero():
		return "", Errorf(Conflict, "%s stores files: drain it first", n.Name)
	case c.On:
		if err := t.view().CheckConvertOnly(c.ID); err != nil {
			return "", err
		}
	}
	t.updateNode(c.ID, func(n *Node) { n.ConvertOnly = c.On })
	return UndrainNode{ID: c.ID}.apply(t)
}

// CheckConvertOnly returns why a node could not become convert-only even if it were empty.
func (v *View) CheckConvertOnly(id NodeID) error {
	if v.Level() < DurableLevel {
		return v.levelError(DurableLevel)
	}
	for s := range v.SourcesOf(id) {
		return Errorf(Conflict, "the node serves the folder %s: move or remove that first (malla folders --help)", s.Dir)
	}
	if !slices.ContainsFunc(v.StorageNodes(), func(n Node) bool { return n.ID != id }) {
		return Errorf(Conflict, "no other node stores files: add one first")
	}
	return nil
}

// IsConvertOnly reports whether id is a helper, or a member that only converts.
func (v *View) IsConvertOnly(id NodeID) bool {
	n, _ := v.Worker(id)
	return n.ConvertOnly
}

// StorageNodes returns the nodes that are not convert-only, sorted by name.
func (v *View) StorageNodes() []Node {
	return slices.DeleteFunc(v.Nodes(), func(n Node) bool { return n.ConvertOnly })
}

var errServesNoFolders = InvalidField("node", "a convert-only node serves no folders: choose another, or restart it with --no-convert-only")
