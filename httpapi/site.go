package httpapi

import (
	"net"
	"net/http"
	"net/url"
	"strings"

	"malla/httpapi/auth"
	"malla/httpapi/settings"
)

// A site is the public URL of the mesh and the cross-origin policy derived from it.
type site struct {
	text   string   // value of the setting
	public *url.URL // nil if not set
	origin http.CrossOriginProtection
}

// site returns the site for the current settings.
func (a *API) site() *site {
	text := a.settings(a.cfg.State.View()).PublicURL
	if known := a.sited.Load(); known != nil && known.text == text {
		return known
	}
	now := &site{text: text}
	if public, err := settings.ParsePublicURL(text); err == nil && public != nil {
		// Trust the public origin even if a proxy rewrites the Host header.
		if now.origin.AddTrustedOrigin(public.Scheme+"://"+public.Host) == nil {
			now.public = public
		}
	}
	a.sited.Store(now)
	return now
}

// CheckPublicURL returns an error if text is neither empty nor a valid public URL.
func CheckPublicURL(text string) error {
	_, err := settings.ParsePublicURL(text)
	return err
}

// BaseURL returns the prefix for links. That is the public URL, if set. Otherwise it is the address
// that the caller used, if a trusted proxy reports it or it is an IP address, localhost or a node's
// address. Otherwise it is this node's advertised URL. The Host header alone is not trusted.
func (c *call) BaseURL() string {
	if public := c.api.site().public; public != nil {
		return public.String()
	}
	scheme, visitor := "http", auth.VisitorOf(c.r)
	if visitor.Secure {
		scheme = "https"
	}
	if visitor.Proxied {
		return scheme + "://" + visitor.Host
	}
	name := c.r.Host
	if host, _, err := net.SplitHostPort(c.r.Host); err == nil {
		name = host
	}
	if name = strings.Trim(name, "[]"); net.ParseIP(name) != nil || name == "localhost" {
		return scheme + "://" + c.r.Host
	}
	for _, n := range c.api.cfg.Mesh.Nodes() {
		if u, err := url.Parse(n.URL); err == nil && u.Host != "" && u.Host == c.r.Host {
			return strings.TrimRight(n.URL, "/")
		}
	}
	return strings.TrimRight(c.api.cfg.Mesh.Self().URL, "/")
}

// DeviceURL returns the URL prefix for other devices, on which "localhost" would be the wrong
// machine.
func (c *call) DeviceURL() string {
	base := c.BaseURL()
	if u, err := url.Parse(base); err != nil || isLocalHost(u.Hostname()) {
		return strings.TrimRight(c.api.cfg.Mesh.Self().URL, "/")
	}
	return base
}
