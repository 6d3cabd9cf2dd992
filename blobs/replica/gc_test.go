package replica_test

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/suite"
)

// wantCopies wants so many nodes to have each chunk.
func (m *mesh) wantCopies(why string, n int, refs ...blobs.Ref) {
	m.t.Helper()
	for _, ref := range refs {
		if have := m.having(ref); len(have) != n {
			m.t.Errorf("%s: %s is on %v, want %d nodes", why, ref.Short(), have, n)
		}
	}
}

func TestCollect(t *testing.T) {
	suite.Slow(t)
	simulate(t, 3, nil, func(t *testing.T, m *mesh) {
		ref, kept := m.nodes[0].store(blobstest.Bytes(5000, 1))
		old := m.nodes[0].put(blobstest.Bytes(1000, 2))
		held := m.nodes[0].put(blobstest.Bytes(1000, 3))
		kept = append(kept, held)
		m.name(ref)
		m.held = []blobs.Ref{held}
		m.unsettled = true
		m.runAll()
		time.Sleep(72 * time.Hour)
		m.wantCopies("while no node knows the newest state", 3, append(kept, old)...)

		m.name(ref, blobs.RefOf([]byte("a manifest that is nowhere")))
		m.mu.Lock()
		m.unsettled = false
		m.mu.Unlock()
		time.Sleep(6 * time.Hour)
		m.wantCopies("while a manifest cannot be read", 3, append(kept, old)...)

		m.name(ref)
		fresh := m.nodes[0].put(blobstest.Bytes(1000, 4))
		m.nudgeAll()
		time.Sleep(50 * time.Minute)
		m.wantCopies("before it was seen unnamed for an hour", 3, append(kept, old)...)
		time.Sleep(30 * time.Minute)
		m.wantCopies("after that", 0, old)
		m.wantCopies("what is named, held or new", 3, append(kept, fresh)...)
	})
}

// TestFullNodesKeepWhatAnUploadElsewhereWants: they delete what nobody names after an hour,
// though only one node knows of the upload.
func TestFullNodesKeepWhatAnUploadElsewhereWants(t *testing.T) {
	simulate(t, 3, func(cfg *replica.Config) {
		if cfg.Self != "n0" {
			cfg.Held = nil
		}
	}, func(t *testing.T, m *mesh) {
		deleted := m.nodes[0].put(blobstest.Bytes(1000, 1))
		wanted := m.nodes[0].put(blobstest.Bytes(1000, 2))
		m.held = []blobs.Ref{wanted}
		for _, nd := range m.nodes {
			nd.set(func(p *blobs.Peer) { p.Full = true })
		}
		m.runAll()
		time.Sleep(3 * time.Hour)
		m.wantCopies("what nobody wants", 0, deleted)
		m.wantCopies("what an upload wants", 3, wanted)
	})
}

// unhurried makes simulated hours cheap: nodes check the membership only once a minute.
func unhurried(cfg *replica.Config) { cfg.Pause = time.Minute }

// unreferencedChunk puts a chunk on this node alone.
func (nd *node) unreferencedChunk(text string) blobs.Ref {
	nd.bring([]byte(text))
	return blobs.RefOf([]byte(text))
}

// failQueries makes the node fail requests whose path ends with query.
func (nd *node) failQueries(query string) {
	nd.onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if strings.HasSuffix(r.URL.Path, query) {
			http.Error(w, "busy", http.StatusServiceUnavailable)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (m *mesh) loseLeader() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unsettled = true
}

func TestCollectWaitsForTheGracePeriod(t *testing.T) {
	const hour, minute = time.Hour, time.Minute
	fill := func(nd *node) { nd.set(func(p *blobs.Peer) { p.Full = true }) }
	for _, row := range []struct {
		name       string
		prepare    func(self, other *node)
		age        time.Duration // of the chunk when its node starts
		kept, gone time.Duration // after the start; gone is 0 for never
	}{
		{"a chunk stays for two days and an hour", func(_, _ *node) {}, 47 * hour, 119 * minute, 145 * minute},
		{"an old one is observed for an hour", func(_, _ *node) {}, 99 * hour, 59 * minute, 75 * minute},
		{"a full disk keeps it for an hour", func(self, _ *node) { fill(self) }, 0, 63 * minute, 80 * minute},
		{"a full disk observes it for four minutes", func(self, _ *node) { fill(self) }, 2 * hour, 239 * time.Second, 7 * minute},
		{"another full disk changes nothing", func(_, other *node) { fill(other) }, 47 * hour, 119 * minute, 145 * minute},
		{"an offline node gets the usual time", func(self, other *node) { fill(self); other.die() }, 47 * hour, 119 * minute, 145 * minute},
		{"a node that does not answer may need it", func(self, other *node) { fill(self); other.failQueries("unwanted") }, 2 * hour, hour, 0},
		{"a stale state may lack its file", func(self, _ *node) { fill(self); self.mesh.loseLeader() }, 99 * hour, hour, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			simulate(t, 3, unhurried, func(t *testing.T, m *mesh) {
				ref := m.nodes[0].unreferencedChunk("deleted")
				time.Sleep(row.age)
				row.prepare(m.nodes[0], m.nodes[1])
				m.nodes[0].run()
				time.Sleep(row.kept)
				m.wantCopies("within the grace period", 1, ref)
				if row.gone > 0 {
					time.Sleep(row.gone - row.kept)
					m.wantCopies("after the grace period", 0, ref)
				}
			})
		})
	}
}

