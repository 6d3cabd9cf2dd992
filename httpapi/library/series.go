package library

import (
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
	"malla/node/library/catalog"
)

// listSeries lists series by title, or with ?sort=-created by newest episode.
func (c call) listSeries() error {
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

func (c call) seriesOf(s *library.Series) api.Series {
	one := api.Series{
		ID: s.ID, Title: s.Title, Year: s.Year, Seasons: append([]int{}, s.Seasons()...), Episodes: len(s.Episodes), Seen: s.Seen,
		Owner: c.Library().OtherUserName(s.Owner), CreatedAt: api.WireTime(s.Added()), Taste: items.UserData(c.View().Rating(c.UserID(), s.ID)),
	}
	for _, e := range s.Episodes {
		if e.Main().Season <= 0 {
			one.Specials++
		}
	}
	first, images := s.First, library.ImagesOf(c.View(), s.First)
	if s.Next == first {
		one.Next = new(c.Items.MediaWith(c.View(), first, images))
		one.Next.Personal = c.viewer.Personal(first)
	} else if s.Next != nil {
		one.Next = new(c.viewer.Item(s.Next))
	}
	one.Poster = items.Poster(images, catalog.OfSeries, first)
	one.Portrait, one.Backdrop = images.Series() != first, items.Artwork(images, first, catalog.Backdrop)
	if one.Owner == "" {
		one.Folder, one.AgeRating = c.View().PathOfFolder(catalog.FolderOfSeries(c.View(), first)), s.AgeRating(c.View())
	}
	return one
}

// editSeries sets the age rating for the later episodes of a series.
func (c call) editSeries() error {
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
