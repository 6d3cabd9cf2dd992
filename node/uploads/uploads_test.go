package uploads

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

const chunk = blobs.ChunkSize

// film has two chunks and a short one.
var film = blobstest.Bytes(2*chunk+4321, 1)

// begun is a mesh of three whose first node has received a chunk of the film and a little more.
func begun(t *testing.T, level int) (m *mesh, a, b, c *node, id string) {
	t.Helper()
	m = newMesh(t, 3, level)
	a, b, c = m.nodes[0], m.nodes[1], m.nodes[2]
	id = a.create(len(film))
	a.send(id, film, 0, chunk+100)
	return m, a, b, c, id
}

func TestAnotherNodeTakesOver(t *testing.T) {
	m, a, b, c, id := begun(t, state.Level)
	b.wantFind(id, a.id, nil)
	for _, nd := range m.nodes {
		if _, _, err := nd.Find(t.Context(), id, "bob"); !errors.Is(err, upload.ErrNotFound) {
			t.Errorf("somebody else's find at %s = %v, want %v", nd.id, err, upload.ErrNotFound)
		}
	}
	if got := slices.Collect(m.state.View().UploadedChunks); len(got) != 1 {
		t.Errorf("the record holds %d chunks, want 1", len(got))
	}
	if used := m.state.View().UsedBy("ana", m.now()); used.Bytes != int64(len(film)) || used.Uploads != 1 {
		t.Errorf("the upload counts as %+v, want Bytes %v and Uploads 1", used, int64(len(film)))
	}

	a.disconnect()
	if i := b.wantHere(id, chunk); i.Meta["filename"] != "a.mp4" || i.Size != int64(len(film)) {
		t.Errorf("taken over as %+v, want Meta[\"filename\"] \"a.mp4\" and Size %v", i, int64(len(film)))
	}
	a.wantFind(id, "", blobs.ErrUnavailable) // it cannot know
	a.reconnect()
	if _, err := a.Append(t.Context(), id, chunk+100, bytes.NewReader(film[chunk+100:chunk+200])); !errors.Is(err, upload.ErrMoved) {
		t.Errorf("append at the former handler = %v, want ErrMoved", err)
	}
	a.wantFind(id, b.id, nil)
	b.send(id, film, chunk, len(film))
	blob := b.finish(id, film)

	b.die()
	c.wantHere(id, len(film))
	if again := c.finish(id, film); again != blob {
		t.Errorf("a third node made %+v of it, want %+v", again, blob)
	}
	c.SetNamed(t.Context(), id, upload.Named{Media: "m1"})
	c.die()
	if i, want := a.wantHere(id, len(film)), "m1"; i.Named.Media != want {
		t.Errorf("the first node says %+v, want Named.Media %q", i, want)
	}
	if used, held := m.state.View().UsedBy("ana", m.now()), slices.Collect(m.state.View().UploadedChunks); used.Bytes != 0 || used.Uploads != 0 || len(held) > 0 {
		t.Errorf("an upload that is in the library counts as %+v, and holds %d chunks, want no bytes, uploads or chunks", used, len(held))
	}
}

func TestRestartKeepsTheUnfinishedEnd(t *testing.T) {
	suite.Slow(t)
	for _, level := range []int{state.PlaceLevel, state.Level} {
		_, a, _, _, id := begun(t, level)
		a.restart()
		a.wantHere(id, chunk+100)
		a.send(id, film, chunk+100, len(film))
		a.finish(id, film)
	}
}

func TestResumeUsesTheRecordIfTheJournalIsLost(t *testing.T) {
	_, a, _, _, id := begun(t, state.Level)
	a.dir = t.TempDir()
	a.restart()
	a.wantHere(id, chunk)
	a.send(id, film, chunk, len(film))
	a.finish(id, film)
}

// readerFunc calls f when it is reached, and has no bytes.
type readerFunc func()

func (f readerFunc) Read([]byte) (int, error) { f(); return 0, io.EOF }

