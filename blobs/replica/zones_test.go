package replica_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
	"malla/blobs/replica"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// homes is a mesh whose zones are distant from each other: the further apart in the alphabet, the
// further away.
type homes struct {
	*mesh
	policy atomic.Pointer[replica.ZonePolicy]

	mu     sync.Mutex     // guards the fields below
	sent   map[string]int // node -> bytes of chunks that it has sent
	pinned map[string][]blobs.Blob
}

// seenFrom lists the nodes with their distance from one of them.
type seenFrom struct{ *node }

func (s seenFrom) Nodes() []blobs.Peer {
	all := s.node.Nodes()
	here := all[slices.IndexFunc(all, func(p blobs.Peer) bool { return p.ID == s.id })].Zone
	for i, p := range all {
		apart := max(p.Zone[0], here[0]) - min(p.Zone[0], here[0])
		all[i].Distant, all[i].Latency = apart > 0, time.Duration(apart)*40*time.Millisecond
	}
	return all
}

// newHomes starts a node in the zone of each letter.
func newHomes(t *testing.T, zones string, copies int) *homes {
	h := &homes{sent: map[string]int{}, pinned: map[string][]blobs.Blob{}}
	h.policy.Store(&replica.ZonePolicy{Grace: time.Hour})
	h.mesh = newMesh(t, len(zones), func(cfg *replica.Config) {
		quick(cfg)
		nd := cfg.Peers.(*node)
		nd.peer.Zone = zones[len(nd.mesh.nodes):][:1]
		cfg.Copies, cfg.Peers, cfg.SlowAfter = copies, seenFrom{nd}, time.Minute
		cfg.Zones = func() replica.ZonePolicy { return *h.policy.Load() }
		cfg.Pinned = func(yield func(blobs.Blob) bool) {
			h.mu.Lock()
			all := h.pinned[zones[nd.id[1]-'0':][:1]]
			h.mu.Unlock()
			slices.Values(all)(yield)
		}
	})
	for _, nd := range h.nodes {
		h.count(nd)
	}
	return h
}

// count counts what a node sends, and refuses requests while it is dead.
func (h *homes) count(nd *node) {
	nd.onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if !nd.Nodes()[nd.id[1]-'0'].Alive {
			panic(http.ErrAbortHandler)
		}
		if r.Method != http.MethodGet {
			next.ServeHTTP(w, r)
			return
		}
		answer := httptest.NewRecorder()
		next.ServeHTTP(answer, r)
		if answer.Code < 300 {
			h.mu.Lock()
			h.sent[nd.id] += answer.Body.Len()
			h.mu.Unlock()
		}
		replay(w, answer)
	})
}

func replay(w http.ResponseWriter, answer *httptest.ResponseRecorder) {
	for name, values := range answer.Header() {
		w.Header()[name] = values
	}
	w.WriteHeader(answer.Code)
	w.Write(answer.Body.Bytes())
}

func (h *homes) sentBy(nd *node) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.sent[nd.id]
}

// place stores a blob of one chunk directly on some nodes.
func (h *homes) place(data []byte, on ...*node) blobs.Blob {
	h.t.Helper()
	m := blobs.Manifest{Size: int64(len(data)), SHA256: blobs.RefOf(data), Chunks: []blobs.Ref{blobs.RefOf(data)}}
	for _, nd := range on {
		for _, chunk := range [][]byte{data, m.Encode()} {
			if err := nd.local.Put(h.t.Context(), blobs.RefOf(chunk), bytes.NewReader(chunk)); err != nil {
				h.t.Fatal(err)
			}
		}
	}
	return m.Blob()
}

func (h *homes) zonesHaving(ref blobs.Ref) string {
	var zones []string
	for _, id := range h.having(ref) {
		zones = append(zones, h.byID(id).Nodes()[id[1]-'0'].Zone)
	}
	return strings.Join(slices.Compact(zones), "")
}

func (h *homes) wantZones(ref blobs.Ref, want string) {
	h.t.Helper()
	poll.Until(h.t, "the chunk is in the zones "+want, func() error {
		if h.nudgeAll(); h.zonesHaving(ref) != want {
			return fmt.Errorf("it is in %q", h.zonesHaving(ref))
		}
		return nil
	})
}

func TestZoneUploadLeavesItsHomeOnce(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		for _, zones := range []string{"abc", "aabbc"} {
			h := newHomes(t, zones, 3)
			data := blobstest.Bytes(1_000_000, 1)
			ref := h.nodes[0].put(data)
			if got := h.zonesHaving(ref); len(got) < 2 {
				t.Errorf("%s: acknowledged with copies only in %q, want length at least 2", zones, got)
			}
			h.wantZones(ref, "abc")
			sent := 0
			for _, nd := range h.nodes[:strings.Index(zones, "b")] {
				sent += h.sentBy(nd)
			}
			if sent != len(data) {
				t.Errorf("%s: the first home sent %d bytes for a chunk of %d", zones, sent, len(data))
			}
		}
	})
}

