package joining_test

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"malla/cluster/transport"
	"malla/node"
	"malla/node/nodetest"
)

func TestRestartKeepsWhatWasGiven(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		s := m.serve("one", func(c *node.Config) { c.Name, c.Zone, c.HTTP, c.Gossip = "attic", "lima", ":9000", ":7947" })
		place := s.place()
		s.Kill()
		if s = m.serve("one", func(c *node.Config) { c.Advertise = "" }); s.place() != place || s.Self().Zone != "lima" {
			t.Errorf("%s became %s in %q", place, s.place(), s.Self().Zone)
		}
		s.Kill()
		m.serve("one", func(c *node.Config) { c.Given = []string{"http", "zone"} }).Kill()
		if s = m.serve("one"); !strings.HasSuffix(s.URL(), ":8000") {
			t.Errorf("after --http :8000 it is at %s, want the suffix \":8000\"", s.URL())
		}
	})
}

func TestRestartNeverChangesAPort(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		m.serve("old").Kill()
		m.serve("other")
		m.refuses("had this address before", false, "old")
		for _, name := range []string{"http", "gossip", "peer"} {
			m.refuses("--"+name+" :", false, "new", withSecret(nodetest.Secret), func(c *node.Config) { c.Given = []string{name} })
		}
		m.refuses("--http :8000", false, "new", withSecret(nodetest.Secret), func(c *node.Config) { c.Given = []string{"join"} })
		check(t, os.WriteFile(m.path("old", "node.json"), []byte("{"), 0o600))
		m.refuses("node.json is corrupt", true, "old")
		check(t, os.Remove(m.path("old", "node.json"))) // as in a directory of an older version
		m.refuses("--http :8000", false, "old")
	})
}

func TestRestartNeverInventsASecret(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one", withSecret(nodetest.Secret))
		m.serve("two", join(one.invite().Code)).Kill()

		wrong := m.start("two", withSecret(node.NewSecret().Text()))
		time.Sleep(10 * time.Second)
		if wrong.Ready() == nil || m.secret("two") != nodetest.Secret {
			t.Error("a wrong secret was ignored or stored")
		}
		wrong.Kill()

		check(t, m.serve("two", withSecret(nodetest.Secret), func(c *node.Config) { c.NoStoreSecret = true }).Close())
		m.refuses("its secret is not in", true, "two")
		check(t, m.serve("two", withSecret(nodetest.Secret)).Close())
		m.serve("two")
	})
}

func TestRestartKeepsTheOnlyCopyOfASecret(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		m.serve("one").Kill()
		first := m.secret("one")
		check(t, m.serve("one", func(c *node.Config) { c.NoStoreSecret, c.SecretFile = true, m.path("one", "secret") }).Close())
		check(t, m.serve("one", withSecret(nodetest.Secret)).Close())
		last := node.NewSecret().Text()
		check(t, m.serve("one", withSecret(last)).Close())
		secret, _ := transport.ParseSecret(first)
		if kept, err := os.ReadFile(m.path("one", "secret."+secret.MeshID())); string(kept) != first+"\n" || m.secret("one") != last {
			t.Errorf("the secrets are not both there: %v", err)
		}
	})
}

func TestRestartContinuesAnInterruptedJoin(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		made := one.invite()
		for _, data := range []string{"two", "three", "four"} {
			n, err := node.New(m.config(data, join(made.Code)))
			check(t, err)
			check(t, n.Close())
			if data == "two" {
				check(t, m.start(data, join("127.0.0.1:1")).Close())
				m.serve(data)
			}
		}
		check(t, one.shell().RevokeJoinCode(t.Context(), made.ID))
		if m.serve("three", join(made.Code)); len(one.Nodes()) != 3 {
			t.Errorf("the mesh has %d nodes, want 3", len(one.Nodes()))
		}
		check(t, os.Remove(m.path("four", "secret"))) // it was killed even earlier
		m.refuses("its secret is not in", true, "four")
	})
}

func TestRestartWithADiskThatIsMountedLate(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		one := m.serve("one")
		code := one.invite().Code
		m.serve("two", join(code))
		three := m.serve("three", join(code))
		three.Kill()
		check(t, os.Rename(m.path("three"), m.path("disk")))

		early := m.start("three", join(code))
		time.Sleep(15 * time.Second)
		check(t, os.Rename(m.path("three"), m.path("hidden")))
		check(t, os.Rename(m.path("disk"), m.path("three")))
		nodetest.Eventually(t, "the node notices", func() error {
			if len(early.Failed()) == 0 {
				return errors.New("it still runs")
			}
			return nil
		})
		check(t, early.Close())
		if again := m.serve("three", join(code)); again.Self().ID != three.Self().ID || len(one.Nodes()) != 3 {
			t.Errorf("the mesh has %+v", one.Nodes())
		}
	})
}

func TestMountedDiskOfAnotherNodeTakesNoUpload(t *testing.T) {
	onMachine(t, func(t *testing.T, m machine) {
		m.serve("disk").Kill()
		root := m.serve("one").admin()
		check(t, os.Rename(m.path("one"), m.path("hidden")))
		check(t, os.Rename(m.path("disk"), m.path("one")))
		if _, err := root.Upload(t.Context(), "a.wav", bytes.NewReader(song(1)), int64(len(song(1))), nil); err == nil {
			t.Error("the upload was confirmed")
		}
	})
}
