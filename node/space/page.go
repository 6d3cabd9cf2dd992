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

// pageOf returns the videos that a query selects, in order, and the cursor for more.
func pageOf(all []*video, q Query, after *position) (page []*video, next string) {
	type entry struct {
		position
		video *video
	}
	selected := make([]entry, 0, len(all))
	for _, one := range all {
		inState := q.State == "" || one.state == q.State
		wanted := inState && (one.unchecked || !q.Unchecked)
		if p := one.position(); wanted && (after == nil || p.compare(*after) > 0) {
			selected = append(selected, entry{p, one})
		}
	}
	slices.SortFunc(selected, func(a, b entry) int { return a.compare(b.position) })

	if len(selected) > q.Limit {
		selected = selected[:q.Limit]
		last := selected[q.Limit-1]
		next = fmt.Sprintf(cursorForm, last.saving, last.size, last.id)
	}
	for _, e := range selected {
		page = append(page, e.video)
	}
	return page, next
}
