package migrate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// jellyfinItem is an item in Jellyfin's API.
type jellyfinItem struct {
	ID       string `json:"Id"`
	Name     string
	Type     string // Audio, Movie, Episode, MusicAlbum, MusicArtist, Playlist, …
	Path     string
	Ticks    float64 `json:"RunTimeTicks"`
	Series   string  `json:"SeriesName"`
	Season   int     `json:"ParentIndexNumber"` // for a song, the disc number
	Number   int     `json:"IndexNumber"`       // for a song, the track number
	Album    string
	By       string `json:"AlbumArtist"`
	Artists  []string
	UserData struct {
		Position   float64 `json:"PlaybackPositionTicks"`
		PlayCount  int
		IsFavorite bool
		Played     bool
		Last       time.Time `json:"LastPlayedDate"`
		Rating     float64   // 0 to 10
	}
}

const (
	ticksPerSecond = 1e7 // per second
	tenTo100       = 10
)

func (t *jellyfinItem) file() File {
	f := File{
		ID: t.ID, Path: t.Path, Title: t.Name, Length: t.Ticks / ticksPerSecond, Series: t.Series,
		Rating: int(t.UserData.Rating * tenTo100), Plays: t.UserData.PlayCount, Played: t.UserData.Last, Position: t.UserData.Position / ticksPerSecond,
	}
	if t.UserData.IsFavorite {
		f.Favourite = cmp.Or(t.UserData.Last, time.Now())
	}
	if t.Type == "Audio" {
		f.Album, f.Artist, f.Disc, f.Track = t.Album, cmp.Or(strings.Join(t.Artists, "; "), t.By), t.Season, t.Number
		return f
	}
	f.Season, f.Episode, f.Seen = t.Season, t.Number, t.UserData.Played
	return f
}

const jellyfinAuth = `MediaBrowser Client="malla", Device="malla", DeviceId="malla-import", Version="1"`

func (s *Server) jellyfin(ctx context.Context) (*UserData, error) {
	login, err := json.Marshal(map[string]string{"Username": s.User, "Pw": s.Password})
	if err != nil {
		return nil, fmt.Errorf("encode the login request: %w", err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL+"/Users/AuthenticateByName", bytes.NewReader(login))
	if err != nil {
		return nil, errNoAPI
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", jellyfinAuth)
	var session struct {
		AccessToken string
		User        struct {
			ID string `json:"Id"`
		}
	}
	if err := s.do(req, &session); err != nil {
		return nil, err
	}
	header := http.Header{"Authorization": {fmt.Sprintf(`%s, Token="%s"`, jellyfinAuth, session.AccessToken)}}
	read := func(path string, q url.Values, take func(*jellyfinItem)) error {
		q.Set("userId", session.User.ID)
		for from, total := 0, 1; from < total; from += pageSize {
			q.Set("startIndex", strconv.Itoa(from))
			q.Set("limit", strconv.Itoa(pageSize))
			var part struct {
				Items []jellyfinItem
				Total int `json:"TotalRecordCount"`
			}
			if err := s.get(ctx, path+"?"+q.Encode(), header, &part); err != nil {
				return err
			}
			for i := range part.Items {
				take(&part.Items[i])
			}
			total = part.Total
		}
		return nil
	}
	l := &UserData{Program: "Jellyfin"}
	var lists []jellyfinItem
	err = read("/Items", url.Values{
		"recursive":        {"true"},
		"fields":           {"Path"},
		"includeItemTypes": {"Audio,Movie,Episode,MusicVideo,Video,MusicAlbum,MusicArtist,Playlist"},
	}, func(t *jellyfinItem) {
		switch f := t.file(); t.Type {
		case "Playlist":
			lists = append(lists, *t)
		case "MusicAlbum":
			if !f.Favourite.IsZero() {
				l.Albums = append(l.Albums, Favourite{t.By, t.Name, f.Favourite, f.Rating})
			}
		case "MusicArtist":
			if !f.Favourite.IsZero() {
				l.Artists = append(l.Artists, Favourite{t.Name, "", f.Favourite, f.Rating})
			}
		default:
			l.Files = append(l.Files, f)
			s.Told(len(l.Files))
		}
	})
	if err != nil {
		return nil, err
	}
	for _, p := range lists {
		list := Playlist{Name: p.Name}
		if err := read("/Playlists/"+url.PathEscape(p.ID)+"/Items", url.Values{}, func(t *jellyfinItem) { list.Files = append(list.Files, t.ID) }); err != nil {
			return nil, err
		}
		l.Playlists = append(l.Playlists, list)
	}
	return l, nil
}
