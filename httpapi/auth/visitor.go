package auth

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// A Visitor describes the client of a request at the network level.
type Visitor struct {
	Network string // see [Network]; the key for throttles
	Host    string // host that the client used, with the port unless it is the default
	Secure  bool   // the client uses TLS, to us or to a proxy
	Proxied bool   // the values come from a trusted proxy
}

type visitorKey struct{}

// With returns r with v in its context and with Host set to the host that the client used.
func (v Visitor) With(r *http.Request) *http.Request {
	r = r.WithContext(context.WithValue(r.Context(), visitorKey{}, v))
	r.Host = v.Host
	return r
}

// VisitorOf returns the visitor set by [Visitor.With], or else one based on the connection.
func VisitorOf(r *http.Request) Visitor {
	if v, ok := r.Context().Value(visitorKey{}).(Visitor); ok {
		return v
	}
	return Proxies(nil).Visitor(r)
}

// networkIn returns the client network in a request's context, or "".
func networkIn(ctx context.Context) string {
	v, _ := ctx.Value(visitorKey{}).(Visitor)
	return v.Network
}

// Proxies lists the networks of trusted reverse proxies.
type Proxies []netip.Prefix

// loopback covers proxies on this machine.
var loopback = Proxies{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}

// ParseProxies parses addresses and networks. "none" trusts no proxy, and an empty list means
// [loopback].
func ParseProxies(list []string) (Proxies, error) {
	if len(list) == 0 {
		return loopback, nil
	}
	if len(list) == 1 && list[0] == "none" {
		return nil, nil
	}
	var all Proxies
	for _, text := range list {
		network, err := netip.ParsePrefix(text)
		if addr, ip := netip.ParseAddr(text); ip == nil {
			addr = addr.Unmap().WithZone("")
			network, err = addr.Prefix(addr.BitLen())
		}
		if err != nil {
			return nil, fmt.Errorf("%q: must be addresses or networks such as 10.0.0.2 or 172.16.0.0/12, or none", text)
		}
		all = append(all, network.Masked())
	}
	return all, nil
}

func (p Proxies) trust(addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	return addr.IsValid() && slices.ContainsFunc(p, func(n netip.Prefix) bool { return n.Contains(addr) })
}

// Visitor determines the client of a request from Forwarded (RFC 7239) or X-Forwarded-For, -Proto
// and -Host. It follows the hops backwards from the last proxy and stops at the first untrusted
// address, so values that the client wrote are ignored.
func (p Proxies) Visitor(r *http.Request) Visitor {
	v := Visitor{Network: Network(r.RemoteAddr), Host: r.Host, Secure: r.TLS != nil}
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || !p.trust(peer.Addr()) {
		return v
	}
	standard := p.follow(v, forwarded(r.Header))
	told := standard
	told.Network = v.Network
	told = p.follow(told, xForwarded(r.Header))
	switch {
	case told.Network == v.Network:
		told.Network = standard.Network
	case standard.Network != v.Network && standard.Network != told.Network:
		// A proxy writes one of the two headers and passes on the client's value in the other. If
		// they conflict, count the client under the proxy's address, which it shares only with
		// others who do the same.
		told.Network = v.Network
	}
	return told
}

// A hop is what one proxy reports about its client. Missing values are "".
type hop struct{ from, proto, host string }

// follow applies the hops, last proxy first, up to the first client that is not a trusted proxy.
func (p Proxies) follow(v Visitor, hops iter.Seq[hop]) Visitor {
	for h := range hops {
		v.Proxied = true
		if h.proto != "" {
			v.Secure = strings.EqualFold(h.proto, "https")
		}
		if hostText.MatchString(h.host) {
			v.Host = h.host
		}
		addr, name := parseClient(h.from)
		switch {
		case addr.IsValid():
			v.Network = networkOf(addr)
		case name != "":
			v.Network = name
		}
		if !p.trust(addr) {
			break
		}
	}
	return v
}

