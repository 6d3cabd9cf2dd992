package tagmap

import (
	"maps"
	"slices"
	"strings"

	"malla/node/media"
)

// multiValueTags holds the tags that can have several values: people and genres. For ID3 and MP4,
// FFmpeg reports only the first value; for FLAC and Ogg, it joins them with semicolons.
var multiValueTags = map[string]bool{"artist": true, "album_artist": true, "composer": true, "genre": true}

// IsMultiValued reports whether a tag can have several values.
func IsMultiValued(name string) bool { return multiValueTags[name] }

const ValueSeparator = ";"

// MultiValued returns the sorted names of the tags that have more than one value.
func MultiValued(i media.Info) []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(multiValueTags)) {
		if strings.Contains(i.Tags[name], ValueSeparator) {
			names = append(names, name)
		}
	}
	return names
}

// AddValue adds a value to a tag unless it is already present.
func AddValue(people map[string][]string, name, value string) {
	value = strings.TrimSpace(value)
	if value != "" && !slices.Contains(people[name], value) {
		people[name] = append(people[name], value)
	}
}

// SetValues gives the tags of info all their values, where people has several.
func SetValues(info *media.Info, people map[string][]string) {
	for name, all := range people {
		if len(all) > 1 && info.Tags[name] != "" {
			info.Tags[name] = media.Text(strings.Join(all, ValueSeparator)).Line(media.MaxTagBytes)
		}
	}
}
