package cluster

import (
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/nodetest/simnet"
)

// TestForwardSurvivesALeaderThatDiesWithTheAnswer: it has read an entry from a connection that was
// kept, and is gone: nobody knows what became of it.
func TestForwardSurvivesALeaderThatDiesWithTheAnswer(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := newMesh(t)
		n := m.up(1)[0]
		const leader = state.NodeID("00000000000000000000000000000abc")
		link, err := transport.Listen(transport.Config{Secret: m.secret, NodeID: string(leader), Listen: "127.0.0.1:0", Sockets: m.net.sockets("stranger")})
		if err != nil {
			t.Fatal(err)
		}
		carriedOut := make(chan bool, 3)
		link.HandleAny("POST /warm", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "{}") }))
		link.HandleAny("POST "+pathPropose, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			io.ReadAll(r.Body)
			carriedOut <- true
			go link.Close() // waits for this request
			for {
				conn, err := m.net.Host("stranger").Dial(t.Context(), link.Addr().String())
				if err != nil {
					panic(http.ErrAbortHandler)
				}
				conn.Close()
			}
		}))
		go link.Serve(t.Context())
		n.link.SetResolver(func(string) (string, bool) { return link.Addr().String(), true })
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if _, err := n.c.send(ctx, leader, "/warm", nil); err != nil {
			t.Fatal(err)
		}
		p := &proposal{ctx: ctx, entry: []byte("an entry"), done: make(chan struct{})}
		err = n.c.tryEntry(ctx, leader, ctx, []*proposal{p})
		if err == nil || len(carriedOut) != 1 || !mayHaveApplied(err) {
			t.Errorf("carried out %d times, and taken for %v", len(carriedOut), err)
		}
		// That nobody leads now says nothing about the first attempt.
		if err := n.c.tryEntry(ctx, "", ctx, []*proposal{p}); err == nil || mayHaveApplied(err) {
			t.Errorf("offered while nobody leads: %v", err)
		}
		if p.abandon() {
			t.Error("it is called certainly in no log")
		}
	})
}
