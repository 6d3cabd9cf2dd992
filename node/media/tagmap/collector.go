package tagmap

import (
	"maps"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/charset"
)

// A Collector collects the tags from one place in a file.
type Collector struct {
	Tags Tags
	size int // bytes so far
}

// Fits counts n more bytes, and reports whether they may be read.
func (c *Collector) Fits(n int64) bool {
	if n < 0 || n > int64(MaxBytes-c.size) || len(c.Tags) >= MaxCount {
		return false
	}
	c.size += int(n)
	return true
}

// numbered holds the tags whose value may include a total, as in 3/12.
var numbered = map[string]bool{"track": true, "disc": true, "movement": true}

// Add names a tag after its label, and adds it unless it is empty or already there.
func (c *Collector) Add(t Tag) {
	t.Label = media.Text(t.Label).Line(media.MaxTitleBytes)
	t.Name, t.Value = Canonical(t.Label), charset.EnsureUTF8(strings.TrimRight(t.Value, "\x00"))
	if n, total, ok := strings.Cut(t.Value, "/"); ok && numbered[t.Name] {
		t.Value = strings.TrimSpace(n)
		defer c.Add(Tag{Label: t.Name + "_total", Value: strings.TrimSpace(total)})
	}
	counts := numbered[strings.TrimSuffix(t.Name, "_total")]
	if t.Name == "" || strings.TrimSpace(t.Value) == "" || counts && t.Value == "0" || t.Name == "language" && t.Value == "und" || len(c.Tags) >= MaxCount {
		return
	}
	for i, old := range c.Tags {
		switch isDate := strings.HasSuffix(t.Name, "date"); {
		case old.Name != t.Name:
		case isDate && strings.HasPrefix(t.Value, old.Value): // more exact
			c.Tags[i] = t
			return
		case old.Value == t.Value, counts, isDate:
			return
		}
	}
	c.Tags = append(c.Tags, t)
}

// FromTexts lists tags whose spelling is unknown.
func FromTexts(texts map[string]media.Text) Tags {
	var c Collector
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		c.Add(Tag{Label: strings.ToUpper(name), Value: string(texts[name])})
	}
	return c.Tags
}
