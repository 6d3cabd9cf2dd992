package webhooks

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"code.dny.dev/ssrf"

	"malla/cluster/state"
)

const (
	maxURL     = 2000             // bytes
	maxHeaders = 64 << 10         // bytes of a response
	timeout    = 15 * time.Second // of an attempt
)

// publicOnly refuses all addresses that IANA has reserved for special purposes.
var publicOnly = ssrf.New(ssrf.WithAnyPort())

const onlyAdmins = "only administrators may use addresses in private networks"

// CheckURL returns an error if a user cannot have a webhook with this URL. The address of a host name is checked when connecting.
func CheckURL(text string, isAdmin bool) error {
	u, err := url.Parse(text)
	if err != nil || len(text) > maxURL || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return state.InvalidField("url", "must begin with http:// or https://, and have at most %d characters", maxURL)
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return state.InvalidField("url", "must have a port from 1 to 65535")
	}
	ip, err := netip.ParseAddr(u.Hostname())
	if !isAdmin && (err == nil && publicOnly.SafeAddr(ip.Unmap()) != nil || strings.EqualFold(u.Hostname(), "localhost")) {
		return &state.Error{Kind: state.Denied, Field: "url", Msg: onlyAdmins + ": use a public one"}
	}
	return nil
}

// newClient returns a client that follows no redirects. It uses no proxy, which would hide the address from the check.
func newClient(isAdmin bool) *http.Client {
	dialer := &net.Dialer{}
	if !isAdmin {
		dialer.Control = publicOnly.Safe
	}
	return &http.Client{
		Timeout: timeout,
		Transport: &http.Transport{
			DialContext:            dialer.DialContext,
			IdleConnTimeout:        30 * time.Second,
			MaxResponseHeaderBytes: maxHeaders,
			DisableCompression:     true,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// explain returns why a request has failed. It leaves out addresses, which could tell users about the mesh's network.
func explain(err error) string {
	var network net.Error
	switch {
	case errors.Is(err, ssrf.ErrProhibitedIP):
		return onlyAdmins
	case errors.As(err, new(*net.DNSError)):
		return "the host name was not found"
	case errors.As(err, &network) && network.Timeout():
		return "no response within " + timeout.String()
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "the receiver's certificate is not trusted"
	}
	return "the connection failed"
}
