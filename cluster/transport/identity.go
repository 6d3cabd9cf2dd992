package transport

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Names in certificates. The URI identifies the node. The DNS name lets the standard server name
// check work, so that no check in crypto/tls has to be disabled.
const (
	uriScheme  = "malla"
	nodeDomain = ".node.malla"
)

const (
	leafLife = 7 * 24 * time.Hour
	// clockSkew is how far the clocks of two nodes may be apart.
	clockSkew = time.Hour
)

// ErrNotPeer means that the other side failed to authenticate as the requested node, or as any node
// of this mesh.
var ErrNotPeer = errors.New("not the expected node of this mesh")

// validID reports whether id is valid as a DNS label in a certificate: 1 to 63 characters from a-z,
// 0-9 and inner hyphens.
func validID(id string) bool {
	if len(id) == 0 || len(id) > 63 || id[0] == '-' || id[len(id)-1] == '-' {
		return false
	}
	for _, c := range []byte(id) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return false
		}
	}
	return true
}

// An authority is the certificate authority of a mesh. It is derived from the secret, so every node
// has the same one and can issue its own certificate.
type authority struct {
	mesh string
	key  ed25519.PrivateKey
	cert *x509.Certificate
}

// newAuthority uses Ed25519 because its key is a function of the seed;
// ecdsa.GenerateKey gives another key each time even from a fixed source.
func newAuthority(secret Secret) (*authority, error) {
	key := ed25519.NewKeyFromSeed(secret.Derive("ca", ed25519.SeedSize))
	mesh := secret.MeshID()
	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: "malla " + mesh},
		NotBefore:             time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC),
		NotAfter:              time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC),
		KeyUsage:              x509.KeyUsageCertSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
		MaxPathLenZero:        true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("create the mesh's certificate authority: %w", err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("create the mesh's certificate authority: %w", err)
	}
	return &authority{mesh: mesh, key: key, cert: cert}, nil
}

// issue returns a certificate for a node and its key, valid from a little
// before now.
func (a *authority) issue(nodeID string, key ed25519.PrivateKey, now time.Time) (*tls.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return nil, fmt.Errorf("create the certificate of node %s: %w", nodeID, err)
	}
	template := &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: nodeID},
		NotBefore:    now.Add(-clockSkew),
		NotAfter:     now.Add(leafLife),
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		DNSNames:     []string{nodeID + nodeDomain},
		URIs:         []*url.URL{{Scheme: uriScheme, Host: a.mesh, Path: "/node/" + nodeID}},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return nil, fmt.Errorf("create the certificate of node %s: %w", nodeID, err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}

// An identity holds this node's certificate and the authorities that it trusts.
type identity struct {
	nodeID    string
	key       ed25519.PrivateKey
	admission atomic.Pointer[Admission] // nil: any node with the secret is accepted

	mu    sync.Mutex // guards the fields below
	trust *trust
	leaf  *tls.Certificate
	renew time.Time // halfway through the leaf's lifetime
}

// trust is an immutable set of trusted authorities.
type trust struct {
	issuer   *authority   // of this node's own certificates
	accepted []*authority // of peers' certificates; includes the issuer
	roots    *x509.CertPool
	invited  *tls.Config // for nodes with a join code
}

func newTrust(secret Secret, accept []Secret) (*trust, error) {
	t := &trust{roots: x509.NewCertPool()}
	for _, s := range append([]Secret{secret}, accept...) {
		a, err := newAuthority(s)
		if err != nil {
			return nil, err
		}
		t.accepted = append(t.accepted, a)
		t.roots.AddCert(a.cert)
	}
	t.issuer = t.accepted[0]
	return t, nil
}

// authority returns the trusted authority with that root certificate, or nil.
func (t *trust) authority(root *x509.Certificate) *authority {
	for _, a := range t.accepted {
		if a.cert.Equal(root) {
			return a
		}
	}
	return nil
}

// newIdentity creates a node's identity, and generates a key if key is nil. Certificates from the
// secrets in accept are trusted too, which allows rotating the secret while the mesh runs.
func newIdentity(nodeID string, key ed25519.PrivateKey, secret Secret, accept []Secret) (*identity, error) {
	if !validID(nodeID) {
		return nil, fmt.Errorf("node id %q: want 1 to 63 of a-z, 0-9 and -", nodeID)
	}
	if key == nil {
		var err error
		if _, key, err = ed25519.GenerateKey(nil); err != nil {
			return nil, fmt.Errorf("create the key of node %s: %w", nodeID, err)
		}
	}
	id := &identity{nodeID: nodeID, key: key}
	return id, id.setSecrets(secret, accept)
}

