package acme_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/letsencrypt/pebble/v2/ca"
	"github.com/letsencrypt/pebble/v2/db"
	"github.com/letsencrypt/pebble/v2/va"
	"github.com/letsencrypt/pebble/v2/wfe"
	"github.com/miekg/dns"

	"malla/httpapi"
	"malla/node"
	"malla/node/certs/certstest"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/poll"
)

const domain = "media.test"

// A plan is what a process of this test is told, which is a node: certmagic remembers
// in each process what that asked for.
type plan struct {
	Name, Data, ACME string
	HTTP, Redirect   string // addresses of the listeners that it inherits
	Join             []string
}

const planned = "MALLA_TEST_NODE"

func TestMain(m *testing.M) {
	if text := os.Getenv(planned); text != "" {
		if err := runNode(text); err != nil {
			log.Fatal(err)
		}
		return
	}
	os.Exit(m.Run())
}

func runNode(text string) error {
	var p plan
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return err
	}
	cfg := node.Defaults()
	cfg.Name, cfg.Data, cfg.HTTP, cfg.Redirect, cfg.Gossip, cfg.Join = p.Name, p.Data, p.HTTP, p.Redirect, "127.0.0.1:0", p.Join
	inherited := nodetest.Listeners{}
	for i, addr := range []string{p.HTTP, p.Redirect} {
		l, err := net.FileListener(os.NewFile(uintptr(3+i), addr))
		if err != nil {
			return err
		}
		inherited[addr] = l
	}
	cfg.Sockets = inherited
	cfg.Peer, cfg.Advertise, cfg.Secret, cfg.Slots, cfg.Reserve = "127.0.0.1:0", "127.0.0.1", nodetest.Secret, -1, 64<<20
	cfg.TLSDomains, cfg.TLSACME = []string{domain}, p.ACME
	cfg.Timing.Raft, cfg.Timing.Probe, cfg.Timing.Renewal = 500*time.Millisecond, 500*time.Millisecond, 100*time.Millisecond
	cfg.Timing.Vote, cfg.Timing.VoteStable = 100*time.Millisecond, 250*time.Millisecond
	cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil))
	n, err := node.New(cfg)
	if err != nil {
		return err
	}
	if err := n.Start(); err != nil {
		return err
	}
	fmt.Println(n.GossipAddr())
	return <-n.Failed()
}

// A process is a node of the mesh.
type process struct {
	plan
	cmd    *exec.Cmd
	gossip string
	log    logfile.File
	guard  *poll.Node
}

// begin starts a node that trusts the authority, and gives it two listeners.
func begin(t *testing.T, p plan, trusts string) *process {
	t.Helper()
	n := &process{plan: p, cmd: exec.Command(os.Args[0]), log: logfile.New(t, p.Name), guard: poll.GuardNode(t, p.Name)}
	for _, addr := range []*string{&n.HTTP, &n.Redirect} {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		socket, err := l.File()
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()
		*addr, n.cmd.ExtraFiles = l.Addr().String(), append(n.cmd.ExtraFiles, socket)
	}
	text, err := json.Marshal(n.plan)
	if err != nil {
		t.Fatal(err)
	}
	n.cmd.Env, n.cmd.Stderr = append(os.Environ(), planned+"="+string(text), "SSL_CERT_FILE="+trusts), n.log.File
	out, err := n.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := n.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fscanln(out, &n.gossip)
	exit := make(chan error, 1)
	n.guard.Started(exit)
	var waiting sync.WaitGroup
	waiting.Go(func() { exit <- n.cmd.Wait() })
	t.Cleanup(func() {
		n.kill()
		waiting.Wait()
	})
	if err != nil {
		t.Fatalf("%s did not start: %v", p.Name, err)
	}
	return n
}

func (n *process) kill() {
	n.guard.Stopping()
	n.cmd.Process.Kill()
}

// asked counts how often the node got a certificate.
func (n *process) asked() int { return len(n.log.Lines("obtained a certificate for the mesh")) }

// shows returns the serial number of the certificate with which the node answers.
func (n *process) shows(roots *x509.CertPool) (string, error) {
	conn, err := tls.Dial("tcp", n.HTTP, &tls.Config{ServerName: domain, RootCAs: roots})
	if err != nil {
		return "", fmt.Errorf("%s: %w", n.Name, err)
	}
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0].SerialNumber.String(), nil
}

// An authority is Pebble, the ACME server for tests of Let's Encrypt, on this machine.
type authority struct {
	url    string
	roots  *x509.CertPool
	open   chan struct{} // closed when it takes requests
	orders atomic.Int32
	recall atomic.Bool // certificates that were given before that are to be renewed at once
	given  sync.Map    // those that were asked for since: path of their renewal information
}

// newAuthority starts one that finds every name at the gates.
func newAuthority(t *testing.T, http01, tlsALPN int) (a *authority, trusts string) {
	t.Helper()
	for name, value := range map[string]string{"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"} {
		t.Setenv(name, value)
	}
	quiet, store := log.New(io.Discard, "", 0), db.NewMemoryStore()
	issuer := ca.New(quiet, store, "", "ecdsa", 0, 1, map[string]ca.Profile{"default": {ValidityPeriod: 90 * 24 * 3600}})
	checker := va.New(quiet, http01, tlsALPN, false, loopbackDNS(t), store)
	front := wfe.New(quiet, store, checker, issuer, []string{"authority.test"}, false, false, 0, 0)
	pebble := front.Handler()
	a = &authority{roots: x509.NewCertPool(), open: make(chan struct{})}
	a.roots.AppendCertsFromPEM(issuer.GetRootCert(0).PEM())
	pair := certstest.New(t, "127.0.0.1")
	own, err := tls.X509KeyPair(pair.Cert, pair.Key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-a.open:
		case <-r.Context().Done():
			return
		}
		switch {
		case r.Method == http.MethodGet && strings.Contains(r.URL.Path, "renewalInfo"):
			a.tellWhen(w, r)
			return
		case strings.HasSuffix(r.URL.Path, "/order-plz"):
			a.orders.Add(1)
		}
		pebble.ServeHTTP(w, r)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{own}}
	server.StartTLS()
	t.Cleanup(server.Close)
	a.url = server.URL + wfe.DirectoryPath
	return a, nodetest.File(t, "trusted.pem", pair.Cert)
}

