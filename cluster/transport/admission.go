package transport

import (
	"crypto/ed25519"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// An Admission tells the link which nodes are members. The secret alone does not prove membership,
// because a removed node still has it.
type Admission struct {
	// Key returns a node's registered public key. If it returns nil, any certificate of the mesh is
	// accepted.
	Key func(nodeID string) ed25519.PublicKey
	// Member returns an error if the node may not talk to this one.
	Member func(nodeID string) error
}

// ErrNotMember means that the other node does not consider this one a member of the mesh.
var ErrNotMember = errors.New("not a member of the mesh")

// Admit makes the link check every connection and request with a. Until it is called, any node with
// a certificate of the mesh is accepted.
func (l *Link) Admit(a Admission) { l.id.admission.Store(&a) }

// PublicKey returns the key that identifies this node to others.
func (l *Link) PublicKey() ed25519.PublicKey { return l.id.key.Public().(ed25519.PublicKey) }

// Trust sets the secret for this node's own certificates, and additional secrets to accept from
// other nodes. Existing connections stay open. But those authenticated by a secret that is no
// longer accepted serve no more requests, and are closed if they are Raft streams.
func (l *Link) Trust(secret Secret, accept ...Secret) error {
	if err := l.id.setSecrets(secret, accept); err != nil {
		return err
	}
	l.raft.closeUnauthorized()
	return nil
}

// ResetConnections makes all further requests use new connections, with the current certificates. Requests in
// progress finish on the old ones.
func (l *Link) ResetConnections() {
	l.client.Swap(l.dialer.httpTransport()).CloseIdleConnections()
}

// A peerConn is a connection to an authenticated node. It also hides the *tls.Conn from
// http.Server, which closes connections with unknown ALPN protocols.
type peerConn struct {
	net.Conn
	id     *identity
	nodeID string
	key    ed25519.PublicKey
	root   *x509.Certificate // CA that signed the peer's certificate
}

// checkSecret returns an error if the secret that authenticated the peer is no longer accepted.
func (c *peerConn) checkSecret() error {
	if c.id.currentTrust().authority(c.root) == nil {
		return fmt.Errorf("%w: the mesh has replaced the secret of this connection", ErrNotPeer)
	}
	return nil
}

// authorize returns an error if the peer's secret is no longer accepted or the peer is not a member.
func (c *peerConn) authorize() error {
	if err := c.checkSecret(); err != nil {
		return err
	}
	if adm := c.id.admission.Load(); adm != nil {
		if err := adm.Member(c.nodeID); err != nil {
			return fmt.Errorf("%w: %w", ErrNotMember, err)
		}
	}
	return nil
}

// A raftConn is a Raft stream. It checks membership after every read, because a node may be removed
// while its stream is open.
type raftConn struct{ *peerConn }

// Read implements [net.Conn].
func (c raftConn) Read(p []byte) (int, error) {
	n, err := c.peerConn.Read(p)
	if err != nil {
		return n, err
	}
	if err := c.authorize(); err != nil {
		c.Close()
		return 0, err
	}
	return n, nil
}

// require wraps h so that it serves only the nodes that pass a check.
func require(check func(*peerConn) error, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := check(callerOf(r)); err != nil {
			w.Header().Set("Connection", "close")
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		h.ServeHTTP(w, r)
	})
}

type peerKey struct{}

func callerOf(r *http.Request) *peerConn {
	c, _ := r.Context().Value(peerKey{}).(*peerConn)
	return c
}

// PeerID returns the verified id of the node that sent a request, or "" for
// a request that did not come over a link.
func PeerID(r *http.Request) string {
	if c := callerOf(r); c != nil {
		return c.nodeID
	}
	return ""
}

// PeerPublicKey returns the public key of the node that sent a request, or nil for a request that
// did not come over a link.
func PeerPublicKey(r *http.Request) ed25519.PublicKey {
	if c := callerOf(r); c != nil {
		return c.key
	}
	return nil
}
