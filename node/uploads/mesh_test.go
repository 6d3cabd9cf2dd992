package uploads

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// A mesh is some managers with real stores over one real state. All can read the same chunks.
type mesh struct {
	t      *testing.T
	chunks *chunks
	nodes  []*node

	mu       sync.Mutex // guards the fields below
	state    *state.State
	entries  int
	ahead    time.Duration // of the mesh's clock
	imported map[string]int
}

type node struct {
	*Manager
	mesh    *mesh
	id, dir string
	store   *upload.Store

	cut      atomic.Pointer[state.View] // the last that it saw; nil while it is connected
	dead     atomic.Bool                // the others know that it is cut off
	deaf     atomic.Bool                // its proposals are agreed on, but it does not hear that
	noFFmpeg bool
}

func newMesh(t *testing.T, n, level int) *mesh {
	t.Helper()
	m := &mesh{t: t, state: state.New(), chunks: &chunks{data: map[blobs.Ref][]byte{}, wanted: map[blobs.Ref]string{}}, imported: map[string]int{}}
	for i := range n {
		nd := &node{mesh: m, id: fmt.Sprintf("n%d", i), dir: t.TempDir()}
		m.nodes = append(m.nodes, nd)
		m.must(state.RegisterNode{ID: state.NodeID(nd.id), Name: nd.id, Level: state.Level, At: m.now()})
		nd.restart()
	}
	m.must(state.AddUser{ID: "ana", Name: "ana", Password: "hash", At: m.now()})
	m.must(state.RaiseLevel{To: level})
	return m
}

func (m *mesh) now() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return time.Now().Add(m.ahead)
}

func (m *mesh) pass(d time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ahead += d
}

func (m *mesh) apply(cmd state.Command) (state.Result, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	data, err := state.Encode("", cmd)
	if err != nil || len(data) > 256<<10 { // as in package cluster
		return state.Result{}, fmt.Errorf("command of %d bytes: %v", len(data), err)
	}
	m.entries++
	return m.state.Apply(uint64(m.entries), data)
}

func (m *mesh) must(cmd state.Command) {
	m.t.Helper()
	if _, err := m.apply(cmd); err != nil {
		m.t.Fatalf("%T: %v", cmd, err)
	}
}

func (m *mesh) tidy() {
	for _, nd := range m.nodes {
		nd.Maintain(m.t.Context(), 0)
	}
}

func (m *mesh) wantBlob(blob blobs.Blob, want []byte) {
	m.t.Helper()
	if got, err := m.chunks.read(blob.Ref); err != nil || !bytes.Equal(got, want) || blob.SHA256 != blobs.RefOf(want) {
		m.t.Errorf("the bytes came back different: %v", err)
	}
}

func (m *mesh) wantNothingLeft() {
	m.t.Helper()
	for u := range m.state.View().Uploads() {
		m.t.Errorf("a record is left: %+v", u)
	}
	for _, nd := range m.nodes {
		if left, err := os.ReadDir(nd.dir); err != nil || len(left) > 0 {
			m.t.Errorf("%s has %v, %v, want none", nd.id, left, err)
		}
	}
}

func (nd *node) restart() {
	nd.mesh.t.Helper()
	var err error
	if nd.store, err = upload.Open(upload.Config{Dir: nd.dir, Dest: nd.mesh.chunks, Self: nd.id, Peers: nd}); err != nil {
		nd.mesh.t.Fatal(err)
	}
	nd.Manager = New(Config{
		State: nd, Proposer: nd, Store: nd.store, Import: nd.importUpload, Ready: nd.ready, Now: nd.mesh.now, Logger: slog.New(slog.DiscardHandler),
		Leads: func() bool { return true }, Fits: func(int64) error { return nil },
		Imports: func() error {
			if nd.noFFmpeg {
				return errors.New("no FFmpeg")
			}
			return nil
		},
	})
}

func (nd *node) disconnect() { nd.cut.Store(nd.View()) }
func (nd *node) die()        { nd.disconnect(); nd.dead.Store(true) }
func (nd *node) reconnect()  { nd.cut.Store(nil); nd.dead.Store(false) }

func (nd *node) ready() error {
	if nd.cut.Load() != nil {
		return state.Errorf(state.NoLeader, "no leader")
	}
	return nil
}

func (nd *node) View() *state.View {
	if last := nd.cut.Load(); last != nil {
		return last
	}
	return nd.mesh.state.View()
}

func (nd *node) ReadIndex(context.Context) (uint64, error) { return nd.View().Index(), nd.ready() }

func (nd *node) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	if err := nd.ready(); err != nil {
		return state.Result{}, err
	}
	done, err := nd.mesh.apply(cmd)
	if nd.deaf.Load() {
		err = state.Errorf(state.NoLeader, "no answer")
	}
	return done, err
}

func (nd *node) Nodes() (all []blobs.Peer) {
	for _, n := range nd.mesh.nodes {
		all = append(all, blobs.Peer{Holder: blobs.Holder{ID: n.id}, Alive: !n.dead.Load()})
	}
	return all
}

