package library

import (
	"encoding/json"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
	"malla/node/library/catalog"
)

// listAlbums lists albums, by default sorted by artist.
func (c call) listAlbums() error {
	q, err := c.libraryQuery()
	if err != nil {
		return err
	}
	albums, next, err := c.Library().Albums(q)
	if err != nil {
		return err
	}
	answer := api.AlbumList{Albums: []api.Album{}, Next: next}
	for _, a := range albums {
		answer.Albums = append(answer.Albums, c.albumOf(a))
	}
	return c.SendJSON(answer)
}

func (c call) albumOf(a state.Album) api.Album {
	folder := ""
	if a.Key.Owner == c.UserID() {
		folder = c.View().PathOfFolder(catalog.FolderOfAlbum(c.View(), a.Cover))
	}
	return api.Album{
		Folder:    folder,
		ID:        a.ID,
		Title:     a.Title,
		Artist:    a.Artist,
		ArtistID:  a.Key.ArtistKey().String(),
		Year:      a.Year,
		Count:     a.Count,
		Duration:  a.Duration,
		Audiobook: catalog.IsBook(c.View(), a.Cover),
		Poster:    items.Poster(library.ImagesOf(c.View(), a.Cover), catalog.OfAlbum, a.Cover),
		Owner:     c.Library().OtherUserName(a.Key.Owner),
		CreatedAt: api.WireTime(a.Added),
		Taste:     items.UserData(c.Library().RatingOfSummary(&a)),
	}
}

// listArtists lists artists by name.
func (c call) listArtists() error {
	q, err := c.libraryQuery()
	if err != nil {
		return err
	}
	artists, next, err := c.Library().Artists(q)
	if err != nil {
		return err
	}
	answer := api.ArtistList{Artists: []api.Artist{}, Next: next}
	for _, a := range artists {
		answer.Artists = append(answer.Artists, c.artistOf(a))
	}
	return c.SendJSON(answer)
}

func (c call) artistOf(a state.Album) api.Artist {
	return api.Artist{
		ID:     a.Key.String(),
		Name:   a.Artist,
		Albums: a.Albums,
		Songs:  a.Count,
		Poster: items.Poster(library.ImagesOf(c.View(), a.Cover), catalog.OfArtist, a.Cover),
		Owner:  c.Library().OtherUserName(a.Key.Owner),
		Taste:  items.UserData(c.Library().RatingOfSummary(&a)),
	}
}

// listGenres lists genres by name. That reads all tags, so the response is cached until an item
// changes.
func (c call) listGenres() error {
	asked, changed := mediaQuery{c.UserID(), "genres " + c.Query("whose") + " " + c.Query("kind")}, c.View().MediaChanged()
	if text := c.texts.cachedList(asked, changed); text != nil {
		c.SendText("application/json", text)
		return nil
	}
	genres, err := c.Library().Genres(c.Query("kind"), state.Whose(c.Query("whose")))
	if err != nil {
		return err
	}
	answer := api.GenreList{Genres: []api.Genre{}}
	for _, g := range genres {
		answer.Genres = append(answer.Genres, api.Genre{Name: g.Name, Count: g.Count})
	}
	text, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	c.texts.putList(asked, mediaList{changed: changed, text: text}, true)
	c.SendText("application/json", text)
	return nil
}
