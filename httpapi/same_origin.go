package httpapi

import (
	"net/netip"
	"net/url"
	"strings"

	"malla/cluster/state"
)

// sameOriginRoutes is the set of routes that create an account or give access without a sign-in. A home
// mesh is reachable from any page open in a browser on that network, and a page from the internet
// must not get an account that way.
var sameOriginRoutes = map[string]bool{"/auth/signup": true, "/auth/setup": true, "/auth/reset": true}

// checkOrigin rejects cross-origin requests to those routes. It allows programs, which send no
// origin, and pages served by localhost or by a node.
func (c *call) checkOrigin(path string) error {
	if !sameOriginRoutes[path] || c.api.site().origin.Check(c.r) == nil {
		return nil
	}
	from := c.r.Header.Get("Origin")
	if origin, err := url.Parse(from); err == nil && (isLocalHost(origin.Hostname()) || c.api.isNode(origin)) {
		return nil
	}
	return state.Errorf(state.Denied,
		"accounts can only be created on the mesh's own pages, but this page is from %q: open the address of a node. If this is the address of the mesh, ask an administrator to set it as public-url",
		state.Shorten(from))
}

func isLocalHost(host string) bool {
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}

// isNode reports whether origin is the URL of one of the nodes.
func (a *API) isNode(origin *url.URL) bool {
	for _, n := range a.cfg.Mesh.Nodes() {
		if n.URL != "" && strings.EqualFold(n.URL, origin.Scheme+"://"+origin.Host) {
			return true
		}
	}
	return false
}
