// Package tagmap maps the tags of all formats to common names.
//
// Tags have three forms. [Fields] holds them as a file names them. [Tags] lists all of them under canonical
// names, for writing them to another file. A [media.Info] has only those that the library shows; see
// [CopyKept].
package tagmap

import (
	"maps"
	"slices"
	"strings"
)

// A Tag is one value of a tag, independent of any format.
type Tag struct {
	Name  string // see [Canonical]; empty for data that only its own format can hold
	Value string

	Label string // the name as the file spells it
	Frame []byte // the ID3v2.3 frame, if it holds more than the value, such as a language
	Atom  []byte // the iTunes atom, if it is not text
}

// Tags lists all tags of a file. A name occurs once for each of its values.
type Tags []Tag

// Values returns the values of a tag.
func (t Tags) Values(name string) (values []string) {
	for _, tag := range t {
		if tag.Name == name {
			values = append(values, tag.Value)
		}
	}
	return values
}

// Get returns the values of a tag as one text.
func (t Tags) Get(name string) string { return strings.Join(t.Values(name), ValueSeparator) }

// Set replaces a tag, which may have any of its names. An empty value removes it.
func (t *Tags) Set(name, value string) {
	var c Collector
	c.Add(Tag{Label: name, Value: value})
	name = Canonical(name)
	if value != "" && t.Get(name) == value {
		return
	}
	*t = append(slices.DeleteFunc(*t, func(old Tag) bool { return old.Name == name || c.Tags.Get(old.Name) != "" }), c.Tags...)
}

// Fill adds the tags of more whose names t lacks.
func (t *Tags) Fill(more Tags) {
	has := map[string]bool{}
	for _, tag := range *t {
		has[tag.Name] = true
	}
	for _, tag := range more {
		if !has[tag.Name] {
			*t = append(*t, tag)
		}
	}
}

// StandIn renames the tag from if there is no tag to.
func (t Tags) StandIn(from, to string) {
	if t.Get(to) != "" {
		return
	}
	for i := range t {
		if t[i].Name == from {
			t[i].Name, t[i].Label = to, to
		}
	}
}

// Names returns the sorted names of the tags that describe the recording.
func (t Tags) Names() []string {
	t = slices.Clone(t)
	t.StandIn("description", "comment") // a Vorbis comment does not tell them apart
	names := map[string]bool{}
	for _, tag := range t {
		unset := tag.Value == "0" && NumberSize(tag.Place().Atoms) > 0 // as in COMPILATION=0
		if !unset && !privateTag.MatchString(tag.Name) {
			names[tag.Name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// ForConversion returns the tags that a converted file should have. It may change t.
func (t Tags) ForConversion() Tags {
	t.StandIn("synced_lyrics", LyricsTag)
	t.StandIn("release_date", "date")
	t.convertOpusGain()
	return slices.DeleteFunc(t, func(tag Tag) bool { return IsFromMuxer(tag.Name) || IsStale(tag.Name) })
}

// Joined returns the named tags with one value each, for formats in which players read only one.
// The tags in withTotal include their total, as in 3/12.
func (t Tags) Joined(withTotal ...string) (all Tags) {
	seen := map[string]bool{"": true}
	for _, name := range withTotal {
		seen[name+"_total"] = t.Get(name) != ""
	}
	for _, tag := range t {
		if seen[tag.Name] {
			continue
		}
		seen[tag.Name], tag.Value = true, t.Get(tag.Name)
		if tag.Name == "comment" || tag.Name == LyricsTag {
			tag.Value = strings.Join(t.Values(tag.Name), "\n\n")
		}
		if total := t.Get(tag.Name + "_total"); total != "" && slices.Contains(withTotal, tag.Name) {
			tag.Value += "/" + total
		}
		all = append(all, tag)
	}
	return all
}
