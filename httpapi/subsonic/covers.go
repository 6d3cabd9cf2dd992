package subsonic

import (
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// versionSeparator separates the ID of an item or album from the image version in a cover ID. Apps cache
// images by ID, so a new image needs a new ID.
const versionSeparator = "~"

func (c *Call) coverID(of string, m *state.Media) string {
	if version := library.PictureVersion(c.User.View(), m); version != "" {
		return of + versionSeparator + version
	}
	return of
}

// cover returns the cover ID of a song. All songs of an album share one, because apps download an
// image for every ID.
func (c *Call) cover(m *state.Media) string {
	k := m.StoredAlbumKey()
	if id, known := c.covers[k]; known {
		return id
	}
	if m.Content.Kind == "audio" && k.Album != "" && c.User.View().MayReadAlbum(c.User.ID, k) {
		if a, ok := c.User.View().AlbumFor(c.User.ID, k); ok {
			return c.albumCover(&a)
		}
	}
	return c.coverID(string(m.ID), m)
}

func (c *Call) albumCover(a *state.Album) string {
	if c.covers == nil {
		c.covers = map[state.AlbumKey]string{}
	}
	id := c.coverID(a.ID, a.Cover)
	c.covers[a.Key] = id
	return id
}

// CoverItem returns the item whose cover art the app requests. The ID may be that of a cover, song,
// album, artist or playlist.
func (c *Call) CoverItem() (state.Media, error) {
	id, err := c.required("id")
	if err != nil {
		return state.Media{}, err
	}
	id, _, _ = strings.Cut(id, versionSeparator)
	if a, err := c.readAlbum(id); err == nil {
		return *a.Cover, nil
	}
	if p, err := c.User.Playlist(id); err == nil {
		for _, m := range c.User.Entries(&p) {
			return *m, nil
		}
	}
	m, err := c.User.Playable(id)
	if err == nil && library.PictureVersion(c.User.View(), &m) == "" && m.AlbumKey().Album != "" {
		if a, err := c.readAlbum(c.User.View().AlbumIDOf(&m)); err == nil {
			return *a.Cover, nil
		}
	}
	return m, err
}
