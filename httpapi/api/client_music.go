package api

import (
	"context"
	"net/http"
	"net/url"
)

// Home returns the contents of the home page.
func (c *Client) Home(ctx context.Context) (Home, error) {
	return get[Home](ctx, c, "/home")
}

// Albums lists albums; the query is that of GET /albums.
func (c *Client) Albums(ctx context.Context, q url.Values) (AlbumList, error) {
	return get[AlbumList](ctx, c, "/albums?"+q.Encode())
}

// Artists lists artists; the query is that of GET /artists.
func (c *Client) Artists(ctx context.Context, q url.Values) (ArtistList, error) {
	return get[ArtistList](ctx, c, "/artists?"+q.Encode())
}

// Series lists series; the query is that of GET /series.
func (c *Client) Series(ctx context.Context, q url.Values) (SeriesList, error) {
	return get[SeriesList](ctx, c, "/series?"+q.Encode())
}

// Genres lists genres by name.
func (c *Client) Genres(ctx context.Context) ([]Genre, error) {
	list, err := get[GenreList](ctx, c, "/genres")
	return list.Genres, err
}

// Edit renames an item or edits its tags.
func (c *Client) Edit(ctx context.Context, ref string, change MediaChange) (Media, error) {
	return send[Media](ctx, c, http.MethodPatch, mediaPath(ref), change)
}

// EditSeries sets the age rating for the later episodes of a series.
func (c *Client) EditSeries(ctx context.Context, id string, change SeriesChange) (Series, error) {
	return send[Series](ctx, c, http.MethodPatch, "/series/"+url.PathEscape(id), change)
}

// Segments returns the parts of a video that players offer to skip.
func (c *Client) Segments(ctx context.Context, ref string) ([]MediaSegment, error) {
	list, err := get[MediaSegments](ctx, c, mediaPath(ref)+"/segments")
	return list.Segments, err
}

// SetPosition saves the caller's playback position in an item.
func (c *Client) SetPosition(ctx context.Context, ref string, how Progressed) error {
	return c.call(ctx, http.MethodPut, mediaPath(ref)+"/position", how, nil)
}

// SetTaste marks an item as a favourite, or rates it.
func (c *Client) SetTaste(ctx context.Context, ref string, to TasteChange) (Taste, error) {
	return c.setTaste(ctx, mediaPath(ref), to)
}

// SetSeriesTaste is SetTaste for a series.
func (c *Client) SetSeriesTaste(ctx context.Context, id string, to TasteChange) (Taste, error) {
	return c.setTaste(ctx, "/series/"+url.PathEscape(id), to)
}

// SetAlbumTaste is SetTaste for an album.
func (c *Client) SetAlbumTaste(ctx context.Context, id string, to TasteChange) (Taste, error) {
	return c.setTaste(ctx, "/albums/"+url.PathEscape(id), to)
}

// SetArtistTaste is SetTaste for an artist.
func (c *Client) SetArtistTaste(ctx context.Context, id string, to TasteChange) (Taste, error) {
	return c.setTaste(ctx, "/artists/"+url.PathEscape(id), to)
}

func (c *Client) setTaste(ctx context.Context, path string, to TasteChange) (Taste, error) {
	return send[Taste](ctx, c, http.MethodPut, path+"/taste", to)
}

// AddPlay records that the caller played an item. Sending the same play twice counts once.
func (c *Client) AddPlay(ctx context.Context, ref string, play NewPlay) (Taste, error) {
	return send[Taste](ctx, c, http.MethodPost, mediaPath(ref)+"/plays", play)
}

// Playlists lists playlists, without their entries.
func (c *Client) Playlists(ctx context.Context) ([]Playlist, error) {
	list, err := get[PlaylistList](ctx, c, "/playlists")
	return list.Playlists, err
}

// Playlist returns a playlist with its entries.
func (c *Client) Playlist(ctx context.Context, id string) (Playlist, error) {
	return get[Playlist](ctx, c, "/playlists/"+url.PathEscape(id))
}

// AddPlaylist creates a playlist.
func (c *Client) AddPlaylist(ctx context.Context, ask NewPlaylist) (Playlist, error) {
	return send[Playlist](ctx, c, http.MethodPost, "/playlists", ask)
}

// ChangePlaylist changes a playlist.
func (c *Client) ChangePlaylist(ctx context.Context, id string, change PlaylistChange) (Playlist, error) {
	return send[Playlist](ctx, c, http.MethodPatch, "/playlists/"+url.PathEscape(id), change)
}

// RemovePlaylist deletes a playlist, but not its files.
func (c *Client) RemovePlaylist(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/playlists/"+url.PathEscape(id), nil, nil)
}

// ImportPlaylist creates a playlist from an M3U file. If name is empty, the name in the file is
// used.
func (c *Client) ImportPlaylist(ctx context.Context, name string, file []byte) (Playlist, error) {
	var p Playlist
	path := "/playlists"
	if name != "" {
		path += "?name=" + url.QueryEscape(name)
	}
	return p, c.receive(ctx, request{method: http.MethodPost, path: path, header: http.Header{"Content-Type": {"audio/x-mpegurl"}}, body: file}, &p)
}

// ExportPlaylist returns a playlist as an M3U file.
func (c *Client) ExportPlaylist(ctx context.Context, id string) ([]byte, error) {
	return c.Look(ctx, "/playlists/"+url.PathEscape(id)+"/m3u")
}
