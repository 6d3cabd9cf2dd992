package subsonic

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"malla/cluster/state"
	"malla/node/library"
)

// allArtists returns all artists, sorted by name.
func (c *Call) allArtists() (all []state.Album, err error) {
	for q := (library.Query{Whose: state.All, Limit: 1000}); ; {
		some, next, err := c.User.Artists(q)
		if err != nil {
			return nil, err
		}
		if all = append(all, some...); next == "" {
			return all, nil
		}
		q.Cursor = next
	}
}

// artistIndex returns all artists, grouped by first letter.
func (c *Call) artistIndex(name string) (*Element, error) {
	artists, err := c.allArtists()
	if err != nil {
		return nil, err
	}
	indexes, letter, of := list{}, "", list{}
	end := func() {
		if len(of) > 0 {
			indexes = append(indexes, el("index", "name", letter, "artist", of))
		}
	}
	for i := range artists {
		first := "#"
		if r := []rune(strings.ToUpper(state.Folded(artists[i].Artist))); len(r) > 0 && unicode.IsLetter(r[0]) {
			first = string(r[0])
		}
		if first != letter {
			end()
			letter, of = first, nil
		}
		of = append(of, c.artist(&artists[i]))
	}
	end()
	return el(name, "ignoredArticles", "", "index", indexes), nil
}

func (c *Call) getArtists() (*Element, error) { return c.artistIndex("artists") }

func (c *Call) getIndexes() (*Element, error) {
	all, err := c.artistIndex("indexes")
	if err != nil {
		return nil, err
	}
	return all.add("lastModified", c.User.Now().UnixMilli()), nil
}

// readAlbum returns the album or artist with that ID, if the user may read it.
func (c *Call) readAlbum(id string) (state.Album, error) {
	k, ok := c.User.View().AlbumWithID(id)
	if !ok {
		return state.Album{}, &Error{NotFound, "there is no such album or artist"}
	}
	if a, ok := c.User.View().AlbumFor(c.User.ID, k); ok && c.User.View().MayReadAlbum(c.User.ID, k) {
		return a, nil
	}
	if k.Album == "" && k.Artist != "" {
		part, err := c.User.Media(library.Query{Whose: state.All, Kind: "audio", Limit: 1, Rules: state.Rules{Artist: k.Artist}})
		if err == nil && len(part.Items) > 0 {
			return guestArtist(k, part.Items[0]), nil
		}
	}
	return state.Album{}, &Error{NotFound, "there is no such album or artist"}
}

// guestArtist returns an artist who appears on song but has no album of their own.
func guestArtist(k state.AlbumKey, song *state.Media) state.Album {
	a := state.Album{ID: k.String(), Key: k, Artist: k.Artist, Cover: song}
	for _, name := range state.SplitNames(song.Song().Artist) {
		if state.Folded(name) == k.Artist {
			a.Artist = name
		}
	}
	return a
}

// albumsOf returns an artist's albums or, if there are none, the albums they appear on.
func (c *Call) albumsOf(a *state.Album) ([]state.Album, error) {
	albums, _, err := c.User.Albums(library.Query{Whose: state.All, Artist: a.Key.String()})
	if err == nil && len(albums) == 0 && a.Key.Artist != "" {
		albums, _, err = c.User.Albums(library.Query{Whose: state.All, Limit: maxPageSize, Rules: state.Rules{Artist: a.Key.Artist}})
	}
	return albums, err
}

func (c *Call) albums(name string, all []state.Album) list {
	nodes := list{}
	for i := range all {
		nodes = append(nodes, c.album(name, &all[i]))
	}
	return nodes
}

func (c *Call) getArtist() (*Element, error) {
	a, err := lookUp(c, "id", c.readAlbum)
	if err != nil {
		return nil, err
	}
	albums, err := c.albumsOf(&a)
	if err != nil {
		return nil, err
	}
	a.Albums = len(albums)
	return c.artist(&a).add("album", c.albums("album", albums)), nil
}

func (c *Call) getAlbum() (*Element, error) {
	a, err := lookUp(c, "id", c.readAlbum)
	if err != nil {
		return nil, err
	}
	return c.album("album", &a).add("song", c.songs("song", slices.Collect(c.User.Songs(a.Key)))), nil
}

func (c *Call) getSong() (*Element, error) {
	m, err := lookUp(c, "id", c.User.Item)
	if err != nil {
		return nil, err
	}
	return c.song("song", &m), nil
}

// getMusicDirectory presents the library, an artist or an album as a folder.
func (c *Call) getMusicDirectory() (*Element, error) {
	id, err := c.required("id")
	if err != nil {
		return nil, err
	}
	if id == "1" {
		artists, err := c.allArtists()
		if err != nil {
			return nil, err
		}
		all := list{}
		for i := range artists {
			all = append(all,
				el("child", "id", artists[i].Key.String(), "parent", "1", "isDir", true, "title", artists[i].Artist, "coverArt", c.cover(artists[i].Cover)))
		}
		return el("directory", "id", id, "name", "malla", "child", all), nil
	}
	a, err := c.readAlbum(id)
	if err != nil {
		return nil, err
	}
	if a.Key.Album != "" {
		return el("directory", "id", id, "parent", a.Key.ArtistKey().String(), "name", a.Title,
			"child", c.songs("child", slices.Collect(c.User.Songs(a.Key)))), nil
	}
	albums, err := c.albumsOf(&a)
	if err != nil {
		return nil, err
	}
	return el("directory", "id", id, "parent", "1", "name", a.Artist, "child", c.albums("child", albums)), nil
}

func (c *Call) getGenres() (*Element, error) {
	all, err := c.User.Genres("audio", state.All)
	if err != nil {
		return nil, err
	}
	nodes := list{}
	for _, one := range all {
		nodes = append(nodes, el("genre", "songCount", one.Count, "albumCount", one.Albums, "value", text(one.Name)))
	}
	slices.SortFunc(nodes, func(a, b *Element) int { return cmp.Compare(a.fields[2].value.(text), b.fields[2].value.(text)) })
	return el("genres", "genre", nodes), nil
}
