package metadata

import (
	"context"
	"errors"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
	"malla/node/pipeline"
)

const (
	day = 24 * time.Hour

	refreshAfter = state.TMDBRetention - 25*day // leaves time for outages
	retryMissing = 30 * day                     // services learn new titles
	settleTime   = time.Second                  // lets the rest of a folder arrive
	fetchTimeout = 5 * time.Minute              // including the wait for Retry-After
	linkRetry    = 5 * time.Second
	linkBatch    = 200 // links per log entry
	backlog      = 100 // items from which the worker slows down while users are active
)

// Failures delay both the item, so that it cannot block the others, and all items, in case the service is down.
var (
	itemBackoff    = retry.Backoff{First: 250 * time.Millisecond, Max: day}
	serviceBackoff = retry.Backoff{First: 250 * time.Millisecond, Max: 10 * time.Minute}
)

// A worker keeps the lookups of one service up to date during one term of a leader.
type worker struct {
	cfg     Config
	service state.Service
	kind    string // of the items that it handles
	fetch   func(context.Context, job) ([]state.Lookup, error)

	online   state.Online                  // the settings that the fields below are based on
	aged     time.Time                     // when old lookups were last queued
	unlinked pipeline.Queue[state.MediaID] // items whose subject may have changed
	queue    pipeline.Queue[state.MediaID] // items that need a lookup
	failures int                           // consecutive ones, of any items
	resume   time.Time                     // when the service may be asked again
}

// A job is one lookup at a service: of the whole subject, or of some episodes of one season.
type job struct {
	library.Subject
	online   state.Online
	whole    state.Lookup // as stored; zero if there is none
	episodes []string     // parts of the episodes; empty: the whole
}

func (w *worker) Step(ctx context.Context, view *state.View, changes state.Changes) time.Duration {
	if online := view.Online(); online != w.online {
		*w = worker{cfg: w.cfg, service: w.service, kind: w.kind, fetch: w.fetch, online: online}
		changes = view.ChangesSince(0)
	}
	if !w.online.Uses(w.service) {
		return pipeline.Idle
	}
	w.note(view, changes)
	if err := w.examine(ctx, view); err != nil {
		w.cfg.Logger.Debug("cannot link items to online metadata; will retry", "err", err)
		return linkRetry
	}
	if wait := time.Until(w.resume); wait > 0 {
		return wait
	}
	for id := range w.queue.Due(time.Now()) {
		w.process(ctx, id)
		return 0
	}
	return w.queue.Wait(time.Now())
}

// note queues the items whose subject may have changed.
func (w *worker) note(view *state.View, changes state.Changes) {
	add := func(m *state.Media) {
		if m.Content.Kind == w.kind {
			w.unlinked.Add(m.ID)
		}
	}
	items, _ := catalog.Affected(view, changes)
	for _, m := range items {
		add(m)
	}
	if w.kind != "audio" || changes.All {
		return
	}
	done := map[state.FolderID]bool{"": true}
	covers := func(owner state.UserID, in state.FolderID) { // an album may have got or lost its own cover
		if f, ok := view.Folder(in); ok && catalog.IsArtFolder(f.Name) {
			in = f.Parent
		}
		if done[in] {
			return
		}
		done[in] = true
		view.MediaIn(owner, in)(func(m *state.Media) bool { add(m); return true })
		for sub := range view.FoldersIn(owner, in) {
			if catalog.IsPart(sub.Name) {
				view.MediaIn(owner, sub.ID)(func(m *state.Media) bool { add(m); return true })
			}
		}
	}
	for _, f := range changes.Files {
		if f.Content.Kind == state.Sidecar {
			covers(f.Owner, f.Folder)
		}
	}
	for _, left := range changes.Left {
		if left.Kind == state.Sidecar {
			covers(left.Owner, left.Folder)
		}
	}
}

