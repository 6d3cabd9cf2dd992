package node

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/cluster"
	"malla/cluster/cgroup"
	"malla/cluster/joincode"
	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/problem"
	"malla/node/convert/encode"
	"malla/node/helper/host"
	"malla/node/helper/wire"
)

// openHosting lets helpers work through this node. api serves the requests to their own ports.
func (n *Node) openHosting(api http.Handler) error {
	proxies, err := auth.ParseProxies(n.cfg.TrustedProxies)
	if err != nil {
		return err
	}
	cfg := host.Config{
		Name: n.name, State: n.state, Propose: n.cluster.Propose, CatchUp: n.catchUp, Ready: n.Ready, Secrets: n.secrets, Audited: n.writeback.Log,
		Now: n.cluster.Now, Worker: n.worker, Reserve: n.replica.Reserve, Builds: n.builds.Load, Processors: cmp.Or(n.cfg.Processors, cgroup.Processors()),
		Scratch: filepath.Join(n.cfg.Data, "scratch", "helpers"), Addresses: n.hostURLs, LocalNetwork: n.cfg.localNetwork(),
		Proxies: proxies, API: api, Idle: n.peers.idle.of, Logger: n.log,
	}
	if n.ffmpeg != nil {
		cfg.Encoder = encode.New(n.ffmpeg)
	}
	if !n.cluster.PeerAddrs()[0].Addr().IsLoopback() {
		cfg.Port = uint16(portOf(n.public.Addr()))
	}
	if n.cfg.Invite != "" {
		if cfg.Invitation, err = n.openInvitation(); err != nil {
			return err
		}
		cfg.API, cfg.Addresses, cfg.Port = onlyStatus(api), n.invitationURLs, uint16(portOf(n.invited.Addr()))
	}
	cfg.NameURL = n.urlByName(cfg.Port)
	n.host = host.New(cfg)
	n.peers.helpers.host = n.host
	n.link.Handle("GET "+helpersPath, http.HandlerFunc(n.peers.helpers.serve))
	return nil
}

// onlyStatus passes on the requests of malla status, which is all that the helpers of a node for one command may ask.
func onlyStatus(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && (r.URL.Path == "/version" || r.URL.Path == "/workers/stats") {
			next.ServeHTTP(w, r)
			return
		}
		const why = "this node helps a single command, which has no web page, and answers only malla status"
		problem.Write(w, api.StatusProblem(http.StatusNotFound, why), rand.Text())
	})
}

// withHelpers returns a handler that gives the requests of helpers to the host. They need no HTTPS, since they bring their own TLS.
func (n *Node) withHelpers(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == wire.Path {
			n.host.ServeHTTP(w, r)
		} else {
			api.ServeHTTP(w, r)
		}
	})
}

