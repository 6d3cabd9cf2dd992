package state

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"malla/cluster/quickjson"
)

// Tags are an item's title, artist and so on, stored as a JSON object with sorted keys, or "" if
// there are none. A map would take ten times the memory, and a library can have a million items.
type Tags string

// TagsOf converts a map of tag names and values to Tags.
func TagsOf(tags map[string]string) Tags {
	if len(tags) == 0 {
		return ""
	}
	text, _ := json.Marshal(tags) // cannot fail for strings
	return Tags(text)
}

// Map returns the tags as a new map, or nil if there are none.
func (t Tags) Map() map[string]string {
	if t == "" {
		return nil
	}
	all := t.list(make([]tag, 0, usualTags))
	tags := make(map[string]string, len(all))
	for _, one := range all {
		tags[one.name] = one.value
	}
	return tags
}

// Get returns the value of one tag, or "".
func (t Tags) Get(name string) string {
	if !strings.Contains(string(t), name) && !strings.Contains(string(t), `\`) {
		return ""
	}
	return valueOf(t.list(make([]tag, 0, usualTags)), name)
}

type tag struct{ name, value string }

const usualTags = 24 // capacity of a tag list that needs no allocation

// list appends the tags to all, sorted by name.
func (t Tags) list(all []tag) []tag {
	if strings.Contains(string(t), `\`) {
		var tags map[string]string
		_ = json.Unmarshal([]byte(t), &tags) // TagsOf wrote it
		return append(all, listOf(tags)...)
	}
	for rest := string(t); len(rest) > len(`{}`); { // it begins with {" or ,"
		var one tag
		one.name, rest, _ = strings.Cut(rest[len(`,"`):], `":"`)
		one.value, rest, _ = strings.Cut(rest, `"`)
		all = append(all, one)
	}
	return all
}

func listOf(tags map[string]string) []tag {
	all := make([]tag, 0, len(tags))
	for name, value := range tags {
		all = append(all, tag{name, value})
	}
	slices.SortFunc(all, func(a, b tag) int { return strings.Compare(a.name, b.name) })
	return all
}

func valueOf(all []tag, name string) string {
	for _, one := range all {
		if one.name == name {
			return one.value
		}
	}
	return ""
}

// DecodeQuickly implements [quickjson.Decoder]. It uses the input unchanged if it is in the form that [TagsOf] writes.
func (t *Tags) DecodeQuickly(from *quickjson.Cursor) bool {
	text := from.Value()
	if areTags(text) {
		*t = Tags(text)
		return true
	}
	return json.Unmarshal(text, t) == nil
}

// areTags reports whether text is in the form that [TagsOf] writes. It is a quick check and may
// give false negatives.
func areTags(text []byte) bool {
	var last []byte
	return !bytes.ContainsAny(text, "<>&\u2028\u2029") && quickjson.EachString(text, func(name, _ []byte) bool {
		follows := last == nil || bytes.Compare(last, name) < 0
		last = name
		return follows
	})
}

// MarshalJSON implements [json.Marshaler].
func (t Tags) MarshalJSON() ([]byte, error) {
	if t == "" {
		return []byte("{}"), nil
	}
	return []byte(t), nil
}

// UnmarshalJSON implements [json.Unmarshaler].
func (t *Tags) UnmarshalJSON(text []byte) error {
	var tags map[string]string
	if err := json.Unmarshal(text, &tags); err != nil {
		return err
	}
	*t = TagsOf(tags)
	return nil
}
