package node

import (
	"context"
	"encoding/json"
	"math"
	"math/rand/v2"
	"net/http"
	"time"

	"malla/blobs/replica"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi"
)

const historyPath = "/history"

// Limits for fetching the recent history from other nodes: the timeout, the response size, and the
// number of nodes to ask.
const (
	historyTimeout = 5 * time.Second
	historySize    = 4 << 20
	historyAsks    = 3
)

// recordHistory periodically records the mesh's statistics. Gossip gives every node the figures of all
// others, so each has the complete history. The part from before this node started is fetched from
// another node.
func (n *Node) recordHistory(ctx context.Context) error {
	n.fetchHistory(ctx)
	for range retry.Rounds(ctx, httpapi.HistoryStep) {
		n.history.Note(n.currentStats())
	}
	return ctx.Err()
}

// fetchHistory fetches the recent history from one of the other nodes.
func (n *Node) fetchHistory(ctx context.Context) {
	nodes := n.members()
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	asked := 0
	for _, s := range nodes {
		if s.Self || !isAlive(s) {
			continue
		}
		past, err := n.historyOf(ctx, s.ID)
		if err != nil {
			n.log.Debug("cannot get the recent history from a node", "asked", s.Name, "err", err)
		}
		n.history.Note(past...)
		if asked++; asked == historyAsks || len(past) > 0 {
			return
		}
	}
}

func (n *Node) historyOf(ctx context.Context, id string) (past []httpapi.Moment, err error) {
	ctx, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()
	err = n.link.GetJSON(ctx, id, historyPath, historySize, &past)
	return past, err
}

// serveHistory sends the history to a node that has just started.
func (n *Node) serveHistory(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.history.Moments())
}

// currentStats returns the mesh's current statistics.
func (n *Node) currentStats() httpapi.Moment {
	view, nodes := n.state.View(), n.Nodes()
	m := httpapi.Moment{At: time.Now().UTC(), Waiting: float64(view.CountJobs("", state.Queued)), Files: view.AllBytes()}
	answer := 0
	for _, s := range nodes {
		if !isAlive(s) {
			if !s.ConvertOnly {
				m.Gone++
			}
			continue
		}
		answer++
		m.CPU += s.CPU
		m.Busiest = max(m.Busiest, s.CPU)
		m.Running += float64(s.Tasks)
		m.Sent += int64(s.NetTx)
	}
	m.CPU /= float64(max(1, answer))
	if room := meshFreeSpace(nodes, n.settings().Copies, replica.AckAll, n.cfg.Reserve); room < math.MaxInt64 {
		m.Room = int64(room)
	}
	return m
}