// parseClient parses a client address, with or without a port, or an obfuscated identifier (RFC 7239,
// section 6.3).
func parseClient(text string) (addr netip.Addr, name string) {
	if addr, err := netip.ParseAddr(text); err == nil {
		return addr, ""
	}
	if inner, ok := strings.CutPrefix(text, "["); ok {
		inner, _, _ = strings.Cut(inner, "]")
		addr, _ = netip.ParseAddr(inner)
		return addr, ""
	}
	text, _, _ = strings.Cut(text, ":")
	if strings.HasPrefix(text, "_") {
		return netip.Addr{}, text
	}
	addr, _ = netip.ParseAddr(text)
	return addr, ""
}

var hostText = regexp.MustCompile(`^[a-zA-Z0-9._:\[\]-]{1,261}$`) // a name or an address, with or without a port

// xForwarded yields the hops of X-Forwarded-For, with the protocol and host at the same position in
// their lists. Many proxies overwrite those two instead of appending; then they describe the
// original client.
func xForwarded(header http.Header) iter.Seq[hop] {
	return func(yield func(hop) bool) {
		froms, protos, hosts := fromRight(header, "X-Forwarded-For"), fromRight(header, "X-Forwarded-Proto"), fromRight(header, "X-Forwarded-Host")
		for i := range max(len(froms), min(1, len(protos)+len(hosts))) {
			if !yield(hop{valueAt(froms, i), valueAt(protos, i), valueAt(hosts, i)}) {
				return
			}
		}
	}
}

// valueAt returns the i-th value of list, or the last if the list is shorter.
func valueAt(list []string, i int) string {
	if len(list) == 0 {
		return ""
	}
	return unquote(list[min(i, len(list)-1)])
}

// forwarded yields the hops of the Forwarded header.
func forwarded(header http.Header) iter.Seq[hop] {
	return func(yield func(hop) bool) {
		for _, element := range fromRight(header, "Forwarded") {
			var h hop
			for _, pair := range splitRight(element, ';') {
				name, value, _ := strings.Cut(pair, "=")
				switch value = unquote(value); strings.ToLower(strings.TrimSpace(name)) {
				case "for":
					h.from = value
				case "proto":
					h.proto = value
				case "host":
					h.host = value
				}
			}
			if !yield(h) {
				return
			}
		}
	}
}

// fromRight returns the elements of a list header, last first. The list may span several header
// lines.
func fromRight(header http.Header, name string) []string {
	var all []string
	for _, line := range slices.Backward(header.Values(name)) {
		all = append(all, splitRight(line, ',')...)
	}
	return all
}

// splitRight splits a list outside quotes, last element first. It scans from the end, so that a
// client's unclosed quote cannot swallow what proxies appended. Anything before such a quote is
// dropped.
func splitRight(list string, separator byte) []string {
	var all []string
	quoted, end := false, len(list)
	add := func(from int) {
		if element := strings.TrimSpace(list[from:end]); element != "" {
			all = append(all, element)
		}
	}
	for i := len(list) - 1; i >= 0; i-- {
		switch {
		case list[i] == '"' && !escaped(list[:i]):
			quoted = !quoted
		case list[i] == separator && !quoted:
			add(i + 1)
			end = i
		}
	}
	if !quoted {
		add(0)
	}
	return all
}

// escaped reports whether before ends in an odd number of backslashes.
func escaped(before string) bool {
	return (len(before)-len(strings.TrimRight(before, `\`)))%2 == 1
}

func unquote(value string) string {
	value = strings.TrimSpace(value)
	if len(value) < 2 || value[0] != '"' || value[len(value)-1] != '"' {
		return value
	}
	value = value[1 : len(value)-1]
	if !strings.Contains(value, `\`) {
		return value
	}
	var plain strings.Builder
	for i := 0; i < len(value); i++ {
		if value[i] == '\\' && i+1 < len(value) {
			i++
		}
		plain.WriteByte(value[i])
	}
	return plain.String()
}

type lentKey struct{}

// ThroughLent marks the context of a request that has come through the port of a convert-only node which is not trusted.
func ThroughLent(ctx context.Context) context.Context { return context.WithValue(ctx, lentKey{}, true) }

// IsThroughLent reports whether a context has the mark of [ThroughLent].
func IsThroughLent(ctx context.Context) bool { return ctx.Value(lentKey{}) != nil }
