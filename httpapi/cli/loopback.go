package cli

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"malla/httpapi/api"
)

// warnIfLoopback says on standard error if a link works only on the machine that opens it.
func (s *session) warnIfLoopback(env *Env, link string) {
	if !isLoopbackURL(link) {
		return
	}
	nodes, _ := s.Nodes(env.ctx) // without them, the warning offers no other address
	advice := "For other devices, let the node listen on the network (--http and --advertise), or set the public-url in malla settings."
	if other := onNetwork(link, nodes); other != "" && isListening(env, other) {
		advice = "On other devices in your network, use " + sanitize(other)
	}
	fmt.Fprintf(env.Stderr, "Warning: this link works only on this computer. %s\n", advice)
}

// isListening reports whether a node answers at the origin of a link. It may advertise an address on which it does not listen.
func isListening(env *Env, link string) bool {
	u, err := url.Parse(link)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(env.ctx, time.Second)
	defer cancel()
	_, err = (&api.Client{Base: u.Scheme + "://" + u.Host, HTTP: env.HTTP}).Version(ctx)
	return err == nil
}

// onNetwork returns a link at the network address of a node, preferably the one that answered; "" if none has one.
func onNetwork(link string, nodes []api.NodeStatus) (other string) {
	for _, n := range nodes {
		at, err := url.Parse(n.URL)
		if err != nil || at.Host == "" || n.State != "alive" || isLoopbackURL(n.URL) || other != "" && !n.Self {
			continue
		}
		if to, err := url.Parse(link); err == nil {
			to.Scheme, to.Host = at.Scheme, at.Host
			other = to.String()
		}
	}
	return other
}

// warnIfInternal says on standard error if the addresses of a join code do not lead out of the network of the nodes.
func (s *session) warnIfInternal(env *Env, addresses []string, advice string) {
	nodes, _ := s.Nodes(env.ctx) // without them, there is no warning
	if areInternal(addresses, nodes) {
		fmt.Fprintf(env.Stderr, "Warning: this code works only in the network of the nodes, such as that of Docker. %s\n\n", advice)
	}
}

// areInternal reports whether some addresses are those of nodes that have another one for clients, and all others are loopback
// addresses. Each is a URL or host:port.
func areInternal(addresses []string, nodes []api.NodeStatus) (found bool) {
	internal := map[string]bool{}
	for _, n := range nodes {
		if at, err := url.Parse(n.InternalURL); err == nil && n.InternalURL != "" {
			internal[at.Hostname()] = true
		}
	}
	for _, address := range addresses {
		if !strings.Contains(address, "://") {
			address = "http://" + address
		}
		if isLoopbackURL(address) {
			continue
		}
		if at, err := url.Parse(address); err != nil || !internal[at.Hostname()] {
			return false
		}
		found = true
	}
	return found
}

// isLoopbackURL reports whether a URL leads to the machine on which it is used.
func isLoopbackURL(link string) bool {
	u, err := url.Parse(link)
	if err != nil {
		return false
	}
	if ip, err := netip.ParseAddr(u.Hostname()); err == nil {
		return ip.Unmap().IsLoopback() || ip.IsUnspecified()
	}
	return strings.HasSuffix("."+strings.TrimSuffix(strings.ToLower(u.Hostname()), "."), ".localhost")
}
