package cluster

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"malla/blobs/files"
	"malla/cluster/state"
)

var idPattern = regexp.MustCompile(`^[0-9a-f]{32}$`)

// LoadOrCreateID returns the ID of the node with the data directory dir. The ID is 16 random bytes
// in hex, created at the first start and stored in the file node-id. Unlike addresses and names, it
// never changes.
func LoadOrCreateID(dir string) (state.NodeID, error) {
	path := filepath.Join(dir, "node-id")
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		var raw [16]byte
		rand.Read(raw[:])
		id := hex.EncodeToString(raw[:])
		if err := files.Replace(path, []byte(id+"\n")); err != nil {
			return "", fmt.Errorf("create this node's id: %w", err)
		}
		return state.NodeID(id), nil
	}
	if err != nil {
		return "", fmt.Errorf("read this node's id: %w", err)
	}
	id := strings.TrimSpace(string(text))
	if !idPattern.MatchString(id) {
		return "", fmt.Errorf("the file %s is corrupt: want 32 hex digits", path)
	}
	return state.NodeID(id), nil
}

// A joinStatus is a node's join status, stored in a file outside the log. It prevents creating a
// second mesh by accident: a node with this file never creates a mesh, even if the rest of its data
// is lost.
type joinStatus string

const (
	neverJoined joinStatus = ""
	joining     joinStatus = "joining" // it may be in a mesh's Raft configuration
	joined      joinStatus = "joined"  // it has been in the configuration
	left        joinStatus = "left"    // it left permanently or was removed

	rejoining joinStatus = "rejoining" // it was a member and is fetching a new log; its earlier votes are unknown
	rejoined  joinStatus = "rejoined"  // joined, and the last start was with --rejoin
)

// Names of the files that store the join status and the mesh generation.
const (
	joinStatusName = "mesh"
	generationName = "generation"
)

func joinStatusPath(dir string) string { return filepath.Join(dir, joinStatusName) }

func readJoinStatus(dir string) (joinStatus, error) {
	text, err := os.ReadFile(joinStatusPath(dir))
	if errors.Is(err, os.ErrNotExist) {
		return neverJoined, nil
	}
	if err != nil {
		return neverJoined, fmt.Errorf("read whether this node is in a mesh: %w", err)
	}
	switch m := joinStatus(strings.TrimSpace(string(text))); m {
	case joining, joined, rejoining, rejoined, left:
		return m, nil
	}
	return joined, nil // damaged: assume the safest status
}

func writeJoinStatus(dir string, m joinStatus) error {
	if err := files.Replace(joinStatusPath(dir), []byte(m+"\n")); err != nil {
		return fmt.Errorf("record that this node is in a mesh: %w", err)
	}
	return nil
}

func generationPath(dir string) string { return filepath.Join(dir, generationName) }

// readGeneration returns the generation of the node's mesh. It is 0 for a new mesh and increases
// with each recovery; see [Recovery.Recover].
func readGeneration(dir string) (uint64, error) {
	text, err := os.ReadFile(generationPath(dir))
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read the generation of the mesh: %w", err)
	}
	generation, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the file %s is corrupt: want a number", generationPath(dir))
	}
	return generation, nil
}

func writeGeneration(dir string, generation uint64) error {
	if err := files.Replace(generationPath(dir), fmt.Appendln(nil, generation)); err != nil {
		return fmt.Errorf("record the generation of the mesh: %w", err)
	}
	return nil
}

// A Past is what a node's files say about its mesh before it starts.
type Past struct {
	Member   bool // it has created a mesh, or has asked to join one
	HasPeers bool // it knows other nodes
}

// ReadPeers returns the gossip addresses of the nodes that the node with the given [Config].Dir has met.
func ReadPeers(dir string) (addrs []string, err error) {
	known, err := loadKnownPeers(dir)
	if err != nil {
		return nil, err
	}
	for _, p := range known.all() {
		addrs = append(addrs, p.addresses()...)
	}
	return addrs, nil
}

// ReadPast reads the past of the node with the given [Config].Dir.
func ReadPast(dir string) (Past, error) {
	status, err := readJoinStatus(dir)
	if err != nil {
		return Past{}, err
	}
	known, err := loadKnownPeers(dir)
	if err != nil {
		return Past{}, err
	}
	return Past{Member: status != neverJoined, HasPeers: len(known.all()) > 0}, nil
}