func (m *mesh) node(id string) *node { return m.nodes[id[1]-'0'] }

func (nd *node) Do(_ context.Context, id string, req *http.Request) (*http.Response, error) {
	to, w := nd.mesh.node(id), httptest.NewRecorder()
	if nd.ready() != nil || to.ready() != nil {
		return nil, errors.New("connection refused")
	}
	to.store.Handler().ServeHTTP(w, req)
	return w.Result(), nil
}

func (nd *node) importUpload(ctx context.Context, id string) error {
	if _, err := nd.Finish(ctx, id); err != nil {
		return err
	}
	nd.mesh.imported[id]++
	nd.SetNamed(ctx, id, upload.Named{Media: "m-" + id})
	return nil
}

func (nd *node) create(size int) string {
	nd.mesh.t.Helper()
	id := upload.NewID()
	if _, err := nd.Reserve(nd.mesh.t.Context(), "ana", id, int64(size)); err != nil {
		nd.mesh.t.Fatal(err)
	}
	if _, err := nd.Create(nd.mesh.t.Context(), upload.Params{ID: id, Owner: "ana", Size: int64(size), Meta: map[string]string{"filename": "a.mp4"}}); err != nil {
		nd.mesh.t.Fatal(err)
	}
	return id
}

func (nd *node) send(id string, data []byte, from, to int) {
	nd.mesh.t.Helper()
	if n, err := nd.Append(nd.mesh.t.Context(), id, int64(from), bytes.NewReader(data[from:to])); err != nil || n != int64(to-from) {
		nd.mesh.t.Fatalf("append at %s from %d = %d, %v, want n %v", nd.id, from, n, err, int64(to-from))
	}
}

// wantHere wants this node to handle the upload, at that offset.
func (nd *node) wantHere(id string, offset int) upload.Info {
	nd.mesh.t.Helper()
	i, at, err := nd.Find(nd.mesh.t.Context(), id, "ana")
	if err != nil || at != "" || i.Offset != int64(offset) {
		nd.mesh.t.Fatalf("find at %s: node %q, offset %d, %v; want it here at %d", nd.id, at, i.Offset, err, offset)
	}
	return i
}

// wantFind wants this node to pass requests on to another one, or to answer with an error.
func (nd *node) wantFind(id, node string, want error) {
	nd.mesh.t.Helper()
	if _, at, err := nd.Find(nd.mesh.t.Context(), id, "ana"); !errors.Is(err, want) || at != node {
		nd.mesh.t.Errorf("find at %s: node %q, %v; want %q, %v", nd.id, at, err, node, want)
	}
}

func (nd *node) finish(id string, want []byte) blobs.Blob {
	nd.mesh.t.Helper()
	blob, err := nd.Finish(nd.mesh.t.Context(), id)
	if err != nil {
		nd.mesh.t.Fatal(err)
	}
	nd.mesh.wantBlob(blob, want)
	return blob
}

// chunks is an [upload.Dest] in memory.
type chunks struct {
	full bool

	mu     sync.Mutex // guards the fields below
	data   map[blobs.Ref][]byte
	wanted map[blobs.Ref]string // by whom alone; "" if by several
}

func (c *chunks) Reserve(int64) (func(), error) {
	if c.full {
		return nil, blobs.ErrFull
	}
	return func() {}, nil
}

func (c *chunks) Spread(ctx context.Context, by string, ref blobs.Ref, path string) error {
	data, err := os.ReadFile(path)
	c.mu.Lock()
	if c.data[ref] == nil {
		c.data[ref], c.wanted[ref] = data, by
	}
	c.mu.Unlock()
	return errors.Join(err, os.Remove(path), c.Confirm(ctx, by, []blobs.Ref{ref}))
}

func (c *chunks) Confirm(_ context.Context, by string, refs []blobs.Ref) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, ref := range refs {
		if c.data[ref] == nil {
			return blobs.ErrNotFound
		}
		if c.wanted[ref] != by {
			c.wanted[ref] = ""
		}
	}
	return nil
}

func (c *chunks) Discard(_ context.Context, by string, refs []blobs.Ref) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, ref := range refs {
		if c.wanted[ref] == by {
			delete(c.data, ref)
		}
	}
	return nil
}

func (c *chunks) Manifest(_ context.Context, ref blobs.Ref) (blobs.Manifest, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return blobs.DecodeManifest(c.data[ref])
}

func (c *chunks) read(ref blobs.Ref) (all []byte, err error) {
	m, err := c.Manifest(context.Background(), ref)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, chunk := range m.Chunks {
		all = append(all, c.data[chunk]...)
	}
	return all, err
}

func (c *chunks) Open(_ context.Context, ref blobs.Ref) (blobs.Reader, error) {
	all, err := c.read(ref)
	return inMemory{bytes.NewReader(all)}, err
}

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }
