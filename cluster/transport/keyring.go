package transport

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/blobs/files"
)

// File names in a node's data directory.
const (
	SecretFile  = "secret"       // the current secret, for administrators and joining nodes
	keyringFile = "secrets.json" // the whole Keyring
)

// A Keyring holds a node's secrets: the current one and, during a rotation, the next or the
// previous one. Each change is written to disk before it takes effect. It is safe for concurrent
// use.
type Keyring struct {
	dir string
	mu  sync.Mutex // guards the fields below
	keyringState
	derived map[Secret][]byte // cached token keys, needed for every user request
}

// keyringState is the persistent part of a Keyring.
type keyringState struct {
	current, next, previous Secret // zero if there is none
	tokens                  []TokenKey
	retired                 []string // fingerprints of earlier secrets
}

// A TokenKey is the token signing key of a replaced secret. It keeps user tokens valid for a while
// after a rotation.
type TokenKey struct {
	Secret string    `json:"secret"` // the secret's fingerprint
	Key    []byte    `json:"key"`
	Until  time.Time `json:"until"`
}

type keyringJSON struct {
	Current  string     `json:"current"`
	Next     string     `json:"next,omitempty"`
	Previous string     `json:"previous,omitempty"`
	Tokens   []TokenKey `json:"tokens,omitempty"`
	Retired  []string   `json:"retired,omitempty"`
}

// OpenKeyring loads the keyring in dir for a node that was started with the given secret. If dir
// has no keyring, the result holds only that secret.
//
// If the mesh has since replaced the given secret, it is ignored and outdated is true. If the
// keyring does not know it, the mesh presumably rotated its secret while the node was down. It then
// becomes the current secret, and is saved once the node has found its mesh with it and calls
// [Keyring.DiscardPrevious].
func OpenKeyring(dir string, given Secret) (k *Keyring, outdated bool, err error) {
	k = &Keyring{dir: dir, keyringState: keyringState{current: given}, derived: map[Secret][]byte{}}
	path := filepath.Join(dir, keyringFile)
	text, err := readSecretFile(path, "the mesh secrets")
	if errors.Is(err, os.ErrNotExist) {
		return k, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	on, err := decodeKeyring(text)
	if err != nil {
		return nil, false, fmt.Errorf("the file %s is corrupt (%w): move it away, and give this node the mesh's secret with --secret-file", path, err)
	}
	k.keyringState = on
	switch {
	case given == on.current:
	case given == on.next: // other nodes' secret files contain it only after they have switched
		return k, false, k.Switch(given.Fingerprint())
	case given == on.previous || slices.Contains(on.retired, given.Fingerprint()):
		return k, true, k.save(on) // saving makes the two files consistent after a crash between them
	default:
		k.previous, k.current = on.current, given
	}
	return k, false, nil
}

// StoredSecret returns the current secret from a node's data directory, without changing anything. If
// there is none, the error is os.ErrNotExist.
func StoredSecret(dir string) (Secret, error) {
	path := filepath.Join(dir, keyringFile)
	text, err := readSecretFile(path, "the mesh secrets")
	if errors.Is(err, os.ErrNotExist) {
		return LoadSecretFile(filepath.Join(dir, SecretFile))
	}
	if err != nil {
		return Secret{}, err
	}
	on, err := decodeKeyring(text)
	if err != nil {
		return Secret{}, fmt.Errorf("the file %s is corrupt: %w", path, err)
	}
	return on.current, nil
}

func decodeKeyring(text string) (keyringState, error) {
	var f keyringJSON
	if err := json.Unmarshal([]byte(text), &f); err != nil {
		return keyringState{}, errors.New("not JSON")
	}
	on := keyringState{tokens: f.Tokens, retired: f.Retired}
	for _, s := range []struct {
		text string
		to   *Secret
	}{{f.Current, &on.current}, {f.Next, &on.next}, {f.Previous, &on.previous}} {
		if s.text == "" {
			continue
		}
		var err error
		if *s.to, err = ParseSecret(s.text); err != nil {
			return keyringState{}, err
		}
	}
	if on.current == (Secret{}) {
		return keyringState{}, errors.New("no current secret")
	}
	return on, nil
}

// save writes on to disk and then makes it the current state. The lock must be held.
func (k *Keyring) save(on keyringState) error {
	f := keyringJSON{Current: on.current.Text(), Tokens: on.tokens, Retired: on.retired}
	if on.next != (Secret{}) {
		f.Next = on.next.Text()
	}
	if on.previous != (Secret{}) {
		f.Previous = on.previous.Text()
	}
	text, err := json.MarshalIndent(f, "", "\t")
	if err != nil {
		return err
	}
	err = files.Replace(filepath.Join(k.dir, keyringFile), append(text, '\n'))
	if err == nil {
		err = files.Replace(filepath.Join(k.dir, SecretFile), []byte(on.current.Text()+"\n"))
	}
	if err != nil {
		return fmt.Errorf("save the mesh secrets: %w", err)
	}
	k.keyringState = on
	clear(k.derived) // forget the keys of replaced secrets
	return nil
}

// Store puts the current secret into the data directory, unless it is there already. That of
// another mesh is kept as secret.MESH-ID, because it may be the only copy.
func (k *Keyring) Store() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	path := filepath.Join(k.dir, SecretFile)
	old, err := LoadSecretFile(path)
	if old == k.current {
		return nil
	}
	if err == nil && old.MeshID() != k.current.MeshID() {
		if err := files.Replace(path+"."+old.MeshID(), []byte(old.Text()+"\n")); err != nil {
			return err
		}
	}
	return files.Replace(path, []byte(k.current.Text()+"\n"))
}

