package transport

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"slices"
	"time"
)

// A node with a join code has no certificate yet. It uses a protocol of its own, in which only the
// mesh proves who it is, and which reaches neither Raft nor any HTTP handler.
const (
	protocolInvited = "malla-invited"
	invitedName     = "join.malla"
)

// JoinKey returns the public key by which an invited node recognizes the mesh.
func (s Secret) JoinKey() ed25519.PublicKey { return s.joinSigner().Public().(ed25519.PublicKey) }

func (s Secret) joinSigner() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(s.Derive("join", ed25519.SeedSize))
}

// joinTemplates returns the certificates of the protocol without their keys. They are always valid,
// because the clock of a new machine is often wrong.
func joinTemplates() (root, leaf *x509.Certificate) {
	from, until := time.Unix(0, 0), time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	root = &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "malla join codes"}, NotBefore: from, NotAfter: until,
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true, IsCA: true,
	}
	return root, &x509.Certificate{SerialNumber: big.NewInt(2), DNSNames: []string{invitedName}, NotBefore: from, NotAfter: until}
}

// invitedServer returns the TLS configuration for connections from invited nodes.
func invitedServer(secret Secret, key ed25519.PrivateKey) (*tls.Config, error) {
	root, leaf := joinTemplates()
	der, err := x509.CreateCertificate(rand.Reader, leaf, root, key.Public(), secret.joinSigner())
	if err != nil {
		return nil, fmt.Errorf("create the certificate for join codes: %w", err)
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocolInvited}, SessionTicketsDisabled: true,
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
	}, nil
}

// HandleInvited sets the function that serves connections from [DialInvited]. Anybody can open one,
// so it must limit its time. It must be set before Serve.
func (l *Link) HandleInvited(serve func(net.Conn)) { l.invited = serve }

// serverConfig returns the TLS configuration for the protocol that a caller asks for.
func (l *Link) serverConfig(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if l.invited != nil && slices.Equal(hello.SupportedProtos, []string{protocolInvited}) {
		return l.id.currentTrust().invited, nil
	}
	return l.id.server(protocolRaft, protocolPeer), nil
}

// DialInvited opens an encrypted connection to the node at addr. It fails with [ErrNotPeer] unless
// that node has the secret whose [Secret.JoinKey] is key. sockets may be nil.
func DialInvited(ctx context.Context, sockets Sockets, addr string, key ed25519.PublicKey) (net.Conn, error) {
	// Only the name and the key of a root count, so any key may sign it.
	template, _ := joinTemplates()
	der, err := x509.CreateCertificate(rand.Reader, template, template, key, Generate().joinSigner())
	if err != nil {
		return nil, err
	}
	root, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(root)

	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	raw, err := OrSystem(sockets).Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{protocolInvited}, ServerName: invitedName, RootCAs: roots})
	if err := conn.HandshakeContext(ctx); err != nil {
		raw.Close()
		if _, foreign := errors.AsType[*tls.CertificateVerificationError](err); foreign {
			return nil, fmt.Errorf("%w: %w", ErrNotPeer, err)
		}
		return nil, err
	}
	return conn, nil
}
