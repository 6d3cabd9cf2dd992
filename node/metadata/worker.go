package metadata

import (
	"context"
	"errors"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/naming"
)

const (
	day = 24 * time.Hour

	refreshAfter   = state.TMDBRetention - 25*day // leaves time for outages
	retryMissing   = 30 * day                     // services learn new titles
	settleTime     = time.Second                  // lets the rest of a folder arrive
	fetchTimeout   = 5 * time.Minute              // including the wait for Retry-After
	proposeTimeout = 5 * time.Second
	linkBatch      = 200 // links per log entry
	backlog        = 100 // items from which the worker slows down while users are active
)

// A worker keeps the lookups of one service up to date during one term of a leader.
type worker struct {
	cfg     Config
	service state.Service
	kind    string // of the items that it handles
	fetch   func(context.Context, job) ([]state.Lookup, error)
	titles  *naming.Cache

	online state.Online // the settings that the fields below are based on
	seen   uint64       // log index up to which changes were examined
	aged   time.Time    // when old lookups were last queued
	queue  queue
}

// A job is one lookup at a service: of the whole subject, or of some episodes of one season.
type job struct {
	library.Subject
	online   state.Online
	whole    state.Lookup // as stored; zero if there is none
	episodes []string     // parts of the episodes; empty: the whole
}

func (w *worker) run(ctx context.Context) {
	for ctx.Err() == nil {
		view := w.cfg.State.View()
		changed := view.Changed()
		if online := view.Online(); online != w.online {
			w.online, w.seen, w.queue = online, 0, queue{}
		}
		var wake <-chan time.Time
		if w.online.Uses(w.service) {
			if err := w.examine(ctx, view); err != nil {
				w.cfg.Logger.Debug("cannot link items to online metadata; will retry", "err", err)
				pause(ctx, proposeTimeout)
				continue
			}
			id, wait := w.queue.next(time.Now())
			if id != "" {
				w.process(ctx, id)
				continue
			}
			wake = time.After(wait)
		}
		select {
		case <-changed:
			pause(ctx, settleTime)
		case <-wake:
		case <-ctx.Done():
		}
	}
}

// examine links the items that have changed, and queues those that need a lookup. Once a day, it
// also queues the items of old lookups.
func (w *worker) examine(ctx context.Context, view *state.View) error {
	var links []state.LookupLink
	for _, m := range changedItems(view, w.kind, w.seen) {
		s := library.SubjectOf(view, w.titles, m)
		if s.Link != view.LookupLinkOf(m.ID) {
			links = append(links, s.Link)
		}
		if w.wholeIsDue(view, s) || w.episodeIsDue(view, s.Link) {
			w.queue.add(m.ID)
		}
	}
	for some := range slices.Chunk(links, linkBatch) {
		if err := w.propose(ctx, state.LinkLookups{Links: some}); err != nil {
			return err
		}
	}
	w.seen = view.Index()
	if now := w.cfg.Now(); now.Sub(w.aged) >= day {
		w.aged = now
		queued := ""
		for l := range view.Lookups() { // sorted by key
			if l.Key == queued || l.Service != w.service || !w.isDue(l) {
				continue
			}
			queued = l.Key
			for link := range view.LookupLinks(l.Key) {
				w.queue.add(link.Item)
			}
		}
	}
	return nil
}

// changedItems returns the items of a kind whose subject may have changed after log index since.
func changedItems(view *state.View, kind string, since uint64) (all []*state.Media) {
	if view.MediaChanged() <= since {
		return nil
	}
	known := map[state.MediaID]bool{}
	add := func(m *state.Media) {
		if m.Content.Kind == kind && !known[m.ID] {
			known[m.ID], all = true, append(all, m)
		}
	}
	for u := range view.Users() {
		if !u.Goes.IsZero() { // deleted
			continue
		}
		for m := range view.MediaSince(u.ID, since) {
			add(m)
		}
		if since == 0 {
			continue
		}
		folders := map[state.FolderID]bool{}
		for f := range view.FoldersChanged(u.ID, since) {
			folders[f.ID] = true
		}
		for m := range view.SidecarsSince(u.ID, since) {
			folders[m.Folder] = true
		}
		delete(folders, "")
		for id := range folders {
			for m := range view.MediaIn(u.ID, id) {
				add(m)
			}
			for sub := range view.FoldersIn(u.ID, id) { // seasons and discs
				for m := range view.MediaIn(u.ID, sub.ID) {
					add(m)
				}
			}
		}
	}
	return all
}

