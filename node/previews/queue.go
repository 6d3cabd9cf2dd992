package previews

import (
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// maxRequests is the maximum number of pending requests.
const maxRequests = 100

// A queue decides which item is processed next.
type queue struct {
	delay     time.Duration               // delay before a new item is processed
	requested []state.MediaID             // requested items, oldest first
	retryAt   map[state.MediaID]time.Time // earliest time for a retry
	failures  map[state.MediaID]int       // consecutive failures that were not the file's fault

	pending map[state.MediaID]time.Time // items without previews as of log index seen, with their creation times
	seen    uint64
}

func newQueue(rest time.Duration) queue {
	return queue{delay: rest, retryAt: map[state.MediaID]time.Time{}, failures: map[state.MediaID]int{}, pending: map[state.MediaID]time.Time{}}
}

func (q *queue) request(id state.MediaID) {
	if len(q.requested) < maxRequests && !slices.Contains(q.requested, id) {
		q.requested = append(q.requested, id)
	}
}

// maxEagerRetries is the number of consecutive failures after which requests also wait for the retry time.
// Otherwise every page view would cause a futile attempt.
const maxEagerRetries = 2

// postpone delays the item, with exponential backoff.
func (q *queue) postpone(id state.MediaID, now time.Time, first time.Duration) {
	q.retryAt[id] = now.Add(min(first<<min(q.failures[id], 16), maxRetryDelay))
	q.failures[id]++
}

// nextRequested returns the first requested item that needs previews, or nil.
func (q *queue) nextRequested(view *state.View, now time.Time, self state.NodeID) *state.Media {
	for len(q.requested) > 0 {
		m, ok := view.File(q.requested[0])
		if ok && m.Within != nil {
			m, ok = view.File(m.Within.Media)
		}
		q.requested = q.requested[1:]
		if at, inPlace := servingNode(view, &m); inPlace && at != self {
			continue // the whole file would have to be copied from its node
		}
		if ok && (m.Looks.Wanted() || lacksLargePart(&m)) && (q.failures[m.ID] < maxEagerRetries || !now.Before(q.retryAt[m.ID])) {
			return &m
		}
	}
	return nil
}

// next returns the newest item without previews that is assigned to this node, or nil.
func (q *queue) next(view *state.View, now time.Time, d assignment) *state.Media {
	q.update(view)
	var next *state.Media
	mine := AssignedTo(view, state.NodeID(d.self), d.makers)
	for id, came := range q.pending {
		if next != nil && !came.After(next.CreatedAt) || now.Before(came.Add(q.delay)) {
			continue // skip the lookup: there may be very many items
		}
		m, ok := view.File(id)
		switch {
		case !ok:
			q.drop(id)
		case now.Before(q.retryAt[id]):
		case mine(&m):
			next = &m
		}
	}
	return next
}

// AssignedTo returns a function that reports whether background work on an item is assigned to node,
// among the makers. A file that is only in a served folder is assigned to the node that serves it.
func AssignedTo(view *state.View, node state.NodeID, makers []blobs.Holder) func(*state.Media) bool {
	mine := assignment{string(node), makers}.mine()
	return func(m *state.Media) bool {
		if at, inPlace := servingNode(view, m); inPlace {
			return at == node
		}
		return mine(m.Content.Blob)
	}
}

// servingNode returns the node that has an item's bytes in a served folder, if no other node stores
// them.
func servingNode(view *state.View, m *state.Media) (node state.NodeID, inPlace bool) {
	if m.Source == "" || !view.InPlace(m.Content.Blob.Ref) {
		return "", false
	}
	s, _ := view.Source(m.Source)
	return s.Node, true
}

// drop removes an item that no longer needs previews.
func (q *queue) drop(id state.MediaID) {
	delete(q.pending, id)
	delete(q.retryAt, id)
	delete(q.failures, id)
}

// update updates the queue with the items that changed since the previous call.
func (q *queue) update(view *state.View) {
	for u := range view.Users() {
		for m := range view.MediaSince(u.ID, q.seen) {
			if m.Looks.Wanted() && m.Within == nil { // cue tracks use the previews of their file
				q.pending[m.ID] = m.CreatedAt
			} else {
				q.drop(m.ID)
			}
		}
		for m := range view.SidecarsSince(u.ID, q.seen) {
			if m.Looks.Wanted() && isPicture(m) {
				q.pending[m.ID] = m.CreatedAt
			} else {
				q.drop(m.ID)
			}
		}
	}
	q.seen = view.Index()
}

// A assignment determines which items are assigned to a node, among the nodes that generate previews.
type assignment struct {
	self   string
	makers []blobs.Holder
}

// mine returns a function that reports whether a blob is assigned to this node. A blob goes to the
// first available node in its placement order. That node usually stores a small file already,
// because such a file is one chunk with the same hash.
func (d assignment) mine() func(blobs.Blob) bool {
	placement := blobs.NewPlacement(d.makers)
	var space [1]int
	return func(b blobs.Blob) bool {
		first := placement.First(space[:0], b.SHA256, 1, nil)
		return len(first) > 0 && d.makers[first[0]].ID == d.self
	}
}