// examine links the items that have changed, and queues those that need a lookup. Once a day, it
// also queues the items of old lookups.
func (w *worker) examine(ctx context.Context, view *state.View) error {
	var links []state.LookupLink
	var choices []state.ChooseMatch
	for id := range w.unlinked.Due(time.Now()) {
		m := view.Item(id)
		if m == nil {
			continue
		}
		s, old := library.SubjectOf(view, m), view.LookupLinkOf(id)
		chosen, _ := view.Lookup(old.Key, "")
		switch {
		case s.Link == old:
		case chosen.Chosen != 0 && s.Link.Key == "" && m.Edited.Get("video_kind") == "" && view.MainVersion(m) == m:
			// Other files in its folder make it look like a home video or an extra, perhaps only for a while.
		case chosen.Chosen != 0 && keepsChoice(view, m, s, old):
			if !slices.ContainsFunc(choices, func(c state.ChooseMatch) bool { return c.Links[0].Key == s.Link.Key }) {
				choices = append(choices, state.ChooseMatch{Owner: m.Owner, ID: chosen.ID, Links: []state.LookupLink{s.Link}})
			}
			fallthrough
		default:
			links = append(links, s.Link)
		}
		if w.wholeIsDue(view, s) || w.episodeIsDue(view, s.Link) {
			w.queue.Add(m.ID)
		}
	}
	if err := pipeline.Commit(ctx, w.cfg.Proposer, choices...); err != nil {
		return err
	}
	for some := range slices.Chunk(links, linkBatch) {
		if err := pipeline.Commit(ctx, w.cfg.Proposer, state.LinkLookups{Links: some}); err != nil {
			return err
		}
	}
	w.unlinked = pipeline.Queue[state.MediaID]{}
	if now := w.cfg.Now(); now.Sub(w.aged) >= day {
		w.aged = now
		queued := ""
		for l := range view.Lookups() { // sorted by key
			if l.Key == queued || l.Service != w.service || !w.isDue(l) {
				continue
			}
			queued = l.Key
			for link := range view.LookupLinks(l.Key) {
				w.queue.Add(link.Item)
			}
		}
	}
	return nil
}

// keepsChoice reports whether the match that the owner chose for an item moves with it to a new subject. It does if malla
// only reads the title or the year differently, and nothing else says what the item is.
func keepsChoice(view *state.View, m *state.Media, s library.Subject, old state.LookupLink) bool {
	there, _ := view.Lookup(s.Link.Key, "")
	if s.Link.Key == "" || s.Link.Key == old.Key || there.Chosen != 0 || (old.Part == "") != (s.Link.Part == "") {
		return false
	}
	if slices.ContainsFunc(sidecar.Sites, func(site string) bool { return m.Edited.Get(site) != "" }) {
		return false
	}
	g := catalog.GroupOf(view, m)
	_, works := g.Record(view)
	return m.Listing.Work == 0 || len(works) > 0 && works[0].Ref() == m.Listing.Work
}

// isDue reports whether the service should be asked again.
func (w *worker) isDue(l *state.Lookup) bool {
	switch age := w.cfg.Now().Sub(l.At); {
	case l.Part == "" && l.Chosen != 0 && l.ID == "":
		return false
	case l.NFO.Ref.IsZero() && l.Poster.Pack.Ref.IsZero():
		return age > retryMissing
	default:
		return w.service == state.TMDB && (age > refreshAfter || l.Language != w.online.TMDBLanguage || lacksPeople(l))
	}
}

// lacksPeople reports whether the tags of a description are those of a version that did not list its people.
func lacksPeople(l *state.Lookup) bool {
	return !l.NFO.Ref.IsZero() && l.Tags.Get(sidecar.KindTag) == ""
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
	j := job{Subject: library.SubjectOf(view, &m), online: w.online}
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
	j, ok := w.jobFor(id)
	if !ok {
		w.queue.Done(id)
		return
	}
	err := w.lookUp(ctx, j)
	if ctx.Err() != nil {
		return
	}
	if err != nil && !errors.Is(err, state.ErrStale) {
		failures := w.queue.Fail(id, time.Now(), itemBackoff)
		if w.failures++; w.failures == 1 && failures == 1 {
			w.cfg.Logger.Warn("cannot fetch online metadata; will retry", "service", w.service, "media", id, "err", err)
		}
		w.resume = time.Now().Add(serviceBackoff.After(w.failures))
		return
	}
	w.queue.Done(id)
	w.failures = 0
	if w.queue.Len() > backlog && time.Since(w.cfg.Used()) < time.Second {
		retry.Sleep(ctx, time.Second)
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
	return pipeline.Commit(ctx, w.cfg.Proposer, state.SaveLookups{Lookups: found})
}
