package library

import (
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

var describable = []string{catalog.OfSeries, catalog.OfSeason, catalog.OfAlbum, catalog.OfArtist}

// describe sends an item's description.
func (c call) describe() error {
	of := c.Query("of")
	if of != "" && !slices.Contains(describable, of) {
		return state.InvalidField("of", "must be one of %s, or be left out", strings.Join(describable, ", "))
	}
	m, err := c.Library().Item(c.Param("ref"))
	if err != nil {
		return err
	}
	told, err := c.Describe(&m, of)
	if err != nil {
		return err
	}
	d := api.Description{Plot: told.Plot, Tagline: told.Tagline, Genres: told.Genres, AgeRating: told.AgeRating}
	for _, r := range told.Ratings {
		d.Ratings = append(d.Ratings, api.Rating(r))
	}
	for _, p := range told.People {
		d.People = append(d.People, api.Credit(p))
	}
	if of == "" {
		for _, film := range c.Library().Similar(&m, d.Genres) {
			d.Similar = append(d.Similar, c.viewer.Item(film))
		}
	}
	if m.Content.Kind == "video" {
		c.addVideoDescription(&d, &m, of)
	}
	d.Match = c.Library().MatchOf(&m)
	return c.SendJSON(d)
}

// addVideoDescription adds the artwork and the facts of a video, or of its series or season.
func (c call) addVideoDescription(d *api.Description, m *state.Media, of string) {
	facts, images := catalog.SidecarsOf(c.View(), m).Facts(of), library.ImagesOf(c.View(), m)
	d.Logo = items.Artwork(images, m, catalog.Logo)
	d.IDs, d.Collection, d.AgeRating = facts.IDs, facts.Collection, sidecar.AgeLabel(facts.AgeRating)
	if facts.Score == 0 {
		d.Ratings = nil
	} else if len(d.Ratings) == 0 || d.Ratings[0].Value != facts.Score { // the owner has edited it
		d.Ratings = slices.Insert(d.Ratings, 0, api.Rating{Value: facts.Score})
	}
	switch of {
	case "":
		for _, film := range c.Library().Collection(m) {
			d.InCollection = append(d.InCollection, c.viewer.Item(film))
		}
	case catalog.OfSeason:
		d.Poster, d.Backdrop = items.SeasonArtwork(images, m, ""), items.SeasonArtwork(images, m, catalog.Backdrop)
	}
}
