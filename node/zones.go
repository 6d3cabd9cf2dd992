package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/replica"
	"malla/cluster/state"
	"malla/node/library"
)

// zonePolicy returns the current rules for copying between zones.
func (n *Node) zonePolicy() replica.ZonePolicy {
	z := n.settings().Zones
	rate, _ := z.Rate.Max()
	return replica.ZonePolicy{Grace: z.Grace(), Rate: rate, Paused: z.Paused(time.Now())}
}

// describeBlob implements [replica.Config].Describe.
func (n *Node) describeBlob(manifest blobs.Ref) (blob blobs.Blob, origins []string) {
	blob, nodes := n.state.View().Origins(manifest)
	for _, id := range nodes {
		origins = append(origins, string(id))
	}
	return blob, origins
}

// zonesWith returns the zones in which a blob can be read without the internet, judging by the
// state and by placement. It returns nil if that is all of them, or none in particular.
func zonesWith(view *state.View, blob blobs.Blob, nodes []nodeInfo, copies int) (zones []string) {
	_, origins := view.Origins(blob.Ref)
	var all []blobs.Holder
	for _, k := range nodes {
		if slices.Contains(origins, k.record.ID) && k.alive() {
			zones = append(zones, k.record.Zone)
		}
		if p := k.peer(); p.CopiesCount() {
			all = append(all, p.Holder)
		}
	}
	if len(origins) == 0 && blobs.ChunkCount(blob.Size) == 1 && slices.ContainsFunc(all, func(h blobs.Holder) bool { return h.Zone != all[0].Zone }) {
		for _, i := range blobs.NewPlacement(all).First(nil, blob.SHA256, copies, nil) {
			zones = append(zones, all[i].Zone)
		}
	}
	if slices.Contains(zones, "") {
		return nil
	}
	return zones
}

// nearestMakers narrows the nodes that can stream an item to those in this node's zone or, if the
// file is elsewhere, to those in its zone: a stream is smaller than its source.
func (n *Node) nearestMakers(item state.Media, makers []blobs.Holder) []blobs.Holder {
	if n.cfg.Zone == "" {
		return makers
	}
	nodes := n.peers.nodeInfos()
	zones := zonesWith(n.state.View(), item.Content.Blob, nodes, n.settings().Copies)
	if zones == nil || slices.Contains(zones, n.cfg.Zone) || n.pinned.has(item.Content.Blob.Ref) {
		zones = []string{n.cfg.Zone}
	}
	var near []blobs.Holder
	for _, k := range nodes {
		if i := slices.IndexFunc(makers, func(h blobs.Holder) bool { return h.ID == string(k.record.ID) }); i >= 0 && slices.Contains(zones, k.record.Zone) {
			near = append(near, makers[i])
		}
	}
	if len(near) == 0 {
		return makers
	}
	return near
}

// isNearby reports whether this node can read a blob although the node with its folder is offline.
func (n *Node) isNearby(blob blobs.Blob) bool {
	if n.replica.Here(context.Background(), blob) {
		return true
	}
	return n.pinned.has(blob.Ref) && n.cfg.Zone != "" && slices.ContainsFunc(n.peers.nodeInfos(), func(k nodeInfo) bool {
		return !k.self && k.alive() && k.record.Zone == n.cfg.Zone // it may have the rest
	})
}

// pinnedBlobs caches the blobs of which users want a copy in this node's zone.
type pinnedBlobs struct {
	mu      sync.Mutex // guards the fields below
	version uint64     // see [state.View.PinnedChanged]
	all     map[blobs.Ref]blobs.Blob
}

func (p *pinnedBlobs) has(ref blobs.Ref) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, pinned := p.all[ref]
	return pinned
}

// pinnedHere implements [replica.Config].Pinned. Only the repair loop calls it.
func (n *Node) pinnedHere(yield func(blobs.Blob) bool) {
	view, p := n.state.View(), &n.pinned
	if version := view.PinnedChanged(); version != p.version {
		all := n.findPinned(view)
		p.mu.Lock()
		p.version, p.all = version, all
		p.mu.Unlock()
	}
	for _, blob := range p.all {
		if !yield(blob) {
			return
		}
	}
}

// findPinned returns the pinned files with their video indexes and previews. It leaves out the
// content of files that a folder in this zone has.
func (n *Node) findPinned(view *state.View) map[blobs.Ref]blobs.Blob {
	home := state.Node{ID: n.id, Zone: n.cfg.Zone}.Home()
	isHere := func(id state.NodeID) bool {
		node, _ := view.Node(id)
		return node.Home() == home
	}
	all := map[blobs.Ref]blobs.Blob{}
	for pin := range view.Pins() {
		if pin.Home != home {
			continue
		}
		for m := range library.Reader(view, pin.User).PinnedFiles(pin) {
			file := view.ParentOf(m).Content.Blob
			if _, origins := view.Origins(file.Ref); slices.ContainsFunc(origins, isHere) {
				file = blobs.Blob{}
			}
			for _, blob := range []blobs.Blob{file, m.Content.Index, m.Looks.Pack} {
				if !blob.Ref.IsZero() && !blob.Ref.IsProvisional() {
					all[blob.Ref] = blob
				}
			}
		}
	}
	return all
}
