package playback

import (
	"cmp"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

// Describe implements [endpoint.Downloads]. The owner's edits override the .nfo file, and that
// overrides the item's tags.
func (c call) Describe(m *state.Media, of string) (d sidecar.Description, err error) {
	if nfo, ok := library.NFOOf(c.View(), m, of); ok {
		data, err := c.readText(&nfo)
		if err != nil {
			return d, err
		}
		d = sidecar.Describe(data)
		if nfo.Folder != "" {
			if err := c.fillFromTMDB(&d, m, of); err != nil {
				return d, err
			}
		}
	}
	if edited := m.Edited.Map()["genre"]; len(d.Genres) == 0 || edited != "" && of == "" {
		d.Genres = state.SplitNames(m.Song().Genre)
	}
	if of == "" {
		d.Plot = cmp.Or(m.Edited.Map()["description"], d.Plot, m.Tags()["description"])
	}
	return d, nil
}

// fillFromTMDB completes the description from a local .nfo file, which may have only an id, or be
// release notes.
func (c call) fillFromTMDB(d *sidecar.Description, m *state.Media, of string) error {
	nfo, ok := catalog.OnlineNFO(c.View(), m, of)
	if !ok {
		return nil
	}
	data, err := c.readText(&nfo)
	if err != nil {
		return err
	}
	online := sidecar.Describe(data)
	d.Plot, d.Tagline, d.AgeRating = cmp.Or(d.Plot, online.Plot), cmp.Or(d.Tagline, online.Tagline), cmp.Or(d.AgeRating, online.AgeRating)
	d.Genres, d.Ratings, d.People = orList(d.Genres, online.Genres), orList(d.Ratings, online.Ratings), orList(d.People, online.People)
	return nil
}

func orList[T any](list, fallback []T) []T {
	if len(list) > 0 {
		return list
	}
	return fallback
}
