package dlna

import (
	"cmp"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
)

// music returns the subfolders of a user's Music folder.
func (s *content) music(u library.User) []entry {
	latest := s.albums(u, "latest", "Latest albums", "-created")
	return []entry{
		s.artists(u),
		s.albums(u, "albums", "Albums", "name"),
		folder("genres", "Genres", folderClass, func() (all []entry, err error) {
			genres, err := u.Genres("audio", state.Mine)
			for _, g := range genres {
				all = append(all, s.songs(u, encodeName(state.Folded(g.Name)), g.Name, genreClass, library.Query{Rules: state.Rules{Genre: g.Name}}))
			}
			return all, err
		}),
		latest,
		s.songs(u, "songs", "Songs", folderClass, library.Query{Sort: "title"}),
	}
}

// songs returns a folder of songs that may be very large, so only the requested page is loaded.
func (s *content) songs(u library.User, name, title, class string, q library.Query) entry {
	return entry{name: name, title: title, class: class, find: s.item, list: func(p page) ([]entry, int, error) {
		q.Kind, q.Offset, q.Limit, q.NoVersions = "audio", p.from, p.count, true
		q.Sort = cmp.Or(p.sort, q.Sort)
		part, err := u.Media(q)
		return s.entriesOf(part.Items), part.Total, err
	}}
}

func (s *content) artists(u library.User) entry {

	find := func(name string) (entry, error) {
		texts, err := decodeName(name, 1)
		if err != nil {
			return entry{}, err
		}
		a, ok := s.view.Album(state.AlbumKey{Owner: u.ID, Artist: texts[0]})
		if !ok {
			return entry{}, errNoObject
		}
		return s.artist(u, &a), nil
	}
	return entry{name: "artists", title: "Artists", class: folderClass, find: find, list: func(p page) (all []entry, total int, err error) {
		_, total = catalog.CountAlbums(s.view, u.ID)
		from, count := p.window(total)
		if count == 0 {
			return nil, total, nil
		}
		some, _, err := u.Artists(library.Query{Offset: from, Limit: count})
		for i := range some {
			all = append(all, s.artist(u, &some[i]))
		}
		return p.reorder(all), total, err
	}}
}

// window returns the range of the page in a list that is available in only one order. For
// descending order it counts from the end.
func (p page) window(total int) (from, count int) {
	from = min(p.from, total)
	count = min(p.count, total-from)
	if strings.HasPrefix(p.sort, "-") {
		from = total - from - count
	}
	return from, count
}

// reorder reverses the entries of a window if descending order was requested.
func (p page) reorder(all []entry) []entry {
	if strings.HasPrefix(p.sort, "-") {
		for i, j := 0, len(all)-1; i < j; i, j = i+1, j-1 {
			all[i], all[j] = all[j], all[i]
		}
	}
	return all
}

// artist returns a folder with the artist's albums, followed by "All songs".
func (s *content) artist(u library.User, a *state.Album) entry {
	key := a.Key
	e := folder(encodeName(key.Artist), a.Artist, artistClass, func() (all []entry, err error) {
		albums, _, err := u.Albums(library.Query{Artist: key.String()})
		for i := range albums {
			all = append(all, s.album(u, &albums[i]))
		}
		return append(all, s.ordered("songs", "All songs", folderClass, u, library.Query{Artist: key.String()})), err
	})
	e.cover = coverArt{"item", a.Cover}
	return e
}

func (s *content) albums(u library.User, name, title, sort string) entry {
	find := func(name string) (entry, error) {
		k, _ := s.view.AlbumWithID(withOwner(u.ID, name))
		a, ok := s.view.Album(k)
		if !ok || k.Owner != u.ID {
			return entry{}, errNoObject
		}
		return s.album(u, &a), nil
	}
	return entry{name: name, title: title, class: folderClass, find: find, list: func(p page) (all []entry, total int, err error) {
		total, _ = catalog.CountAlbums(s.view, u.ID)
		if sort == "-created" {
			total, p.sort = min(total, latestAlbums), ""
		}
		from, count := p.window(total)
		if count == 0 {
			return nil, total, nil
		}
		q := library.Query{Sort: sort, Offset: from, Limit: count}
		if strings.TrimPrefix(p.sort, "-") == "artist" {
			q.Sort = "artist"
		}
		some, _, err := u.Albums(q)
		for i := range some[:min(count, len(some))] {
			all = append(all, s.album(u, &some[i]))
		}
		return p.reorder(all), total, err
	}}
}

// latestAlbums is the number of albums in the "Latest albums" folder.
const latestAlbums = 50

func (s *content) album(u library.User, a *state.Album) entry {
	e := s.ordered(withoutOwner(u.ID, a.ID), a.Title, albumClass, u, library.Query{Album: a.ID})
	e.albumArtist, e.cover = a.Artist, coverArt{"album", a.Cover}
	return e
}

// ordered returns a folder of songs that have a natural order, such as an album.
func (s *content) ordered(name, title, class string, u library.User, q library.Query) entry {
	return folder(name, title, class, func() ([]entry, error) {
		part, err := u.Media(q)
		return s.entriesOf(part.Items), err
	})
}
