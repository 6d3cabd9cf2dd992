package jellyfin

import (
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

// groups maps item types to the groups that package library describes by way of an episode.
var groups = map[string]string{typeSeries: catalog.OfSeries, typeSeason: catalog.OfSeason}

var providerNames = map[string]string{"imdb": "Imdb", "tmdb": "Tmdb", "tvdb": "Tvdb"}

func (c *call) factsOf(e *entry) catalog.Facts {
	if e.video.File == nil {
		return catalog.Facts{}
	}
	return c.imagesOf(e).Sidecars().Facts(groups[e.itemType])
}

// addFacts adds the external IDs, the age rating and the score. It reads no files.
func (c *call) addFacts(item object, e *entry) {
	facts, ids := c.factsOf(e), object{}
	for site, id := range facts.IDs {
		ids[providerNames[site]] = id
	}
	item["ProviderIds"] = ids
	if label := sidecar.AgeLabel(facts.AgeRating); label != "" {
		item["OfficialRating"] = label
	}
	if facts.Score > 0 {
		item["CommunityRating"] = facts.Score
	}
}

// scoreOrder returns the number that sorts an entry by its score.
func (c *call) scoreOrder(e *entry) int64 { return int64(c.gradesOf(e).Score) }

// ageOrder returns the number that sorts an entry by its age rating. Unrated entries come first.
func (c *call) ageOrder(e *entry) int64 { return int64(c.gradesOf(e).Age) }

func (c *call) gradesOf(e *entry) catalog.Grades {
	switch {
	case !e.isSketch:
		return c.factsOf(e).Grades()
	case e.itemType == typeSeries:
		return e.of.Main().SeriesGrades
	}
	return e.of.Main().Grades
}