func TestCollectStartsOverWhenAChunkIsUsed(t *testing.T) {
	for name, use := range map[string]func(m *mesh, chunk blobs.Ref){
		"another node relies on it": func(m *mesh, chunk blobs.Ref) { m.nodes[0].local.KeepFor(m.t.Context(), "", chunk) },
		"an upload holds it":        func(m *mesh, chunk blobs.Ref) { m.held = []blobs.Ref{chunk} },
		"a file references it":      func(m *mesh, _ blobs.Ref) { m.referenced = slices.Collect(maps.Keys(m.stored)) },
	} {
		simulate(t, 1, unhurried, func(t *testing.T, m *mesh) {
			_, refs := m.nodes[0].store([]byte("used again"))
			unused := m.nodes[0].unreferencedChunk("unused")
			time.Sleep(72 * time.Hour)
			m.runAll()
			time.Sleep(30 * time.Minute)
			m.mu.Lock()
			use(m, refs[0])
			m.mu.Unlock()
			time.Sleep(15 * time.Minute)
			m.mu.Lock()
			m.held, m.referenced = nil, nil
			m.mu.Unlock()
			time.Sleep(55 * time.Minute)
			m.wantCopies(name, 1, refs[0])
			m.wantCopies("an unused chunk", 0, unused)
		})
	}
}

func TestCollectSparesALongUploadOfAnotherNode(t *testing.T) {
	simulate(t, 2, func(cfg *replica.Config) {
		unhurried(cfg)
		if cfg.CollectAfter = 6 * time.Hour; cfg.Self != "n0" {
			cfg.Held = nil
		}
	}, func(t *testing.T, m *mesh) {
		held := m.nodes[0].put([]byte("uploading"))
		m.held = []blobs.Ref{held}
		time.Sleep(2 * time.Hour) // a node that restarts does not know the chunk's age
		m.nodes[1].failQueries("")
		m.runAll()
		for i := range 48 {
			if time.Sleep(15 * time.Minute); i == 13 { // the first refresh has failed
				m.nodes[1].onRequest(nil)
			}
			m.wantCopies("during the upload", 2, held)
		}
	})
}

func TestCacheForgetsTheChunksOfADeletedBlob(t *testing.T) {
	cache := new(blobstest.Memory)
	simulate(t, 2, func(cfg *replica.Config) { cfg.Copies, cfg.Cache = 1, cache }, func(t *testing.T, m *mesh) {
		reader := m.nodes[1]
		reader.set(func(p *blobs.Peer) { p.Weight = 0 })
		keptData, deletedData := blobstest.Bytes(5000, 1), blobstest.Bytes(5000, 2)
		kept, _ := m.nodes[0].store(keptData)
		deleted, _ := m.nodes[0].store(deletedData)
		m.name(kept, deleted)
		m.runAll()
		m.waitRounds(1)
		reader.wantRead(kept, keptData)
		reader.wantRead(deleted, deletedData)

		m.name(kept)
		m.waitRounds(2)
		_, errKept := cache.Stat(t.Context(), blobs.RefOf(keptData))
		_, errDeleted := cache.Stat(t.Context(), blobs.RefOf(deletedData))
		if errKept != nil || errDeleted == nil {
			t.Errorf("got %v for the kept chunk and %v for the deleted one, want only the first in the cache", errKept, errDeleted)
		}
	})
}
