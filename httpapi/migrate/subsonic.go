package migrate

import (
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // the protocol wants it
	"crypto/rand"
	"encoding/hex"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// song is a song in the Subsonic API.
type song struct {
	ID            looseString `json:"id"`
	Path          string      `json:"path"`
	Size          int64       `json:"size"`
	Title         string      `json:"title"`
	Artist        string      `json:"artist"`
	Album         string      `json:"album"`
	Disc          int         `json:"discNumber"`
	Track         int         `json:"track"`
	Duration      float64     `json:"duration"`
	Starred       looseTime   `json:"starred"`
	UserRating    int         `json:"userRating"` // 1 to 5
	PlayCount     int         `json:"playCount"`
	Played        looseTime   `json:"played"`
	BookmarkMilli int64       `json:"bookmarkPosition"`
}

// A looseString is a string that some servers send as a number.
type looseString string

func (t *looseString) UnmarshalJSON(raw []byte) error {
	*t = looseString(strings.Trim(string(raw), `"`))
	return nil
}

// A looseTime is a timestamp that may lack a time zone, or be empty.
type looseTime struct{ time.Time }

func (m *looseTime) UnmarshalJSON(raw []byte) error {
	told := strings.Trim(string(raw), `"`)
	for _, form := range []string{time.RFC3339, "2006-01-02T15:04:05.999999999"} {
		if at, err := time.Parse(form, told); err == nil {
			m.Time = at
			return nil
		}
	}
	return nil
}

const starsTo100 = 20

func (s *song) file() File {
	return File{
		ID: string(s.ID), Path: s.Path, Size: s.Size, Title: s.Title, Artist: s.Artist, Album: s.Album, Disc: s.Disc, Track: s.Track, Length: s.Duration,
		Favourite: s.Starred.Time, Rating: s.UserRating * starsTo100, Plays: s.PlayCount, Played: s.Played.Time, Position: float64(s.BookmarkMilli) / 1000,
	}
}

// response has the fields of all Subsonic responses that are used.
type response struct {
	Status string `json:"status"`
	Type   string `json:"type"`
	Error  struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
	} `json:"error"`
	Found struct {
		Songs []song `json:"song"`
	} `json:"searchResult3"`
	Albums struct {
		Albums []struct {
			ID looseString `json:"id"`
		} `json:"album"`
	} `json:"albumList2"`
	Album struct {
		Songs []song `json:"song"`
	} `json:"album"`
	Starred struct {
		Albums []struct {
			Name    string    `json:"name"`
			Artist  string    `json:"artist"`
			Starred looseTime `json:"starred"`
			Rating  int       `json:"userRating"`
		} `json:"album"`
		Artists []struct {
			Name    string    `json:"name"`
			Starred looseTime `json:"starred"`
			Rating  int       `json:"userRating"`
		} `json:"artist"`
	} `json:"starred2"`
	Playlists struct {
		Playlists []struct {
			ID   looseString `json:"id"`
			Name string      `json:"name"`
		} `json:"playlist"`
	} `json:"playlists"`
	Playlist struct {
		Entries []song `json:"entry"`
	} `json:"playlist"`
	Bookmarks struct {
		Bookmarks []struct {
			Position int64 `json:"position"` // milliseconds
			Entry    song  `json:"entry"`
		} `json:"bookmark"`
	} `json:"bookmarks"`
}

// A serverError is an error returned by the other server.
type serverError struct{ text string }

func (r *serverError) Error() string { return "the other server says: " + r.text }

// call calls a Subsonic API method.
func (s *Server) call(ctx context.Context, method string, q url.Values) (*response, error) {
	all := url.Values{"u": {s.User}, "v": {"1.16.1"}, "c": {"malla"}, "f": {"json"}}
	if s.plain {
		all.Set("p", "enc:"+hex.EncodeToString([]byte(s.Password)))
	} else {
		salt := rand.Text()
		sum := md5.Sum([]byte(s.Password + salt)) //nolint:gosec // the protocol wants it
		all["t"], all["s"] = []string{hex.EncodeToString(sum[:])}, []string{salt}
	}
	maps.Copy(all, q)
	var told struct {
		Answer response `json:"subsonic-response"`
	}
	if err := s.get(ctx, "/rest/"+method+".view?"+all.Encode(), nil, &told); err != nil {
		return nil, err
	}
	const wrongPassword, noTokens, otherSignIn = 40, 41, 42
	switch a := &told.Answer; {
	case a.Status == "ok":
		return a, nil
	case a.Error.Code == wrongPassword:
		return nil, errDenied
	case a.Error.Code == noTokens, a.Error.Code == otherSignIn:
		return nil, errPlain
	case a.Status == "":
		return nil, errNoAPI
	default:
		return nil, &serverError{a.Error.Message}
	}
}

