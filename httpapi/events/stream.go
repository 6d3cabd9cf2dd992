package events

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/transfer"
)

const (
	maxStreams       = 2000                  // event streams per node
	maxOwnStreams    = 16                    // per user, or per network for anonymous clients
	publicJobs       = 50                    // number of newest jobs in the public stream
	minCheckInterval = 50 * time.Millisecond // minimum interval between two checks of the state
	eventDeadline    = 15 * time.Second      // write timeout
	statsTicks       = 2                     // ticks between stats events
	heartbeatTicks   = 15                    // ticks between keep-alive comments
	maxResumeEntries = 100_000               // number of log entries for which removals are remembered
)

// event is one server-sent event. An event without an id does not change the resume position.
type event struct {
	id   uint64
	name string
	data any
}

// eventScopes maps restricted events to the token scopes they need, the same as for the routes that
// list that data.
var eventScopes = map[string]auth.Scope{"job": auth.Read | auth.Convert, "queue": auth.Read | auth.Convert, "folders": auth.Read, "trash": auth.Read}

// allows reports whether the client's token allows events of that name.
func (s *stream) allows(name string) bool {
	scope, limited := eventScopes[name]
	return s.public || !limited || s.call.Caller().CheckScope(scope) == nil
}

// events streams changes to the caller's jobs and media, node changes, and job progress. With
// ?public=1, anybody gets the events of all jobs, masked. A client that reconnects with
// Last-Event-ID misses nothing.
func (c call) events() error {
	public := c.Query("public") == "1"
	if !public && !c.Caller().SignedIn() {
		return auth.ErrSignIn
	}
	key := string(c.UserID())
	if public {
		key = c.Network()
	}
	h := c.W().Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Accel-Buffering", "no") // proxies must not buffer events
	if c.R().Method == http.MethodHead {
		return nil
	}
	if !c.streams.enter(key) {
		return state.Errorf(state.Busy, "too many event streams are open: close some, or try again in a moment")
	}
	defer c.streams.leave(key)
	since, resumes, err := c.lastEvent()
	if err != nil {
		return err
	}
	s := &stream{
		call:     c,
		conn:     http.NewResponseController(c.W()),
		public:   public,
		since:    since,
		progress: map[string]shownProgress{},
		nodes:    map[string]string{},
	}
	s.sharedEvents(c.View())
	defer s.conn.SetWriteDeadline(time.Time{})
	defer c.ReleaseView()()
	if err := s.begin(resumes); err != nil {
		return transfer.ErrAborted
	}
	if err := s.run(); err != nil {
		return transfer.ErrAborted
	}
	return nil
}

// lastEvent returns the index at which the stream starts: the client's last event, or else the
// current state.
func (c call) lastEvent() (since uint64, resumes bool, err error) {
	text := cmp.Or(c.R().Header.Get("Last-Event-ID"), c.Query("last_event_id"))
	if text == "" {
		return c.View().Index(), false, nil
	}
	if since, err = strconv.ParseUint(text, 10, 64); err != nil {
		return 0, false, state.InvalidField("Last-Event-ID", "must be the id of an event")
	}
	return since, true, c.WaitIndex(c.R().Context(), since)
}

// stream is the event stream of one client.
type stream struct {
	call         call
	conn         *http.ResponseController
	public       bool
	since        uint64                   // index up to which the client knows the state
	progress     map[string]shownProgress // running job id -> last progress sent
	nodes        map[string]string        // node id -> last status sent
	mesh         meshStatus               // last status sent
	positions    map[string]int           // pending job id -> last queue position sent
	findings     string                   // last findings sent
	disconnected string                   // last disconnected folders sent
	grants       int                      // number of grants to the user at since
}

// begin sends the starting index, so that a client can resume even if it disconnects before the
// first change.
func (s *stream) begin(resumes bool) error {
	name := "ready"
	if now := s.call.Env.View().Index(); resumes && now > s.since+maxResumeEntries {
		name, s.since = "reset", now // too far behind: the client must reload everything
	}
	if err := s.write("retry: 1000\n\n"); err != nil {
		return err
	}
	for _, n := range s.call.Nodes.All() {
		s.nodes[n.ID] = nodeText(n)
	}
	s.disconnectedEvents(s.call.Env.View())
	return s.send(append([]event{{s.since, name, map[string]uint64{"index": s.since}}, s.stats()}, s.staleEvents()...))
}

// run sends changes until the client disconnects or its session ends.
func (s *stream) run() error {
	ctx := s.call.R().Context()
	tick := time.NewTicker(s.call.Tick)
	defer tick.Stop()
	for n := 1; ; {
		looked := time.Now()
		view := s.call.Env.View()
		if !s.public && s.call.Env.Sessions.Ended(view, s.call.Caller().User, s.call.Caller().Session) {
			return nil
		}
		if err := s.send(s.changes(view)); err != nil {
			return err
		}
		changed := view.Changed()
		if s.public {
			changed = nil // once a tick is enough
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
			if !retry.Sleep(ctx, minCheckInterval-time.Since(looked)) { // a single change is sent immediately
				return nil
			}
		case <-tick.C:
			if err := s.send(s.tickEvents(view, n)); err != nil {
				return err
			}
			if n%heartbeatTicks == 0 {
				if err := s.write(": still here\n\n"); err != nil {
					return err
				}
			}
			n++
		}
	}
}

// changes returns the events for everything committed since the last call, in log order. Of several
// events with the same index, only the last has the id.
func (s *stream) changes(view *state.View) []event {
	if view.Index() <= s.since {
		return nil
	}
	var all []event
	if s.public {
		all = s.publicChanges(view)
	} else {
		all = s.ownChanges(view)
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.id, b.id) })
	for i := range all {
		if i+1 < len(all) && all[i+1].id == all[i].id {
			all[i].id = 0
		}
	}
	s.since = view.Index()
	return all
}

// tickEvents returns the events for tick n: the changes that are not in the Raft log.
func (s *stream) tickEvents(view *state.View, n int) []event {
	all := append(s.progressEvents(view), s.nodeEvents()...)
	all = append(append(all, s.staleEvents()...), s.disconnectedEvents(view)...)
	if n%statsTicks == 0 {
		return append(append(all, s.stats()), s.queueEvents(view)...)
	}
	if s.public {
		s.call.Nodes.Look()
		told := s.findings
		if stats := s.stats(); s.findings != told { // report a failed node immediately
			all = append(all, stats)
		}
	}
	return all
}

// send writes and flushes events.
func (s *stream) send(all []event) error {
	if len(all) == 0 {
		return nil
	}
	var text []byte
	for _, e := range all {
		if !s.allows(e.name) {
			continue
		}
		data, err := json.Marshal(e.data)
		if err != nil {
			s.call.Env.Logger.Error("event cannot be written", "req", s.call.ID(), "event", e.name, "err", err)
			continue
		}
		if e.id != 0 {
			text = fmt.Appendf(text, "id: %d\n", e.id)
		}
		text = fmt.Appendf(text, "event: %s\ndata: %s\n\n", e.name, data)
	}
	if len(text) == 0 {
		return nil
	}
	return s.write(string(text))
}

func (s *stream) write(text string) error {
	s.conn.SetWriteDeadline(time.Now().Add(eventDeadline)) // not supported by every connection
	if _, err := s.call.W().Write([]byte(text)); err != nil {
		return err
	}
	return s.conn.Flush()
}
