package wire

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// If all hosts have new addresses, a helper calls out on the local network, and they answer with their ports. Anybody
// can repeat an answer, but cannot pass for the mesh afterwards.

// A LocalNetwork carries short texts to all machines in this machine's local networks.
type LocalNetwork interface {
	Call(text func(from netip.Addr) string) error
	Listen(ctx context.Context, heard func(from netip.Addr, text string)) error
}

func tag(mesh ed25519.PublicKey, side Side) string {
	return fmt.Sprintf("%.16x", sha256.Sum256(append([]byte(side), mesh...)))
}

// Call returns the text with which a helper looks for the mesh that has this key.
func Call(mesh ed25519.PublicKey) string { return tag(mesh, HelperSide) }

// Answer returns the text with which a host answers a [Call].
func Answer(mesh ed25519.PublicKey, port uint16) string {
	return fmt.Sprint(tag(mesh, HostSide), ":", port)
}

// Answered returns the URL of the host that has sent text, if that is an [Answer] of the mesh.
func Answered(mesh ed25519.PublicKey, from netip.Addr, text string) (string, bool) {
	digits, ours := strings.CutPrefix(text, tag(mesh, HostSide)+":")
	port, err := strconv.ParseUint(digits, 10, 16)
	return "http://" + netip.AddrPortFrom(from, uint16(port)).String(), ours && err == nil
}
