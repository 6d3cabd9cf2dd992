package node

import (
	"cmp"
	"net/url"
	"time"

	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/settings"
	"malla/web"
)

// Self implements [httpapi.Mesh].
func (n *Node) Self() httpapi.NodeStatus {
	if n.helper != nil {
		return n.helperStatus()
	}
	for _, s := range n.members() {
		if s.Self {
			return s
		}
	}
	return httpapi.NodeStatus{ID: string(n.id), Name: n.name, State: string(cluster.Alive), Self: true, UpdatedAt: time.Now().UTC()}
}

// Nodes implements [httpapi.Mesh]. It returns all nodes in the replicated state. A convert-only node knows only itself.
func (n *Node) Nodes() []httpapi.NodeStatus {
	if n.helper != nil {
		return []httpapi.NodeStatus{n.helperStatus()}
	}
	all := n.members()
	for _, k := range n.peers.helperInfos() {
		all = append(all, k.status())
	}
	for i := range all {
		all[i].Idle = n.peers.idle.of(state.NodeID(all[i].ID))
	}
	return all
}

// members returns the nodes that have the log, with their status from gossip and, while somebody is watching, from pings.
func (n *Node) members() []httpapi.NodeStatus {
	roles, silent := n.cluster.Roles(), n.cluster.Unresponsive()
	var all []httpapi.NodeStatus
	for _, k := range n.peers.nodeInfos() {
		s := k.status()
		s.Role = string(roles[k.record.ID])
		s.NoNetwork, s.Moved = k.self && n.cluster.HasNoNetwork(), k.self && n.cluster.IsLostAfterMove()
		if heard, is := silent[k.record.ID]; is && s.State != string(cluster.Left) {
			s.Since = heard
			if s.State == string(cluster.Alive) {
				s.State = string(cluster.Suspect)
			}
		}
		if s.Since.IsZero() {
			s.Since = n.startedAt // gossip has not seen it since this node started
		}
		all = append(all, s)
	}
	copies := n.settings().Copies
	for i := range all {
		all[i].Waits = drainWaitsFor(all, all[i], copies, n.cfg.Reserve)
		if all[i].Waits == httpapi.WaitsLook && n.copiesFolders(state.NodeID(all[i].ID)) {
			all[i].Waits = httpapi.WaitsFolders
		}
	}
	return all
}

// apiURL returns the URL at which users reach a node's API.
func apiURL(rec state.Node) string { return cmp.Or(rec.URL, origin(rec.HTTPS, rec.HTTP)) }

// nodeURL returns NodeURL as browsers write it, or "".
func (c Config) nodeURL() string {
	if u, _ := settings.ParsePublicURL(c.NodeURL); u != nil { // Validate has reported any error
		return u.String()
	}
	return ""
}

func origin(https bool, hostPort string) string {
	scheme := "http"
	if https {
		scheme = "https"
	}
	return (&url.URL{Scheme: scheme, Host: hostPort}).String()
}

// pagesCSP returns a Content-Security-Policy that lets the web interface call the API of every node
// of the mesh, and nothing else. [web.WithFailover] widens it for the app.
func (n *Node) pagesCSP() string {
	var apis []string
	for _, rec := range n.state.View().Nodes() {
		apis = append(apis, apiURL(rec))
	}
	if public, err := url.Parse(n.settings().PublicURL); err == nil && public.Host != "" {
		apis = append(apis, public.Scheme+"://"+public.Host) // TVs play from this URL, and the page follows their playback
	}
	return web.CSP(apis...)
}

// load returns the load that this node last reported.
func (n *Node) load() cluster.Load {
	return byID(n.cluster.Members())[n.id].Load
}
