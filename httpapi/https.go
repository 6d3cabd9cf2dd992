package httpapi

import (
	"net"
	"net/http"
	"net/url"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/problem"
)

// toHTTPS sends plain HTTP clients to this node's HTTPS address, if it has one. GET and HEAD are
// redirected. Other methods get an error, because a program that followed redirects would keep
// sending its password in the clear. Requests to localhost or to the sender's own address are
// served: traffic from such a proxy or health check does not leave the machine.
func (a *API) toHTTPS(w http.ResponseWriter, r *http.Request) (answered bool) {
	if a.cfg.HTTPS == nil || auth.VisitorOf(r).Secure || isOwnMachine(r) {
		return false
	}
	address := "https://" + a.cfg.HTTPS(r)
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		http.Redirect(w, r, address+r.URL.RequestURI(), http.StatusFound) // not permanent: HTTPS may be turned off again
		return true
	}
	problem.Write(w, problem.Of(state.Errorf(state.Invalid, "this node requires HTTPS: use %s", address)), requestID(w))
	return true
}

// isOwnMachine reports whether a request is addressed to the machine that sent it.
func isOwnMachine(r *http.Request) bool {
	host := (&url.URL{Host: r.Host}).Hostname()
	from, _, _ := net.SplitHostPort(r.RemoteAddr)
	ip := net.ParseIP(host)
	return strings.EqualFold(host, "localhost") || ip != nil && (ip.IsLoopback() || ip.Equal(net.ParseIP(from)))
}
