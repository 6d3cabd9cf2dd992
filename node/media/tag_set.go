package media

import (
	"strings"
	"unicode/utf8"
)

// tagSet holds raw tags under the names that the file's format uses. FFmpeg compares names
// case-insensitively.
type tagSet struct {
	order    []string          // lower-case names in file order
	values   map[string]string // name -> value
	spelling map[string]string // name -> its spelling in the file
	joined   bool              // a name occurred twice, which changes FFmpeg's order
}

// setIfAbsent stores a value unless the name already has one.
func (l *tagSet) setIfAbsent(name, value string) {
	own := name
	name = strings.ToLower(name)
	if _, there := l.values[name]; there {
		return
	}
	if l.values == nil {
		l.values, l.spelling = map[string]string{}, map[string]string{}
	}
	l.spelling[name] = own
	l.order = append(l.order, name)
	l.values[name] = value
}

// inOrder returns the values in file order.
func (l *tagSet) inOrder() []string {
	values := make([]string, len(l.order))
	for i, name := range l.order {
		values[i] = l.values[name]
	}
	return values
}

// join appends a value to those that the name already has.
func (l *tagSet) join(name, value string) {
	if old, there := l.values[strings.ToLower(name)]; there {
		l.joined = true
		l.values[strings.ToLower(name)] = old + ";" + value
		return
	}
	l.setIfAbsent(name, value)
}

// kept returns the tags that malla keeps, under FFmpeg's names. translated maps the format's own
// names to those. If two map to the same name, the later one wins. ok is false if FFmpeg might
// report something else.
func (l *tagSet) kept(translated map[string]string) (tags map[string]Text, ok bool) {
	tags = map[string]Text{}
	twice := l.joined
	for _, own := range l.order {
		name, value := own, l.values[own]
		if other := translated[own]; other != "" {
			name = other
		}
		if !keepsTag(name) {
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
		tags[name] = Text(value)
	}
	return tags, true
}
