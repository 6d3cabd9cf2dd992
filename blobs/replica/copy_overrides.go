package replica

import (
	"slices"
	"sync/atomic"

	"malla/blobs"
)

// copyOverrides lists the chunks that have a non-default number of copies: those of files in served
// folders, and temporary ones. The map is never modified, only replaced.
type copyOverrides struct {
	atomic.Pointer[map[blobs.Ref]blobs.Copies]
}

func (u *copyOverrides) all() map[blobs.Ref]blobs.Copies {
	if now := u.Load(); now != nil {
		return *now
	}
	return nil
}

// update rebuilds the map from the referenced blobs and marks the affected buckets. A chunk that is
// shared by several blobs gets enough copies for each of them.
func (u *copyOverrides) update(n *refIndex, changed *[256]bool) {
	before, now := u.all(), map[blobs.Ref]blobs.Copies{}
	for ref, b := range n.blobs {
		if b.copies == (blobs.Copies{}) {
			continue
		}
		for _, c := range append([]blobs.Ref{ref}, b.chunks...) {
			copies, known := now[c]
			if !known {
				copies = b.copies
			}
			now[c] = copies.Merge(b.copies)
		}
	}
	if len(now) > 0 {
		usual := func(c blobs.Ref) {
			if copies, shared := now[c]; shared {
				now[c] = copies.Merge(blobs.Copies{})
			}
		}
		for x := range n.small.all() {
			usual(x.chunk)
		}
		known := map[blobs.Ref]bool{}
		for ref := range now {
			known[ref] = true
		}
		for ref := range n.small.among(known) { // the blob is referenced with both a custom and the default number of copies
			usual(ref)
		}
		for _, b := range n.blobs {
			if b.copies != (blobs.Copies{}) {
				continue
			}
			for _, c := range b.chunks {
				usual(c)
			}
		}
	}
	same := len(now) == len(before)
	for ref, copies := range now {
		if before[ref] != copies {
			changed[ref[0]], same = true, false
		}
	}
	for ref := range before {
		if _, still := now[ref]; !still {
			changed[ref[0]] = true
		}
	}
	if !same {
		u.Store(&now)
	}
}

// wanted returns how many nodes should store the chunk, and the index of a node that should not
// because it has the original file. home is -1 if there is no such node or there are too few
// others.
func (m members) wanted(ref blobs.Ref) (copies, home int) {
	own, uneven := m.overrides.all()[ref]
	if !uneven {
		return m.copies, -1
	}
	if own.Single && !m.zoned {
		return 1, -1
	}
	if own.Temporary {
		return min(m.copies, blobs.TempCopies), -1
	}
	if own.Home == "" {
		return min(max(own.N, m.copies), m.notDraining), -1
	}
	home = slices.IndexFunc(m.nodes, func(p blobs.Peer) bool { return p.ID == own.Home })
	others := m.notDraining
	if home >= 0 && !m.nodes[home].Draining {
		others--
	}
	if own.N > others {
		return min(own.N, m.notDraining), -1
	}
	return own.N, home
}

// firstHolders returns the indexes of the nodes that hold a temporary chunk whatever placement says. In a mesh with
// zones there are none, because there the copies must be in different zones.
func (m members) firstHolders(ref blobs.Ref, most int, skip func(node int) bool) (first []int) {
	if m.zoned {
		return nil
	}
	for _, node := range m.overrides.all()[ref].First {
		if node == "" {
			continue
		}
		if i := m.index(node); i >= 0 && len(first) < most && !skip(i) && !slices.Contains(first, i) {
			first = append(first, i)
		}
	}
	return first
}
