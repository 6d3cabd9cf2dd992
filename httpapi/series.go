package httpapi

import (
	"fmt"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// listSeries lists series by title, or with ?sort=-created by newest episode.
func (c *call) listSeries() error {
	q, err := c.libraryQuery()
	if err != nil {
		return err
	}
	some, next, err := c.Library().Series(q)
	if err != nil {
		return err
	}
	answer := api.SeriesList{Series: []api.Series{}, Next: next}
	for _, s := range some {
		answer.Series = append(answer.Series, c.seriesOf(s))
	}
	return c.SendJSON(answer)
}

func (c *call) seriesOf(s *library.Series) api.Series {
	one := api.Series{
		ID: s.ID, Title: s.Title, Year: s.Year, Seasons: append([]int{}, s.Seasons()...), Episodes: len(s.Episodes), Seen: s.Seen,
		Owner: c.Library().OtherUserName(s.Owner), CreatedAt: api.WireTime(s.Added()), Taste: userDataOf(c.view.Rating(c.UserID(), s.ID)),
	}
	for _, e := range s.Episodes {
		if e.Main().Season <= 0 {
			one.Specials++
		}
	}
	first, images := s.First, library.ImagesOf(c.view, s.First)
	if s.Next == first {
		one.Next = new(c.api.mediaWith(c.view, first, images))
		one.Next.Personal = c.personal(first)
	} else if s.Next != nil {
		one.Next = new(c.itemOf(s.Next))
	}
	one.Poster = posterFor(images, catalog.OfSeries, first)
	one.Portrait, one.Backdrop = images.Series() != first, artworkOf(images, first, catalog.Backdrop)
	if one.Owner == "" {
		one.Folder, one.AgeRating = c.view.PathOfFolder(catalog.FolderOfSeries(c.view, first)), s.AgeRating(c.view)
	}
	return one
}

// editSeries sets the age rating for the later episodes of a series.
func (c *call) editSeries() error {
	var ask api.SeriesChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	s, err := c.Library().RateSeries(c.Param("id"), ask.AgeRating)
	if err != nil {
		return err
	}
	return c.SendJSON(c.seriesOf(s))
}

// setVideoFields sets the fields specific to videos: category, title, artwork, parts and episode.
func setVideoFields(v *state.View, item *api.Media, m *state.Media, images library.Images) {
	t, all := catalog.TitleOf(v, m), catalog.Of(v)
	versions := t.Versions
	if t.Part > 0 {
		versions = slices.Concat([]string{fmt.Sprint("part ", t.Part)}, versions)
	}
	item.MinAge = m.MinAge
	item.Shelf, item.Title, item.Version = t.Kind, t.Title, strings.Join(versions, ", ")
	item.Backdrop, item.Landscape = artworkOf(images, m, catalog.Backdrop), artworkOf(images, m, catalog.Landscape)
	if t.Year != 0 {
		item.Year = t.Year
	}
	if video := all.Video(m.ID); video != nil && t.Kind == naming.HomeVideo {
		item.Recorded = video.Recorded().Format("2006-01-02T15:04:05")
	}
	id := ""
	if e := all.EntryOf(m.ID); e != nil {
		id = all.IDWith(v, e, m)
		for _, part := range e.PartsAfter(all.Video(m.ID)) {
			item.Parts = append(item.Parts, string(part.ID))
		}
	}
	if t.Kind != naming.Episode {
		item.FilmID = id
		return
	}
	item.Title, item.Series, item.SeriesID = t.Name, t.Title, id
	if t.Season != naming.None {
		item.Season = &t.Season
	}
	if t.Season != naming.None && id != "" {
		item.SeasonID = catalog.SeasonID(id, t.Season)
	}
	item.Episode = max(t.Episode, 0)
}
