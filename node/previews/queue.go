package previews

import (
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/pipeline"
)

// maxRequests is the maximum number of pending requests.
const maxRequests = 100

// A queue decides which item is processed next.
type queue struct {
	delay     time.Duration   // delay before a new item is processed
	requested []state.MediaID // requested items, oldest first
	feed      pipeline.Feed
	pending   pipeline.Queue[state.MediaID] // items without previews; the failures are those that were not the file's fault
}

func newQueue(rest time.Duration) queue { return queue{delay: rest} }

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
	q.pending.Fail(id, now, retry.Backoff{First: first, Max: maxRetryDelay})
}

// nextRequested returns the first requested item that needs previews, or nil.
func (q *queue) nextRequested(view *state.View, now time.Time, self state.NodeID) *state.Media {
	for len(q.requested) > 0 {
		m, ok := view.File(q.requested[0])
		if ok && m.Within != nil {
			m, ok = view.File(m.Within.Media)
		}
		q.requested = q.requested[1:]
		if m.IsLadder() { // it has its own
			continue
		}
		later := m.Looks.Has(state.WaveformLater)
		if at, inPlace := servingNode(view, &m); inPlace && at != self && !later {
			continue // the whole file would have to be copied from its node
		}
		if ok && (m.Looks.Wanted() || lacksLargePart(&m) || later) && (q.pending.Failures(m.ID) < maxEagerRetries || !q.pending.IsDelayed(m.ID, now)) {
			return &m
		}
	}
	return nil
}

// next returns the newest item without previews that is assigned to this node, or nil.
func (q *queue) next(view *state.View, now time.Time, d assignment) *state.Media {
	q.update(view)
	mine := AssignedTo(view, state.NodeID(d.self), d.makers)
	paused := view.AnalysisPaused(state.NodeID(d.self), now)
	for id := range q.pending.Newest(now) {
		if m, ok := view.File(id); !ok || !needsPreviews(&m) {
			q.pending.Done(id)
		} else if !now.Before(m.CreatedAt.Add(q.delay)) && (!paused || m.Source == "") && mine(&m) {
			return &m
		}
	}
	return nil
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

// needsPreviews reports whether previews should be made for a file without being requested. Cue tracks use those of their
// file.
func needsPreviews(m *state.Media) bool {
	return m.Looks.Wanted() && m.Within == nil && (m.Content.Kind != state.Sidecar || isPicture(m))
}

// update updates the queue with the items that changed since the previous call.
func (q *queue) update(view *state.View) {
	files := q.feed.Next(view).Files
	slices.SortStableFunc(files, func(a, b *state.Media) int { return a.CreatedAt.Compare(b.CreatedAt) })
	for _, m := range files {
		if needsPreviews(m) {
			q.pending.Add(m.ID)
		} else {
			q.pending.Done(m.ID)
		}
	}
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