func TestZoneThatIsUnreachableGetsItsCopyLater(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "aab", 3)
		here, there := h.nodes[0], h.nodes[2]
		var all, manifests []blobs.Ref
		back := make(chan struct{})
		for i, fail := range []func(http.ResponseWriter, *http.Request, http.Handler){
			func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
				w.WriteHeader(http.StatusServiceUnavailable)
			},
			func(_ http.ResponseWriter, _ *http.Request, _ http.Handler) { // the connection breaks silently
				there.set(func(p *blobs.Peer) { p.Alive = false })
				<-back
				panic(http.ErrAbortHandler)
			},
		} {
			there.onRequest(fail)
			began := time.Now()
			data := blobstest.Bytes(100, uint64(i))
			ref := here.put(data)
			manifests = append(manifests, h.place(data, here).Ref)
			if all = append(all, ref); len(h.having(ref)) != 2 || time.Since(began) > time.Minute { // SlowAfter
				t.Errorf("failure %d: acknowledged after %s with copies on %v, want both nodes of the home", i, time.Since(began), h.having(ref))
			}
		}
		close(back)
		h.name(manifests...)
		h.runAll()
		h.count(there)
		there.set(func(p *blobs.Peer) { p.Alive = true })
		for _, ref := range all {
			h.wantZones(ref, "ab")
		}
	})
}

// An upload that is waiting to sync is refused if its chunks are not found.
func TestZoneUnreadableChunkIsNotMissing(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "ab", 2)
		here := h.nodes[0]
		chunks := []blobs.Ref{h.place([]byte("the only copy"), here).SHA256}
		file := here.file(chunks[0])
		if err := errors.Join(os.Rename(file, file+".aside"), os.Symlink(file, file)); err != nil { // not even root can open a loop
			t.Fatal(err)
		}
		if err := here.Confirm(t.Context(), "", chunks); err == nil || errors.Is(err, blobs.ErrNotFound) {
			t.Errorf("while it cannot be opened: %v", err)
		}
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
		if err := here.Confirm(t.Context(), "", chunks); !errors.Is(err, blobs.ErrNotFound) {
			t.Errorf("when it is gone: %v, want %v", err, blobs.ErrNotFound)
		}
		if err, want := errors.Join(os.Rename(file+".aside", file), here.Confirm(t.Context(), "", chunks)), "ab"; err != nil ||
			h.zonesHaving(chunks[0]) != want {
			t.Errorf("when it is back: %v, copies in %q, want %q", err, h.zonesHaving(chunks[0]), want)
		}
	})
}

func TestReadersAskTheNearestNode(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "aabc", 4)
		reader := h.nodes[0]
		for nearest := 1; nearest < 4; nearest++ {
			for seed := range uint64(5) { // placement orders the nodes differently for each
				data := blobstest.Bytes(200_000, 10*uint64(nearest)+seed)
				before := h.sentBy(h.nodes[nearest])
				reader.wantRead(h.place(data, h.nodes[nearest:]...).Ref, data)
				if sent := h.sentBy(h.nodes[nearest]) - before; sent < len(data) {
					t.Errorf("the nearest node with the chunk, n%d, sent %d of %d bytes", nearest, sent, len(data))
				}
			}
		}
	})
}

func TestZoneDistantChunkPlaysWhileItArrives(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "ab", 1)
		data := blobstest.Bytes(2_000_000, 2)
		blob := h.place(data, h.nodes[1])
		rest := make(chan struct{})
		h.nodes[1].onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if strings.Contains(r.URL.Path, blob.SHA256.String()) && !strings.HasSuffix(r.URL.Path, "/15") {
				select {
				case <-rest:
				case <-r.Context().Done():
				}
			}
			next.ServeHTTP(w, r)
		})
		b, err := h.nodes[0].Open(t.Context(), blob.Ref)
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		got := make([]byte, 1000)
		b.Seek(1_000_000, io.SeekStart)
		if _, err := io.ReadFull(b, got); err != nil || !bytes.Equal(got, data[1_000_000:][:1000]) {
			t.Fatalf("from the only piece that has arrived: %v", err)
		}
		close(rest)
		h.nodes[0].wantRead(blob.Ref, data)
		poll.Until(t, "the whole chunk is kept", func() error {
			if !h.nodes[0].Here(t.Context(), blob) {
				return errors.New("it is not")
			}
			return nil
		})
	})
}

