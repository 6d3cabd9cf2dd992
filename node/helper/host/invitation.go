package host

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	"malla/blobs/files"
	"malla/cluster/joincode"
	"malla/cluster/state"
)

// An Invitation takes the place of the mesh's key and join codes on a node that runs for one command. Its code is valid
// while that runs. A file keeps the key, the port and the helpers that have joined, so these help the next command too.
type Invitation struct {
	path  string
	seed  []byte
	token joincode.Token

	mu sync.Mutex // guards the file
}

// An invitationFile is what lasts of an [Invitation].
type invitationFile struct {
	Seed    []byte               `json:"key"`
	Port    uint16               `json:"port,omitempty"`
	Helpers map[string]time.Time `json:"helpers"` // public key in hex -> when it last connected
}

// OpenInvitation reads the file at path. If that is missing or damaged, it starts over with a new key.
func OpenInvitation(path string) (*Invitation, error) {
	in := &Invitation{path: path}
	rand.Read(in.token[:])
	if in.seed = in.read().Seed; len(in.seed) != ed25519.SeedSize {
		in.seed = make([]byte, ed25519.SeedSize)
		rand.Read(in.seed)
		return in, in.write(invitationFile{})
	}
	return in, nil
}

func (in *Invitation) read() (f invitationFile) {
	if text, err := os.ReadFile(in.path); err != nil || json.Unmarshal(text, &f) != nil {
		return invitationFile{}
	}
	return f
}

func (in *Invitation) write(f invitationFile) error {
	f.Seed = in.seed
	text, err := json.MarshalIndent(f, "", "\t")
	if err == nil {
		err = files.Replace(in.path, text)
	}
	if err != nil {
		return fmt.Errorf("remember the invited computers: %w", err)
	}
	return nil
}

// Port returns the port of the first invitation, or 0.
func (in *Invitation) Port() uint16 {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.read().Port
}

// SetPort remembers the port for the next invitation.
func (in *Invitation) SetPort(port uint16) error {
	in.mu.Lock()
	defer in.mu.Unlock()
	f := in.read()
	f.Port = port
	return in.write(f)
}

// admits reports whether a helper has the token, or has helped lately. It then remembers it.
func (in *Invitation) admits(helper ed25519.PublicKey, token *joincode.Token, now time.Time) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	f, name := in.read(), hex.EncodeToString(helper)
	maps.DeleteFunc(f.Helpers, func(_ string, seen time.Time) bool { return now.Sub(seen) > state.HelperRetention })
	if _, known := f.Helpers[name]; !known && (token == nil || subtle.ConstantTimeCompare(token[:], in.token[:]) != 1) {
		return false
	}
	if f.Helpers == nil {
		f.Helpers = map[string]time.Time{}
	}
	f.Helpers[name] = now
	in.write(f) // otherwise it needs the next command's code
	return true
}
