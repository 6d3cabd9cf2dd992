package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"malla/blobs/files"
	"malla/cluster/state"
)

// maxKnown is the maximum number of stored peer addresses.
const maxKnown = 1024

// maxEarlier is the number of a node's earlier addresses that are kept.
const maxEarlier = 3

// A knownPeer holds a node's addresses. Gossip and Peer are those at which it last answered, or was
// first seen.
type knownPeer struct {
	ID     state.NodeID `json:"id"`
	Gossip string       `json:"gossip"`
	Peer   string       `json:"peer"`
	Local  bool         `json:"local,omitempty"` // it had this node's IP address, so the two move together

	Untried []string `json:"untried,omitempty"` // its other gossip addresses, as it last announced them
	Earlier []string `json:"earlier,omitempty"` // gossip addresses at which it answered before, the latest first
}

// addresses returns all gossip addresses of the node, the most likely one first.
func (k knownPeer) addresses() []string {
	return distinct(slices.Concat([]string{k.Gossip}, k.Untried, k.Earlier))
}

// knownPeers stores the addresses of other nodes in a file. Gossip forgets dead nodes within half a
// minute, and after a restart of the whole mesh there is nobody to ask.
type knownPeers struct {
	writing sync.Mutex // one save at a time, so that the newest wins

	path string

	mu    sync.Mutex // guards the fields below
	peers map[state.NodeID]knownPeer
	dirty bool // differs from the file
}

func loadKnownPeers(dir string) (*knownPeers, error) {
	k := &knownPeers{path: filepath.Join(dir, "peers.json"), peers: map[state.NodeID]knownPeer{}}
	text, err := os.ReadFile(k.path)
	if errors.Is(err, os.ErrNotExist) {
		return k, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the known nodes: %w", err)
	}
	var all []knownPeer
	if json.Unmarshal(text, &all) != nil {
		return k, nil // only hints are lost; seeds and other nodes' files remain
	}
	for _, p := range all {
		k.peers[p.ID] = p
	}
	return k, nil
}

// learn records the addresses of a live node. One that has worked is replaced only by another that has.
// own is this node's address. Loopback is kept only as the main address: any machine announces it
// while its network is down, and [knownPeer.Local] finds the nodes of this one.
func (k *knownPeers) learn(p peer, own netip.Addr) {
	saved, known := k.get(p.meta.id)
	at := hostPort(p.host(), p.gossipPort())
	if !known || p.route.via.IsValid() {
		earlier := distinct(append([]string{at, saved.Gossip}, saved.Earlier...))[1:]
		earlier = slices.DeleteFunc(earlier, func(addr string) bool { return ipOf(addr).IsLoopback() })
		saved = knownPeer{
			ID: p.meta.id, Gossip: at, Peer: hostPort(p.host(), p.meta.peerPort), Local: p.host() == own || saved.Local && saved.Gossip == at,
			Earlier: earlier[:min(len(earlier), maxEarlier)],
		}
	}
	saved.Untried = nil
	for _, ip := range p.announced() {
		if addr := hostPort(ip, p.gossipPort()); addr != saved.Gossip && !ip.IsLoopback() {
			saved.Untried = append(saved.Untried, addr)
		}
	}
	k.update(saved)
}

// addresses returns the most likely gossip address of each node, always in the same order.
func (k *knownPeers) addresses() (addrs []string) {
	for _, p := range k.all() {
		addrs = append(addrs, p.Gossip)
	}
	slices.Sort(addrs)
	return addrs
}

// update replaces a node's entry.
func (k *knownPeers) update(p knownPeer) {
	k.mu.Lock()
	defer k.mu.Unlock()
	old, known := k.peers[p.ID]
	same := known && old.Peer == p.Peer && old.Local == p.Local && slices.Equal(old.addresses(), p.addresses())
	if !same && (known || len(k.peers) < maxKnown) {
		k.peers[p.ID], k.dirty = p, true
	}
}

// keep drops the nodes for which wanted returns false.
func (k *knownPeers) keep(wanted func(state.NodeID) bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	before := len(k.peers)
	maps.DeleteFunc(k.peers, func(id state.NodeID, _ knownPeer) bool { return !wanted(id) })
	k.dirty = k.dirty || len(k.peers) != before
}

func (k *knownPeers) get(id state.NodeID) (knownPeer, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	p, ok := k.peers[id]
	return p, ok
}

func (k *knownPeers) all() []knownPeer {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Collect(maps.Values(k.peers))
}

// save writes the file if anything changed, and reports whether anything did.
func (k *knownPeers) save() (news bool, err error) {
	k.writing.Lock()
	defer k.writing.Unlock()
	k.mu.Lock()
	all := slices.SortedFunc(maps.Values(k.peers), func(a, b knownPeer) int {
		if a.ID < b.ID {
			return -1
		}
		return 1
	})
	dirty := k.dirty
	k.dirty = false
	k.mu.Unlock()
	if !dirty {
		return false, nil
	}
	text, err := json.MarshalIndent(all, "", "  ")
	if err == nil {
		err = files.Replace(k.path, append(text, '\n'))
	}
	if err != nil {
		k.mu.Lock()
		k.dirty = true
		k.mu.Unlock()
		return true, fmt.Errorf("save the known nodes: %w", err)
	}
	return true, nil
}
