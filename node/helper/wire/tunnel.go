package wire

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/coder/websocket"

	"malla/cluster/transport"
)

// A Tunnel is a connection between a helper and its host: TLS inside a WebSocket. So it passes any reverse proxy, which can
// neither read nor change it. A side is identified by the key in its certificate, and by nothing else.
type Tunnel struct {
	net.Conn
	Peer  ed25519.PublicKey // of the other side, which has proved that it has the private key
	State tls.ConnectionState

	socket *websocket.Conn
	once   sync.Once
	closed chan struct{}
}

// Close closes the tunnel without waiting for the other side.
func (t *Tunnel) Close() error {
	t.once.Do(func() {
		t.socket.CloseNow()
		close(t.closed)
	})
	return nil
}

// Closed returns a channel that is closed with the tunnel.
func (t *Tunnel) Closed() <-chan struct{} { return t.closed }

// Certificate returns one that carries a key, and says nothing else.
func Certificate(key ed25519.PrivateKey) (tls.Certificate, error) {
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

// secure runs the TLS handshake. The caller must decide whether it trusts the Peer.
func secure(ctx context.Context, socket *websocket.Conn, own tls.Certificate, side func(net.Conn, *tls.Config) *tls.Conn) (*Tunnel, error) {
	conn := side(websocket.NetConn(context.WithoutCancel(ctx), socket, websocket.MessageBinary), &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{own}, SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		ClientAuth: tls.RequireAnyClientCert, InsecureSkipVerify: true, // there is no authority, only the keys
	})
	t := &Tunnel{Conn: conn, socket: socket, closed: make(chan struct{})}
	defer context.AfterFunc(ctx, func() { t.Close() })()
	if err := conn.Handshake(); err != nil {
		t.Close()
		return nil, err
	}
	t.State = conn.ConnectionState()
	if t.Peer, _ = t.State.PeerCertificates[0].PublicKey.(ed25519.PublicKey); t.Peer == nil {
		t.Close()
		return nil, errors.New("the key of the other side is not Ed25519")
	}
	return t, nil
}

// Accept answers the request of [Dial]. ctx limits only the handshake.
func Accept(ctx context.Context, w http.ResponseWriter, r *http.Request, own tls.Certificate) (*Tunnel, error) {
	socket, err := websocket.Accept(w, r, nil)
	if err != nil {
		return nil, err
	}
	return secure(ctx, socket, own, tls.Server)
}

// ErrNotUpgraded means that what answers at an address has no helpers: it is an older version of malla, or may be one.
var ErrNotUpgraded = errors.New(meshNotUpgraded)

// meshNotUpgraded is also the answer of a host whose mesh has older nodes, so it must not change.
const meshNotUpgraded = "it does not accept convert-only nodes: all nodes of the mesh must be upgraded"

// Dial opens a tunnel to the node or proxy with that URL. sockets may be nil. ctx limits only the handshake.
func Dial(ctx context.Context, sockets transport.Sockets, base string, own tls.Certificate) (*Tunnel, error) {
	outer := &http.Transport{
		DialContext: func(_ context.Context, _, addr string) (net.Conn, error) {
			return transport.OrSystem(sockets).Dial(ctx, addr)
		},
		// Any certificate of a proxy will do, because the mesh proves who it is inside.
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		Proxy: func(r *http.Request) (*url.URL, error) {
			if r.URL.Scheme != "https" { // usually the local network
				return nil, nil
			}
			return http.ProxyFromEnvironment(r)
		},
	}
	defer outer.CloseIdleConnections()
	socket, resp, err := websocket.Dial(ctx, strings.TrimRight(base, "/")+Path, &websocket.DialOptions{HTTPClient: &http.Client{Transport: outer}})
	if err != nil {
		return nil, dialError(resp, err)
	}
	return secure(ctx, socket, own, tls.Client)
}

// A NoAnswer is an error of [Dial] that a firewall could cause.
type NoAnswer struct{ error }

func (e NoAnswer) Unwrap() error { return e.error }

// A hangup may be [ErrNotUpgraded], as at the gossip port of an older node. It does not say so, because a forwarded port also
// hangs up while its node is down.
type hangup struct{}

func (hangup) Error() string { return "it hangs up" }
func (hangup) Unwrap() error { return ErrNotUpgraded }

// indexHeader is in every answer of a node's API, also in releases without helpers.
const indexHeader = "X-Malla-Index"

// dialError says briefly why a WebSocket was not opened.
func dialError(resp *http.Response, err error) error {
	switch {
	case resp != nil:
		return answerError(resp)
	case errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET):
		return hangup{}
	case errors.Is(err, context.DeadlineExceeded):
		return NoAnswer{errors.New("no answer")}
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return NoAnswer{err}
}

// answerError explains an answer that has not opened a WebSocket.
func answerError(resp *http.Response) error {
	body, _ := io.ReadAll(resp.Body) // it has at most a kilobyte
	switch status := resp.StatusCode; {
	case status == http.StatusUpgradeRequired:
		return errors.New("a proxy there does not pass on WebSockets")
	case status >= http.StatusInternalServerError && strings.HasPrefix(resp.Header.Get("Content-Type"), "text/plain"):
		return errors.New(Line(string(body)))
	case status >= http.StatusInternalServerError, status == http.StatusTooManyRequests:
		return fmt.Errorf("status %d", status)
	case resp.Header.Get(indexHeader) != "", strings.Contains(string(body), meshNotUpgraded):
		return fmt.Errorf("status %d: %w", status, ErrNotUpgraded)
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return fmt.Errorf("status %d: a proxy there refuses this node, and must let %s pass without a login or a bot check", status, Path)
	default:
		return fmt.Errorf("status %d: what answers is not malla, so check the address, and that the node behind the proxy runs", status)
	}
}

// HTTP2 returns the settings for the requests inside a tunnel. Pings find a dead line within ten seconds, and keep proxies
// from closing an idle one. The helper sends them first.
func HTTP2(side Side) (*http.HTTP2Config, *http.Protocols) {
	cfg := &http.HTTP2Config{MaxConcurrentStreams: 1000, MaxReadFrameSize: 32 << 10, SendPingTimeout: 4 * time.Second, PingTimeout: 6 * time.Second}
	if side == HostSide {
		cfg.SendPingTimeout, cfg.MaxReceiveBufferPerConnection, cfg.MaxReceiveBufferPerStream = 6*time.Second, 4<<20-1, 1<<20
	}
	protocols := new(http.Protocols)
	protocols.SetUnencryptedHTTP2(true)
	return cfg, protocols
}