func TestZoneBadPieceIsNeverPlayed(t *testing.T) {
	for name, spoil := range map[string]func(*httptest.ResponseRecorder){
		"a flipped bit":  func(a *httptest.ResponseRecorder) { a.Body.Bytes()[7] ^= 1 },
		"cut off":        func(a *httptest.ResponseRecorder) { a.Body.Truncate(100) },
		"the wrong size": func(a *httptest.ResponseRecorder) { a.Header().Set("Malla-Size", "900000") },
		"an error":       func(a *httptest.ResponseRecorder) { a.Code = http.StatusInternalServerError },
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T) {
				h := newHomes(t, "abc", 3)
				h.nodes[1].onRequest(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
					answer := httptest.NewRecorder()
					if next.ServeHTTP(answer, r); strings.HasSuffix(r.URL.Path, "/3") {
						spoil(answer)
					}
					replay(w, answer)
				})
				data := blobstest.Bytes(500_000, 3)
				h.nodes[0].wantRead(h.place(data, h.nodes[1:]...).Ref, data)
				only := blobstest.Bytes(500_000, 4)
				got, err := h.nodes[0].read(h.place(only, h.nodes[1]).Ref)
				if !errors.Is(err, blobs.ErrUnavailable) || !bytes.HasPrefix(only, got) {
					t.Errorf("without another copy: %d bytes, %v", len(got), err)
				}
			})
		})
	}
}

func TestZoneThatIsOfflineIsWaitedFor(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "aabc", 3)
		blob := h.place([]byte("a song"), h.nodes...)
		h.stored[blob.Ref] = blob
		h.name(blob.Ref)
		h.runAll()
		h.wantHeld(3, []blobs.Ref{blob.SHA256})
		gone := h.nodes[3]
		gone.stopRunning()
		gone.set(func(p *blobs.Peer) { p.Alive, p.Gone = false, time.Now() })
		for range 3 { // longer than the grace period for a single node
			began := time.Now().Add(lookEvery)
			poll.Until(t, "another round of repair", func() error {
				if h.nodes[0].Status().LastRound.Before(began) || h.nodes[1].Status().LastRound.Before(began) {
					return errors.New("not yet")
				}
				return nil
			})
		}
		if got := h.having(blob.SHA256); len(got) != 3 {
			t.Errorf("its files were copied at once: the chunk is on %v, want length 3", got)
		}
		h.policy.Store(&replica.ZonePolicy{})
		poll.Until(t, "they are copied after the wait", func() error {
			if got := h.having(blob.SHA256); len(got) != 4 {
				return fmt.Errorf("the chunk is on %v", got)
			}
			return nil
		})
	})
}

func TestCopiesBetweenZonesWaitForTheirHours(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "abc", 3)
		h.policy.Store(&replica.ZonePolicy{Paused: true})
		data := blobstest.Bytes(300_000, 5)
		ref, chunks := h.nodes[0].store(data)
		other := blobstest.Bytes(300_000, 6)
		far := h.place(other, h.nodes[0]).Ref
		h.name(ref, far)
		h.runAll()
		h.waitRounds(2)
		if got, status := h.zonesHaving(chunks[0]), h.nodes[2].Status(); got != "ab" || status.Left == 0 || status.Lost != 0 {
			t.Errorf("outside the hours the chunk is in %q; the third zone has %d left and %d lost, want \"ab\" and status.Left other than 0 and status.Lost 0",
				got, status.Left, status.Lost)
		}
		h.nodes[2].wantRead(far, other) // playback does not wait
		h.policy.Store(&replica.ZonePolicy{})
		h.wantZones(chunks[0], "abc")
	})
}

func TestZoneBandwidthLimitSparesPlayback(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "ab", 2)
		const rate = 1_000_000
		h.policy.Store(&replica.ZonePolicy{Rate: rate})
		began := time.Now()
		h.nodes[0].put(blobstest.Bytes(rate/2, 7))
		if took := time.Since(began); took < 400*time.Millisecond || took > 600*time.Millisecond {
			t.Errorf("half a second of bandwidth was sent in %v, want took from %v to %v", took, 400*time.Millisecond, 600*time.Millisecond)
		}
		h.policy.Store(&replica.ZonePolicy{Rate: 1}) // a limited read would take days
		data := blobstest.Bytes(500_000, 8)
		h.nodes[1].wantRead(h.place(data, h.nodes[0]).Ref, data)
	})
}

func TestZoneKeepsPinnedFiles(t *testing.T) {
	simnet.Run(t, func(t *testing.T) {
		h := newHomes(t, "abb", 1)
		pin := func(all ...blobs.Blob) {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.pinned["b"] = all
		}
		data := blobstest.Bytes(300_000, 9)
		for seed := uint64(10); !slices.Equal(h.holders(blobs.RefOf(data), 1), []string{"n0"}); seed++ {
			data = blobstest.Bytes(300_000, seed)
		}
		blob := h.place(data, h.nodes[0])
		h.stored[blob.Ref] = blob
		h.name(blob.Ref)
		pin(blob)
		h.runAll()
		h.wantZones(blob.SHA256, "ab")
		h.waitRounds(3) // in which surplus copies are deleted
		zones, err := h.nodes[1].ZonesWith(t.Context(), blob)
		if got := h.having(blob.SHA256); len(got) != 2 || !slices.Contains(zones, "b") {
			t.Errorf("the chunk is on %v, the blob in %v: %v, want length 2 and \"b\" in zones", got, zones, err)
		}
		pin()
		h.wantZones(blob.SHA256, "a")
	})
}
