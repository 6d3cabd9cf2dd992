package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"malla/blobs/files"
)

// A recoveryClaim records how a recovered or restored mesh treats the mesh that it came from. It is
// stored in the first node's directory until a second node joins.
type recoveryClaim string

const (
	noClaim   recoveryClaim = ""
	recovered recoveryClaim = "recovered" // the old mesh is presumed dead; if it is alive, this one stops
	restored  recoveryClaim = "restored"  // the same, for a mesh restored from a backup
	forced    recoveryClaim = "forced"    // the old mesh must stop (--force); this claim is never dropped
)

const claimName = "claim"

func claimPath(dir string) string { return filepath.Join(dir, claimName) }

func readClaim(dir string) (recoveryClaim, error) {
	text, err := os.ReadFile(claimPath(dir))
	if errors.Is(err, os.ErrNotExist) {
		return noClaim, nil
	}
	if err != nil {
		return noClaim, fmt.Errorf("read the recovery claim: %w", err)
	}
	switch c := recoveryClaim(strings.TrimSpace(string(text))); c {
	case recovered, restored, forced:
		return c, nil
	}
	return noClaim, nil // damaged: neither mesh stops the other
}

func writeClaim(dir string, c recoveryClaim) error {
	if err := files.Replace(claimPath(dir), []byte(c+"\n")); err != nil {
		return fmt.Errorf("write the recovery claim: %w", err)
	}
	return nil
}

// yields reports whether this mesh stops if the one it came from is alive.
func (c recoveryClaim) yields() bool { return c == recovered || c == restored }

// dropClaim deletes the claim.
func (a *raftNode) dropClaim(dir string) error {
	if a.claim == noClaim {
		return nil
	}
	if err := os.Remove(claimPath(dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	a.claim = noClaim
	return nil
}
