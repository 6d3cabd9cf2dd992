package subsonic

import (
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

func (c *Call) media(q library.Query) ([]*state.Media, error) {
	if q.Limit == 0 {
		return nil, nil // to the library, 0 means no limit
	}
	q.NoVersions = true
	part, err := c.User.Media(q)
	return part.Items[:min(len(part.Items), q.Limit)], err
}

func (c *Call) getSongsByGenre() (*Element, error) {
	name, err := c.required("genre")
	if err != nil {
		return nil, err
	}
	q := c.query("count", "offset", 10)
	q.Kind, q.Rules.Genre = "audio", name
	items, err := c.media(q)
	return el("songsByGenre", "song", c.songs("song", items)), err
}

func (c *Call) getRandomSongs() (*Element, error) {
	q := c.query("size", "", 10)
	q.Kind, q.Sort = "audio", "random"
	q.Rules = state.Rules{Genre: c.Args.Get("genre"), FromYear: c.number("fromYear", 0, 9999), ToYear: c.number("toYear", 0, 9999)}
	items, err := c.media(q)
	return el("randomSongs", "song", c.songs("song", items)), err
}

// albumSorts maps album list types to the library's sort orders.
var albumSorts = map[string]string{
	"newest":               "-created",
	"highest":              "-rating",
	"frequent":             "-plays",
	"recent":               "-played",
	"starred":              "-favourite",
	"alphabeticalByName":   "name",
	"alphabeticalByArtist": "artist",
	"byGenre":              "artist",
}

// getAlbumList handles both the folder-based and the tag-based method, which return the same
// albums.
func (c *Call) getAlbumList() (*Element, error) {
	kind, err := c.required("type")
	if err != nil {
		return nil, err
	}
	q := c.query("size", "offset", 10)
	sort, ready := albumSorts[kind]
	var found []state.Album
	switch {
	case ready:
		q.Sort, q.Rules.Favourite = sort, kind == "starred"
		if kind == "byGenre" {
			q.Rules.Genre = c.Args.Get("genre")
		}
		if q.Limit > 0 {
			found, _, err = c.User.Albums(q)
		}
	case kind == "random":
		found = c.User.RandomAlbums(q.Limit)
	case kind == "byYear":
		found = c.User.AlbumsByYear(c.number("fromYear", 0, 9999), c.number("toYear", 9999, 9999), q.Offset, q.Limit)
	default:
		return nil, &Error{Generic, "malla does not support the album list type " + kind}
	}
	if err != nil {
		return nil, err
	}
	found = found[:min(len(found), q.Limit)]
	return el("albumList", "album", c.albums("album", found)), nil
}

// search handles search2 and search3. Apps send an empty query to read the whole library.
func (c *Call) search() (*Element, error) {
	words := strings.Trim(c.Args.Get("query"), `"* `)
	artists, albums, songs := c.query("artistCount", "artistOffset", 20), c.query("albumCount", "albumOffset", 20), c.query("songCount", "songOffset", 20)
	answer := &Element{name: "searchResult3"}
	artists.Words, albums.Words, songs.Words = words, words, words
	of := list{}
	if artists.Limit > 0 {
		found, _, err := c.User.Artists(artists)
		if err != nil {
			return nil, err
		}
		for i := range found[:min(len(found), artists.Limit)] {
			of = append(of, c.artist(&found[i]))
		}
	}
	answer.add("artist", of)
	var found []state.Album
	if albums.Limit > 0 {
		var err error
		if found, _, err = c.User.Albums(albums); err != nil {
			return nil, err
		}
	}
	answer.add("album", c.albums("album", found[:min(len(found), albums.Limit)]))
	songs.Kind, songs.Sort = "audio", "name"
	items, err := c.media(songs)
	return answer.add("song", c.songs("song", items)), err
}

func (c *Call) getStarred() (*Element, error) {
	liked := state.Rules{Favourite: true}
	songs, err := c.media(library.Query{Whose: state.All, Kind: "audio", Sort: "-favourite", Rules: liked, Limit: state.MaxPlaylist})
	if err != nil {
		return nil, err
	}
	albums, _, err := c.User.Albums(library.Query{Whose: state.All, Sort: "-favourite", Rules: liked, Limit: state.MaxPlaylist})
	if err != nil {
		return nil, err
	}
	artists, _, err := c.User.Artists(library.Query{Whose: state.All, Rules: liked, Limit: state.MaxPlaylist})
	if err != nil {
		return nil, err
	}
	of := list{}
	for i := range artists {
		of = append(of, c.artist(&artists[i]))
	}
	return el("starred2", "artist", of, "album", c.albums("album", albums), "song", c.songs("song", songs)), nil
}

// getSimilarSongs returns random songs of the same genre.
func (c *Call) getSimilarSongs() (*Element, error) {
	id, err := c.required("id")
	if err != nil {
		return nil, err
	}
	genre := ""
	if a, err := c.readAlbum(id); err == nil {
		genre = a.Cover.Song().Genre
	} else if m, err := c.User.Playable(id); err == nil {
		genre = m.Song().Genre
	}
	q := c.query("count", "", 50)
	q.Kind, q.Sort, q.Rules.Genre = "audio", "random", firstOf(genre)
	var items []*state.Media
	if q.Rules.Genre != "" {
		items, err = c.media(q)
	}
	return el("similarSongs2", "song", c.songs("song", items)), err
}

func (c *Call) getTopSongs() (*Element, error) {
	q := c.query("count", "", 50)
	q.Kind, q.Sort = "audio", "-plays"
	if id := c.Args.Get("id"); id != "" { // the ID takes precedence over the name
		a, err := c.readAlbum(id)
		if err != nil {
			return nil, err
		}
		q.Rules.Artist = a.Artist
	} else if name, err := c.required("artist"); err != nil {
		return nil, err
	} else {
		q.Rules.Artist = name
	}
	items, err := c.media(q)
	return el("topSongs", "song", c.songs("song", items)), err
}