const pageSize = 500 // items per request

// signIn signs in. Over HTTPS it falls back to sending the password itself: Nextcloud Music stores
// only password hashes and cannot verify tokens, and Ampache derives its tokens from something
// else.
func (s *Server) signIn(ctx context.Context) (*response, error) {
	said, err := s.call(ctx, "ping", nil)
	if (errors.Is(err, errDenied) || errors.Is(err, errPlain)) && strings.HasPrefix(s.URL, "https://") {
		s.plain = true
		client := *s.Client
		client.CheckRedirect = func(to *http.Request, via []*http.Request) error {
			if from := via[0].URL; to.URL.Scheme != from.Scheme || to.URL.Host != from.Host || len(via) > 5 {
				return http.ErrUseLastResponse // following the redirect would leak the password
			}
			return nil
		}
		s.Client = &client
		said, err = s.call(ctx, "ping", nil)
	}
	return said, err
}

func (s *Server) subsonic(ctx context.Context) (*UserData, error) {
	hello, err := s.signIn(ctx)
	if err != nil {
		return nil, err
	}
	l := &UserData{Program: cmp.Or(hello.Type, "Subsonic")}
	if err := s.songs(ctx, l); err != nil {
		return nil, err
	}
	at := map[string]int{}
	for i, f := range l.Files {
		at[f.ID] = i
	}
	liked, err := s.call(ctx, "getStarred2", nil)
	if err != nil {
		return nil, err
	}
	for _, a := range liked.Starred.Albums {
		l.Albums = append(l.Albums, Favourite{a.Artist, a.Name, a.Starred.Time, a.Rating * starsTo100})
	}
	for _, a := range liked.Starred.Artists {
		l.Artists = append(l.Artists, Favourite{a.Name, "", a.Starred.Time, a.Rating * starsTo100})
	}
	marks, err := s.call(ctx, "getBookmarks", nil)
	switch refused := (*serverError)(nil); {
	case errors.As(err, &refused), errors.Is(err, errNoAPI): // not every server supports bookmarks
	case err != nil:
		return nil, err
	default:
		for _, b := range marks.Bookmarks.Bookmarks {
			if i, ok := at[string(b.Entry.ID)]; ok {
				l.Files[i].Position = float64(b.Position) / 1000
			}
		}
	}
	lists, err := s.call(ctx, "getPlaylists", nil)
	if err != nil {
		return nil, err
	}
	for _, p := range lists.Playlists.Playlists {
		whole, err := s.call(ctx, "getPlaylist", url.Values{"id": {string(p.ID)}})
		if err != nil {
			return nil, err
		}
		list := Playlist{Name: p.Name}
		for _, e := range whole.Playlist.Entries {
			list.Files = append(list.Files, string(e.ID))
		}
		l.Playlists = append(l.Playlists, list)
	}
	return l, nil
}

// songs reads all songs with an empty search, or album by album if that search finds nothing.
func (s *Server) songs(ctx context.Context, l *UserData) error {
	add := func(some []song) {
		for i := range some {
			l.Files = append(l.Files, some[i].file())
		}
		s.Told(len(l.Files))
	}
	for {
		part, err := s.call(ctx, "search3", url.Values{
			"query":       {""},
			"songCount":   {strconv.Itoa(pageSize)},
			"songOffset":  {strconv.Itoa(len(l.Files))},
			"albumCount":  {"0"},
			"artistCount": {"0"},
		})
		if err != nil {
			return err
		}
		if add(part.Found.Songs); len(part.Found.Songs) < pageSize {
			break
		}
	}
	if len(l.Files) > 0 {
		return nil
	}
	for from := 0; ; from += pageSize {
		part, err := s.call(ctx, "getAlbumList2", url.Values{"type": {"alphabeticalByName"}, "size": {strconv.Itoa(pageSize)}, "offset": {strconv.Itoa(from)}})
		if err != nil {
			return err
		}
		for _, a := range part.Albums.Albums {
			album, err := s.call(ctx, "getAlbum", url.Values{"id": {string(a.ID)}})
			if err != nil {
				return err
			}
			add(album.Album.Songs)
		}
		if len(part.Albums.Albums) < pageSize {
			return nil
		}
	}
}