// tellWhen answers when a certificate is to be renewed (RFC 9773): in a month, or at once
// where it is recalled.
func (a *authority) tellWhen(w http.ResponseWriter, r *http.Request) {
	if !a.recall.Load() {
		a.given.Store(r.URL.Path, true)
	}
	start := time.Now().Add(30 * 24 * time.Hour)
	if _, old := a.given.Load(r.URL.Path); old && a.recall.Load() {
		start = time.Now().Add(-time.Hour)
	}
	w.Header().Set("Retry-After", "1")
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(map[string]any{"suggestedWindow": map[string]time.Time{"start": start, "end": start.Add(time.Minute)}})
}

// loopbackDNS answers that every name is this machine.
func loopbackDNS(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{Listener: l, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, asked *dns.Msg) {
		answer := new(dns.Msg).SetReply(asked)
		if q := asked.Question[0]; q.Qtype == dns.TypeA {
			answer.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: net.IPv4(127, 0, 0, 1)}}
		}
		w.WriteMsg(answer)
	})}
	go server.ActivateAndServe()
	t.Cleanup(func() { server.Shutdown() })
	return l.Addr().String()
}

// A gate is a port at which the nodes are found, one after the other, as behind one
// name in the DNS or a balancer of load.
type gate struct {
	net.Listener
	next atomic.Int32
	to   atomic.Pointer[[]string]
}

func newGate(t *testing.T) *gate {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	g := &gate{Listener: l}
	g.to.Store(&[]string{})
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			go g.pass(in)
		}
	}()
	return g
}

func (g *gate) pass(in net.Conn) {
	defer in.Close()
	to := *g.to.Load()
	out, err := net.Dial("tcp", to[int(g.next.Add(1))%len(to)])
	if err != nil {
		return
	}
	defer out.Close()
	go func() {
		io.Copy(out, in)
		out.(*net.TCPConn).CloseWrite()
	}()
	io.Copy(in, out)
}

func (g *gate) port() int { return g.Addr().(*net.TCPAddr).Port }

// One node asks for all, any of them answers the authority, and when that node is dead
// another one renews.
func TestACMEGetsACertificate(t *testing.T) {
	byTLS, byHTTP := newGate(t), newGate(t)
	ca, trusts := newAuthority(t, byHTTP.port(), byTLS.port())
	var nodes []*process
	var secure, plain []string
	for i := range 3 {
		p := plan{Name: fmt.Sprint("node", i+1), ACME: ca.url}
		p.Data = filepath.Join(t.TempDir(), p.Name)
		if i > 0 {
			p.Join = []string{nodes[0].gossip}
		}
		n := begin(t, p, trusts)
		nodes, secure, plain = append(nodes, n), append(secure, n.HTTP), append(plain, n.Redirect)
	}
	byTLS.to.Store(&secure)
	byHTTP.to.Store(&plain)
	for _, n := range nodes {
		here := &httpapi.Client{Base: "http://" + n.HTTP}
		nodetest.Eventually(t, n.Name+" is ready", func() error { return here.Ready(t.Context()) })
	}
	close(ca.open)
	first := sameEverywhere(t, ca, nodes, "")
	strict(t, nodes[0], ca.roots)
	if got := ca.orders.Load(); got != 1 {
		t.Errorf("the mesh asked %d times, want 1", got)
	}
	asker := slices.IndexFunc(nodes, func(n *process) bool { return n.asked() > 0 })
	if asker < 0 {
		t.Fatalf("no node says that it asked: got %v, want at least 0", asker)
	}
	nodes[asker].kill()
	nodes, secure, plain = slices.Delete(nodes, asker, asker+1), slices.Delete(slices.Clone(secure), asker, asker+1), slices.Delete(slices.Clone(plain), asker, asker+1)
	byTLS.to.Store(&secure)
	byHTTP.to.Store(&plain)
	ca.recall.Store(true)
	sameEverywhere(t, ca, nodes, first)
	if got := ca.orders.Load(); got != 2 {
		t.Errorf("the mesh asked %d times, with one renewal, want 2", got)
	}
}

// sameEverywhere waits until all nodes have the same certificate, another one than
// before.
func sameEverywhere(t *testing.T, ca *authority, nodes []*process, before string) string {
	t.Helper()
	serial := ""
	nodetest.Eventually(t, "all nodes answer with one certificate", func() error {
		for i, n := range nodes {
			shown, err := n.shows(ca.roots)
			switch {
			case err != nil:
				return err
			case shown == before:
				return fmt.Errorf("%s has the old one", n.Name)
			case i > 0 && shown != serial:
				return fmt.Errorf("%s has another one", n.Name)
			}
			serial = shown
		}
		return nil
	})
	return serial
}

// strict looks whether browsers are told to come back by HTTPS alone.
func strict(t *testing.T, n *process, roots *x509.CertPool) {
	t.Helper()
	wire := &http.Transport{TLSClientConfig: &tls.Config{ServerName: domain, RootCAs: roots}}
	defer wire.CloseIdleConnections()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+n.HTTP+"/health", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Host = domain
	res, err := wire.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	if res.Header.Get("Strict-Transport-Security") == "" {
		t.Error("they are not")
	}
}