// serveGossipHTTP takes over a connection to the gossip port from a helper that has only that address.
func (n *Node) serveGossipHTTP(conn net.Conn) {
	if n.hosting.Load() {
		n.host.ServeConn(conn)
		return
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	if _, err := http.ReadRequest(bufio.NewReader(io.LimitReader(conn, 8<<10))); err == nil { // hanging up is what an older version does
		io.WriteString(conn, "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
	}
}

// startHosting starts the loops for helpers.
func (n *Node) startHosting() {
	n.life.run("host", n.host.Run)
	n.life.run("helpers", n.peers.helpers.follow)
	if n.invited != nil {
		n.life.serve("invitation", func() error {
			for {
				conn, err := n.invited.Accept()
				if err != nil {
					return nil // the command goes on with the helpers that it has
				}
				n.host.ServeConn(conn)
			}
		})
	}
}

// hostURLs returns where helpers reach the mesh: its public URL, this node, the other nodes, and then this node's other
// addresses. A node's URL for clients comes with its address, because helpers run inside and outside the network of the nodes.
func (n *Node) hostURLs() (all []string) {
	for _, public := range []string{n.settings().PublicURL, n.cfg.nodeURL()} {
		if public != "" {
			all = append(all, strings.TrimRight(public, "/"))
		}
	}
	port, bound := uint16(portOf(n.public.Addr())), ipOfAddr(n.public.Addr())
	var own []string
	for _, peer := range n.cluster.PeerAddrs() {
		if bound.IsUnspecified() || len(own) == 0 {
			ip := peer.Addr()
			if !bound.IsUnspecified() && n.cfg.Sockets == nil {
				ip = bound
			}
			own = append(own, origin(false, netip.AddrPortFrom(ip, port).String()))
		}
	}
	var running, stopped []string
	for _, k := range n.peers.nodeInfos() {
		urls := []string{origin(false, k.record.HTTP)}
		if k.record.URL != "" {
			urls = slices.Insert(urls, 0, k.record.URL)
		}
		switch {
		case k.self || k.record.ConvertOnly:
		case k.alive():
			running = append(running, urls...)
		default:
			stopped = append(stopped, urls...)
		}
	}
	if _, err := netip.ParseAddr(n.cfg.Advertise); n.cfg.Advertise != "" && err != nil {
		own = slices.Insert(own, 0, origin(false, net.JoinHostPort(n.cfg.Advertise, fmt.Sprint(port))))
	}
	return slices.Concat(all, own[:1], running, own[1:], stopped)
}

// urlByName returns the URL of a port of this machine with its host name, which many routers resolve. It outlasts the addresses.
func (n *Node) urlByName(port uint16) string {
	name, _ := os.Hostname()
	if name == "" || name == "localhost" || port == 0 || n.cfg.localNetwork() == nil {
		return ""
	}
	return origin(false, net.JoinHostPort(name, fmt.Sprint(port)))
}

func ipOfAddr(addr net.Addr) netip.Addr {
	at, _ := netip.ParseAddrPort(addr.String())
	return at.Addr().Unmap()
}

// invitationPort is the first port that a node for one command tries for its helpers.
const invitationPort = 7948

// openInvitation binds the port at which a node for one command accepts helpers. It is the same as last time if possible.
func (n *Node) openInvitation() (*host.Invitation, error) {
	const tries = 50
	invitation, err := host.OpenInvitation(n.cfg.Invite)
	if err != nil {
		return nil, err
	}
	first := int(cmp.Or(invitation.Port(), invitationPort))
	for port := first; n.invited == nil; port++ {
		if n.invited, err = n.listen(fmt.Sprint(":", port)); err != nil && port == first+tries {
			return nil, err
		}
	}
	if invitation.Port() == 0 {
		err = invitation.SetPort(uint16(portOf(n.invited.Addr())))
	}
	return invitation, err
}

// invitationURLs is like hostURLs for a node that runs for one command.
func (n *Node) invitationURLs() (all []string) {
	port := uint16(portOf(n.invited.Addr()))
	for _, network := range transport.OrSystem(n.cfg.Sockets).Addresses() {
		all = append(all, origin(false, netip.AddrPortFrom(network.Addr(), port).String()))
	}
	if len(all) == 0 {
		return []string{fmt.Sprint("http://127.0.0.1:", port)}
	}
	return all
}

// InvitationCode returns the code with which helpers join a node that has [Config].Invite.
func (n *Node) InvitationCode(ctx context.Context) (joincode.Code, error) {
	if n.invited == nil {
		return joincode.Code{}, errors.New("this node was started without an invitation")
	}
	return n.host.NewCode(ctx)
}

// plannedSlots returns the slots for which a film is split. A node that invites expects a machine like its own, because
// the film cannot be split again when that joins.
func (n *Node) plannedSlots() []int {
	slots := n.peers.slots()
	if n.invited != nil && len(slots) == 1 {
		slots = append(slots, slots[0])
	}
	return slots
}

// helperMember returns what gossip would say about a helper. found is false if no host knows of it.
func helperMember(p host.Presence, found bool, tasks int, now time.Time) cluster.Member {
	const almostFull = 64 << 20
	m := cluster.Member{State: cluster.Dead, Since: p.Since, LoadAt: p.Since, Builds: p.Load.Builds, Cards: p.Load.Cards}
	m.Load = cluster.Load{CPU: p.Load.CPU, MemoryUsed: p.Load.MemoryUsed, MemoryTotal: p.Load.MemoryTotal}
	m.Load.DiskFree, m.Load.DiskTotal = p.Load.DiskFree, p.Load.DiskTotal
	m.Load.Work = cluster.Work{Slots: p.Slots, Encoders: p.Load.Encoders, NoFFmpeg: p.Load.NoFFmpeg, Full: p.Load.DiskTotal > 0 && p.Load.DiskFree < almostFull}
	if p.Load.Unjailed {
		m.Load.Unjailed = 1
	}
	switch {
	case found && p.State == host.Connected:
		m.State, m.LoadAt, m.Load.Tasks = cluster.Alive, now, tasks
	case found && p.State == host.Left:
		m.State = cluster.Left
	}
	return m
}
