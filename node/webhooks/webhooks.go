// Package webhooks sends the deliveries in the replicated state to their receivers. It runs on the leader. An attempt is recorded
// after it was made, so a new leader repeats those of one that died. Each webhook has its own goroutine, which sends one request at
// a time.
package webhooks

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/pipeline"
)

// Config holds the dependencies of [Run].
type Config struct {
	State    state.Views
	Proposer state.Proposer
	Alive    func() map[state.NodeID]bool // for each node of the mesh, whether it responds
	Grace    time.Duration                // how long a node must not respond until it counts as down
	Now      func() time.Time
	Logger   *slog.Logger
}

const (
	maxBatch    = 50          // attempts that one log entry records
	recordEvery = time.Second // at least, unless a single attempt takes longer
	maxResponse = 64 << 10    // bytes that are read, so that the connection can be used again
)

type sender struct {
	Config
	clients map[bool]*http.Client // by whether the owner is an administrator; they share no connections
}

// Run sends deliveries until ctx ends.
func Run(ctx context.Context, cfg Config) {
	s := sender{cfg, map[bool]*http.Client{false: newClient(false), true: newClient(true)}}
	for _, client := range s.clients {
		defer client.CloseIdleConnections()
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	workers.Go(func() { s.watchNodes(ctx) })
	busy, finished := map[state.WebhookID]bool{}, make(chan state.WebhookID)
	timer := time.NewTimer(pipeline.Idle)
	defer timer.Stop()
	for {
		v, wait := s.State.View(), pipeline.Idle
		for w := range v.AllWebhooks() {
			if left, pending := s.untilDue(v, w); pending && left > 0 {
				wait = min(wait, left)
			} else if pending && !busy[w.ID] {
				busy[w.ID] = true
				workers.Go(func() {
					s.sendSome(ctx, w.ID)
					select {
					case finished <- w.ID:
					case <-ctx.Done():
					}
				})
			}
		}
		timer.Reset(wait)
		select {
		case id := <-finished:
			delete(busy, id)
		case <-v.Changed():
		case <-timer.C:
		case <-ctx.Done():
			return
		}
	}
}

func (s sender) untilDue(v *state.View, w *state.Webhook) (left time.Duration, pending bool) {
	for d := range v.PendingDeliveries(w.ID) {
		return max(d.Due.Sub(s.Now()), w.Rest.Until.Sub(s.Now())), !w.Rest.Gone
	}
	return 0, false
}

// sendSome sends a batch of the deliveries that are due, and records the attempts.
func (s sender) sendSome(ctx context.Context, id state.WebhookID) {
	var due []*state.Delivery
	for d := range s.State.View().PendingDeliveries(id) {
		if d.Due.After(s.Now()) || len(due) == maxBatch {
			break
		}
		due = append(due, d)
	}
	note, began := state.NoteDeliveries{Webhook: id}, time.Now()
	for _, d := range due {
		a := s.attempt(ctx, d)
		note.Attempts = append(note.Attempts, a)
		if a.Rest != (state.Rest{}) || time.Since(began) > recordEvery {
			break
		}
	}
	for ctx.Err() == nil {
		err := pipeline.Commit(ctx, s.Proposer, note)
		if err == nil {
			return
		}
		s.Logger.Info("cannot record the deliveries of a webhook; will retry", "webhook", id, "err", err)
		retry.Sleep(ctx, recordEvery)
	}
}

// attempt sends one delivery, as the newest state allows.
func (s sender) attempt(ctx context.Context, d *state.Delivery) (a state.DeliveryAttempt) {
	a = state.DeliveryAttempt{Number: d.Number, Attempt: d.Attempts + 1, State: state.DeliveryPending}
	defer func() { a.At = s.Now().UTC() }()
	v := s.State.View()
	w, exists := v.Webhook(d.Webhook)
	owner, _ := v.User(w.Owner)
	message, withheld := messageOf(v, owner, &d.Event)
	if token, bound := v.Token(w.Token); bound && !token.Active(s.Now()) { // the next sweep deletes both
		withheld = "the token that added the webhook has expired"
	}
	if withheld != "" || !exists {
		a.State, a.Error = state.Withheld, withheld
		return a
	}
	req, err := signedRequest(ctx, &w, d.MessageID(), message, s.Now())
	var res *http.Response
	if err == nil {
		res, err = s.clients[owner.Role == state.Admin].Do(req)
	}
	if err != nil {
		a.Error = explain(err)
		return a
	}
	defer res.Body.Close()
	io.Copy(io.Discard, io.LimitReader(res.Body, maxResponse)) // the status is all that counts
	switch a.Status = res.StatusCode; {
	case a.Status/100 == 2:
		a.State = state.Delivered
	case a.Status/100 == 3:
		a.Error = "redirects are not followed: use the final address"
	case a.Status == http.StatusGone:
		a.State, a.Error = state.DeliveryFailed, "the receiver says that the address is gone"
	default:
		a.Error = "the receiver has answered with an error"
	}
	if a.State != state.Delivered && v.Level() >= state.FilmLevel {
		a.Rest = state.Rest{Until: retryAfter(res.Header.Get("Retry-After"), s.Now()), Gone: a.Status == http.StatusGone}
	}
	return a
}

// retryAfter parses that header (RFC 9110, section 10.2.3). The result is zero, or within the next day.
func retryAfter(header string, now time.Time) time.Time {
	var wait time.Duration
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(header); err == nil {
		wait = at.Sub(now)
	}
	if wait <= 0 {
		return time.Time{}
	}
	return now.Add(min(wait, 24*time.Hour)).UTC()
}
