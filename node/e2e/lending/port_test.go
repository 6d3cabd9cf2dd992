package lending_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestLendingServesOtherMachinesOnlyIfAsked(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m, network := nodetest.New(t, 1), simnet.Of(t)
		network.SetAddresses("laptop", "192.168.1.2/24")
		network.SetAddresses("neighbour", "192.168.1.3/24")
		dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
			return network.Host("neighbour").Dial(ctx, addr)
		}
		neighbour := &api.Client{Base: "http://192.168.1.2:8000", HTTP: &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}}
		// The mesh is on loopback, so a tunnel brings it to the laptop's.
		host, err := url.Parse(m.Node(0).URL())
		check(t, err)
		entrance, err := network.Host("laptop").Listen(host.Host)
		check(t, err)
		tunnel := httputil.NewSingleHostReverseProxy(host)
		tunnel.Transport = simnet.Client(t).Transport
		go http.Serve(entrance, tunnel)
		defer entrance.Close()

		cfg := nodetest.Config(t, "laptop")
		withCode(invite(t, m.Node(0).Admin()).Code)(0, &cfg)
		cfg.HTTP = node.Defaults().HTTP
		for _, start := range []struct {
			name   string
			given  []string
			served bool
		}{{"at first", nil, false}, {"with --http :8000", []string{"http"}, true}, {"at the next start", nil, true}} {
			cfg.Given = start.given
			laptop, err := node.New(cfg)
			check(t, err)
			t.Cleanup(func() { laptop.Close() })
			check(t, laptop.Start())
			nodetest.Eventually(t, "it is ready", laptop.Ready)
			switch about, err := neighbour.Version(t.Context()); {
			case !start.served && (err == nil || !strings.Contains(err.Error(), "--http")):
				t.Errorf("%s: got %v, want a refusal that names the flag", start.name, err)
			case start.served && (err != nil || about.SignupOpen || about.Signup != "closed"):
				t.Errorf("%s: got %+v, %v, want an answer that offers no sign-up", start.name, about, err)
			}
			check(t, laptop.Close())
			cfg.Join = nil
		}
	})
}

func TestLendingToOneCommandShowsOnlyTheStatus(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Invite = filepath.Join(t.TempDir(), "invited.json") })
		code, err := m.Node(0).InvitationCode(t.Context())
		check(t, err)
		laptop := m.Add(withCode(code.Text()), func(_ int, cfg *node.Config) { cfg.Invite = "" }).Client()

		_, err = laptop.Version(t.Context())
		check(t, err)
		if stats, err := laptop.WorkerStats(t.Context()); err != nil || len(stats.Workers) != 2 {
			t.Errorf("got %+v, %v, want both computers", stats.Workers, err)
		}
		if _, err := laptop.Login(t.Context(), "transcode", "a guess"); !api.IsNotFound(err) || !strings.Contains(err.Error(), "single command") {
			t.Errorf("logging in: got %v, want a refusal that says why", err)
		}
	})
}