// isDue reports whether the service should be asked again.
func (w *worker) isDue(l *state.Lookup) bool {
	switch age := w.cfg.Now().Sub(l.At); {
	case l.Part == "" && l.Chosen != 0 && l.ID == "":
		return false
	case l.NFO.Ref.IsZero() && l.Poster.Pack.Ref.IsZero():
		return age > retryMissing
	default:
		return w.service == state.TMDB && (age > refreshAfter || l.Language != w.online.TMDBLanguage)
	}
}

// wholeIsDue reports whether the film, series or album needs a lookup. A film without a year or id
// may well be a private video, so its title is not sent.
func (w *worker) wholeIsDue(view *state.View, s library.Subject) bool {
	whole, _ := view.Lookup(s.Link.Key, "")
	return s.Link.Key != "" && w.isDue(&whole) && (s.Kind != naming.Film || s.Year != 0 || len(s.IDs) > 0 || whole.ID != "")
}

// episodeIsDue reports whether link is that of a numbered episode of a matched series, and needs a
// lookup.
func (w *worker) episodeIsDue(view *state.View, link state.LookupLink) bool {
	if _, _, ok := numbersOf(link.Part); !ok {
		return false
	}
	whole, _ := view.Lookup(link.Key, "")
	episode, _ := view.Lookup(link.Key, link.Part)
	return !whole.NFO.Ref.IsZero() && w.isDue(&episode)
}

// jobFor returns the next lookup that an item needs, if any.
func (w *worker) jobFor(id state.MediaID) (job, bool) {
	view := w.cfg.State.View()
	m, ok := view.Media(id)
	if !ok {
		return job{}, false
	}
	j := job{Subject: library.SubjectOf(view, w.titles, &m), online: w.online}
	j.whole, _ = view.Lookup(j.Link.Key, "")
	switch {
	case j.Link != view.LookupLinkOf(id): // it has changed, and will be examined again
		return j, false
	case w.wholeIsDue(view, j.Subject):
		return j, true
	case !w.episodeIsDue(view, j.Link):
		return j, false
	}
	season, _, _ := numbersOf(j.Link.Part)
	for link := range view.LookupLinks(j.Link.Key) {
		if in, _, _ := numbersOf(link.Part); in == season && w.episodeIsDue(view, *link) {
			j.episodes = append(j.episodes, link.Part)
		}
	}
	j.episodes = slices.Compact(j.episodes)
	return j, true
}

// process does the next lookup of an item. Saving it marks the item as changed, so an episode is
// queued again after its series.
func (w *worker) process(ctx context.Context, id state.MediaID) {
	if j, ok := w.jobFor(id); ok {
		err := w.lookUp(ctx, j)
		if ctx.Err() != nil {
			return
		}
		if err != nil && !errors.Is(err, state.ErrStale) {
			if w.queue.postpone(id, time.Now()) {
				w.cfg.Logger.Warn("cannot fetch online metadata; will retry", "service", w.service, "media", id, "err", err)
			}
			return
		}
		w.queue.succeeded(id)
		if len(w.queue.ready) > backlog && time.Since(w.cfg.Used()) < time.Second {
			pause(ctx, time.Second)
		}
	}
}

func (w *worker) lookUp(ctx context.Context, j job) error {
	fetching, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	found, err := w.fetch(fetching, j)
	if err != nil {
		return err
	}
	for i := range found {
		l := &found[i]
		l.Key, l.Service, l.Chosen, l.At = j.Link.Key, w.service, j.whole.Chosen, w.cfg.Now().UTC()
	}
	return w.propose(ctx, state.SaveLookups{Lookups: found})
}

func (w *worker) propose(ctx context.Context, cmd state.Command) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_, err := w.cfg.Proposer.Propose(ctx, cmd)
	return err
}
