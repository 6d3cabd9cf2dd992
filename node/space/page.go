package space

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// A position is the place of a video in the list. It is also the cursor for the videos after it.
type position struct {
	saving int64 // bytes; the highest number for a video that is being converted
	size   int64
	id     state.MediaID
}

func (one *video) position() position {
	p := position{size: one.item.Size(), id: one.item.ID}
	switch {
	case one.state == api.SpaceConverting:
		p.saving = math.MaxInt64
	case one.state == api.SpaceReplaced:
		p.saving = one.original - p.size
	case one.expected > 0:
		p.saving = p.size - one.expected
	}
	return p
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(other.saving, p.saving), cmp.Compare(other.size, p.size), cmp.Compare(p.id, other.id))
}

const cursorForm = "%d.%d.%s"

// parseCursor returns nil for the first page.
func parseCursor(text string) (*position, error) {
	if text == "" {
		return nil, nil
	}
	var p position
	if _, err := fmt.Sscanf(text, cursorForm, &p.saving, &p.size, &p.id); err != nil {
		return nil, state.InvalidField("cursor", "must be the value of next from an earlier response")
	}
	return &p, nil
}

// pageOf returns the first videos that a query selects, in order, and the cursor for more.
func pageOf(all []*video, q Query, after *position) (page []*video, next string) {
	for _, one := range all {
		p := one.position()
		inState := q.State == "" || one.state == q.State
		wanted := inState && (one.unchecked || !q.Unchecked)
		wasListed := after != nil && p.compare(*after) <= 0
		isTooLate := len(page) > q.Limit && p.compare(page[q.Limit].position()) > 0
		if !wanted || wasListed || isTooLate {
			continue
		}
		i, _ := slices.BinarySearchFunc(page, p, func(other *video, p position) int { return other.position().compare(p) })
		page = slices.Insert(page, i, one)
		page = page[:min(len(page), q.Limit+1)] // one more shows that there is a next page
	}

	if len(page) <= q.Limit {
		return page, ""
	}
	last := page[q.Limit-1].position()
	return page[:q.Limit], fmt.Sprintf(cursorForm, last.saving, last.size, last.id)
}
