package transport

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"strings"

	"malla/blobs/files"
)

// salt goes into every derived key, so that another protocol using the same secret gets different
// keys.
const salt = "malla/v1"

// A Secret is the shared secret of a mesh. All keys of the mesh are derived from it, so it is
// stored in a file that only its owner can read, and is never printed.
//
// The public mesh ID is derived from the first secret. Later secrets include the ID, so that it
// survives a rotation.
type Secret struct {
	key  [32]byte
	mesh string // 16 hex digits; "" for a first secret
}

// ParseSecret parses 64 hex digits, optionally preceded by the mesh ID (16 hex digits) and a dash.
// The error never includes the text.
func ParseSecret(text string) (Secret, error) {
	var s Secret
	mesh, digits, rotated := strings.Cut(text, "-")
	if !rotated {
		mesh, digits = "", text
	}
	if len(digits) != hex.EncodedLen(len(s.key)) {
		return Secret{}, fmt.Errorf("a secret is %d hex digits, not %d characters", hex.EncodedLen(len(s.key)), len(digits))
	}
	if _, err := hex.Decode(s.key[:], []byte(digits)); err != nil {
		return Secret{}, errors.New("a secret must contain only hex digits")
	}
	if s.key == [32]byte{} {
		return Secret{}, errors.New("a secret must not be all zeros")
	}
	if !rotated {
		return s, nil
	}
	name, err := hex.DecodeString(mesh)
	if err != nil || len(name) != meshIDSize {
		return Secret{}, fmt.Errorf("the part of a secret before the dash must be %d hex digits, the id of the mesh", 2*meshIDSize)
	}
	if mesh = hex.EncodeToString(name); mesh != s.MeshID() {
		s.mesh = mesh
	}
	return s, nil
}

// Generate returns a random secret for a new mesh.
func Generate() Secret {
	var s Secret
	rand.Read(s.key[:]) // never returns an error; it crashes the program instead
	return s
}

// Successor returns a new secret for the same mesh. It cannot be derived from s.
func (s Secret) Successor() Secret {
	next := Generate()
	next.mesh = s.MeshID()
	return next
}

// Text returns s in the format of ParseSecret, for the secret file.
func (s Secret) Text() string {
	digits := hex.EncodeToString(s.key[:])
	if s.mesh == "" {
		return digits
	}
	return s.mesh + "-" + digits
}

// Fingerprint returns 16 hex digits that identify the secret without revealing it.
func (s Secret) Fingerprint() string { return hex.EncodeToString(s.Derive("fingerprint", 8)) }

// TokenKey returns the key that signs user tokens.
func (s Secret) TokenKey() []byte { return s.Derive("token", 32) }

// Derive returns n bytes for one purpose, such as "gossip" or "token". The
// same secret and purpose always give the same bytes, and the bytes of one
// purpose tell nothing about those of another.
func (s Secret) Derive(purpose string, n int) []byte {
	key, err := hkdf.Key(sha256.New, s.key[:], []byte(salt), purpose, n)
	if err != nil {
		panic(fmt.Sprintf("derive %d bytes for %q: %v", n, purpose, err)) // only when n is over 8160
	}
	return key
}

// meshIDSize is the size of a mesh ID in bytes.
const meshIDSize = 8

// MeshID returns the public ID of the mesh: 16 hex digits that reveal nothing about the secret.
func (s Secret) MeshID() string {
	if s.mesh != "" {
		return s.mesh
	}
	return hex.EncodeToString(s.Derive("mesh-id", meshIDSize))
}

// Format prints the public name of the mesh in place of the secret, whatever
// the verb.
func (s Secret) Format(f fmt.State, _ rune) { io.WriteString(f, "secret of mesh "+s.MeshID()) }

// LogValue keeps the secret out of logs.
func (s Secret) LogValue() slog.Value { return slog.StringValue(fmt.Sprint(s)) }

// LoadSecretFile reads a secret from a file. It rejects a file that anyone but its owner can read,
// because the secret gives full access to the mesh.
func LoadSecretFile(path string) (Secret, error) {
	text, err := readSecretFile(path, "the mesh secret")
	if err != nil {
		return Secret{}, err
	}
	s, err := ParseSecret(strings.TrimSpace(text))
	if err != nil {
		return Secret{}, fmt.Errorf("mesh secret in %s: %w", path, err)
	}
	return s, nil
}

// readSecretFile reads a file that must be readable only by its owner. what describes it in errors.
func readSecretFile(path, what string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("open %s: %w", what, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return "", fmt.Errorf("open %s: %w", what, err)
	}
	if !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s %s is not a file", what, path)
	}
	if mode := info.Mode().Perm(); runtime.GOOS != "windows" && mode&0o077 != 0 {
		return "", fmt.Errorf("others can read %s %s (mode %04o): run chmod 600 %s", what, path, mode, path)
	}
	text, err := io.ReadAll(io.LimitReader(f, 64<<10))
	if err != nil {
		return "", fmt.Errorf("read %s: %w", what, err)
	}
	return string(text), nil
}

// LoadOrCreateSecret is like [LoadSecretFile] but generates a secret if the file is missing. The
// new file is readable only by its owner, and is synced before the call returns.
func LoadOrCreateSecret(path string) (Secret, error) {
	s, err := LoadSecretFile(path)
	if !errors.Is(err, os.ErrNotExist) {
		return s, err
	}
	s = Generate()
	if err := files.Replace(path, []byte(s.Text()+"\n")); err != nil {
		return Secret{}, fmt.Errorf("create the mesh secret: %w", err)
	}
	return s, nil
}
