package library

import (
	"encoding/json"
	"slices"
	"strconv"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// mediaJSONCache caches the JSON of items. Without it, a list of ten thousand takes 6 times as long. If
// nothing has changed, the whole list is cached too, which takes 0.7 of the remaining time.
type mediaJSONCache struct {
	wire          func(*state.Media) api.Media // converts an item to its API type
	folderVersion func() uint64                // returns a version that changes when folders or other items may affect the JSON of an item

	mu    sync.Mutex              // guards the fields below
	young map[*state.Media][]byte // immutable record -> its JSON
	old   map[*state.Media][]byte // the previous generation
	size  int                     // bytes in the young generation
	at    uint64                  // the folder version of both generations

	lists  map[mediaQuery]mediaList // recent long responses
	listed int                      // their bytes, including those of replaced ones
}

// A mediaQuery is the cache key of a list.
type mediaQuery struct {
	owner state.UserID
	query string // query string of the URL
}

// A mediaList is a cached list response.
type mediaList struct {
	items   []*state.Media
	changed uint64 // [state.View.MediaChanged] of its view
	at      uint64 // the folder version
	text    []byte
}

// maxCacheBytes is the size limit in bytes of each generation, and of the lists.
const maxCacheBytes = 32 << 20

// of returns the JSON of the items. The caller must not modify it.
func (t *mediaJSONCache) of(found []*state.Media) ([][]byte, error) {
	texts := make([][]byte, len(found))
	at := t.folderVersion()
	t.mu.Lock()
	if t.at != at {
		t.young, t.old, t.size, t.at = nil, nil, 0, at
	}
	for i, m := range found {
		texts[i] = t.young[m]
		if old := t.old[m]; texts[i] == nil && old != nil {
			texts[i] = old
			t.put(m, old, at)
		}
	}
	t.mu.Unlock()
	for i, m := range found {
		if texts[i] != nil {
			continue
		}
		var err error
		if texts[i], err = json.Marshal(t.wire(m)); err != nil {
			return nil, err
		}
		t.mu.Lock()
		t.put(m, texts[i], at)
		t.mu.Unlock()
	}
	return texts, nil
}

// put caches one item, and starts a new generation if the young one is full. The caller holds
// t.mu.
func (t *mediaJSONCache) put(m *state.Media, text []byte, at uint64) {
	if at != t.at {
		return // it may be based on outdated folders
	}
	if t.size += len(text); t.size > maxCacheBytes || t.young == nil {
		t.old, t.young, t.size = t.young, map[*state.Media][]byte{}, len(text)
	}
	t.young[m] = text
}

// cachedList returns the cached response to a query, or nil if there is none or any item has changed
// since.
func (t *mediaJSONCache) cachedList(q mediaQuery, changed uint64) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	if last := t.lists[q]; last.changed == changed {
		return last.text
	}
	return nil
}

// list returns the JSON of the [MediaList] for a query. The caller must not modify it. A long list
// is cached until it changes. A list that fits in one page includes the caller's personal fields
// instead.
func (t *mediaJSONCache) list(q mediaQuery, changed uint64, p library.Page, personal func(*state.Media) api.Personal) ([]byte, error) {
	found := p.Items
	if len(found) <= api.MaxPage {
		return t.join(p, personal)
	}
	t.mu.Lock()
	last, at := t.lists[q], t.folderVersion()
	t.mu.Unlock()
	text, same := last.text, last.at == at && slices.Equal(last.items, found)
	if !same {
		var err error
		if text, err = t.join(p, nil); err != nil {
			return nil, err
		}
	}
	t.putList(q, mediaList{found, changed, at, text}, !same)
	return text, nil
}

// putList caches a response. isNew is false if it shares its text with the previous one.
func (t *mediaJSONCache) putList(q mediaQuery, list mediaList, isNew bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if isNew {
		t.listed += len(list.text)
	}
	if t.listed > maxCacheBytes || t.lists == nil {
		t.lists, t.listed = map[mediaQuery]mediaList{}, len(list.text)
	}
	t.lists[q] = list
}

// join builds the JSON of a list by hand, because encoding/json would scan every byte of the items
// again.
func (t *mediaJSONCache) join(p library.Page, personal func(*state.Media) api.Personal) ([]byte, error) {
	found := p.Items
	names := make([]string, len(found))
	for i, m := range found {
		names[i] = m.Name
	}
	objects, err := json.Marshal(names)
	if err != nil {
		return nil, err
	}
	items, err := t.of(found)
	if err != nil {
		return nil, err
	}
	size := len(objects) + len(p.Next) + 64
	for _, item := range items {
		size += len(item) + 1
	}
	if personal != nil {
		size += len(items) * usualPersonalSize
	}
	body := append(make([]byte, 0, size), `{"objects":`...)
	body = append(append(body, objects...), `,"items":[`...)
	for i, item := range items {
		if i > 0 {
			body = append(body, ',')
		}
		if body = append(body, item...); personal == nil {
			continue
		}
		if body, err = appendPersonal(body, personal(found[i])); err != nil {
			return nil, err
		}
	}
	body = append(body, ']')
	if p.Next != "" {
		body = append(append(append(body, `,"next":"`...), p.Next...), '"') // base64, needs no escaping
	}
	if p.Total > 0 {
		body = strconv.AppendInt(append(body, `,"total":`...), int64(p.Total), 10)
	}
	return append(body, "}\n"...), nil
}

// usualPersonalSize is the number of bytes that are reserved for the personal fields of an item.
const usualPersonalSize = 128

// appendPersonal adds the caller's personal fields to the JSON object at the end of body.
func appendPersonal(body []byte, p api.Personal) ([]byte, error) {
	if p == (api.Personal{}) {
		return body, nil
	}
	more, err := json.Marshal(p)
	if err != nil {
		return nil, err
	}
	return append(append(body[:len(body)-1], ','), more[1:]...), nil
}
