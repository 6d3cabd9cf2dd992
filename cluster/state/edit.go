package state

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	maxTags    = 64   // edited tags per item
	maxTagName = 100  // bytes
	maxTagLen  = 1000 // bytes
)

// editLevel is the first format level at which items can be edited.
const editLevel = 4

// SupportsTagEdits reports whether the mesh's format level supports edited tags.
func (v *View) SupportsTagEdits() bool { return v.Level() >= editLevel }

// EditMedia renames an item or changes its tags, without changing its content. It fails with
// Conflict if the name is taken. Editing an item that came from a guest accepts it into the owner's
// library.
type EditMedia struct {
	ID    MediaID `json:"id"`
	Owner UserID  `json:"owner"`
	Name  string  `json:"name,omitempty"` // empty means unchanged

	// Tags is merged into the earlier edits. The proposer must normalize the names with [TagName],
	// whose result may differ between versions. A value overrides the file's tag, an empty string
	// hides it, and null restores it.
	Tags map[string]*string `json:"tags,omitempty"`
}

func (EditMedia) level() int { return editLevel }

func (c EditMedia) apply(t *tx) (string, error) {
	old, err := t.mediaOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	m := *old
	if c.Name != "" && c.Name != old.Name {
		if err := CheckMediaName(c.Name); err != nil {
			return "", err
		}
		if there := t.itemNamed(c.Owner, c.Name); there != nil && there.ID != m.ID {
			return "", Errorf(Conflict, "a file named %q already exists: choose another name", c.Name)
		}
		m.Name = c.Name
		if m.Folder != "" {
			if err := t.place(&m, t.pathNamed(old, c.Name), true); err != nil {
				return "", err
			}
		}
	}
	if m.Edited, err = applyTagEdits(old.Edited, c.Tags); err != nil {
		return "", err
	}
	if _, rated := c.Tags[AgeRatingTag]; rated {
		m.MinAge = nil // children lose access at once, until the new age is derived
		t.replaceKeptRatings(&m)
	}
	m.Modified, m.Guest = t.index, false
	media.put(t, &m)
	t.moveRatings(old, &m)
	return string(m.ID), nil
}

// applyTagEdits returns the tag overrides that result from applying change to before.
func applyTagEdits(before Tags, change map[string]*string) (Tags, error) {
	if len(change) == 0 {
		return before, nil
	}
	if err := CheckTags(change); err != nil {
		return "", err
	}
	tags := before.Map()
	if tags == nil {
		tags = map[string]string{}
	}
	for name, value := range change {
		if value == nil {
			delete(tags, name)
			continue
		}
		tags[name] = *value
	}
	if len(tags) > maxTags {
		return "", InvalidField("tags", "must not be more than %d: remove some", maxTags)
	}
	return TagsOf(tags), nil
}

// CheckTags returns an error if the tags are not valid for an item.
func CheckTags(tags map[string]*string) error {
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		switch value := tags[name]; {
		case name == "" || len(name) > maxTagName || strings.ContainsAny(name, "=\x00\n"):
			return InvalidField("tags", "has a name that cannot be stored in a file: %q", truncateUTF8(name, maxTagName))
		case value == nil:
		case len(*value) > maxTagLen:
			return InvalidField("tags."+name, "is longer than %d bytes", maxTagLen)
		case !utf8.ValidString(*value) || strings.ContainsFunc(*value, func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' }):
			return InvalidField("tags."+name, "must be text without control characters")
		}
	}
	return nil
}