func TestRecordIsSavedEvery64MiB(t *testing.T) {
	suite.Slow(t)
	m := newMesh(t, 2, state.Level)
	a, b := m.nodes[0], m.nodes[1]
	id := a.create(100 * chunk)
	chunks := func(n int) io.Reader { return io.LimitReader(zeros{}, int64(n)*chunk) }
	body := io.MultiReader(chunks(saveChunks+2), readerFunc(func() {
		a.disconnect()
		if i, at, err := b.Find(t.Context(), id, "ana"); err != nil || at != "" || (saveChunks+2)*chunk-i.Offset > 64<<20 {
			t.Errorf("taken over at %d: %q, %v", i.Offset, at, err)
		}
		a.reconnect()
	}), chunks(100-saveChunks-2))
	if n, err := a.Append(t.Context(), id, 0, body); !errors.Is(err, upload.ErrMoved) || n > (2*saveChunks+3)*chunk {
		t.Errorf("the former handler took %d chunks: %v", n/chunk, err)
	}
}

func TestRecordOfASlowRequestIsSavedSooner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var saves atomic.Int32
		s := &saver{save: func() error { saves.Add(1); return upload.ErrMoved }}
		if err := errors.Join(s.stored(), s.stored()); err != nil || saves.Load() != 0 {
			t.Errorf("saved %d times at once: %v, want 0", saves.Load(), err)
		}
		time.Sleep(saveAfter + time.Millisecond) // takes no time in a bubble
		err := s.stored()
		s.end()
		time.Sleep(2 * saveAfter)
		if s.end(); saves.Load() != 1 || !errors.Is(err, upload.ErrMoved) {
			t.Errorf("saved %d times: %v, want 1 and %v", saves.Load(), err, upload.ErrMoved)
		}
	})
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

func TestWithoutALeaderNothingIsLostOrCalledUnknown(t *testing.T) {
	_, a, _, _, id := begun(t, state.Level)
	a.disconnect()
	if _, err := a.Append(t.Context(), id, chunk+100, bytes.NewReader(film[chunk+100:2*chunk])); !errors.Is(err, blobs.ErrUnavailable) {
		t.Errorf("append = %v: a chunk was acknowledged that is not recorded, want %v", err, blobs.ErrUnavailable)
	}
	a.wantFind(id, "", blobs.ErrUnavailable)
	a.wantFind("unknown", "", blobs.ErrUnavailable)
	a.reconnect()
	a.wantFind("unknown", "", upload.ErrNotFound)
	a.wantHere(id, 2*chunk)
	a.die()
	a.mesh.nodes[1].wantHere(id, 2*chunk)
}

func TestRecordIsCreatedLater(t *testing.T) {
	suite.Slow(t)
	for name, begin := range map[string]func(t *testing.T) (*mesh, string){
		"during an upgrade": func(t *testing.T) (*mesh, string) {
			m, a, b, _, id := begun(t, state.PlaceLevel)
			b.wantFind(id, a.id, nil)
			a.disconnect()
			b.wantFind(id, "", blobs.ErrUnavailable)
			a.die()
			b.wantFind(id, "", upload.ErrNotFound) // the client starts again instead of waiting
			a.reconnect()
			m.must(state.RaiseLevel{To: state.Level})
			return m, id
		},
		"without a leader": func(t *testing.T) (*mesh, string) {
			m := newMesh(t, 2, state.Level)
			m.nodes[0].disconnect()
			id := m.nodes[0].create(len(film))
			m.nodes[0].send(id, film, 0, chunk+100)
			m.nodes[0].reconnect()
			return m, id
		},
		"after a lost answer": func(t *testing.T) (*mesh, string) {
			m := newMesh(t, 2, state.Level)
			m.nodes[0].deaf.Store(true)
			id := m.nodes[0].create(len(film))
			m.nodes[0].deaf.Store(false)
			m.nodes[0].send(id, film, 0, chunk+100)
			return m, id
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, id := begin(t)
			m.tidy()
			m.nodes[0].wantHere(id, chunk+100)
			m.nodes[0].die()
			b := m.nodes[1]
			b.wantHere(id, chunk)
			b.send(id, film, chunk, len(film))
			b.finish(id, film)
		})
	}
}

func TestRecordOfAHugeUploadTakesSeveralCommands(t *testing.T) {
	m := newMesh(t, 2, state.Level)
	a, b := m.nodes[0], m.nodes[1]
	id := a.create(5000 * chunk)
	a.send(id, film, 0, chunk)
	local, err := a.store.Get(id)
	if err != nil {
		t.Fatal(err)
	}
	for i := 1; i < 4500; i++ {
		local.Chunks, local.Stored = append(local.Chunks, blobs.RefOf([]byte{byte(i), byte(i >> 8)})), local.Stored+chunk
	}
	if err := errors.Join(a.store.Restore(local), a.Save(t.Context(), id)); err != nil {
		t.Fatal(err)
	}
	a.die()
	b.wantHere(id, 4500*chunk)
	if got, _ := b.store.Get(id); !slices.Equal(got.Chunks, local.Chunks) {
		t.Error("the chunks came back different")
	}
}

