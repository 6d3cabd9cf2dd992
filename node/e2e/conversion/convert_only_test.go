package conversion_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func convertOnly(_ int, cfg *node.Config) { cfg.ConvertOnly = true }

func waitStatus(t *testing.T, at, of *nodetest.Node, what string, is func(httpapi.NodeStatus) bool) {
	t.Helper()
	nodetest.Eventually(t, what, func() error {
		if s := e2e.StatusOf(at, of); !is(s) {
			return fmt.Errorf("%+v", s)
		}
		return nil
	})
}

func waitNoChunks(t *testing.T, nd *nodetest.Node) {
	t.Helper()
	nodetest.Eventually(t, "the node has no chunks", func() error {
		if left := e2e.Stored(t, nd); len(left) > 0 {
			return fmt.Errorf("it has %d", len(left))
		}
		return nil
	})
}

func changeNode(t *testing.T, admin *httpapi.Client, name string, change api.NodeChange) {
	t.Helper()
	if _, err := admin.ChangeNode(t.Context(), name, change); err != nil {
		t.Fatal(err)
	}
}

// queueWaiting queues a conversion of a.mp3, which must wait for the given reason.
func queueWaiting(t *testing.T, c *httpapi.Client, reason string) string {
	t.Helper()
	queued, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "a.mp3", OutputFormat: "wav"})
	if err != nil {
		t.Fatal(err)
	}
	<-time.After(3 * time.Second) // simulated
	if job, err := c.Job(t.Context(), queued.JobID); err != nil || job.Status != "pending" || !strings.Contains(job.Waiting, reason) {
		t.Fatalf("got %+v, %v, want it to wait because %s", job, err, reason)
	}
	return queued.JobID
}

func TestConvertOnlyNodeMayBeSwitchedOff(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		server, admin, song := m.Node(0), m.Node(0).Admin(), e2e.Generated(t, "song.mp3")
		laptop := m.Add(convertOnly)
		changeNode(t, admin, "node1", api.NodeChange{Paused: new(true)})
		e2e.Upload(t, laptop.Admin(), "a.mp3", song)
		warnings := len(server.Logged("WARN"))
		laptop.Kill()
		if err := e2e.Download(admin, "a.mp3", song); err != nil {
			t.Fatal(err)
		}
		e2e.Upload(t, admin, "b.mp3", append(song[:len(song):len(song)], 0))
		e2e.WaitDead(t, server, "node2")
		id := queueWaiting(t, admin, "node1 is paused; node2 is switched off")
		stats, err := admin.WorkerStats(t.Context())
		if s := stats.Strength; err != nil || s.Nodes != 1 || s.Voters != 1 || s.Survives != 0 {
			t.Errorf("got %+v, %v, want the strength of one node", s, err)
		}
		for _, f := range stats.Findings {
			if f.Level != api.Note {
				t.Errorf("got the finding %+v, want Level %q", f, api.Note)
			}
		}
		if more := server.Logged("WARN")[warnings:]; len(more) > 0 {
			t.Errorf("got the warnings %q, want none", more)
		}

		laptop.Change(func(cfg *node.Config) { cfg.ConvertOnly = false }) // it remembers
		laptop.Restart()
		if job := e2e.WaitJob(t, admin, id); job.Status != "completed" || job.WorkerID != "node2" {
			t.Errorf("got %+v, want it completed by node2", job)
		}
		waitNoChunks(t, laptop)
		if s := e2e.StatusOf(server, laptop); !s.ConvertOnly || s.Role != "nonvoter" {
			t.Errorf("after a restart: %+v, want ConvertOnly true and Role \"nonvoter\"", s)
		}
		laptop.Kill()
		e2e.WaitDead(t, server, "node2")
		if err := server.RotateSecret(t.Context(), nil, time.Hour); err != nil {
			t.Fatal(err)
		}
		if _, err := admin.WaitRotated(t.Context(), func(api.SecretStatus) {}); err != nil {
			t.Fatal(err)
		}
		laptop.MayExit()
		laptop.Restart() // with the old secret
		if err := admin.ForgetNode(t.Context(), "node2", api.Safely); err != nil {
			t.Error(err)
		}
	})
}

func TestConvertOnlyNodeHandsOverItsFilesAndVote(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	t.Run("by itself", func(t *testing.T) { handOver(t, false) })
	t.Run("with a code, after it has missed the change", func(t *testing.T) { handOver(t, true) })
}

