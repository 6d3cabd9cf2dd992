package library

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// BestRow is the name of the search result row with the single best match.
const BestRow = "best"

// resultRows are the other rows of search results. Between equally good matches, the earlier row
// wins.
var resultRows = []string{"artists", "series", "films", "albums", "books", "playlists", "songs", "episodes", "videos"}

// maxRanked is the number of matches of each kind and library that a search ranks. The others are only counted.
const maxRanked = 3 * maxCards

// A match is a search result with its rank. Its card is only made if it is shown.
type match struct {
	card  func() (Card, bool)
	rank  int
	order string // its title as a sort key, and what tells it from others of that title
}

// A search collects matches by row name.
type search struct {
	User
	words   []string
	phrase  string
	matches map[string][]match
	total   map[string]int
}

// rank returns how well a title matches; higher is better. It is 0 if the title lacks some of the
// words.
func (s *search) rank(title string) int {
	title = state.Folded(title)
	if !containsAll(title, s.words) {
		return 0
	}
	plain := searchable(title)
	switch {
	case plain == s.phrase+" " || plain == " the"+s.phrase+" ":
		return 4
	case strings.HasPrefix(plain, s.phrase):
		return 3
	case strings.Contains(plain, s.phrase):
		return 2
	}
	return 1
}

func (s *search) add(row, title, id string, card func() (Card, bool)) {
	s.matches[row] = append(s.matches[row], match{card, s.rank(title), state.NaturalKey(title) + "\x00" + id})
}

// Search finds everything that the user may read and that contains all the words. It returns the
// best match first, then a row for each type with results.
func (u User) Search(words string) ([]CardRow, error) {
	s := &search{User: u, words: strings.Fields(state.Folded(words)), matches: map[string][]match{}, total: map[string]int{}}
	if len(s.words) == 0 {
		return nil, state.InvalidField("q", "is missing: give the text to search for")
	}
	s.phrase = strings.TrimSuffix(searchable(state.Folded(words)), " ")
	reach := u.View().Reach(state.Query{User: u.ID, Whose: state.All, Kind: "audio"})
	s.inSharedMusic(reach.Items)
	s.inSharedVideos()
	for p := range u.Playlists() {
		if containsAll(state.Folded(p.Name), s.words) {
			s.add("playlists", p.Name, string(p.ID), func() (Card, bool) { return Card{Playlist: p}, true })
		}
	}
	for row, some := range s.matches {
		s.total[row] = len(some)
	}
	for _, owner := range reach.Libraries {
		s.inLibrary(owner)
	}
	return s.rows(), nil
}

func (s *search) rows() []CardRow {
	all, best := []CardRow{{Name: BestRow, Total: 1}}, -1
	for _, name := range resultRows {
		matches := s.matches[name]
		slices.SortStableFunc(matches, func(a, b match) int { return cmp.Or(cmp.Compare(b.rank, a.rank), cmp.Compare(a.order, b.order)) })
		row := CardRow{Name: name, Total: s.total[name]}
		for _, m := range matches {
			if len(row.Cards) == maxCards {
				break
			}
			card, ok := m.card()
			if !ok {
				row.Total--
				continue
			}
			if row.Cards = append(row.Cards, card); m.rank > best {
				all[0].Cards, best = []Card{card}, m.rank
			}
		}
		if len(row.Cards) > 0 {
			all = append(all, row)
		}
	}
	if best < 0 {
		return nil
	}
	return all
}

// docRows maps the kinds in the index to rows.
var docRows = map[catalog.DocKind]string{
	catalog.ArtistDoc: "artists", catalog.SeriesDoc: "series", catalog.FilmDoc: "films", catalog.AlbumDoc: "albums",
	catalog.ChapterDoc: "books", catalog.SongDoc: "songs", catalog.EpisodeDoc: "episodes", catalog.VideoDoc: "videos",
}

// inLibrary searches a library that the user may read as a whole.
func (s *search) inLibrary(owner state.UserID) {
	videos := catalog.Of(s.View())
	for kind, hits := range catalog.Search(s.View(), owner, s.words, maxRanked) {
		row := docRows[kind]
		s.total[row] += hits.Total
		for _, hit := range hits.Best {
			switch {
			case hit.Series != nil:
				s.addEntry(hit.Series)
			case hit.Item == "":
				s.addAlbum(row, hit.Album)
			case kind > catalog.SeriesDoc:
				s.addEntry(videos.EntryOf(hit.Item))
			default:
				s.addSong(row, s.View().Item(hit.Item))
			}
		}
	}
}

func (s *search) addAlbum(row string, k state.AlbumKey) {
	s.add(row, cmp.Or(k.Title(), k.Artist), k.Artist+"\x00"+k.Album, func() (Card, bool) {
		a, ok := s.View().AlbumFor(s.ID, k)
		if k.Album == "" {
			return Card{Artist: &a}, ok
		}
		return Card{Album: &a}, ok
	})
}

func (s *search) addSong(row string, m *state.Media) {
	if m != nil {
		card := func() (Card, bool) { return Card{File: m}, s.View().MayRead(s.ID, m) }
		s.add(row, cmp.Or(m.Song().Title, stemOf(m.Name)), m.Name, card)
	}
}

func (s *search) addEntry(e *catalog.Entry) {
	if e == nil {
		return
	}
	row, title := "videos", e.Main().Title.Title
	switch e.Kind {
	case catalog.Series:
		row = "series"
	case naming.Film:
		row = "films"
	case naming.Episode:
		row, title = "episodes", e.Main().Name
	case naming.Extra: // it has the title of its film
		title = ""
	}
	s.add(row, title, fmt.Sprintf("%04d %08d %s", e.Year, e.Number(), e.Main().ID), func() (Card, bool) { return s.cardOf(e) })
}

// inSharedMusic searches the albums that are shared with the user, and the given songs.
func (s *search) inSharedMusic(songs []*state.Media) {
	v, artists := s.View(), map[state.AlbumKey]bool{}
	for _, k := range v.SharedAlbums(s.ID) {
		for _, name := range state.SplitNames(k.Artist) {
			if artist := (state.AlbumKey{Owner: k.Owner, Artist: name}); !artists[artist] && containsAll(name, s.words) {
				artists[artist] = true
				s.addAlbum("artists", artist)
			}
		}
		if !containsAll(k.Artist+" "+k.Album, s.words) {
			continue
		}
		if a, ok := v.AlbumFor(s.ID, k); ok && catalog.IsBook(v, a.Cover) {
			s.addAlbum("books", k)
		} else if ok {
			s.addAlbum("albums", k)
		}
	}
	found := s.listedMatches(songs, s.words)
	for _, m := range songs {
		if !found[m.ID] {
			continue
		}
		switch song := m.Song(); {
		case !catalog.IsBook(v, m):
			s.addSong("songs", m)
		case song.Album == "" || s.rank(cmp.Or(song.Title, stemOf(m.Name))) > s.rank(song.Album): // otherwise the book stands for it
			s.addSong("books", m)
		}
	}
}

// inSharedVideos searches the libraries of which the user may see only a part.
func (s *search) inSharedVideos() {
	for _, e := range s.Videos(state.All).Partial().Find(s.words) {
		// A series stands for its episodes.
		if main := e.Main(); e.Kind != naming.Episode || s.rank(main.Name) > 0 || s.rank(main.Title.Title) == 0 {
			s.addEntry(e)
		}
	}
}
