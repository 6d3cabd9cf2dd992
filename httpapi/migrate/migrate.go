// Package migrate imports user data from other media servers: favourites, ratings, play counts,
// playback positions and playlists. It reads the data from the other program and matches its files
// to those in a malla library.
package migrate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
)

// A UserData holds one user's data from another program.
type UserData struct {
	Program   string // name of that program
	Files     []File
	Albums    []Favourite
	Artists   []Favourite // Title is empty
	Playlists []Playlist
}

// A File is a song or film as the other program knows it, with its user data.
type File struct {
	ID     string // in the other program
	Path   string // may be partial
	Size   int64  // bytes; 0 if unknown
	Title  string
	Artist string
	Album  string
	Disc   int
	Track  int
	Length float64 // seconds

	Series          string
	Season, Episode int

	Favourite time.Time // when it became a favourite; zero if it is not one
	Rating    int       // 1 to 100; 0 if unrated
	Plays     int
	Played    time.Time // time of the last play
	Position  float64   // resume position in seconds
	Seen      bool      // watched to the end
}

// HasUserData reports whether the file has any user data.
func (f *File) HasUserData() bool {
	return !f.Favourite.IsZero() || f.Rating > 0 || f.Plays > 0 || f.Position > 0 || f.Seen
}

// Favourite is a favourite album or artist.
type Favourite struct {
	Artist, Title string
	Favourite     time.Time
	Rating        int
}

// A Playlist lists files by their IDs.
type Playlist struct {
	Name  string
	Files []string
}

// A Server is the address and login of another media server.
type Server struct {
	URL      string // with http:// or https://
	User     string
	Password string
	Client   *http.Client
	Told     func(files int) // called with the number of files read so far
	plain    bool            // the server needs the password itself, not a token
}

// Read fetches the user's data from the server. It supports Jellyfin and the Subsonic API, which
// Navidrome, gonic, Airsonic, Ampache, Nextcloud Music and others implement.
func Read(ctx context.Context, s Server) (*UserData, error) {
	at, err := url.Parse(s.URL)
	if err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
		return nil, fmt.Errorf("the address must be like https://music.example.org, not %q", s.URL)
	}
	if s.Told == nil {
		s.Told = func(int) {}
	}
	for _, s.URL = range candidateURLs(*at) {
		var info struct{ ProductName string }
		if err := s.get(ctx, "/System/Info/Public", nil, &info); err == nil && strings.Contains(info.ProductName, "Jellyfin") {
			return s.jellyfin(ctx)
		}
		if l, err := s.subsonic(ctx); !errors.Is(err, errNoAPI) {
			return l, err
		}
	}
	return nil, errNoAPI
}

// candidateURLs returns the candidate API URLs for a server's web page: the URL itself, its parents,
// and the Nextcloud Music endpoint below them.
func candidateURLs(page url.URL) (all []string) {
	page.RawQuery, page.Fragment, page.RawPath = "", "", ""
	for dir := strings.TrimRight(page.Path, "/"); ; dir = strings.TrimRight(path.Dir(dir), "/") {
		page.Path = dir
		all = append(all, page.String())
		if dir == "" {
			break
		}
	}
	for _, one := range slices.Clone(all) {
		if !strings.Contains(one, "/index.php") && !strings.Contains(one, "/apps") {
			all = append(all, one+"/index.php/apps/music/subsonic")
		}
	}
	return all
}

// maxResponseSize is the maximum size of a response, in bytes.
const maxResponseSize = 64 << 20

// errNoAPI reports that the URL does not serve a supported API.
var errNoAPI = errors.New("no supported media server responds at that address: use the address that you open in the browser")

// get fetches and decodes JSON. Errors never include the URL, which may contain a password.
func (s *Server) get(ctx context.Context, path string, header http.Header, into any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL+path, nil)
	if err != nil {
		return errNoAPI
	}
	req.Header = header
	return s.do(req, into)
}

func (s *Server) do(req *http.Request, into any) error {
	res, err := s.Client.Do(req)
	if err != nil {
		if failed, ok := errors.AsType[*url.Error](err); ok {
			err = failed.Err
		}
		return fmt.Errorf("request to %s: %w", req.URL.Host, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxResponseSize))
	switch {
	case err != nil:
		return fmt.Errorf("read the response from %s: %w", req.URL.Host, err)
	case res.StatusCode == http.StatusUnauthorized:
		return errDenied
	case res.StatusCode != http.StatusOK || json.Unmarshal(body, into) != nil:
		return errNoAPI
	}
	return nil
}

var (
	errDenied = errors.New("the other server rejected this user name and password")
	errPlain  = errors.New("the other server needs the password in plain text: use its https:// address, so that the password is encrypted in transit")
)
