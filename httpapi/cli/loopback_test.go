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
