package helper

import (
	"context"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/helper/wire"
)

// runs holds the work of a helper. A run outlasts the connection on which it was ordered: it ends only when its attempt is
// no longer assigned, and returns its result to whichever host asks for it.
type runs struct {
	cfg    *Config
	places chan struct{} // holds a value for each run that encodes; hosts send fewer
	inputs *inputs
	all    sync.WaitGroup

	mu      sync.Mutex // guards the fields below, and those of the runs
	byKey   map[string]*run
	session *session          // of the last board; nil without a host
	tickets map[string]string // key -> ticket, of the orders that it waits for
	news    chan struct{}     // closed and replaced when those change
}

// A run is the work on one order.
type run struct {
	wire.Attempt
	key      string
	stop     context.CancelFunc
	moved    atomic.Int64
	progress ffmpeg.Progress
	encoded  bool
}

func newRuns(cfg *Config) *runs {
	return &runs{
		cfg: cfg, places: make(chan struct{}, max(1, cfg.Slots)*len(state.TaskQueues)), inputs: newInputs(cfg),
		byKey: map[string]*run{}, news: make(chan struct{}),
	}
}

// update starts and stops runs according to a host's board.
func (rs *runs) update(ctx context.Context, s *session, board wire.Board) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	rs.session, rs.tickets = s, map[string]string{}
	for _, l := range board.Orders[:min(len(board.Orders), 2*cap(rs.places))] {
		rs.tickets[l.Key] = l.Ticket
	}
	for key, r := range rs.byKey {
		replaced := !r.encoded && rs.tickets[key] == "" &&
			slices.ContainsFunc(board.Orders, func(l wire.Listing) bool { return l.Attempt == r.Attempt && rs.byKey[l.Key] == nil })
		if replaced || !slices.Contains(board.Attempts, r.Attempt) {
			r.stop()
			delete(rs.byKey, key)
		}
	}
	for _, l := range board.Orders {
		if rs.byKey[l.Key] == nil && rs.tickets[l.Key] != "" {
			r := &run{Attempt: l.Attempt, key: l.Key}
			var running context.Context
			running, r.stop = context.WithCancel(ctx)
			rs.byKey[l.Key] = r
			rs.all.Go(func() { rs.work(ffmpeg.WithActivity(running, &r.moved), r) })
		}
	}
	rs.announce()
}

// disconnect notes that there is no host to talk to.
func (rs *runs) disconnect() {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	rs.session, rs.tickets = nil, nil
	rs.announce()
}

func (rs *runs) announce() {
	close(rs.news)
	rs.news = make(chan struct{})
}

// changed returns a channel that is closed with the next board.
func (rs *runs) changed() <-chan struct{} {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	return rs.news
}

// close stops all runs, and removes their files.
func (rs *runs) close() {
	rs.update(context.Background(), nil, wire.Board{})
	rs.all.Wait()
	rs.inputs.close()
}

// progress returns that of the runs that are still encoding.
func (rs *runs) progress() map[string]wire.Progress {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	all := map[string]wire.Progress{}
	for key, r := range rs.byKey {
		if !r.encoded {
			all[key] = wire.Progress{Progress: r.progress, Moved: r.moved.Load()}
		}
	}
	return all
}

// withHost calls request with the session and the path of a run's order, as soon as a host lists that under another ticket
// than but. It repeats that until it succeeds, and returns the ticket.
func (rs *runs) withHost(ctx context.Context, r *run, but string, request func(s *session, path string) error) (string, error) {
	for {
		rs.mu.Lock()
		s, ticket, news := rs.session, rs.tickets[r.key], rs.news
		rs.mu.Unlock()
		if ticket == "" || ticket == but {
			select {
			case <-news:
				continue
			case <-ctx.Done():
				return "", ctx.Err()
			}
		}
		err := request(s, "/orders/"+url.PathEscape(r.key))
		if err == nil {
			return ticket, nil
		}
		if rs.cfg.Logger.Debug("a request to the host has failed", "err", err); !retry.Sleep(ctx, time.Second/2) {
			return "", ctx.Err()
		}
	}
}
