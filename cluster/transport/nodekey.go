package transport

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"strings"

	"malla/blobs/files"
)

// LoadOrCreateKey returns the node's private key from the file at path (64 hex digits), and creates
// it if it is missing. Any node can compute keys derived from the secret; only this key
// distinguishes one node from another.
func LoadOrCreateKey(path string) (ed25519.PrivateKey, error) {
	text, err := readSecretFile(path, "this node's key")
	if errors.Is(err, os.ErrNotExist) {
		_, key, err := ed25519.GenerateKey(nil) // from crypto/rand
		if err != nil {
			return nil, fmt.Errorf("create this node's key: %w", err)
		}
		if err := files.Replace(path, []byte(hex.EncodeToString(key.Seed())+"\n")); err != nil {
			return nil, fmt.Errorf("create this node's key: %w", err)
		}
		return key, nil
	}
	if err != nil {
		return nil, err
	}
	seed, err := hex.DecodeString(strings.TrimSpace(text))
	if err != nil || len(seed) != ed25519.SeedSize {
		return nil, fmt.Errorf("the file %s is corrupt: want %d hex digits", path, 2*ed25519.SeedSize)
	}
	return ed25519.NewKeyFromSeed(seed), nil
}
