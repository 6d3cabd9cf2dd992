package cli

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// Somebody logs in to the first node, adds two, and stops the first, as the README has it.
func TestCommandsGoOnAtNodesThatCameAfterTheLogin(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		mesh := nodetest.New(t, 1)
		first := mesh.Node(0)
		// People type another address than the one by which the nodes know each other.
		typed := strings.Replace(first.URL(), "127.0.0.1", "localhost", 1)
		s := signUpAt(t, typed)
		second, third := mesh.Add(), mesh.Add()
		mesh.WaitVotes()
		for _, server := range []string{second.URL(), strings.Replace(third.URL(), "127.0.0.1", "localhost", 1)} {
			if out, want := s.ok("nodes", "--server", server), "node3"; !strings.Contains(out, want) {
				t.Errorf("nodes at %s: %q, want %q in it", server, out, want)
			}
			if out, want := s.ok("status", "--server", server), "ana"; !strings.Contains(out, want) {
				t.Errorf("status at %s: %q, want %q in it", server, out, want)
			}
		}
		s.ok("ls")
		first.Admin()
		root := logIn(t, "root", "--server", typed)
		first.Stop()
		if out, want := s.ok("nodes"), "node3"; !strings.Contains(out, want) {
			t.Errorf("nodes without the first: %q, want %q in it", out, want)
		}
		if _, said, code := root.run("", "folders", "add", t.TempDir()); code != exit.Unavailable || !strings.Contains(said, "--node") {
			t.Errorf("a folder of the stopped node went to another: %d, %s, want code %v and \"--node\" in said", code, said, exit.Unavailable)
		}
		s.ok("ls", "--server", third.URL())
		song := nodetest.File(t, "song.wav", tone(1, 440))
		s.ok("put", song)
		address := strings.TrimSpace(s.ok("play", "--print", "song.wav"))
		if data, err := browse(t, address); err != nil || string(data) != string(tone(1, 440)) {
			t.Errorf("%s: %d bytes, %v", address, len(data), err)
		}
	})
}

// A token is as good as a password: no server gets it for saying that it is of the mesh.
func TestTokensGoToNoServerOutsideTheirMesh(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		home := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, home.URL())
		ours, err := home.Client().Version(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got atomic.Int32
		liar := func(says httpapi.VersionInfo) string {
			server := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Authorization") != "" {
					got.Add(1)
				}
				w.Header().Set("Content-Type", "application/json")
				w.Write([]byte(`{"version": "1", "node": "` + says.Node + `", "mesh": "` + says.Mesh + `"}`))
			}))
			t.Cleanup(server.Close)
			return server.URL
		}
		s.fails(exit.Denied, "not logged in to", "ls", "--server", liar(httpapi.VersionInfo{Node: ours.Node, Mesh: "0123456789abcdef"}))
		s.fails(exit.Denied, "not logged in to", "ls", "--server", liar(httpapi.VersionInfo{Node: "unknown", Mesh: ours.Mesh}))
		s.fails(exit.Denied, "not logged in to", "ls", "--server", liar(httpapi.VersionInfo{Node: ours.Node}))
		if out := s.ok("nodes", "--server", liar(ours)); !strings.Contains(out, home.URL()) { // the node itself answers
			t.Errorf("nodes: %q", out)
		}
		if n := got.Load(); n > 0 {
			t.Errorf("%d requests brought others the token, want 0", n)
		}

		other := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Secret = strings.Repeat("ab", 32) }).Node(0)
		s.fails(exit.Denied, "not logged in to "+other.URL(), "ls", "--server", other.URL())
	})
}
