package library

import (
	"cmp"
	"errors"
	"maps"
	"slices"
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
	if err := u.registerAll([]state.MediaID{m.ID}); err != nil {
		return m, err
	}
	others := u.editsOfVersions(&m, tags)
	if _, err := u.Propose(state.EditMedia{ID: m.ID, Owner: u.ID, Name: name, Tags: tags}); err != nil {
		return m, err
	}
	if err := u.proposeEdits(others); err != nil {
		return m, err
	}
	m, _ = u.View().Media(m.ID)
	return m, nil
}

// workTags are the tags that say which song, film or episode a file is.
var workTags = []string{"title", "album", "show", "date", "season_number", "episode_sort", "video_kind"}

// editsOfVersions returns the edits that keep the other versions and parts of an item with it, if it is the one that lists show.
func (u User) editsOfVersions(m *state.Media, tags map[string]*string) (edits []state.Command) {
	v := u.View()
	if u.ListedAs(m) != m.ID {
		return nil
	}
	others := u.Versions(m)
	if e := catalog.Of(v).EntryOf(m.ID); e != nil {
		others = slices.Collect(u.filesOf(e))
	}
	for _, other := range others {
		same := maps.Clone(tags)
		maps.DeleteFunc(same, func(name string, value *string) bool {
			own, edited := other.Edited.Map()[name]
			switch {
			case name == state.AgeRatingTag: // without an edit, it follows a stricter one anyway
				return !edited || value == nil || !catalog.IsStricter(cmp.Or(*value, "NR"), other.EditedRating())
			case value == nil && own != m.Edited.Get(name):
				return true
			}
			shared := slices.Contains(workTags, name) || m.Content.Kind == "video" && slices.Contains(state.DescriptionTags, name)
			return !shared || v.MainVersion(other).ID != other.ID && !edited // a conversion follows anyway
		})
		if other.ID != m.ID && len(same) > 0 {
			edits = append(edits, state.EditMedia{ID: other.ID, Owner: u.ID, Tags: same})
		}
	}
	return edits
}

// proposeEdits commits edits, except those of items that are gone.
func (u User) proposeEdits(edits []state.Command) error {
	if len(edits) == 0 {
		return nil
	}
	for _, err := range u.ProposeAll(edits) {
		if err != nil && !errors.Is(err, state.ErrNotFound) {
			return err
		}
	}
	return nil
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
			edits = append(edits, u.editsOfVersions(&m, tags)...)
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
	if err := u.proposeEdits(edits); err != nil {
		return nil, err
	}
	var now []state.Media
	for _, id := range ids {
		if m, there := u.View().Media(id); there {
			now = append(now, m)
		}
	}
	return now, nil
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
