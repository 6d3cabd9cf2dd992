// Package joincode defines the text of a join code: everything that a new node needs to find a
// mesh, to verify it, and to ask it for its secret.
package joincode

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"net/netip"
	"slices"
	"strings"
	"unicode"
)

// MaxAddresses is the number of nodes that a code names at most.
const MaxAddresses = 3

const (
	prefix  = "malla1" // the digit is the version of the format
	maxText = 1024     // bytes, including white space
)

// The text has only letters and digits, so it needs no quotes and a double click selects it.
var encoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// ErrDamaged means that a text is not exactly a code.
var ErrDamaged = errors.New("the join code is incomplete or was changed: copy all of it again, or create a new one with malla nodes invite")

// A Token proves that an administrator invited the node.
type Token [16]byte

// ID returns the name under which the mesh knows the token. It does not reveal the token.
func (t Token) ID() string {
	sum := sha256.Sum256(append([]byte("malla join code "), t[:]...))
	return hex.EncodeToString(sum[:16])
}

// A Code is a decoded join code.
type Code struct {
	Token     Token
	Mesh      [4]byte          // the start of the mesh's ID
	Key       [32]byte         // Ed25519 public key that only nodes of the mesh can sign for
	Addresses []netip.AddrPort // of the nodes' peer ports

	// A convert-only code never gives the secret. It has URLs instead of Mesh and Addresses.
	ConvertOnly bool
	URLs        []string // of the nodes' HTTP ports, or of proxies; see [ValidURL]
}

// IsFor reports whether the code claims to be for the mesh with that ID. Only Key proves it.
func (c Code) IsFor(meshID string) bool {
	return strings.HasPrefix(meshID, hex.EncodeToString(c.Mesh[:]))
}

// Text encodes the fields in order, each address after its length, and then a checksum.
func (c Code) Text() string {
	if c.ConvertOnly {
		return c.convertOnlyText()
	}
	raw := slices.Concat(c.Token[:], c.Mesh[:], c.Key[:])
	for _, a := range c.Addresses {
		ip := a.Addr().AsSlice()
		raw = binary.BigEndian.AppendUint16(append(append(raw, byte(len(ip))), ip...), a.Port())
	}
	return prefix + encoding.EncodeToString(binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw)))
}

// Resembles reports whether text is meant as a code and not as an address.
func Resembles(text string) bool {
	const longestLabel, shortest = 63, 16
	text = clean(text)
	return !strings.Contains(text, ":") &&
		((strings.HasPrefix(text, prefix) || strings.HasPrefix(text, convertOnlyPrefix)) && len(text) >= shortest ||
			len(text) > longestLabel && !strings.Contains(text, "."))
}

// clean undoes what mail and chat programs do to a long word.
func clean(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.White_Space, unicode.Cf) {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}

// Parse decodes a code. It ignores white space and case. The error never includes the text.
func Parse(text string) (Code, error) {
	if len(text) > maxText {
		return Code{}, ErrDamaged
	}
	if text = clean(text); strings.HasPrefix(text, convertOnlyPrefix) {
		return parseConvertOnly(text)
	}
	raw, err := encoding.DecodeString(strings.TrimPrefix(text, prefix))
	if err != nil {
		return Code{}, ErrDamaged
	}
	var c Code
	for _, field := range [][]byte{c.Token[:], c.Mesh[:], c.Key[:]} {
		raw = raw[copy(field, raw):]
	}
	for len(raw) > crc32.Size && len(c.Addresses) < MaxAddresses {
		port := 1 + int(raw[0])
		if len(raw) < port+2 {
			return Code{}, ErrDamaged
		}
		ip, ok := netip.AddrFromSlice(raw[1:port])
		if !ok {
			return Code{}, ErrDamaged
		}
		c.Addresses = append(c.Addresses, netip.AddrPortFrom(ip, binary.BigEndian.Uint16(raw[port:])))
		raw = raw[port+2:]
	}
	if len(c.Addresses) == 0 || c.Text() != text { // compares the checksum too
		return Code{}, ErrDamaged
	}
	return c, nil
}