func TestTakeoverLeavesChunksToTheNewHandler(t *testing.T) {
	suite.Slow(t)
	for _, forgotten := range []bool{false, true} {
		m, a, b, _, id := begun(t, state.Level)
		a.die()
		b.wantHere(id, chunk)
		b.send(id, film, chunk, len(film))
		blob := b.finish(id, film)
		b.SetNamed(t.Context(), id, upload.Named{Media: "m1"})
		if forgotten {
			m.pass(2 * time.Hour)
			m.tidy()
		}
		a.reconnect()
		if err := a.remove(t.Context(), id, true); err == nil {
			t.Error("the former handler removed the upload")
		}
		m.wantBlob(blob, film)
		if forgotten {
			a.wantFind(id, "", upload.ErrNotFound)
			m.tidy()
			m.wantNothingLeft()
		}
	}
}

func TestDiscardLeavesNothing(t *testing.T) {
	for _, level := range []int{state.PlaceLevel, state.Level} {
		m, a, b, _, id := begun(t, level)
		a.Discard(t.Context(), id)
		b.wantFind(id, "", upload.ErrNotFound)
		m.wantNothingLeft()
		if len(m.chunks.data) > 0 {
			t.Errorf("%d chunks are left, want 0", len(m.chunks.data))
		}
	}
}

func TestResumeStartsOverAfterALostChunk(t *testing.T) {
	m, a, b, _, id := begun(t, state.Level)
	a.die()
	clear(m.chunks.data)
	b.wantHere(id, chunk)
	b.send(id, film, chunk, len(film))
	if _, err := b.Finish(t.Context(), id); !errors.Is(err, upload.ErrNotFound) {
		t.Errorf("finish = %v, want %v", err, upload.ErrNotFound)
	}
	b.wantFind(id, "", upload.ErrNotFound)
}

func TestTakeoverNeedsANodeThatCanImport(t *testing.T) {
	_, a, b, c, id := begun(t, state.Level)
	b.noFFmpeg = true
	b.wantFind(id, a.id, nil)
	a.die()
	b.wantFind(id, "", blobs.ErrUnavailable)
	c.wantHere(id, chunk)
	b.wantFind(id, c.id, nil)
}

func TestSeveralNodesTakeOverAtOnce(t *testing.T) {
	m := newMesh(t, 5, state.Level)
	id := m.nodes[0].create(len(film))
	m.nodes[0].die()
	var all sync.WaitGroup
	for _, nd := range slices.Repeat(m.nodes[1:], 2) {
		all.Go(func() { nd.Find(t.Context(), id, "ana") }) // some are refused
	}
	all.Wait()
	record, _ := m.state.View().Upload(id)
	for _, nd := range m.nodes[1:] {
		if handler := string(record.Resumable.Node); nd.id == handler {
			nd.wantHere(id, 0)
		} else {
			nd.wantFind(id, handler, nil)
		}
	}
}

func TestImportNeedsNoClient(t *testing.T) {
	for name, then := range map[string]func(m *mesh){
		"by its node":          func(*mesh) {},
		"after a restart":      func(m *mesh) { m.nodes[0].restart() },
		"after its node died":  func(m *mesh) { m.nodes[0].die() },
		"after a year was off": func(m *mesh) { m.pass(365 * 24 * time.Hour); m.nodes[0].restart(); m.nodes[1].restart() },
	} {
		t.Run(name, func(t *testing.T) {
			m := newMesh(t, 2, state.Level)
			id := m.nodes[0].create(100)
			m.nodes[0].send(id, film, 0, 100)
			m.nodes[0].finish(id, film[:100])
			m.nodes[0].Maintain(t.Context(), time.Hour)
			if m.imported[id] != 0 {
				t.Error("imported while its request may still be at work")
			}
			then(m)
			m.tidy()
			m.tidy()
			if m.imported[id] != 1 {
				t.Errorf("imported %d times, want 1", m.imported[id])
			}
		})
	}
}

