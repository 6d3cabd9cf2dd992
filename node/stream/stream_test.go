package stream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/poll"
)

// A mesh is some nodes that make clips without FFmpeg.
type mesh struct {
	t     *testing.T
	item  state.Media
	nodes map[string]*testNode
	ids   []string
}

type testNode struct {
	*Streams
	server *httptest.Server

	mu    sync.Mutex
	makes func(ctx context.Context, part string) error // nil: at once
	begun []string
	ended int
}

// make implements maker: a clip says what it is and who made it.
func (n *testNode) make(ctx context.Context, _ state.Media, part string, keep func(string, []byte) error) error {
	n.mu.Lock()
	n.begun = append(n.begun, part)
	makes := n.makes
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.ended++
	}()
	if makes != nil {
		if err := makes(ctx, part); err != nil {
			return err
		}
	}
	return keep(part, []byte(part+" by "+n.cfg.Node))
}

// told is what a node began to make, in order, and how many of them ended.
func (n *testNode) told() (begun []string, ended int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return append(begun, n.begun...), n.ended
}

func (n *testNode) will(makes func(ctx context.Context, part string) error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.makes = makes
}

// Do implements [Peers] over real connections.
func (m *mesh) Do(ctx context.Context, node string, req *http.Request) (*http.Response, error) {
	to, err := http.NewRequestWithContext(ctx, req.Method, m.nodes[node].server.URL+req.URL.RequestURI(), nil)
	if err != nil {
		return nil, err
	}
	return m.nodes[node].server.Client().Transport.RoundTrip(to)
}

// Served and Made implement [Metrics].
func (m *mesh) Served(Source)            {}
func (m *mesh) Made(time.Duration, bool) {}

func newMesh(t *testing.T, nodes int) *mesh {
	t.Helper()
	m := &mesh{t: t, nodes: map[string]*testNode{}}
	st := state.New()
	content := state.Content{Blob: blobs.Blob{Ref: blobs.RefOf([]byte("film")), SHA256: blobs.RefOf([]byte("film")), Size: 4}, Kind: "video"}
	for i, cmd := range []state.Command{state.AddUser{ID: "u1", Name: "ana", Password: "x", At: time.Now()}, state.AddMedia{ID: "m1", Owner: "u1", Name: "film.mkv", Content: content, At: time.Now()}} {
		data, err := state.Encode("", cmd)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := st.Apply(uint64(i+1), data); err != nil {
			t.Fatal(err)
		}
	}
	m.item, _ = st.View().Media("m1")
	var makers []blobs.Holder
	for i := range nodes {
		id := fmt.Sprint("n", i+1)
		m.ids = append(m.ids, id)
		makers = append(makers, blobs.Holder{ID: id, Weight: 1})
	}
	for _, id := range m.ids {
		s, err := New(Config{
			Node: id, State: st, Makers: func() []blobs.Holder { return makers }, Peers: m, Slots: 2, Scratch: t.TempDir(),
			Shelf: t.TempDir(), Keep: 1 << 20, Left: func() int64 { return 1 << 30 }, Metrics: m, Logger: logfile.New(t, "node").Logger(),
		})
		if err != nil {
			t.Fatal(err)
		}
		n := &testNode{Streams: s}
		s.maker = n
		mux := http.NewServeMux()
		mux.Handle(s.Handler())
		n.server = httptest.NewServer(mux)
		m.nodes[id] = n
		t.Cleanup(func() {
			s.Close()
			n.server.CloseClientConnections()
			n.server.Close()
		})
	}
	return m
}

// signing sets how often nodes say that they work on something.
func (m *mesh) signing(every time.Duration) *mesh {
	for _, n := range m.nodes {
		n.heartbeat = every
	}
	return m
}

const often = 100 * time.Millisecond

// placed are the nodes in the order in which a part falls to them.
func (m *mesh) placed(part string) (all []*testNode) {
	for _, id := range m.nodes[m.ids[0]].nodesFor(m.item, part) {
		all = append(all, m.nodes[id])
	}
	return all
}