// Unstore undoes [Keyring.Store], unless that file is source, from which the secret was read.
func (k *Keyring) Unstore(source string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	path := filepath.Join(k.dir, SecretFile)
	if _, err := os.Stat(filepath.Join(k.dir, keyringFile)); err == nil {
		return fmt.Errorf("a rotation has stored it in %s", k.dir)
	}
	if stored, _ := LoadSecretFile(path); stored != k.current {
		return nil
	}
	here, _ := os.Stat(path)
	if given, err := os.Stat(source); err == nil && os.SameFile(here, given) {
		return nil
	}
	return os.Remove(path)
}

// Format prints the public name of the mesh in place of the secrets.
func (k *Keyring) Format(f fmt.State, _ rune) { io.WriteString(f, "secrets of mesh "+k.MeshID()) }

// Current returns the secret in use.
func (k *Keyring) Current() Secret {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.current
}

// MeshID returns the public ID of the mesh, which never changes.
func (k *Keyring) MeshID() string { return k.Current().MeshID() }

// Accepted returns the secrets that are accepted from other nodes, the current one first.
func (k *Keyring) Accepted() []Secret {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.accepted()
}

func (k *Keyring) accepted() []Secret {
	all := []Secret{k.current}
	for _, s := range []Secret{k.next, k.previous} {
		if s != (Secret{}) {
			all = append(all, s)
		}
	}
	return all
}

// Next returns the next secret, if there is one.
func (k *Keyring) Next() (Secret, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.next, k.next != Secret{}
}

// Previous returns the previous secret, if it is still accepted.
func (k *Keyring) Previous() (Secret, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.previous, k.previous != Secret{}
}

// Find returns the accepted secret with that fingerprint.
func (k *Keyring) Find(fingerprint string) (Secret, bool) {
	for _, s := range k.Accepted() {
		if s.Fingerprint() == fingerprint {
			return s, true
		}
	}
	return Secret{}, false
}

// TokenKeys returns the keys for user tokens. The first is used for signing; all are accepted.
func (k *Keyring) TokenKeys() [][]byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	var keys [][]byte
	for _, s := range k.accepted() {
		if k.derived[s] == nil {
			k.derived[s] = s.TokenKey()
		}
		keys = append(keys, k.derived[s])
	}
	for _, t := range k.tokens {
		if time.Now().Before(t.Until) {
			keys = append(keys, t.Key)
		}
	}
	return keys
}

// Prepare stores next as the next secret, replacing any other, and starts accepting it.
func (k *Keyring) Prepare(next Secret) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	on := k.keyringState
	on.next = next
	return k.save(on)
}

// DiscardNext discards the next secret.
func (k *Keyring) DiscardNext() error { return k.Prepare(Secret{}) }

// Switch makes the next secret, which must have the given fingerprint, the current one. The old
// secret is accepted until [Keyring.DiscardPrevious]. Switch does nothing if that secret is already current.
func (k *Keyring) Switch(fingerprint string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case k.current.Fingerprint() == fingerprint:
		return nil
	case k.next == (Secret{}) || k.next.Fingerprint() != fingerprint:
		return errors.New("this node does not hold the mesh's next secret")
	}
	on := k.keyringState
	on.previous, on.current, on.next = on.current, on.next, Secret{}
	return k.save(on)
}

// DiscardPrevious discards the previous secret. Of that and earlier secrets it retains only the token keys
// listed in keep, which maps fingerprints to expiry times. It is idempotent.
func (k *Keyring) DiscardPrevious(keep map[string]time.Time) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	on := k.keyringState
	on.tokens = nil
	for _, t := range k.tokens {
		if _, ok := keep[t.Secret]; ok {
			on.tokens = append(on.tokens, t)
		}
	}
	if old := on.previous; old != (Secret{}) {
		name := old.Fingerprint()
		if until, ok := keep[name]; ok {
			on.tokens = append(on.tokens, TokenKey{name, old.TokenKey(), until})
		}
		on.retired = append(slices.Clone(on.retired), name)
		on.previous = Secret{}
	} else if len(on.tokens) == len(k.tokens) {
		return nil
	}
	return k.save(on)
}

// RetainedTokenKeys returns the token keys that [Keyring.DiscardPrevious] retained.
func (k *Keyring) RetainedTokenKeys() []TokenKey {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.tokens)
}

// AddTokenKeys adds token keys fetched from another node, for a node that joined after a rotation.
func (k *Keyring) AddTokenKeys(keys []TokenKey) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	on := k.keyringState
	on.tokens = slices.Concat(k.tokens, keys)
	return k.save(on)
}
