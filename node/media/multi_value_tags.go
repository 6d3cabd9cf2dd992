package media

import (
	"bytes"
	"maps"
	"slices"
	"strings"
)

// multiValueTags holds the tags that can have several values: people and genres. For ID3 and MP4,
// FFmpeg reports only the first value; for FLAC and Ogg, it joins them with semicolons.
var multiValueTags = map[string]bool{"artist": true, "album_artist": true, "composer": true, "genre": true}

const valueSeparator = ";"

// MultiValueTags returns the sorted names of the tags that have more than one value.
func (i Info) MultiValueTags() []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(multiValueTags)) {
		if strings.Contains(i.Tags[name], valueSeparator) {
			names = append(names, name)
		}
	}
	return names
}

// addValue adds a value to a tag unless it is already present.
func addValue(people map[string][]string, name, value string) {
	if value = strings.TrimSpace(value); value != "" && !slices.Contains(people[name], value) {
		people[name] = append(people[name], value)
	}
}

// readValues reads all values of a frame of n bytes.
func (t *id3Tag) readValues(name string, at, n int64) bool {
	if n < 2 || n > maxID3Text {
		return true
	}
	body := t.file.read(at, int(n))
	if body == nil {
		return false
	}
	for rest := body[1:]; len(rest) > 0; {
		value, behind, err := id3Text(body[0], rest)
		if err != nil {
			break
		}
		// Only the first value may have a byte order mark.
		if body[0] == 1 && len(behind) > 1 && !bytes.HasPrefix(behind, []byte{0xff, 0xfe}) && !bytes.HasPrefix(behind, []byte{0xfe, 0xff}) {
			behind = append(slices.Clone(rest[:2]), behind...)
		}
		if name == "genre" {
			if genre, ok := genreOf(value); ok {
				value = genre
			}
		}
		addValue(t.multiValues, name, value)
		rest = behind
	}
	return true
}

// iTunesItems returns the atoms of the iTunes tag list.
func (w *fileReader) iTunesItems() []atom {
	at := atom{to: w.size}
	for _, kind := range []string{"moov", "udta", "meta", "ilst"} {
		all, _ := w.atoms(at.from, at.to)
		i := slices.IndexFunc(all, func(a atom) bool { return a.kind == kind })
		if i < 0 {
			return nil
		}
		if at = all[i]; kind == "meta" {
			at.from += 4 // skip the version
		}
	}
	items, _ := w.atoms(at.from, at.to)
	return items
}

// iTunesValues reads all values of the multi-valued iTunes tags.
func (w *fileReader) iTunesValues(people map[string][]string) {
	for _, item := range w.iTunesItems() {
		name := iTunesNames[item.kind]
		if !isMultiValued(name) || item.kind == "gnre" {
			continue
		}
		values, _ := w.atoms(item.from, item.to)
		for _, v := range values {
			if size := v.to - v.from - 8; v.kind == "data" && size > 0 && size <= maxComment {
				addValue(people, name, string(w.read(v.from+8, int(size))))
			}
		}
	}
}

// id3Values adds all values of the tags that can have several.
func (w *fileReader) id3Values(people map[string][]string) {
	(&id3Tag{file: w, multiValues: people}).read()
}

// isMultiValued reports whether a tag can have several values.
func isMultiValued(name string) bool { return multiValueTags[name] }
