package library

import (
	"cmp"
	"errors"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// Edit renames an item, unless name is empty, and edits its tags. A value overrides the tag in the
// file, an empty value hides it, and nil restores it. The file itself is not changed. Editing an
// item that a guest uploaded adds it to the owner's library.
func (u User) Edit(ref, name string, tags map[string]*string) (state.Media, error) {
	m, err := u.Own(ref)
	if err != nil {
		return m, err
	}
	if tags, err = normalizeTags(tags); err != nil {
		return m, err
	}
	if _, err := u.Propose(state.EditMedia{ID: m.ID, Owner: u.ID, Name: name, Tags: tags}); err != nil {
		return m, err
	}
	m, _ = u.View().Media(m.ID)
	return m, nil
}

const maxEdited = 1000 // items per call

// EditAll edits the tags of those items that exist, and returns them.
func (u User) EditAll(refs []string, tags map[string]*string) ([]state.Media, error) {
	tags, err := normalizeTags(tags)
	if err != nil {
		return nil, err
	}
	if len(tags) == 0 {
		return nil, state.InvalidField("tags", "is missing: send the tags to change")
	}
	if len(refs) > maxEdited {
		return nil, state.InvalidField("media", "has %d items: at most %d are allowed per request", len(refs), maxEdited)
	}
	var edits []state.Command
	var ids []state.MediaID
	var gone error
	for _, ref := range refs {
		if m, err := u.Own(ref); err == nil {
			ids, edits = append(ids, m.ID), append(edits, state.EditMedia{ID: m.ID, Owner: m.Owner, Tags: tags})
		} else if gone = err; !errors.Is(err, state.ErrNotFound) {
			return nil, err // nothing has been changed yet
		}
	}
	if len(edits) == 0 && gone != nil {
		return nil, gone
	}
	if err := u.registerAll(ids); err != nil {
		return nil, err
	}
	if rating, ok := tags[state.AgeRatingTag]; ok {
		if err := u.rateWholeSeries(ids, rating); err != nil {
			return nil, err
		}
	}
	for _, err := range u.ProposeAll(edits) {
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return nil, err
		}
	}
	var now []state.Media
	for _, id := range ids {
		if m, there := u.View().Media(id); there {
			now = append(now, m)
		}
	}
	return now, nil
}

// rateWholeSeries records an age rating for the later episodes of each series that has all its episodes among items.
func (u User) rateWholeSeries(items []state.MediaID, rating *string) error {
	if u.View().Level() < state.CatalogLevel {
		return nil
	}
	c, edited := catalog.Of(u.View()), map[*catalog.Entry]map[*catalog.Entry]bool{}
	for _, id := range items {
		e := c.EntryOf(id)
		if e == nil || e.Series == nil || edited[e.Series][e] {
			continue
		}
		if edited[e.Series] == nil {
			edited[e.Series] = map[*catalog.Entry]bool{}
		}
		m := u.View().Item(id)
		if edited[e.Series][e] = true; m == nil || len(edited[e.Series]) < min(len(e.Series.Episodes), maxEdited) {
			continue
		}
		works, err := u.register(m)
		if err != nil {
			return err
		}
		rate := state.RateSeries{Owner: u.ID, AgeRating: *cmp.Or(rating, new(""))}
		for _, w := range works {
			rate.Works = append(rate.Works, w.Ref())
		}
		if _, err := u.Propose(rate); err != nil {
			return err
		}
	}
	return nil
}

// normalizeTags validates tags and converts their names to those that the state uses.
func normalizeTags(asked map[string]*string) (map[string]*string, error) {
	tags := map[string]*string{}
	for name, value := range asked {
		one := state.TagName(name)
		if _, twice := tags[one]; twice {
			return nil, state.InvalidField("tags", "contains %s twice", one)
		}
		if value != nil {
			value = new(strings.TrimSpace(*value))
		}
		tags[one] = value
	}
	return tags, state.CheckTags(tags)
}
