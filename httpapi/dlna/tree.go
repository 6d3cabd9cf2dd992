package dlna

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// rootID is the object ID of the root folder.
const rootID = "0"

// A content is a snapshot of what is visible to TVs.
type content struct {
	state.Televised
	view *state.View
	now  func() time.Time
}

func (s *Server) content() *content {
	view := s.View()
	return &content{Televised: view.Televised(), view: view, now: s.Now}
}

// find returns the object with the given ID, which is its path through the folders.
func (s *content) find(id string) (entry, error) {
	names := strings.Split(id, "/")
	if names[0] != rootID {
		return entry{}, errNoObject
	}
	e := s.root()
	for _, name := range names[1:] {
		if e.find == nil {
			return entry{}, errNoObject
		}
		next, err := e.find(name)
		if err != nil {
			return entry{}, err
		}
		e = next
	}
	return e, nil
}

// allName is the hidden folder that is the parent of search results.
const allName = "all"

func (s *content) root() entry {
	root := folder(rootID, "malla", folderClass, func() (all []entry, err error) {
		switch {
		case s.Playlist != nil:
			return []entry{s.playlist(s.user(s.Playlist.Owner), s.Playlist)}, nil
		case len(s.Owners) == 1:
			return s.library(s.Owners[0]), nil
		}
		for _, owner := range s.Owners {
			u, _ := s.view.User(owner)
			all = append(all, folder(string(owner), u.Name, folderClass, func() ([]entry, error) { return s.library(owner), nil }))
		}
		return all, nil
	})
	listed := root.find
	root.find = func(name string) (entry, error) {
		if name == allName {
			return entry{name: allName, title: "malla", class: folderClass, list: func(page) ([]entry, int, error) { return nil, 0, nil }, find: s.item}, nil
		}
		return listed(name)
	}
	return root
}

// item returns a song or film by its item ID, regardless of the folder.
func (s *content) item(id string) (entry, error) {
	m, ok := s.view.Media(state.MediaID(id))
	if !ok || !s.Has(&m) {
		return entry{}, errNoObject
	}
	return s.entryOf(&m), nil
}

func (s *content) entryOf(m *state.Media) entry {
	if m.Content.Kind == "audio" {
		return entry{name: string(m.ID), title: cmp.Or(m.Song().Title, m.Name), class: songClass, item: m}
	}
	t := catalog.TitleOf(s.view, m)
	title := cmp.Or(t.Title, m.Name)
	switch {
	case t.Kind == naming.Episode:
		if t.Episode > 0 {
			title = fmt.Sprintf("%d. %s", t.Episode, cmp.Or(t.Name, title))
		} else {
			title = cmp.Or(t.Name, t.Date, title)
		}
	case t.Year != 0:
		title = fmt.Sprintf("%s (%d)", title, t.Year)
	}
	if t.Part > 0 {
		title = fmt.Sprintf("%s, %d", title, t.Part)
	}
	return entry{name: string(m.ID), title: strings.Join(append([]string{title}, t.Versions...), " · "), class: filmClass, item: m}
}

// entriesOf returns entries for those items that are visible.
func (s *content) entriesOf(items []*state.Media) (all []entry) {
	for _, m := range items {
		if s.Has(m) {
			all = append(all, s.entryOf(m))
		}
	}
	return all
}

// user returns a read-only user for an owner whose library is visible. Items that others shared
// with the owner are not shown.
func (s *content) user(owner state.UserID) library.User {
	return library.User{ID: owner, Visit: readOnlyVisit{s}, Heard: noNotes{}, Extension: func(string) string { return "" }}
}

// library returns the top-level folders of a user's library. Empty ones are not listed.
func (s *content) library(owner state.UserID) (all []entry) {
	u := s.user(owner)
	if s.view.CountMedia(owner, "audio") > 0 {
		all = append(all, folder("music", "Music", folderClass, func() ([]entry, error) { return s.music(u), nil }))
	}
	if s.view.CountMedia(owner, "video") > 0 {
		all = append(all, s.videos("films", "Films", u, naming.Film), s.series(u), s.videos("videos", "Videos", u, naming.HomeVideo, naming.Extra))
	}
	for range s.view.PlaylistsOf(owner) {
		return append(all, folder("playlists", "Playlists", folderClass, func() (lists []entry, err error) {
			for p := range s.view.PlaylistsOf(owner) {
				lists = append(lists, s.playlist(u, p))
			}
			return lists, nil
		}))
	}
	return all
}

func (s *content) playlist(u library.User, p *state.Playlist) entry {
	return folder(string(p.ID), p.Name, playlistClass, func() ([]entry, error) {
		part, err := u.Media(library.Query{Playlist: string(p.ID)})
		return s.entriesOf(part.Items), err
	})
}

