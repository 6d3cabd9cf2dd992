package helper

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"malla/blobs/files"
)

// A Membership is all that a helper stores about its mesh. None of it is secret: its credential is its own key.
type Membership struct {
	Mesh      ed25519.PublicKey `json:"mesh"`
	Addresses []string          `json:"addresses"`       // URLs, the most promising first
	Seeds     []string          `json:"seeds,omitempty"` // gossip addresses, for becoming a member
	Code      string            `json:"code,omitempty"`  // ID of the code with which it has joined
	Slots     int               `json:"slots,omitempty"` // as in [Config], if it was given

	HasState bool `json:"has_state,omitempty"` // it was a member, and has not deleted its copy of the state yet
}

func membershipPath(dir string) string { return filepath.Join(dir, "convert-only.json") }

// Load reads the membership in a data directory. Its Mesh is nil if there is none.
func Load(dir string) (m Membership, err error) {
	text, err := os.ReadFile(membershipPath(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err == nil && (json.Unmarshal(text, &m) != nil || len(m.Mesh) != ed25519.PublicKeySize) {
		err = fmt.Errorf("the file %s is corrupt: delete it, and join again with a code from malla nodes invite --convert-only", membershipPath(dir))
	}
	return m, err
}

// Save stores the membership in a data directory, unless it is there already.
func (m Membership) Save(dir string) error {
	if old, _ := Load(dir); reflect.DeepEqual(old, m) {
		return nil
	}
	text, err := json.MarshalIndent(m, "", "\t")
	if err == nil {
		err = files.Replace(membershipPath(dir), append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("remember the mesh: %w", err)
	}
	return nil
}

// Forget removes the membership from a data directory.
func Forget(dir string) error { return os.Remove(membershipPath(dir)) }