// setSecrets sets the secret for this node's certificates and the additional secrets to accept.
func (id *identity) setSecrets(secret Secret, accept []Secret) error {
	t, err := newTrust(secret, accept)
	if err != nil {
		return err
	}
	if t.invited, err = invitedServer(secret, id.key); err != nil {
		return err
	}
	id.mu.Lock()
	id.trust, id.leaf = t, nil
	id.mu.Unlock()
	_, err = id.certificate(time.Now())
	return err
}

func (id *identity) currentTrust() *trust {
	id.mu.Lock()
	defer id.mu.Unlock()
	return id.trust
}

// certificate returns this node's certificate. It issues a new one halfway through the old one's
// lifetime, so a long-running node never presents an expired certificate.
func (id *identity) certificate(now time.Time) (*tls.Certificate, error) {
	id.mu.Lock()
	defer id.mu.Unlock()
	if id.leaf != nil && now.Before(id.renew) {
		return id.leaf, nil
	}
	leaf, err := id.trust.issuer.issue(id.nodeID, id.key, now)
	if err != nil {
		return nil, err
	}
	id.leaf, id.renew = leaf, now.Add(leafLife/2)
	return leaf, nil
}

// server returns the TLS configuration for incoming connections.
func (id *identity) server(protocols ...string) *tls.Config {
	t := id.currentTrust()
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		NextProtos: protocols,
		ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs:  t.roots,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return id.certificate(time.Now())
		},
		VerifyConnection:       func(cs tls.ConnectionState) error { return id.verify(t, cs, "") },
		SessionTicketsDisabled: true, // every connection must authenticate afresh
	}
}

// client returns the TLS configuration for dialing a node.
func (id *identity) client(nodeID, protocol string) *tls.Config {
	t := id.currentTrust()
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		NextProtos: []string{protocol},
		ServerName: nodeID + nodeDomain,
		RootCAs:    t.roots,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return id.certificate(time.Now())
		},
		VerifyConnection: func(cs tls.ConnectionState) error { return id.verify(t, cs, nodeID) },
	}
}

// verify runs after the standard checks (chain, dates, server name). The certificate must name a
// node, and the mesh whose authority signed it. If we dialed a specific node, it must name that
// node. Its key must match the node's registered key, if there is one.
func (id *identity) verify(t *trust, cs tls.ConnectionState, nodeID string) error {
	if cs.NegotiatedProtocol == "" {
		return fmt.Errorf("%w: no protocol agreed on", ErrNotPeer)
	}
	if len(cs.VerifiedChains) == 0 {
		return fmt.Errorf("%w: no certificate", ErrNotPeer)
	}
	leaf, root := leafAndRoot(cs)
	mesh, peer, ok := nodeOf(leaf)
	if !ok {
		return fmt.Errorf("%w: its certificate names no node", ErrNotPeer)
	}
	a := t.authority(root)
	switch {
	case a == nil:
		return fmt.Errorf("%w: unknown authority", ErrNotPeer)
	case a.mesh != mesh:
		return fmt.Errorf("%w: its certificate names mesh %s", ErrNotPeer, mesh)
	case nodeID != "" && nodeID != peer:
		return fmt.Errorf("%w: it is node %s", ErrNotPeer, peer)
	}
	if adm := id.admission.Load(); adm != nil {
		if known := adm.Key(peer); known != nil && !known.Equal(leaf.PublicKey) {
			return fmt.Errorf("%w: it claims to be node %s, but has a different key", ErrNotPeer, peer)
		}
	}
	return nil
}

// peer wraps a connection after a verified handshake.
func (id *identity) peer(conn *tls.Conn) *peerConn {
	leaf, root := leafAndRoot(conn.ConnectionState())
	_, nodeID, _ := nodeOf(leaf)
	key, _ := leaf.PublicKey.(ed25519.PublicKey)
	return &peerConn{Conn: conn, id: id, nodeID: nodeID, key: key, root: root}
}

// leafAndRoot returns the leaf and root of a verified peer's chain.
func leafAndRoot(cs tls.ConnectionState) (leaf, root *x509.Certificate) {
	chain := cs.VerifiedChains[0]
	return chain[0], chain[len(chain)-1]
}

// nodeOf reads mesh and node id from a certificate's URI.
func nodeOf(cert *x509.Certificate) (mesh, nodeID string, ok bool) {
	if len(cert.URIs) != 1 || cert.URIs[0].Scheme != uriScheme {
		return "", "", false
	}
	nodeID, ok = strings.CutPrefix(cert.URIs[0].Path, "/node/")
	return cert.URIs[0].Host, nodeID, ok && validID(nodeID)
}

// clockHint adds a hint about clock skew to an error for an expired or not yet valid certificate.
// Nodes renew theirs early, so skew is the likely cause.
func clockHint(err error) error {
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return fmt.Errorf("the clocks of the two machines are far apart; synchronize both with NTP: %w", err)
	}
	return err
}
