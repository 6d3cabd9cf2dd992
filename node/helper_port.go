package node

import (
	"cmp"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/node/helper/wire"
)

// forwardsForAll reports whether a helper passes on the requests of other machines. A lent computer may be in any network, and
// must not open the mesh to that unasked.
func (n *Node) forwardsForAll() bool {
	host, _, _ := net.SplitHostPort(n.identity.HTTP)
	return n.helper.KnowsSecret() || host != "" && host != "localhost" && !net.ParseIP(host).IsLoopback()
}

// spellOutHTTP turns --http :8000 into 0.0.0.0:8000, so that the remembered address differs from the default.
func (c *Config) spellOutHTTP() {
	if host, port, _ := net.SplitHostPort(c.HTTP); host == "" && c.given("http", c.HTTP, Defaults().HTTP) {
		c.HTTP = net.JoinHostPort("0.0.0.0", port)
	}
}

// guardForwarding refuses the requests that a helper must not pass on.
func (n *Node) guardForwarding(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if from, _ := netip.ParseAddrPort(r.RemoteAddr); from.Addr().IsLoopback() || n.forwardsForAll() {
			next.ServeHTTP(w, r)
			return
		}
		const why = "this convert-only node serves only its own computer: use a node that stores files, or start this one with --http 0.0.0.0:8000"
		problem.Write(w, api.StatusProblem(http.StatusForbidden, why), rand.Text())
	})
}

// helperHandler serves the HTTP port of a helper. The helper answers what is about itself, and its host everything else.
func (n *Node) helperHandler() http.Handler {
	answer := func(w http.ResponseWriter, v any) {
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(v)
	}
	unavailable := func(w http.ResponseWriter, _ *http.Request, err error) {
		problem.Write(w, problem.Of(state.Errorf(state.NoLeader, "this convert-only node is not ready: %v", err)), rand.Text())
	}
	n.metrics.MustRegister(helperMetrics{n})
	metrics, forward := promhttp.HandlerFor(n.metrics, promhttp.HandlerOpts{}), n.guardForwarding(n.helper.Forwarder(unavailable))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		trouble := n.Ready()
		switch path := r.URL.Path; {
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			forward.ServeHTTP(w, r)
		case path == "/health", path == "/ready" && trouble == nil:
			answer(w, api.Done{OK: true})
		case path == "/ready":
			unavailable(w, r, trouble)
		case path == "/version" && trouble != nil:
			answer(w, api.VersionInfo{Version: n.cfg.Version, Node: n.name})
		case path != "/metrics":
			forward.ServeHTTP(w, r)
		case n.cfg.MetricsToken != "" && subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+n.cfg.MetricsToken)) != 1:
			problem.Write(w, api.StatusProblem(http.StatusUnauthorized, "send the metrics token as a bearer token"), rand.Text())
		default:
			metrics.ServeHTTP(w, r)
		}
	})
}

// helperMetrics collects the metrics of a node for a helper. Those about storage and the mesh are 0.
type helperMetrics struct{ n *Node }

func (m helperMetrics) Describe(to chan<- *prometheus.Desc) { collector{}.Describe(to) }

func (m helperMetrics) Collect(to chan<- prometheus.Metric) {
	self := m.n.helperStatus()
	values := metricValues{ready: m.n.Ready() == nil, free: int64(self.DiskFree), size: int64(self.DiskTotal), expires: m.n.CertificateExpires()}
	values.load.CPU, values.load.MemoryUsed, values.work.Tasks, values.work.Slots = self.CPU, self.MemoryUsed, self.Tasks, self.Slots
	collector{func() metricValues { return values }}.Collect(to)
}

// helperStatus is [Node.Self] for a helper.
func (n *Node) helperStatus() httpapi.NodeStatus {
	now, l := n.helper.Status(), cmp.Or(n.lastLoad.Load(), &wire.Load{})
	return httpapi.NodeStatus{
		ID: string(now.ID), Name: cmp.Or(now.Name, n.name), Role: string(cluster.Nonvoter), State: string(cluster.Alive), URL: n.URL(), Self: true,
		Availability: api.Availability{ConvertOnly: true}, Version: n.cfg.Version, NoFFmpeg: l.NoFFmpeg, Unjailed: l.Unjailed,
		CPU: l.CPU, MemoryUsed: l.MemoryUsed, MemoryTotal: l.MemoryTotal, DiskFree: l.DiskFree, DiskTotal: l.DiskTotal,
		Tasks: n.helper.Busy(), Slots: max(0, n.cfg.Slots), UpdatedAt: time.Now().UTC(),
	}
}

// errOnlyConverts is the error of what only a member can do.
var errOnlyConverts = state.Errorf(state.Conflict, "this node only converts: ask a node that stores files")

func (n *Node) greetAsHelper(w io.Writer) {
	now := n.helper.Status()
	fmt.Fprintf(w, "\nmalla is ready:      %s converts for %s. You can switch it off at any time.\n", now.Name, now.Host)
	fmt.Fprintf(w, "To help again:       malla serve --data %s\n\n", shellWord(n.cfg.Data))
}