// TestTakeoverWaitsForAHandlerThatHasAllBytes: its client may have heard that it is complete.
func TestTakeoverWaitsForAHandlerThatHasAllBytes(t *testing.T) {
	m := newMesh(t, 2, state.Level)
	a := m.nodes[0]
	id := a.create(100)
	a.send(id, film, 0, 100)
	a.wantHere(id, 100)
	a.die()
	m.pass(3 * 24 * time.Hour)
	m.tidy()
	a.reconnect()
	m.tidy()
	if m.imported[id] != 1 {
		t.Errorf("imported %d times, want 1", m.imported[id])
	}
}

func TestTakeoverIsNotCausedByAHangup(t *testing.T) {
	_, a, b, _, id := begun(t, state.Level)
	a.disconnect()
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	b.Find(gone, id, "ana")
	a.reconnect()
	a.wantHere(id, chunk+100)
}

// TestCopyOfAnEarlierLevelStaysACopy: nodes of level 7 left one on other nodes.
func TestCopyOfAnEarlierLevelStaysACopy(t *testing.T) {
	m := newMesh(t, 2, state.PlaceLevel)
	a, b := m.nodes[0], m.nodes[1]
	id := a.create(len(film))
	if err := os.CopyFS(b.dir, os.DirFS(a.dir)); err != nil {
		t.Fatal(err)
	}
	b.restart()
	a.send(id, film, 0, chunk+100)
	m.must(state.RaiseLevel{To: state.Level})
	a.disconnect()
	b.Maintain(t.Context(), 0)
	b.wantFind(id, "", blobs.ErrUnavailable)
	a.reconnect()
	a.wantHere(id, chunk+100)
	a.Discard(t.Context(), id)
	m.tidy()
	if record, there := m.state.View().Upload(id); there {
		t.Errorf("a cancelled upload came back: %+v", record)
	}
}

func TestRecordsExpire(t *testing.T) {
	m, a, _, _, id := begun(t, state.Level)
	m.pass(23 * time.Hour)
	a.send(id, film, chunk+100, chunk+200) // no new chunk, but the client is there
	m.pass(23 * time.Hour)
	m.tidy()
	if _, there := m.state.View().Upload(id); !there {
		t.Fatal("expired within a day after its last request")
	}
	m.pass(2 * time.Hour)
	m.tidy()
	m.tidy()
	m.wantNothingLeft()
}

// TestUploadsContinueWhateverHappens breaks and heals nodes at random while a client sends to any of
// them, as clients do: ask for the offset, send from it.
func TestUploadsContinueWhateverHappens(t *testing.T) {
	suite.Slow(t)
	seeds := suite.Size(2, 30)
	data := blobstest.Bytes(4*chunk+99, 2)
	for dealt := suite.Rand(t); seeds > 0; seeds-- {
		seed := dealt.Uint64()
		rnd := rand.New(rand.NewPCG(seed, 1))
		m := newMesh(t, 4, state.Level)
		id, safe := m.nodes[0].create(len(data)), int64(0) // acknowledged in whole chunks
		anyNode := func() *node { return m.nodes[rnd.IntN(len(m.nodes))] }
		trouble := func() {
			switch nd := anyNode(); rnd.IntN(8) {
			case 0:
				nd.disconnect()
			case 1:
				nd.deaf.Store(true)
			case 2:
				nd.restart()
			case 3:
				nd.Maintain(t.Context(), time.Hour)
			case 4:
				nd.Find(t.Context(), id, "ana") // a request that was late
			default:
				nd.reconnect()
				nd.deaf.Store(false)
			}
		}
		for turn := 0; ; turn++ {
			if turn > 1000 {
				t.Fatalf("seed %d: no end, at %d: got %v, want at most 1000", seed, safe, turn)
			}
			trouble()
			nd := anyNode()
			i, at, err := nd.Find(t.Context(), id, "ana")
			if at != "" {
				nd = m.node(at)
				i, at, err = nd.Find(t.Context(), id, "ana")
			}
			if errors.Is(err, blobs.ErrUnavailable) {
				continue
			}
			if err != nil || at != "" || i.Offset < safe {
				t.Fatalf("seed %d, turn %d: continues at %d on %q, %v; %d was safe", seed, turn, i.Offset, at, err, safe)
			}
			trouble()
			end := min(int64(len(data)), i.Offset+rnd.Int64N(2*chunk))
			if _, err = nd.Append(t.Context(), id, i.Offset, bytes.NewReader(data[i.Offset:end])); err == nil && end < int64(len(data)) {
				safe = max(safe, end/chunk*chunk)
			}
			if blob, err := nd.Finish(t.Context(), id); err == nil {
				m.wantBlob(blob, data)
				break
			}
		}
	}
}