// videos returns a folder with the videos of the given kinds, sorted by title. TVs do not play one part of a film after
// another, so each is listed.
func (s *content) videos(name, title string, u library.User, kinds ...string) entry {
	videos := u.Videos(state.Mine)
	files := func() (all []*catalog.Video) {
		for _, kind := range kinds {
			for e := range videos.All(catalog.Sort{}, kind) {
				all = append(append(all, e.Main()), e.PartsAfter(e.Main())...)
			}
		}
		return all
	}
	e := entry{name: name, title: title, class: folderClass, find: s.item}
	e.empty = func() bool { return !slices.ContainsFunc(kinds, videos.Has) }
	e.list = func(p page) (some []entry, total int, err error) {
		all := files()
		from, count := p.window(len(all))
		return p.reorder(s.videoEntries(u, all[from:from+count])), len(all), nil
	}
	return e
}

// videoEntries returns an entry for each video. TVs cannot say what they play, so each is the version that most of them do.
func (s *content) videoEntries(u library.User, videos []*catalog.Video) (all []entry) {
	for _, video := range videos {
		if m := u.File(video); m != nil && s.Has(m) {
			e := s.entryOf(m)
			e.item = u.BestVersion(m, playsOnMostTVs)
			all = append(all, e)
		}
	}
	return all
}

func playsOnMostTVs(m *state.Media) bool {
	tv := library.Player{Supports: []string{"video/mp4", "video/x-matroska", "video/mp2t", "h264", "hevc", "aac", "ac3", "eac3", "mp3"}}
	method, _ := tv.Method(m, false)
	return method == library.Direct
}

func (s *content) series(u library.User) entry {
	videos := u.Videos(state.Mine)
	entryOf := func(of *catalog.Entry) entry {
		e := folder(withoutOwner(u.ID, videos.IDOf(s.view, of)), of.Main().Title.Title, folderClass, func() ([]entry, error) {
			return s.seasons(u, of), nil
		})
		if first := u.File(of.Main()); first != nil {
			e.cover = coverArt{"series", first}
		}
		return e
	}
	list := entry{name: "series", title: "Series", class: folderClass, empty: func() bool { return !videos.Has(catalog.Series) }}
	list.list = func(p page) (some []entry, total int, err error) {
		all := slices.Collect(videos.All(catalog.Sort{}, catalog.Series))
		from, count := p.window(len(all))
		for _, of := range all[from : from+count] {
			some = append(some, entryOf(of))
		}
		return p.reorder(some), len(all), nil
	}
	list.find = func(name string) (entry, error) {
		of := videos.Series(withOwner(u.ID, name))
		if of == nil {
			return entry{}, errNoObject
		}
		return entryOf(of), nil
	}
	return list
}

// seasons returns the season folders of a series, or its episodes if it has only one season.
func (s *content) seasons(u library.User, of *catalog.Entry) (all []entry) {
	var numbers []int
	in := map[int][]*catalog.Video{}
	for _, e := range of.Episodes {
		n := max(e.Main().Season, 0)
		if in[n] == nil {
			numbers = append(numbers, n)
		}
		in[n] = append(append(in[n], e.Main()), e.PartsAfter(e.Main())...)
	}
	if len(numbers) == 1 {
		return s.videoEntries(u, in[numbers[0]])
	}
	for _, n := range numbers {
		title := fmt.Sprintf("Season %d", n)
		if n == 0 {
			title = "Specials"
		}
		e := folder(strconv.Itoa(n), title, folderClass, func() ([]entry, error) { return s.videoEntries(u, in[n]), nil })
		if first := u.File(in[n][0]); first != nil {
			e.cover = coverArt{"series", first}
		}
		all = append(all, e)
	}
	return all
}

// glance is a read-only [library.Visit].
type readOnlyVisit struct{ *content }

var errReadOnly = errors.New("TVs have read-only access")

func (g readOnlyVisit) View() *state.View { return g.view }
func (g readOnlyVisit) Renew() error      { return nil }
func (g readOnlyVisit) Now() time.Time    { return g.now() }

func (g readOnlyVisit) Propose(state.Command) (state.Result, error) {
	return state.Result{}, errReadOnly
}

func (g readOnlyVisit) ProposeAll(cmds []state.Command) []error {
	return slices.Repeat([]error{errReadOnly}, len(cmds))
}

// noNotes is a [library.Notes] that stores nothing, for anonymous clients.
type noNotes struct{}

func (noNotes) SetPosition(state.Position) {}
func (noNotes) Position(state.UserID, state.MediaID) (state.Position, bool) {
	return state.Position{}, false
}
func (noNotes) Positions(state.UserID) []state.Position { return nil }
func (noNotes) AddPlay(state.Play) error                { return errReadOnly }
