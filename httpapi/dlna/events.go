package dlna

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
)

// subscriptions holds the event subscriptions of TVs that want to know when the library changes
// (UPnP Device Architecture 1.0, section 4).
type subscriptions struct {
	mu    sync.Mutex // guards the fields below
	all   map[string]*subscription
	added chan struct{} // signals a new subscription
}

// A subscription is one TV's subscription to the events of a service.
type subscription struct {
	service  *service
	callback string // callback URL
	count    uint32 // number of events sent
	lastSent uint64 // log index of the change in the last event
	until    time.Time
}

const (
	maxSubscriptions = 100
	subscriptionTTL  = 30 * time.Minute // lifetime, unless renewed
	eventInterval    = 2 * time.Second  // minimum time between events
	eventTimeout     = 5 * time.Second  // timeout for delivering an event
)

// subscribe creates or renews a subscription. Events go only to the subscriber's own address;
// otherwise anyone could make this node send requests to other hosts.
func (s *Server) subscribe(w http.ResponseWriter, r *http.Request) {
	of := serviceOf(r)
	if of == nil {
		http.NotFound(w, r)
		return
	}
	now, id := time.Now(), r.Header.Get("SID")
	s.events.mu.Lock()
	defer s.events.mu.Unlock()
	maps.DeleteFunc(s.events.all, func(_ string, one *subscription) bool { return one.until.Before(now) })
	if id != "" {
		if s.events.all[id] == nil {
			http.Error(w, "there is no such subscription", http.StatusPreconditionFailed)
			return
		}
	} else {
		to := callback(r)
		if to == "" || r.Header.Get("NT") != "upnp:event" {
			http.Error(w, "CALLBACK must have the subscriber's address, and NT must be upnp:event", http.StatusPreconditionFailed)
			return
		}
		if len(s.events.all) >= maxSubscriptions {
			http.Error(w, "there are too many subscriptions", http.StatusServiceUnavailable)
			return
		}
		id = "uuid:" + rand.Text()
		s.events.all[id] = &subscription{service: of, callback: to}
		retry.Wake(s.events.added)
	}
	s.events.all[id].until = now.Add(subscriptionTTL)
	w.Header()["SID"] = []string{id}
	w.Header()["TIMEOUT"] = []string{fmt.Sprintf("Second-%d", int(subscriptionTTL/time.Second))}
}

// callback returns the first callback URL that points to the requester's IP address.
func callback(r *http.Request) string {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return ""
	}
	for part := range strings.SplitSeq(r.Header.Get("CALLBACK"), "<") {
		text, _, _ := strings.Cut(part, ">")
		if to, err := url.Parse(text); err == nil && to.Scheme == "http" && to.Hostname() == from.Addr().Unmap().String() {
			return to.String()
		}
	}
	return ""
}

func (s *Server) unsubscribe(_ http.ResponseWriter, r *http.Request) {
	s.events.mu.Lock()
	defer s.events.mu.Unlock()
	delete(s.events.all, r.Header.Get("SID"))
}

// Run notifies subscribers of changes until ctx is done.
func (s *Server) Run(ctx context.Context) error {
	client := http.Client{Timeout: eventTimeout, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	defer client.CloseIdleConnections()
	for {
		view := s.View()
		s.notify(ctx, &client, s.changes.last(view))
		if !retry.Sleep(ctx, eventInterval) {
			return ctx.Err()
		}
		changed := view.Changed()
		if s.subscribers() == 0 {
			changed = nil
		}
		select {
		case <-changed:
		case <-s.events.added:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *Server) subscribers() int {
	s.events.mu.Lock()
	defer s.events.mu.Unlock()
	return len(s.events.all)
}

// notify sends an event to each subscriber that is not up to date, and drops those that cannot be
// reached.
func (s *Server) notify(ctx context.Context, client *http.Client, last uint64) {
	type event struct {
		subscription
		id string
	}
	var due []event
	s.events.mu.Lock()
	for id, one := range s.events.all {
		if one.count == 0 || one.lastSent != last && one.service.name == directoryName {
			due = append(due, event{*one, id})
			one.count, one.lastSent = one.count+1, last
		}
	}
	s.events.mu.Unlock()
	var all sync.WaitGroup
	for _, e := range due {
		all.Go(func() {
			if err := e.send(ctx, client, e.id, last); err != nil {
				s.Logger.Debug("cannot send an event to a TV", "at", e.callback, "err", err)
				s.events.mu.Lock()
				defer s.events.mu.Unlock()
				delete(s.events.all, e.id)
			}
		})
	}
	all.Wait()
}

func (e *subscription) send(ctx context.Context, client *http.Client, id string, last uint64) error {
	var says strings.Builder
	for all := e.service.evented(last); len(all) > 1; all = all[2:] {
		fmt.Fprintf(&says, "<e:property><%s>%s</%[1]s></e:property>", all[0], escaped(all[1]))
	}
	body := `<?xml version="1.0" encoding="utf-8"?>` + "\n" + `<e:propertyset xmlns:e="urn:schemas-upnp-org:event-1-0">` + says.String() + "</e:propertyset>"
	req, err := http.NewRequestWithContext(ctx, "NOTIFY", e.callback, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header = http.Header{
		"Content-Type": {`text/xml; charset="utf-8"`},
		"NT":           {"upnp:event"},
		"NTS":          {"upnp:propchange"},
		"SID":          {id},
		"SEQ":          {fmt.Sprint(e.count)},
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

// changes tracks when the content visible to TVs last changed. Most Raft log entries do not affect
// it.
type changes struct {
	mu    sync.Mutex // guards the fields below
	shown string     // summary of the visible content, except for the items themselves
	at    uint64     // log index of the last change
}

// last returns the log index of the last change.
func (c *changes) last(view *state.View) uint64 {
	all := view.Televised()
	var now strings.Builder
	list := func(p *state.Playlist) { fmt.Fprintln(&now, p.ID, p.ChangedAt.UnixNano()) }
	if all.Playlist != nil {
		list(all.Playlist)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	changed := false
	for _, owner := range all.Owners {
		fmt.Fprintln(&now, owner, view.CountMedia(owner, ""))
		for p := range view.PlaylistsOf(owner) {
			list(p)
		}
		for range view.MediaSince(owner, c.at) {
			changed = true
			break
		}
	}
	if text := now.String(); changed || text != c.shown || c.at == 0 {
		c.shown, c.at = text, view.Index()
	}
	return c.at
}
