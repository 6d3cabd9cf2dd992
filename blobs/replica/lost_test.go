package replica_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// noted is what a mesh has agreed on about lost blobs.
type noted struct {
	mu   sync.Mutex
	refs []blobs.Ref
}

func (n *noted) Lost(yield func(blobs.Ref) bool) {
	n.mu.Lock()
	refs := slices.Clone(n.refs)
	n.mu.Unlock()
	slices.Values(refs)(yield)
}

func (n *noted) NoteLost(_ context.Context, lost, found []blobs.Ref) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.refs = slices.DeleteFunc(append(n.refs, lost...), func(ref blobs.Ref) bool { return slices.Contains(found, ref) })
	slices.SortFunc(n.refs, func(a, b blobs.Ref) int { return slices.Compare(a[:], b[:]) })
	n.refs = slices.Compact(n.refs)
}

func (n *noted) want(m *mesh, what string, want ...blobs.Ref) {
	m.t.Helper()
	poll.Until(m.t, what, func() error {
		m.nudgeAll()
		if got := slices.Collect(n.Lost); !slices.Equal(got, want) {
			return fmt.Errorf("lost are %v, want %v", got, want)
		}
		return nil
	})
}

// lose removes the chunks from all disks and caches. Meanwhile no node looks: it would
// heal itself from one that comes later.
func (m *mesh) lose(refs ...blobs.Ref) {
	m.t.Helper()
	for _, nd := range m.nodes {
		if nd.runs != nil {
			nd.stopRunning()
			defer nd.run()
		}
	}
	for _, nd := range m.nodes {
		for _, ref := range refs {
			for _, file := range []string{nd.file(ref), nd.cacheFile(ref)} {
				if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
					m.t.Fatal(err)
				}
			}
		}
	}
}

// finishSpreads ends what uploads left behind: a copy on its way would bring back what is lost.
func (m *mesh) finishSpreads() {
	m.t.Helper()
	for _, nd := range m.nodes {
		if err := nd.Close(); err != nil {
			m.t.Fatal(err)
		}
	}
}

// bring puts a chunk on the node's disk, as an old one that is there again has it.
func (nd *node) bring(data []byte) {
	nd.mesh.t.Helper()
	if err := nd.local.Put(nd.mesh.t.Context(), blobs.RefOf(data), bytes.NewReader(data)); err != nil {
		nd.mesh.t.Fatal(err)
	}
}

