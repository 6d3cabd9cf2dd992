package mesh_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// wantNodeURLs waits until a node lists its mesh with these addresses.
func wantNodeURLs(t *testing.T, at *nodetest.Node, want ...string) {
	t.Helper()
	nodetest.Eventually(t, "the nodes are listed with their URLs", func() error {
		var got []string
		for _, s := range at.Nodes() {
			got = append(got, s.URL)
		}
		if !slices.Equal(got, want) {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// TestNodeURLIsForClientsOnly has nodes as in containers: clients reach them at other addresses than nodes and Prometheus do.
func TestNodeURLIsForClientsOnly(t *testing.T) {
	t.Parallel()
	const one, two = "http://nas.test", "http://nas.test:8002"
	m := nodetest.New(t, 2, func(i int, cfg *node.Config) { cfg.NodeURL = []string{"http://NAS.test:80/", two}[i] })
	first, second := m.Node(0), m.Node(1)
	wantNodeURLs(t, first, one, two)
	if link, _ := second.SetupURL(); !strings.HasPrefix(link, two+"/#setup=") {
		t.Errorf("got the setup link %s, want one at %s", link, two)
	}

	admin := first.Admin()
	e2e.Must(t)(admin.Nodes(t.Context()))
	if got := admin.Named(); !slices.Equal(got, []string{two}) {
		t.Errorf("got %v for failover, want %s", got, two)
	}

	targets := string(e2e.Sure(nodetest.Get(t.Context(), first.URL()+"/sd")))
	if !strings.Contains(targets, strings.TrimPrefix(second.URL(), "http://")) || strings.Contains(targets, "nas.test") {
		t.Errorf("got %s for Prometheus, want the addresses that nodes use", targets)
	}

	code := e2e.Sure(admin.CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{ConvertOnly: true, Hours: 1}))
	if want := []string{one, first.URL(), two, second.URL()}; !slices.Equal(code.Addresses, want) {
		t.Errorf("got a code with %v, want %v", code.Addresses, want)
	}

	song := e2e.Upload(t, admin, "song.wav", e2e.SongNumber(1))
	for host, want := range map[string]string{"nas.test:8002": two, "unknown.test": one} {
		admin.HTTP = &http.Client{Transport: e2e.RoundTrip(func(r *http.Request) (*http.Response, error) {
			r.Host = host
			return http.DefaultTransport.RoundTrip(r)
		})}
		if link := e2e.Sure(admin.MakeShare(t.Context(), httpapi.NewShare{Media: []string{song.ID}})); !strings.HasPrefix(link.Page, want+"/") {
			t.Errorf("got the link %s at %s, want one at %s", link.Page, host, want)
		}
	}

	second.Stop()
	second.Change(func(cfg *node.Config) { cfg.NodeURL = "" })
	second.Restart()
	wantNodeURLs(t, first, one, second.URL())
}
