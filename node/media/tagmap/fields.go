package tagmap

import (
	"strings"
	"unicode/utf8"

	"malla/node/media"
	"malla/node/media/charset"
)

// Fields holds raw tags under the names that the file's format uses. FFmpeg compares names
// case-insensitively.
type Fields struct {
	Order    []string          // lower-case names in file order
	Values   map[string]string // name -> value
	Spelling map[string]string // name -> its spelling in the file
	joined   bool              // a name occurred twice, which changes FFmpeg's order
}

// SetIfAbsent stores a value unless the name already has one.
func (f *Fields) SetIfAbsent(name, value string) {
	own := name
	name = strings.ToLower(name)
	if _, there := f.Values[name]; there {
		return
	}
	if f.Values == nil {
		f.Values, f.Spelling = map[string]string{}, map[string]string{}
	}
	f.Spelling[name] = own
	f.Order = append(f.Order, name)
	f.Values[name] = value
}

// InOrder returns the values in file order.
func (f *Fields) InOrder() []string {
	values := make([]string, len(f.Order))
	for i, name := range f.Order {
		values[i] = f.Values[name]
	}
	return values
}

// Join appends a value to those that the name already has.
func (f *Fields) Join(name, value string) {
	if old, there := f.Values[strings.ToLower(name)]; there {
		f.joined = true
		f.Values[strings.ToLower(name)] = old + ";" + value
		return
	}
	f.SetIfAbsent(name, value)
}

// Kept returns the tags that malla keeps, under FFmpeg's names. translated maps the format's own
// names to those. If two map to the same name, the later one wins. ok is false if FFmpeg might
// report something else.
func (f *Fields) Kept(translated map[string]string) (tags map[string]media.Text, ok bool) {
	tags = map[string]media.Text{}
	twice := f.joined
	for _, own := range f.Order {
		name, value := own, f.Values[own]
		if other := translated[own]; other != "" {
			name = other
		}
		if !IsKept(name) {
			continue
		}
		if _, there := tags[name]; there {
			if twice {
				return nil, false
			}
			twice = true
		}
		if !utf8.ValidString(value) || strings.ContainsAny(value, "\uFFFE\uFFFF") { // ffprobe replaces these
			return nil, false
		}
		tags[name] = media.Text(value)
	}
	return tags, true
}

// Texts returns all tags under FFmpeg's names. translated maps the format's own names to those.
func (f *Fields) Texts(translated map[string]string) map[string]media.Text {
	tags := map[string]media.Text{}
	for _, own := range f.Order {
		name := own
		if other := translated[own]; other != "" {
			name = other
		}
		if tags[name] == "" {
			tags[name] = media.Text(charset.ValuesToUTF8([]byte(f.Values[own])))
		}
	}
	return tags
}
