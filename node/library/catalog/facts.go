package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
	"unique"

	"malla/cluster/state"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

// Facts are the short fields of a description. They are in the replicated state, so lists can have
// them without reading files.
type Facts struct {
	IDs        map[string]string // one of [sidecar.Sites] -> ID
	Collection string
	Genres     string  // separated by semicolons
	AgeRating  string  // as written; see [sidecar.Age] and [sidecar.AgeLabel]
	Score      float64 // up to 10; 0 if unknown
	People     string  // separated by semicolons
	Date       string  // a year or a day, such as 2009-12-17
}

// details returns the facts that only some lists select by.
func (f Facts) details() unique.Handle[Details] {
	d := Details{People: f.People, Collection: f.Collection, AgeRating: sidecar.AgeLabel(f.AgeRating)}
	if _, err := time.Parse(time.DateOnly, f.Date); err == nil {
		d.Released = f.Date
	}
	return unique.Make(d)
}

// Grades are the facts that lists are sorted by.
type Grades struct {
	Score uint16 // in hundredths
	Age   int8   // years; -1 if there is no rating, or it is not understood
}

// Grades returns the score and the age rating as numbers.
func (f Facts) Grades() Grades {
	g := Grades{Score: uint16(f.Score * 100), Age: -1}
	if years := ageOf(f.AgeRating); years != unknownAge {
		g.Age = int8(years)
	}
	return g
}

// Facts returns the facts about a video, or about its series or season. The owner's edits override
// .nfo files, then come IDs in names, and last TMDB. On an episode, an ID in the name or in an edit is
// that of the series.
func (s *Sidecars) Facts(of string) Facts { return s.factsOver(onlineTags(s.view, s.item, of), of) }

// LocalFacts is like Facts without TMDB, whose automatic match may be another film.
func (s *Sidecars) LocalFacts(of string) Facts { return s.factsOver("", of) }

// factsOver returns the local facts, and takes those that are missing from fallback.
func (s *Sidecars) factsOver(fallback state.Tags, of string) Facts {
	tags, edited := map[string]string{}, s.item.Edited.Map()
	maps.Copy(tags, fallback.Map())
	if of == OfSeries || s.title.Kind != naming.Episode {
		maps.Copy(tags, IDsInName(s.title))
	} else {
		maps.DeleteFunc(edited, func(name, _ string) bool { return slices.Contains(sidecar.Sites, name) })
	}
	maps.Copy(tags, s.nfoTags(of))
	if s.title.Kind == naming.Episode && of != OfSeries {
		ratings := []string{s.nfoTags(OfSeries)[state.AgeRatingTag], s.nfoTags(OfSeason)[state.AgeRatingTag], tags[state.AgeRatingTag]}
		tags[state.AgeRatingTag] = strictest(ratings...)
	}
	genres := tags["genre"]
	maps.Copy(tags, edited)
	if of == "" {
		genres = cmp.Or(edited["genre"], genres, s.item.Song().Genre)
	}
	f := Facts{
		IDs: map[string]string{}, Collection: tags["collection"], Genres: genres,
		AgeRating: tags[state.AgeRatingTag], Score: sidecar.Score(tags["score"]), People: tags[sidecar.PeopleTag], Date: tags["date"],
	}
	for _, site := range sidecar.Sites {
		if sidecar.IsID(site, tags[site]) {
			f.IDs[site] = tags[site]
		}
	}
	return f
}

// nfoTags returns the tags of the description, completed with the IDs in other .nfo files such as release notes.
// Files from guests do not count.
func (s *Sidecars) nfoTags(of string) (tags map[string]string) {
	var ids map[string]string
	for f := range s.Assign(of, NFO) {
		if f.Guest {
			continue
		}
		if tags == nil && isDescription(f) {
			tags = f.Content.Tags.Map()
			continue
		}
		for _, site := range sidecar.Sites {
			if id := f.Content.Tags.Get(site); id != "" && ids[site] == "" {
				if ids == nil {
					ids = map[string]string{}
				}
				ids[site] = id
			}
		}
	}
	if ids == nil {
		return tags
	}
	maps.Copy(ids, tags)
	return ids
}

// IDsInName returns the IDs in a name such as "Heat [tmdbid-949]", by site.
func IDsInName(t naming.Title) map[string]string {
	ids := map[string]string{}
	for _, id := range t.IDs {
		if i := strings.IndexAny(id, "-="); i >= 4 {
			ids[strings.ToLower(id[:4])] = id[i+1:]
		}
	}
	return ids
}

// IsStricter reports whether an owner's age rating is stricter than another. NR and one that is not understood are the strictest.
func IsStricter(rating, than string) bool { return ownersAge(rating) > ownersAge(than) }

// strictest returns the first of the strictest ratings. One that is not understood is stricter than any other.
func strictest(ratings ...string) (found string) {
	highest := noAge
	for _, rating := range ratings {
		if age := ageOf(rating); age > highest || found == "" {
			found, highest = rating, age
		}
	}
	return found
}
