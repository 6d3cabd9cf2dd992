package clients_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/helper/wire"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// deployed is a file of examples/deploy/proxy in which the nodes have these addresses.
func deployed(t *testing.T, name string, nodes []string) string {
	t.Helper()
	text, err := os.ReadFile("../../../examples/deploy/proxy/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer("one:8000", nodes[0], "two:8000", nodes[1], "three:8000", nodes[2]).Replace(string(text))
}

// caddy puts a real one in front of nodes, at that address.
func caddy(t *testing.T, addr string, nodes []string) {
	t.Helper()
	dir := t.TempDir()
	config := nodetest.File(t, "Caddyfile", []byte("{\n\tadmin off\n}\n"+deployed(t, "Caddyfile", nodes)))
	cmd := exec.Command(suite.Tool(t, "caddy"), "run", "--adapter", "caddyfile", "--config", config)
	cmd.Env = append(os.Environ(), "ADDRESS=http://"+addr, "HOME="+dir, "XDG_CONFIG_HOME="+dir, "XDG_DATA_HOME="+dir)
	var said strings.Builder
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
		if t.Failed() {
			t.Logf("caddy said: %s", said.String())
		}
	})
	e2e.WaitListening(t, "caddy", addr)
}

// TestProxyHidesAnUpgrade restarts three nodes one after the other behind nginx and
// Caddy, set up as examples/deploy says, while people read and write who try nothing
// twice.
func TestProxyHidesAnUpgrade(t *testing.T) {
	t.Run("nginx", func(t *testing.T) {
		suite.Tool(t, "nginx")
		upgradeBehind(t, func(t *testing.T, addr string, nodes []string) {
			config := deployed(t, "nginx.conf", nodes)
			e2e.Nginx(t, addr, regexp.MustCompile(`(?s)location / \{.*?\n    \}`).FindString(config), upstream.FindString(config))
		})
	})
	t.Run("caddy", func(t *testing.T) {
		suite.Long(t)
		upgradeBehind(t, caddy)
	})
}

var upstream = regexp.MustCompile(`(?s)upstream malla \{.*?\n\}`)

func upgradeBehind(t *testing.T, startProxy func(t *testing.T, addr string, nodes []string)) {
	nodes := []string{nodetest.ReserveAddr(t), nodetest.ReserveAddr(t), nodetest.ReserveAddr(t)}
	m := nodetest.New(t, 3, func(i int, cfg *node.Config) { cfg.HTTP, cfg.Gossip = nodes[i], nodetest.ReserveAddr(t) }) // as machines keep their addresses
	m.WaitVotes()
	ana := m.Node(0).User("ana")
	if _, err := ana.Upload(t.Context(), "song.wav", strings.NewReader(string(e2e.Wave(1<<16, 1))), -1, nil); err != nil {
		t.Fatal(err)
	}

	addr := nodetest.ReserveAddr(t)
	startProxy(t, addr, nodes)

	ctx, stop := context.WithCancel(t.Context())
	var people sync.WaitGroup
	defer people.Wait()
	defer stop()
	var done atomic.Int64
	for what, ask := range map[string]func(c *httpapi.Client) error{
		"list":  func(c *httpapi.Client) error { _, err := c.Media(ctx, httpapi.MediaQuery{}); return err },
		"share": func(c *httpapi.Client) error { _, err := c.Share(ctx, "song.wav", 5); return err },
	} {
		visitor := &httpapi.Client{Base: "http://" + addr, Token: ana.Token}
		people.Go(func() {
			for ctx.Err() == nil {
				if err := ask(visitor); err != nil && ctx.Err() == nil {
					t.Errorf("%s: %v", what, err)
				}
				done.Add(1)
				select {
				case <-ctx.Done():
				case <-time.After(10 * time.Millisecond): // a visitor, no benchmark
				}
			}
		})
	}
	for i := range m.Len() {
		m.Node(i).Stop()
		m.Node(i).Restart()
		m.WaitVotes()
		// An upgrade takes longer than nginx leaves a node out.
		nodetest.Eventually(t, "the proxy sends people to the node again", func() error {
			v, err := (&httpapi.Client{Base: "http://" + addr}).Version(ctx)
			if err == nil && v.Node != m.Node(i).Self().Name {
				err = errors.New("only to others")
			}
			return err
		})
	}
	t.Logf("%d requests", done.Load())
}

// TestProxyPassesConvertOnlyNodes opens the tunnel of a convert-only node through the proxies of the examples and of the manual.
func TestProxyPassesConvertOnlyNodes(t *testing.T) {
	suite.Slow(t)
	suite.Tool(t, "nginx")
	addr := nodetest.ReserveAddr(t)
	nodes := []string{addr, addr, addr}
	nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.HTTP = addr })
	manual, err := os.ReadFile("../../../docs/https.md")
	if err != nil {
		t.Fatal(err)
	}
	config, front := deployed(t, "nginx.conf", nodes), map[string]string{"nginx": nodetest.ReserveAddr(t), "nginx of the manual": nodetest.ReserveAddr(t)}
	locations := regexp.MustCompile(`(?s)location [^{]*\{.*?\}`).FindAllString(config, -1)
	e2e.Nginx(t, front["nginx"], strings.Join(locations, "\n"), upstream.FindString(config))
	block := regexp.MustCompile("(?s)```nginx\n(.*?)```").FindSubmatch(manual)[1]
	e2e.Nginx(t, front["nginx of the manual"], strings.ReplaceAll(string(block), "127.0.0.1:8000", addr))
	own, err := wire.Certificate(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	open := func(t *testing.T, proxy string) {
		tunnel, err := wire.Dial(t.Context(), nil, "http://"+proxy, own)
		if err != nil {
			t.Fatal(err)
		}
		tunnel.Close()
	}
	for name, proxy := range front {
		t.Run(name, func(t *testing.T) { open(t, proxy) })
	}
	t.Run("caddy", func(t *testing.T) {
		suite.Long(t)
		proxy := nodetest.ReserveAddr(t)
		caddy(t, proxy, nodes)
		open(t, proxy)
	})
}