func handOver(t *testing.T, missed bool) {
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2, func(_ int, cfg *node.Config) { cfg.Copies, cfg.Timing.RepairEvery = 1, time.Second })
		laptop, server := m.Node(0), m.Node(1)
		admin, songs := laptop.Admin(), map[string][]byte{}
		for i := range 5 {
			name := fmt.Sprintf("song%d.mp3", i)
			songs[name] = append(e2e.Generated(t, "song.mp3"), make([]byte, i)...)
			e2e.Upload(t, admin, name, songs[name])
		}
		laptop.Stop()
		laptop.Change(func(cfg *node.Config) { cfg.ConvertOnly = true })
		laptop.MayExit()
		laptop.Restart()
		nodetest.Eventually(t, "it asks for a restart without the log", func() error {
			_, err := os.Stat(filepath.Join(laptop.Data(), "convert-only.json"))
			return err
		})
		id := e2e.StatusOf(server, laptop).ID
		laptop.Stop()
		err := os.MkdirAll(filepath.Join(laptop.Data(), "streams", "3"), 0o700)
		if missed {
			made, failed := e2e.As(admin, server).CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{ConvertOnly: true})
			err = errors.Join(err, failed, os.Remove(filepath.Join(laptop.Data(), "convert-only.json")))
			laptop.Change(func(cfg *node.Config) { cfg.Join = []string{made.Code} })
		}
		if err != nil {
			t.Fatal(err)
		}
		laptop.Restart()
		waitStatus(t, server, laptop, "it only converts", func(s httpapi.NodeStatus) bool {
			return s.ID == id && s.ConvertOnly && s.Role == "nonvoter" && s.Draining == "" && s.Slots > 0 && s.URL == ""
		})
		for _, name := range []string{"raft", "blobs", "cache", "streams"} {
			if _, err := os.Stat(filepath.Join(laptop.Data(), name)); err == nil {
				t.Errorf("it has kept its folder %s", name)
			}
		}
		laptop.Kill()
		server.WaitReady()
		admin = server.Admin()
		for name, song := range songs {
			if err := e2e.Download(admin, name, song); err != nil {
				t.Error(err)
			}
		}
		laptop.Change(func(cfg *node.Config) { cfg.ConvertOnly, cfg.Join, cfg.Given = false, nil, []string{"convert-only"} })
		laptop.Restart()
		waitStatus(t, server, laptop, "it stores and votes again", func(s httpapi.NodeStatus) bool { return !s.ConvertOnly && s.Role == "voter" })
		if nodes := server.Nodes(); len(nodes) != 2 {
			t.Errorf("got the nodes %+v, want each once", nodes)
		}
	})
}

func TestConvertOnlyNodeDoesNotPreventShrinking(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		server, admin := m.Node(0), m.Node(0).Admin()
		laptop := m.Add(convertOnly)
		server.MayExit()
		m.Node(1).Kill()
		e2e.WaitDead(t, server, "node2")
		if _, err := admin.Shrink(t.Context(), api.Safely); err != nil {
			t.Fatal(err)
		}
		address := strings.TrimPrefix(server.URL(), "http://")
		server.Stop()
		server.Change(func(cfg *node.Config) { cfg.HTTP = address })
		server.Restart()
		e2e.Upload(t, server.Admin(), "a.mp3", e2e.Generated(t, "song.mp3"))
		waitStatus(t, server, laptop, "it is back by itself", func(s httpapi.NodeStatus) bool { return s.ConvertOnly && s.State == "alive" })
	})
}

func TestConvertOnlyNodeCreatesNoMesh(t *testing.T) {
	cfg := nodetest.Config(t, "laptop")
	cfg.ConvertOnly = true
	_, err := node.New(cfg)
	if setting := new(node.SettingError); !errors.As(err, &setting) || !strings.Contains(err.Error(), "--join") {
		t.Errorf("got %v, want advice to use --join", err)
	}
}

func TestNodeHoursDelayConversions(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		admin := nodetest.New(t, 1).Node(0).Admin()
		e2e.Upload(t, admin, "a.mp3", e2e.Generated(t, "song.mp3"))
		_, err := admin.ChangeNode(t.Context(), "node1", api.NodeChange{Hours: new("at night")})
		e2e.WantProblem(t, "invalid hours", err, http.StatusBadRequest, "22:00-07:00")
		start := time.Now().Add(70 * time.Second).Truncate(time.Minute)
		hours := start.Format("15:04-") + start.Add(time.Hour).Format("15:04")
		changeNode(t, admin, "node1", api.NodeChange{Hours: &hours})
		id := queueWaiting(t, admin, "node1 converts only during "+hours)
		<-time.After(time.Until(start)) // simulated
		if job := e2e.WaitJob(t, admin, id); job.Status != "completed" || job.StartedAt.Before(start) {
			t.Errorf("got %+v, want it to start at %v", job, start)
		}
	})
}
