package replica_test

import (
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

// surplusCopy stores a file in a mesh of four. It returns its chunk, a holder, and the node with a fourth copy.
func (m *mesh) surplusCopy() (chunk blobs.Ref, holder, extra *node) {
	data := []byte("a copy too many")
	ref, refs := m.nodes[0].store(data)
	m.name(ref)
	for _, nd := range m.nodes {
		if nd.bring(data); slices.Contains(m.holders(refs[0], 3), nd.id) {
			holder = nd
		} else {
			extra = nd
		}
	}
	return refs[0], holder, extra
}

func TestSurplusGoesOnlyWhenThatIsSafe(t *testing.T) {
	for _, row := range []struct {
		name    string
		prepare func(holder *node)
		after   time.Duration
		want    int
	}{
		{"a young copy stays", func(*node) {}, 9 * time.Minute, 4},
		{"an old copy goes", func(*node) {}, 25 * time.Minute, 3},
		{"it stays while the state may be stale", func(holder *node) { holder.mesh.loseLeader() }, time.Hour, 4},
		{"it stays while a holder cannot verify its own", func(holder *node) { holder.failQueries("keep") }, time.Hour, 4},
	} {
		simulate(t, 4, unhurried, func(t *testing.T, m *mesh) {
			chunk, holder, extra := m.surplusCopy()
			row.prepare(holder)
			extra.run()
			time.Sleep(row.after)
			m.wantCopies(row.name, row.want, chunk)
		})
	}
}

// Two nodes with different views of the mesh may each take the other for the holder.
func TestSurplusStaysIfAnotherNodeHasJustReliedOnIt(t *testing.T) {
	for name, draining := range map[string]bool{"on a member": false, "on a node that leaves": true} {
		simulate(t, 4, unhurried, func(t *testing.T, m *mesh) {
			chunk, holder, extra := m.surplusCopy()
			extra.set(func(p *blobs.Peer) { p.Draining = draining })
			holder.onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				if strings.HasSuffix(r.URL.Path, "keep") {
					extra.local.KeepFor(r.Context(), "", chunk)
				}
				next.ServeHTTP(w, r)
			})
			time.Sleep(time.Hour)
			extra.run()
			time.Sleep(15 * time.Minute)
			m.wantCopies(name, 4, chunk)
			holder.onRequest(nil)
			time.Sleep(30 * time.Minute)
			m.wantCopies(name+", later", 3, chunk)
		})
	}
}

func TestSurplusExcludesAllChunksOfAPinnedFile(t *testing.T) {
	suite.Slow(t)
	var pinned []blobs.Blob
	simulate(t, 2, func(cfg *replica.Config) {
		unhurried(cfg)
		cfg.Copies, cfg.Pinned = 1, func(yield func(blobs.Blob) bool) { slices.Values(pinned)(yield) }
	}, func(t *testing.T, m *mesh) {
		for _, nd := range m.nodes {
			nd.set(func(p *blobs.Peer) { p.Zone = nd.id })
		}
		ref, refs := m.nodes[0].store(blobstest.Bytes(blobs.ChunkSize+1, 1))
		m.name(ref)
		for _, pins := range [][]blobs.Blob{nil, {m.stored[ref]}, nil} {
			pinned = pins
			m.runAll()
			time.Sleep(45 * time.Minute)
			m.wantCopies("one copy, and one for a pin", 1+len(pins), refs...)
			for _, nd := range m.nodes {
				nd.stopRunning()
			}
		}
	})
}

func TestDrainCopiesUnreferencedChunksThatMayBeNeeded(t *testing.T) {
	data := []byte("unreferenced")
	ref := blobs.RefOf(data)
	for _, row := range []struct {
		name            string
		age             time.Duration
		prepare         func(leaving, other *node)
		copied, emptied bool
	}{
		{"an upload may need a young chunk", 47 * time.Hour, func(_, _ *node) {}, true, true},
		{"nobody needs an old one", 49 * time.Hour, func(_, _ *node) {}, false, true},
		{"a backup may need an old one", 49 * time.Hour, func(leaving, _ *node) { leaving.HoldWhile(func() bool { return true }) }, true, true},
		{"the node stays if the copy fails", time.Hour, func(_, other *node) { other.failQueries(ref.String()) }, false, false},
		{"the node stays if the state may be stale", time.Hour, func(leaving, _ *node) { leaving.mesh.loseLeader() }, true, false},
	} {
		simulate(t, 2, func(cfg *replica.Config) { unhurried(cfg); cfg.Copies = 1 }, func(t *testing.T, m *mesh) {
			leaving := m.nodes[0]
			leaving.bring(data)
			time.Sleep(row.age)
			row.prepare(leaving, m.nodes[1])
			leaving.set(func(p *blobs.Peer) { p.Draining = true })
			m.runAll()
			time.Sleep(15 * time.Minute)
			if copied, emptied := slices.Contains(m.having(ref), "n1"), leaving.Status().Emptied; copied != row.copied || emptied != row.emptied {
				t.Errorf("%s: got copied %t and emptied %t, want %t and %t", row.name, copied, emptied, row.copied, row.emptied)
			}
		})
	}
}