func (m *mesh) get(ctx context.Context, n *testNode, part string) (string, error) {
	body, _, err := n.Open(ctx, m.item, part, "")
	if err != nil {
		return "", err
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	return string(text), err
}

// made lists what all nodes began to make, apart from what was made ahead of clip n.
func (m *mesh) made() map[string]int {
	all := map[string]int{}
	for _, n := range m.nodes {
		begun, _ := n.told()
		for _, part := range begun {
			all[part]++
		}
	}
	return all
}

func TestClipIsEncodedOnceForAThousandReaders(t *testing.T) {
	m := newMesh(t, 3).signing(10 * time.Second) // a thousand at once keep a small machine busy
	var wait sync.WaitGroup
	for i := range 1000 {
		wait.Go(func() {
			n := m.nodes[m.ids[i%3]]
			if got, err := m.get(t.Context(), n, "v720/5.m4s"); err != nil || got != "v720/5.m4s by "+m.placed("v720/5.m4s")[0].cfg.Node {
				t.Errorf("at %s: %q, %v", n.cfg.Node, got, err)
				return
			}
		})
	}
	wait.Wait()
	ahead := func() bool { all := m.made(); return all["v720/6.m4s"] == 1 && all["v720/7.m4s"] == 1 }
	poll.UntilTrue(t, "the next two are made", ahead)
	if all := m.made(); len(all) != 3 || all["v720/5.m4s"] != 1 || !ahead() {
		t.Errorf("made were %v", all)
	}
}

func TestAnotherNodeMakesWhatTheFirstDoesNot(t *testing.T) {
	const part = "v720/init.mp4"
	for name, fail := range map[string]func(t *testing.T, first *testNode){
		"it is gone": func(_ *testing.T, first *testNode) { first.server.Close() },
		"it dies meanwhile": func(_ *testing.T, first *testNode) {
			first.will(func(ctx context.Context, _ string) error {
				first.server.CloseClientConnections()
				return ctx.Err()
			})
		},
		"it cannot": func(_ *testing.T, first *testNode) {
			first.will(func(context.Context, string) error { return errors.New("no room on the disk") })
		},
		"it is silent": func(t *testing.T, first *testNode) {
			end := make(chan struct{})
			t.Cleanup(func() { close(end) })
			first.server.Config.Handler = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-end })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMesh(t, 3).signing(often)
			order := m.placed(part)
			fail(t, order[0])
			if got, err := m.get(t.Context(), order[2], part); err != nil || got != part+" by "+order[1].cfg.Node {
				t.Errorf("got %q, %v", got, err)
			}
			if again := m.nodes[order[2].cfg.Node].nodesFor(m.item, part); name == "it is silent" && again[0] != order[1].cfg.Node {
				t.Errorf("a silent node is asked first again: %v", again)
			}
		})
	}
}

func TestClipWaitsForASlowNode(t *testing.T) {
	m := newMesh(t, 2).signing(often)
	order := m.placed("v720/init.mp4")
	order[0].will(func(context.Context, string) error {
		<-time.After(2 * maxMissedHeartbeats * order[0].heartbeat)
		return nil
	})
	if got, err := m.get(t.Context(), order[1], "v720/init.mp4"); err != nil || !strings.HasSuffix(got, order[0].cfg.Node) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestClipRefusalIsReportedWithoutAskingOthers(t *testing.T) {
	m := newMesh(t, 3)
	order := m.placed("v720/init.mp4")
	order[0].will(func(context.Context, string) error { return state.Errorf(state.NotMedia, "The film is damaged.") })
	if _, err := m.get(t.Context(), order[2], "v720/init.mp4"); !errors.Is(err, state.ErrNotMedia) || err.Error() != "The film is damaged." {
		t.Errorf("told is %v", err)
	}
	if all := m.made(); all["v720/init.mp4"] != 1 {
		t.Errorf("tried were %v, want all[\"v720/init.mp4\"] 1", all)
	}
	for _, name := range []string{"", "../x", "v720/05.m4s", "v720", "s1.m4s", "s1/init.mp4", "a1/captions.vtt", indexPart} {
		if _, err := m.get(t.Context(), order[0], name); !errors.Is(err, state.ErrNotFound) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestClipThatNobodyAwaitsIsCanceled(t *testing.T) {
	m := newMesh(t, 2)
	const part = "v720/5.m4s"
	for _, n := range m.nodes {
		n.will(func(ctx context.Context, _ string) error { <-ctx.Done(); return ctx.Err() })
	}
	first := m.placed(part)[0]
	ask := func(n *testNode) (leave func()) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			if _, err := m.get(ctx, n, part); !errors.Is(err, context.Canceled) {
				t.Errorf("who went away was told %v, want %v", err, context.Canceled)
			}
		}()
		poll.UntilTrue(t, "the clip is being made", func() bool { return m.made()[part] == 1 })
		return func() { cancel(); <-done }
	}
	one, other := ask(m.nodes["n1"]), ask(m.nodes["n2"])
	poll.UntilTrue(t, "both requests have reached the job", func() bool {
		first.jobs.mu.Lock()
		defer first.jobs.mu.Unlock()
		for _, job := range first.jobs.all {
			if job.first == part && job.waiting == 2 {
				return true
			}
		}
		return false
	})
	one()
	if _, ended := first.told(); ended > 0 && m.made()[part] > 1 {
		t.Error("it ended with one of two who waited")
	}
	other()
	poll.UntilTrue(t, "nothing is under way", func() bool {
		for _, n := range m.nodes {
			n.jobs.mu.Lock()
			left := len(n.jobs.all)
			n.jobs.mu.Unlock()
			if begun, ended := n.told(); left > 0 || ended < len(begun) {
				return false
			}
		}
		return true
	})
	for _, n := range m.nodes {
		n.will(nil)
	}
	if got, err := m.get(t.Context(), m.nodes["n1"], part); err != nil || got != part+" by "+first.cfg.Node {
		t.Errorf("asked again: %q, %v", got, err)
	}
}
