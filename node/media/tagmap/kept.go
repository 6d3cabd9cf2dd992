package tagmap

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"malla/node/media"
)

type keptTag struct {
	name    string
	aliases []string // in lower case
}

// keptTags lists the tags that malla keeps, out of hundreds: those that pages and playlists show.
// Each has several names across formats and programs. The first name with a value wins.
var keptTags = withSpellings([]keptTag{
	{"title", []string{"title", "track title", "name"}},
	// The last aliases are for classical music, which often has no artist.
	{"artist", []string{"artist", "artists", "performer", "performers", "lead performer", "author", "ensemble", "orchestra", "conductor", "composer"}},
	{"album", []string{"album", "album title", "wm/albumtitle", "product"}},
	{"album_artist", []string{"album artist", "album artists", "wm/albumartist", "band", "ensemble"}},
	{"composer", []string{"composer", "composers", "tcm"}},
	{"genre", []string{"genre", "genres", "wm/genre"}},
	{"date", []string{"date", "year", "wm/year", "release date", "date released", "release year", "recording date", "record date", "date recorded"}},
	{"original_date", []string{"original date", "tdor", "wm/originalreleasetime", "original year", "tory", "tor", "wm/originalreleaseyear"}},
	{"track", []string{"track", "track number", "track num", "part number", "wm/tracknumber"}},
	{"disc", []string{"disc", "disc number", "disk", "disk number", "part of set", "tpa", "wm/partofset"}},
	{"comment", []string{"comment"}},
	{"description", []string{"description"}},
	{"show", []string{"show"}},
	{"season_number", []string{"season_number"}},
	{"episode_sort", []string{"episode_sort"}},
	{"media_type", []string{"media_type"}}, // iTunes codes: 9 is a film, 10 an episode
	{"copyright", []string{"copyright"}},
	{"publisher", []string{"publisher", "tpb"}},
	{"language", []string{"language"}},
	{"compilation", []string{"compilation", "itunes compilation", "wm/iscompilation"}},
	{"musicbrainz_albumid", []string{"musicbrainz_albumid", "musicbrainz album id", "musicbrainz/album id"}},

	// Loudness for players: ReplayGain and its Opus equivalent (RFC 7845, section 5.2.1).
	{"replaygain_track_gain", []string{"replaygain_track_gain"}},
	{"replaygain_track_peak", []string{"replaygain_track_peak"}},
	{"replaygain_album_gain", []string{"replaygain_album_gain"}},
	{"replaygain_album_peak", []string{"replaygain_album_peak"}},
	{"r128_track_gain", []string{"r128_track_gain"}},
	{"r128_album_gain", []string{"r128_album_gain"}},

	// From cameras and phones.
	{"location", []string{"location", "com.apple.quicktime.location.iso6709"}},
	{"make", []string{"make", "com.apple.quicktime.make"}},
	{"model", []string{"model", "com.apple.quicktime.model"}},
	{"recorded", []string{"com.apple.quicktime.creationdate"}},
})

// withSpellings adds, for each alias with spaces, the variants with underscores and with no separator.
func withSpellings(tags []keptTag) []keptTag {
	for i := range tags {
		var all []string
		for _, alias := range tags[i].aliases {
			for _, space := range []string{"_", "", " "} {
				if name := strings.ReplaceAll(alias, " ", space); !slices.Contains(all, name) {
					all = append(all, name)
				}
			}
		}
		tags[i].aliases = all
	}
	return tags
}

// keptAliases holds every alias in [keptTags].
var keptAliases = func() map[string]bool {
	all := map[string]bool{}
	for _, tag := range keptTags {
		for _, alias := range tag.aliases {
			all[alias] = true
		}
	}
	return all
}()

// Aliases returns every spelling of the tags that malla keeps.
func Aliases() []string { return slices.Sorted(maps.Keys(keptAliases)) }

// CopyKept copies the tags that malla keeps from from to tags, without overwriting any.
func CopyKept(tags map[string]string, from map[string]media.Text) {
	lower := Lowered(from)
	for _, tag := range keptTags {
		for _, alias := range tag.aliases {
			if value := lower[alias].Line(media.MaxTagBytes); value != "" && tags[tag.name] == "" {
				tags[tag.name] = value
			}
		}
	}
}

// Lowered returns tags with lower-case names.
func Lowered(tags map[string]media.Text) map[string]media.Text {
	lower := make(map[string]media.Text, len(tags))
	for name, value := range tags {
		lower[strings.ToLower(name)] = value
	}
	return lower
}

// IsKept reports whether a lower-case name is an alias of a tag that malla keeps.
func IsKept(name string) bool { return keptAliases[name] }

// FillInfo sets the tags that are missing or contain undecodable characters.
func FillInfo(i *media.Info, from map[string]media.Text) {
	more := map[string]string{}
	CopyKept(more, from)
	for name, value := range more {
		if old := i.Tags[name]; old == "" || strings.ContainsRune(old, utf8.RuneError) {
			SetInInfo(i, name, value)
		}
	}
}

// ReplaceInInfo replaces the values that are keys of meant.
func ReplaceInInfo(i *media.Info, meant map[string]string) {
	for name, value := range i.Tags {
		if other := meant[value]; other != "" {
			i.Tags[name] = media.Text(other).Line(media.MaxTagBytes)
		}
	}
}

// SetInInfo sets a tag of i.
func SetInInfo(i *media.Info, name, value string) {
	if i.Tags == nil {
		i.Tags = map[string]string{}
	}
	i.Tags[name] = value
}
