package auth

import (
	"net/http/httptest"
	"testing"
)

func TestVisitor(t *testing.T) {
	const peer = "10.0.0.2"
	trusted, err := ParseProxies([]string{"10.0.0.0/24", "::1", "2001:db8:99::/48"})
	if err != nil {
		t.Fatal(err)
	}
	plain := Visitor{Network: peer, Host: "node:8000"}
	for _, row := range []struct {
		name    string
		headers []string
		want    Visitor
	}{
		{"a proxy that says nothing", nil, plain},
		{"an address", []string{"X-Forwarded-For", "203.0.113.7"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"what the visitor wrote before", []string{"X-Forwarded-For", "1.1.1.1, 203.0.113.7"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"what the visitor wrote in a header of its own", []string{"X-Forwarded-For", "1.1.1.1", "X-Forwarded-For", "203.0.113.7"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"a chain of proxies", []string{"X-Forwarded-For", "1.1.1.1,203.0.113.7, 10.0.0.9"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"only trusted ones", []string{"X-Forwarded-For", "10.0.0.7, 10.0.0.9"}, Visitor{"10.0.0.7", "node:8000", false, true}},
		{"a port", []string{"X-Forwarded-For", "203.0.113.7:4711"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"IPv6", []string{"X-Forwarded-For", "2001:db8:1:2:3::4"}, Visitor{"2001:db8:1:2::/64", "node:8000", false, true}},
		{"IPv6 with a port", []string{"X-Forwarded-For", "[2001:db8:1:2:3::4]:4711"}, Visitor{"2001:db8:1:2::/64", "node:8000", false, true}},
		{"IPv4 in IPv6", []string{"X-Forwarded-For", "203.0.113.7, ::ffff:10.0.0.9"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"who is not known", []string{"X-Forwarded-For", "1.1.1.1, unknown"}, Visitor{peer, "node:8000", false, true}},
		{"who is not known behind a chain", []string{"X-Forwarded-For", "1.1.1.1, unknown, 10.0.0.9"}, Visitor{"10.0.0.9", "node:8000", false, true}},
		{"nonsense", []string{"X-Forwarded-For", "1.1.1.1, <b>"}, Visitor{peer, "node:8000", false, true}},
		{"nothing between commas", []string{"X-Forwarded-For", ", 203.0.113.7, ,"}, Visitor{"203.0.113.7", "node:8000", false, true}},

		{"protocol and host", []string{"X-Forwarded-For", "203.0.113.7", "X-Forwarded-Proto", "https", "X-Forwarded-Host", "media.example:8443"}, Visitor{"203.0.113.7", "media.example:8443", true, true}},
		{"protocol and host alone", []string{"X-Forwarded-Proto", "https", "X-Forwarded-Host", "media.example"}, Visitor{peer, "media.example", true, true}},
		{"the outer proxy's protocol", []string{"X-Forwarded-For", "203.0.113.7, 10.0.0.9", "X-Forwarded-Proto", "https, http"}, Visitor{"203.0.113.7", "node:8000", true, true}},
		{"a protocol that the visitor wrote", []string{"X-Forwarded-For", "1.1.1.1, 203.0.113.7", "X-Forwarded-Proto", "https, http"}, Visitor{"203.0.113.7", "node:8000", false, true}},
		{"a host that is none", []string{"X-Forwarded-Host", "evil/?x="}, Visitor{peer, "node:8000", false, true}},

		{"the standard", []string{"Forwarded", `for=192.0.2.60;proto=https;by=203.0.113.43;host=media.example`}, Visitor{"192.0.2.60", "media.example", true, true}},
		{"the standard in other letters", []string{"Forwarded", `For="[2001:db8:cafe::17]:4711" ; PROTO=HTTPS`}, Visitor{"2001:db8:cafe::/64", "node:8000", true, true}},
		{"a chain by the standard", []string{"Forwarded", `for=1.1.1.1;host=evil`, "Forwarded", `for=192.0.2.60;host="media.example:81", for="[2001:db8:99::1]";host=inner`}, Visitor{"192.0.2.60", "media.example:81", false, true}},
		{"a hidden name", []string{"Forwarded", `for=1.1.1.1, for="_gazonk"`}, Visitor{"_gazonk", "node:8000", false, true}},
		{"a hidden port", []string{"Forwarded", `for="192.0.2.60:_http"`}, Visitor{"192.0.2.60", "node:8000", false, true}},
		{"unknown by the standard", []string{"Forwarded", `for=unknown;proto=https`}, Visitor{peer, "node:8000", true, true}},
		{"a comma in quotes", []string{"Forwarded", `for=192.0.2.60;ext="a, for=1.1.1.1;\", for=1.1.1.2"`}, Visitor{"192.0.2.60", "node:8000", false, true}},
		{"a quote that the visitor left open", []string{"Forwarded", `for="1.1.1.1, for=192.0.2.60`}, Visitor{"192.0.2.60", "node:8000", false, true}},
		{"another, behind a chain", []string{"Forwarded", `for=1.1.1.1, for="x, for=10.0.0.9`}, Visitor{"10.0.0.9", "node:8000", false, true}},

		{"both headers of one proxy", []string{"Forwarded", `for=192.0.2.60;proto=https;host=media.example`, "X-Forwarded-For", "192.0.2.60"}, Visitor{"192.0.2.60", "media.example", true, true}},
		{"a visitor who contradicts the proxy", []string{"Forwarded", `for=1.1.1.1`, "X-Forwarded-For", "192.0.2.60"}, Visitor{peer, "node:8000", false, true}},
	} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Host, r.RemoteAddr = "node:8000", peer+":5555"
		for i := 0; i < len(row.headers); i += 2 {
			r.Header.Add(row.headers[i], row.headers[i+1])
		}
		if got := trusted.Visitor(r); got != row.want {
			t.Errorf("%s: %+v, want %+v", row.name, got, row.want)
		}
		r.RemoteAddr = "10.0.1.2:5555"
		if got, want := trusted.Visitor(r), (Visitor{Network: "10.0.1.2", Host: "node:8000"}); got != want {
			t.Errorf("%s, from who is not trusted: %+v, want %+v", row.name, got, want)
		}
	}
}

func TestParseProxies(t *testing.T) {
	for _, row := range []struct {
		list     []string
		from     string
		believed bool
	}{
		{nil, "127.0.0.1:1", true}, {nil, "[::1]:1", true}, {nil, "10.0.0.1:1", false}, {[]string{"none"}, "127.0.0.1:1", false}, {[]string{"10.0.0.1"}, "127.0.0.1:1", false},
		{[]string{"10.9.9.9/8"}, "10.1.2.3:1", true}, {[]string{"::ffff:10.0.0.1"}, "[::ffff:10.0.0.1]:1", true}, {[]string{"fd00::/8", "10.0.0.1"}, "10.0.0.2:1", false},
	} {
		proxies, err := ParseProxies(row.list)
		if err != nil {
			t.Fatal(err)
		}
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = row.from
		r.Header.Set("X-Forwarded-For", "203.0.113.7")
		if v := proxies.Visitor(r); v.Proxied != row.believed {
			t.Errorf("%s with %q: %+v, want Proxied %v", row.from, row.list, v, row.believed)
		}
	}
	for _, wrong := range []string{"proxy.example", "10.0.0.1:80", "10.0.0.0/33", "", "*"} {
		if _, err := ParseProxies([]string{"10.0.0.1", wrong}); err == nil {
			t.Errorf("%q is taken", wrong)
		}
	}
}

// FuzzVisitor writes whatever into the headers before the proxy does: only what
// the proxy added counts.
func FuzzVisitor(f *testing.F) {
	for _, seed := range []string{"", "1.1.1.1", `for="`, `for="\`, `"",","`, `for=1.1.1.1;host=evil;proto=https`, ",,;;==", `\"`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, written string) {
		for name, added := range map[string]string{"X-Forwarded-For": "203.0.113.7", "Forwarded": `for="203.0.113.7:80";proto=http;host=media.example`} {
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set(name, written+", "+added)
			if v := loopback.Visitor(r); v.Network != "203.0.113.7" || v.Secure || name == "Forwarded" && v.Host != "media.example" {
				t.Errorf("%s: %+v", r.Header.Get(name), v)
			}
		}
	})
}
