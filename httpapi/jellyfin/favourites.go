package jellyfin

import (
	"strings"

	"malla/node/library"
)

// Videos and series are favourites of the library, which the web page shows too. The heart on anything else is a preference.

func (c *call) isFavourite(e *entry) bool {
	switch e = c.withUserData(e); {
	case e == nil:
		return false
	case e.isVideo():
		return !c.Library().RatingOf(e.video.File).FavouriteAt.IsZero()
	case e.itemType == typeSeries:
		return !c.View().Rating(c.UserID(), c.seriesID(e)).FavouriteAt.IsZero()
	}
	return c.View().Preference(c.UserID(), favouritePrefix+c.refOf(e).String()) != ""
}

func (c *call) seriesID(e *entry) string { return c.videos().IDWith(c.View(), e.of, e.video.File) }

func (c *call) setFavourite(e *entry, to bool) (err error) {
	switch change := (library.RatingChange{Favourite: &to}); {
	case e.isVideo():
		_, err = c.Library().Rate(string(e.video.File.ID), change)
	case e.itemType == typeSeries:
		_, err = c.Library().MarkSeries(c.seriesID(e), change)
	case to:
		err = c.setPreference(favouritePrefix+c.refOf(e).String(), e.itemType)
	default:
		err = c.setPreference(favouritePrefix+c.refOf(e).String(), "")
	}
	return err
}

func (c *call) favouriteSeasons() (all []*entry) {
	for p := range c.View().Preferences(c.UserID()) {
		if key, ok := strings.CutPrefix(p.Name, favouritePrefix); ok && p.Value == typeSeason {
			if e := c.find(parseRef(key)); e != nil {
				all = append(all, e)
			}
		}
	}
	return all
}
