package cli

import (
	"testing"

	"malla/httpapi/api"
)

func TestLoopbackLinksAreOfferedOnTheNetwork(t *testing.T) {
	for host, want := range map[string]bool{
		"127.0.0.1:8000": true, "127.9.9.9": true, "LocalHost": true, "a.localhost.": true, "[::1]:8000": true, "[::ffff:127.0.0.1]": true, "0.0.0.0": true,
		"192.0.2.1": false, "127.example.org": false, "notlocalhost": false, "localhost.example.org": false,
	} {
		if got := isLoopbackURL("http://" + host + "/s/x"); got != want {
			t.Errorf("%s: got %v, want %v", host, got, want)
		}
	}
	nodes := []api.NodeStatus{
		{URL: "http://127.0.0.1:8000", State: "alive"}, {URL: "http://192.0.2.1:8000", State: "dead"}, {State: "alive"},
		{URL: "http://192.0.2.2:8000", State: "alive"}, {URL: "https://self.example", State: "alive", Self: true}, {URL: "http://192.0.2.3", State: "alive"},
	}
	for n, want := range map[int]string{3: "", 4: "http://192.0.2.2:8000/#invite=a&b=c", 6: "https://self.example/#invite=a&b=c"} {
		if got := onNetwork("http://localhost:8000/#invite=a&b=c", nodes[:n]); got != want {
			t.Errorf("with %d nodes: got %q, want %q", n, got, want)
		}
	}
}

func TestJoinCodesIntoContainersAreInternal(t *testing.T) {
	nodes := []api.NodeStatus{{URL: "http://localhost:8001", InternalURL: "http://172.18.0.2:8000"}, {URL: "http://192.0.2.1:8000"}}
	for _, row := range []struct {
		name      string
		addresses []string
		want      bool
	}{
		{"the peer port of a container", []string{"172.18.0.2:7947"}, true},
		{"a container and localhost", []string{"http://localhost:8001", "http://172.18.0.2:8000"}, true},
		{"a container and its host's name", []string{"http://nas:8001", "http://172.18.0.2:8000"}, false},
		{"a container and another node", []string{"172.18.0.2:7947", "192.0.2.1:7947"}, false},
		{"only loopback, which has its own warning", []string{"127.0.0.1:7947"}, false},
	} {
		if got := areInternal(row.addresses, nodes); got != row.want {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
}