func TestLostBlobsAreNamedAndBlockNothing(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		var lost noted
		m := newMesh(t, 4, func(cfg *replica.Config) { cfg.Losses, cfg.CollectAfter = &lost, time.Minute })
		film, chunks := m.nodes[0].store(testData(3, 1))
		song, _ := m.nodes[0].store(testData(1, 2))
		m.finishSpreads()
		m.name(film, song)
		m.runAll()
		poll.Until(t, "all copies are made", func() error { return m.lacking(chunks) })

		m.lose(chunks[1])
		m.nodes[3].die() // it may have the chunk still
		m.nudgeAll()
		poll.Until(t, "copies are missing", func() error {
			m.nudgeAll()
			for _, nd := range m.nodes[:3] {
				if nd.Status().Left > 0 {
					return nil
				}
			}
			return errors.New("none is")
		})
		if got := slices.Collect(lost.Lost); len(got) > 0 {
			t.Errorf("%v is lost while a node is away, want none", got)
		}
		m.nodes[3].set(func(p *blobs.Peer) { p.Alive = true })
		lost.want(m, "the film is lost", film)
		poll.Until(t, "nothing is left to copy", func() error {
			m.nudgeAll()
			for _, nd := range m.nodes {
				if s := nd.Status(); s.Left > 0 {
					return fmt.Errorf("%s: %+v", nd.id, s)
				}
			}
			return nil
		})

		m.nodes[1].set(func(p *blobs.Peer) { p.Draining = true })
		poll.Until(t, "a node can be emptied", func() error {
			if s := m.nodes[1].Status(); !s.Emptied {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		m.nodes[1].set(func(p *blobs.Peer) { p.Draining = false })

		m.nodes[2].bring(testData(3, 1)[blobs.ChunkSize : 2*blobs.ChunkSize])
		lost.want(m, "the film is whole again")
		m.nodes[0].wantRead(film, testData(3, 1))

		lost.NoteLost(t.Context(), []blobs.Ref{song}, nil) // by a node that looked before the bytes came
		lost.want(m, "a song that is whole is not lost for long")
	})
}

func TestLossWaitsForAnAbsentNode(t *testing.T) {
	var lost noted
	simulate(t, 4, func(cfg *replica.Config) { cfg.Losses = &lost }, func(t *testing.T, m *mesh) {
		film, chunks := m.nodes[0].store(blobstest.Bytes(5000, 1))
		m.name(film)
		m.runAll()
		time.Sleep(time.Hour)
		m.nodes[3].die()
		for _, nd := range m.nodes {
			if err := nd.local.Delete(t.Context(), chunks[0]); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(3 * time.Hour)
		if got := slices.Collect(lost.Lost); len(got) > 0 {
			t.Errorf("%v is lost while a node is away, want none", got)
		}
		m.nodes[3].set(func(p *blobs.Peer) { p.Alive = true })
		time.Sleep(time.Hour)
		if got := slices.Collect(lost.Lost); !slices.Equal(got, []blobs.Ref{film}) {
			t.Errorf("lost are %v, want the film", got)
		}
	})
}

// TestLossWaitsForAFormerNode: a mesh that was recovered waits for the nodes of before,
// which are no members of it yet.
func TestLossWaitsForAFormerNode(t *testing.T) {
	var lost noted
	var absent atomic.Bool
	absent.Store(true)
	simulate(t, 3, func(cfg *replica.Config) { cfg.Losses, cfg.Absent = &lost, absent.Load }, func(t *testing.T, m *mesh) {
		film, chunks := m.nodes[0].store(blobstest.Bytes(5000, 1))
		m.name(film)
		time.Sleep(time.Minute) // store returns with a majority of the copies; the last must not arrive after the deletion
		for _, nd := range m.nodes {
			if err := nd.local.Delete(t.Context(), chunks[0]); err != nil {
				t.Fatal(err)
			}
		}
		m.runAll()
		time.Sleep(3 * time.Hour)
		if got := slices.Collect(lost.Lost); len(got) > 0 {
			t.Errorf("%v is lost while a node may return, want none", got)
		}
		if _, err := m.nodes[0].Open(t.Context(), chunks[0]); !errors.Is(err, blobs.ErrUnavailable) {
			t.Errorf("a reader is told %v, want %v", err, blobs.ErrUnavailable)
		}
		absent.Store(false)
		time.Sleep(time.Hour)
		if got := slices.Collect(lost.Lost); !slices.Equal(got, []blobs.Ref{film}) {
			t.Errorf("when nobody can return, lost are %v, want the film", got)
		}
	})
}

func TestLostManifestIsRebuilt(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		var lost noted
		m := newMesh(t, 3, func(cfg *replica.Config) { cfg.Losses = &lost })
		film, filmChunks := m.nodes[0].store(testData(3, 1))
		song, songChunks := m.nodes[0].store(testData(1, 2))
		m.finishSpreads()
		m.name(film, song)
		m.runAll()
		all := func() error { m.nudgeAll(); return m.lacking(append(filmChunks, songChunks...)) }
		poll.Until(t, "all copies are made", all)
		m.waitRounds(1) // all have read the manifests
		m.lose(film, song)
		poll.Until(t, "they are made again", all)
		lost.want(m, "nothing is lost")
	})
}

// TestLostManifestStopsCollection: where no node remembers the list of a
// film's chunks, they look as if nobody named them.
func TestLostManifestStopsCollection(t *testing.T) {
	suite.Slow(t)
	simnet.Run(t, func(t *testing.T) {
		var lost noted
		m := newMesh(t, 3, func(cfg *replica.Config) { cfg.Losses, cfg.CollectAfter = &lost, 100*time.Millisecond })
		data := testData(3, 1)
		film, filmChunks := m.nodes[0].store(data)
		_, songChunks := m.nodes[0].store(blobstest.Bytes(70_000, 2))
		other, otherChunks := m.nodes[0].store(testData(2, 3))
		manifest := blobs.Manifest{Size: int64(len(data)), SHA256: blobs.RefOf(data), Chunks: filmChunks[:3]}.Encode()
		m.finishSpreads()
		m.lose(film)
		m.name(film, other)
		m.runAll()
		lost.want(m, "the film is lost", film)
		gone := func(refs []blobs.Ref) {
			t.Helper()
			poll.Until(t, "what nobody names is collected", func() error {
				m.nudgeAll()
				for _, ref := range refs {
					if on := m.having(ref); len(on) > 0 {
						return fmt.Errorf("%s is on %v", ref.Short(), on)
					}
				}
				return nil
			})
		}
		gone(songChunks)
		m.name(film)
		gone(otherChunks) // of the same size as the film's: but these were named until now
		m.nodes[0].bring(manifest)
		lost.want(m, "the film is whole again")
		m.nodes[1].wantRead(film, data)
	})
}
