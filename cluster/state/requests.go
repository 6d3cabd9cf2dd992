package state

import (
	"cmp"
	"encoding/json"
	"slices"

	"malla/cluster/quickjson"
)

// keepRequests is how many later requests it takes for a result to be forgotten. keepBatchedRequests applies
// instead once entries can be batched, because the request rate is higher then.
const (
	keepRequests        = 20_000
	keepBatchedRequests = 60_000
)

// request is the stored result of a proposal, which makes retries idempotent.
type request struct {
	ID     string `json:"id"`
	Index  uint64 `json:"index"`           // the log index, or the previous request's Index plus one if that is greater
	Entry  uint64 `json:"entry,omitempty"` // the log index, if it differs from Index
	Answer string `json:"answer,omitempty"`
}

func (r *request) entry() uint64 { return cmp.Or(r.Entry, r.Index) }

// requestCache holds the recent requests, oldest first. It is not a [table], where adding and dropping a
// request would take as long as the write itself.
type requestCache struct {
	kept    []request // later versions append beyond its length, which this one does not see
	dropped uint64    // number of requests before the first kept one

	// positions maps a request ID to its position among all requests ever added. All versions of a
	// state share it, and only the goroutine that applies entries uses it. It can be outdated: a
	// position may be dropped or hold another request.
	positions map[string]uint64
}

// find returns the request with the given ID, or nil.
func (m *requestCache) find(id string) *request {
	place, known := m.positions[id]
	if at := place - m.dropped; known && place >= m.dropped && at < uint64(len(m.kept)) && m.kept[at].ID == id {
		return &m.kept[at]
	}
	return nil
}

func (m *requestCache) add(r request) {
	if len(m.positions) > 2*len(m.kept)+1000 {
		m.index()
	}
	m.positions[r.ID] = m.dropped + uint64(len(m.kept))
	m.kept = append(m.kept, r)
}

// index rebuilds the ID map, without the dropped requests.
func (m *requestCache) index() {
	m.positions = make(map[string]uint64, 2*len(m.kept))
	for i, r := range m.kept {
		m.positions[r.ID] = m.dropped + uint64(i)
	}
}

func (m *requestCache) drop(n int) {
	m.kept, m.dropped = m.kept[n:], m.dropped+uint64(n)
}

// sort sorts the requests from a snapshot by index. Older versions wrote them in ID order.
func (m *requestCache) sort() {
	byIndex := func(a, b request) int { return cmp.Compare(a.Index, b.Index) }
	if !slices.IsSortedFunc(m.kept, byIndex) {
		slices.SortFunc(m.kept, byIndex)
		m.index()
	}
}

// storedResult returns the stored result of a request, if there is one.
func (t *tx) storedResult(id string) (string, bool) {
	if r := t.requests.find(id); id != "" && r != nil {
		return r.Answer, true
	}
	return "", false
}

// mayHaveForgotten reports whether the result of a request made after log index since may have been dropped.
func (t *tx) mayHaveForgotten(since uint64) bool {
	at, keep := t.nextRequestIndex()
	return at > keep && len(t.requests.kept) > 0 && since < t.requests.kept[0].entry()
}

// nextRequestIndex returns the index for the next request, and how many requests are kept.
func (t *tx) nextRequestIndex() (at, keep uint64) {
	at, keep = t.index, keepRequests
	if t.view().SupportsBatches() {
		keep = keepBatchedRequests
	}
	if n := len(t.requests.kept); n > 0 {
		at = max(at, t.requests.kept[n-1].Index+1)
	}
	return at, keep
}

// remember stores a result and drops expired ones.
func (t *tx) remember(id, answer string) {
	if id == "" {
		return
	}
	at, keep := t.nextRequestIndex()
	r := request{ID: id, Index: at, Answer: answer}
	if at != t.index {
		r.Entry = t.index
	}
	t.requests.add(r)
	old := 0
	for at > keep && old < 16 && t.requests.kept[old].Index < at-keep {
		old++
	}
	t.requests.drop(old)
}

// requestTable presents the recent requests as a snapshot table.
type requestTable struct{}

func (requestTable) tableName() string { return "requests" }

func (requestTable) create(r *records) { r.requests = requestCache{positions: map[string]uint64{}} }

func (requestTable) size(r *records) int { return len(r.requests.kept) }

func (tb requestTable) write(r *records, enc *json.Encoder) error {
	for i := range r.requests.kept {
		if err := enc.Encode(snapshotLine[request]{tb.tableName(), &r.requests.kept[i]}); err != nil {
			return err
		}
	}
	return nil
}

func (requestTable) decode(raw []byte) (any, error) {
	r := new(request)
	return r, quickjson.Unmarshal(raw, r)
}
