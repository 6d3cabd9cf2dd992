package dlna

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"malla/cluster/state"
)

func TestCallsOfTelevisions(t *testing.T) {
	const call = `<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Header><x>1</x></s:Header><s:Body><u:Browse xmlns:u="urn:x"><ObjectID>0/a&amp;b</ObjectID><Filter></Filter></u:Browse></s:Body></s:Envelope>`
	name, args, err := readCall(strings.NewReader(call))
	if err != nil || name != "Browse" || args["ObjectID"] != "0/a&b" || len(args) != 2 {
		t.Errorf("the call is %s %q, %v, want name \"Browse\" and args[\"ObjectID\"] \"0/a&b\" and length 2", name, args, err)
	}
	for _, wrong := range []string{"", "text", "<a><b></a>", `<!DOCTYPE a [<!ENTITY x "y">]><a><b><c><d>&x;</d></c></b></a>`} {
		if name, args, err := readCall(strings.NewReader(wrong)); err == nil {
			t.Errorf("%s is the call %s %q", wrong, name, args)
		}
	}
}

func TestControlAnswersOnlyTheSameNetwork(t *testing.T) {
	s := New(Config{
		View: state.New().View, Cut: func() bool { return false }, Icon: http.NotFoundHandler(),
		Near: func(a netip.Addr) bool { return netip.MustParsePrefix("192.168.1.0/24").Contains(a) },
	})
	for _, row := range []struct {
		from, host string
		want       int
	}{
		{"192.168.1.9:5000", "192.168.1.2:8200", http.StatusServiceUnavailable}, // there is nothing
		{"192.168.1.9:5000", "", http.StatusServiceUnavailable},
		{"192.168.1.9:5000", "rebound.example.org:8200", http.StatusMisdirectedRequest},
		{"192.168.1.9:5000", "203.0.113.7:8200", http.StatusMisdirectedRequest}, // of the router
		{"203.0.113.9:5000", "192.168.1.2:8200", http.StatusForbidden},
	} {
		r := httptest.NewRequestWithContext(context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.IPv4(192, 168, 1, 2), Port: 8200}), http.MethodGet, DescriptionPath, nil)
		r.RemoteAddr, r.Host = row.from, row.host
		w := httptest.NewRecorder()
		if s.ServeHTTP(w, r); w.Code != row.want {
			t.Errorf("%s asks for %q and gets %d, want %d", row.from, row.host, w.Code, row.want)
		}
	}
}
