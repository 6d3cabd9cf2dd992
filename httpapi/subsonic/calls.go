package subsonic

import (
	"errors"
	"net/url"
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/sidecar"
)

// A Call is one Subsonic API call by an authenticated user.
type Call struct {
	User      library.User
	Name      string // user name
	Role      state.Role
	Args      url.Values
	Addresses func(made time.Time) []Address // returns the possible addresses of a public link that an app created at that time; a new link uses the first

	// Lyrics returns the lyrics of a song, if any, and reports whether the lines have timestamps.
	Lyrics func(*state.Media) (lines []sidecar.Line, timed bool, err error)

	covers map[state.AlbumKey]string // cache of cover IDs, by album
}

// calls maps API method names to their handlers. Methods that return media are handled separately.
var calls = map[string]func(*Call) (*Element, error){
	"ping":       func(*Call) (*Element, error) { return nil, nil },
	"getLicense": func(*Call) (*Element, error) { return el("license", "valid", true), nil },
	"getMusicFolders": func(*Call) (*Element, error) {
		return el("musicFolders", "musicFolder", list{el("musicFolder", "id", 1, "name", "malla")}), nil
	},
	"getUser":              (*Call).getUser,
	"getScanStatus":        (*Call).getScanStatus,
	"startScan":            (*Call).startScan,
	"getArtists":           (*Call).getArtists,
	"getIndexes":           (*Call).getIndexes,
	"getArtist":            (*Call).getArtist,
	"getAlbum":             (*Call).getAlbum,
	"getSong":              (*Call).getSong,
	"getMusicDirectory":    (*Call).getMusicDirectory,
	"getGenres":            (*Call).getGenres,
	"getSongsByGenre":      (*Call).getSongsByGenre,
	"getRandomSongs":       (*Call).getRandomSongs,
	"getAlbumList":         (*Call).getAlbumList,
	"getAlbumList2":        (*Call).getAlbumList,
	"search2":              (*Call).search,
	"search3":              (*Call).search,
	"getStarred":           (*Call).getStarred,
	"getStarred2":          (*Call).getStarred,
	"star":                 (*Call).star,
	"unstar":               (*Call).unstar,
	"setRating":            (*Call).setRating,
	"scrobble":             (*Call).scrobble,
	"getPlaylists":         (*Call).getPlaylists,
	"getPlaylist":          (*Call).getPlaylist,
	"createPlaylist":       (*Call).createPlaylist,
	"updatePlaylist":       (*Call).updatePlaylist,
	"deletePlaylist":       (*Call).deletePlaylist,
	"getBookmarks":         (*Call).getBookmarks,
	"createBookmark":       (*Call).createBookmark,
	"deleteBookmark":       (*Call).deleteBookmark,
	"getPlayQueue":         (*Call).getPlayQueue,
	"getPlayQueueByIndex":  (*Call).getPlayQueueByIndex,
	"savePlayQueue":        (*Call).savePlayQueue,
	"savePlayQueueByIndex": (*Call).savePlayQueueByIndex,
	"reportPlayback":       (*Call).reportPlayback,
	"getNowPlaying":        (*Call).getNowPlaying,
	"getShares":            (*Call).getShares,
	"createShare":          (*Call).createShare,
	"updateShare":          (*Call).updateShare,
	"deleteShare":          (*Call).deleteShare,
	"getVideos":            (*Call).getVideos,
	"getVideoInfo":         (*Call).getVideoInfo,
	"tokenInfo":            func(c *Call) (*Element, error) { return el("tokenInfo", "username", c.Name), nil },
	"getLyricsBySongId":    (*Call).getLyricsBySongID,
	"getLyrics":            (*Call).getLyrics,
	"getTopSongs":          (*Call).getTopSongs,
	"getSimilarSongs":      (*Call).getSimilarSongs,
	"getSimilarSongs2":     (*Call).getSimilarSongs,
	// There is no data for these, but apps show a dialog if they get an error.
	"getArtistInfo":            empty("artistInfo"),
	"getArtistInfo2":           empty("artistInfo2"),
	"getAlbumInfo":             empty("albumInfo"),
	"getAlbumInfo2":            empty("albumInfo"),
	"getInternetRadioStations": empty("internetRadioStations"),
	"getPodcasts":              empty("podcasts"),
	"getNewestPodcasts":        empty("newestPodcasts"),
}

func empty(name string) func(*Call) (*Element, error) {
	return func(*Call) (*Element, error) { return el(name), nil }
}

// Extensions returns the supported OpenSubsonic extensions. The list needs no authentication.
func Extensions() *Element {
	const name = "openSubsonicExtensions"
	all := list{}
	for _, one := range []string{
		"apiKeyAuthentication", "formPost", "indexBasedQueue", "playbackReport", "songLyrics", "topSongsByArtistId",
		"transcodeOffset",
	} {
		all = append(all, el(name, "name", one, "versions", []int{1}))
	}
	return el("", name, all)
}

// responseNames maps a method to the name of its response element, for methods that share a handler.
var responseNames = map[string]string{
	"getAlbumList2": "albumList2", "getStarred": "starred", "getStarred2": "starred2", "search2": "searchResult2", "getSimilarSongs": "similarSongs",
}

// Answer runs the named API method.
func (c *Call) Answer(name string) (*Element, *Error) {
	do, ok := calls[name]
	if !ok {
		return nil, &Error{Generic, "malla does not support this call: " + name}
	}
	answer, err := do(c)
	if other := responseNames[name]; other != "" && answer != nil {
		answer.name = other
	}
	return answer, ErrorOf(err)
}

// ErrorOf converts err to a Subsonic error.
func ErrorOf(err error) *Error {
	var told *Error
	var refusal *state.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &told):
		return told
	case errors.Is(err, state.ErrNotFound):
		return &Error{NotFound, "there is no such item in your library"}
	case errors.As(err, &refusal) && refusal.Kind == state.Denied:
		return &Error{NotAllowed, refusal.Msg}
	case errors.As(err, &refusal):
		return &Error{Generic, refusal.Error()}
	}
	return &Error{Generic, "the mesh is unavailable right now: try again in a moment"}
}

func (c *Call) required(name string) (string, error) {
	if value := c.Args.Get(name); value != "" {
		return value, nil
	}
	return "", &Error{Missing, "the argument " + name + " is missing"}
}

// lookUp finds what a required parameter names.
func lookUp[T any](c *Call, name string, find func(id string) (T, error)) (found T, err error) {
	id, err := c.required(name)
	if err != nil {
		return found, err
	}
	return find(id)
}

const maxPageSize = 500 // items per response, the limit that apps expect

// number returns an integer parameter clamped to between 0 and highest, or usual if it is missing
// or invalid.
func (c *Call) number(name string, usual, highest int) int {
	n, err := strconv.Atoi(c.Args.Get(name))
	if err != nil {
		return usual
	}
	return min(max(n, 0), highest)
}

const maxNumber = 100_000_000

// query returns a paged query for everything the user can see, whether owned or shared.
func (c *Call) query(count, offset string, usual int) library.Query {
	return library.Query{Whose: state.All, NoTotal: true, Limit: c.number(count, usual, maxPageSize), Offset: c.number(offset, 0, maxNumber)}
}

func (c *Call) getUser() (*Element, error) {
	return el("user", "username", c.Name, "scrobblingEnabled", true, "adminRole", c.Role == state.Admin, "settingsRole",
		false, "downloadRole", true, "uploadRole", false, "playlistRole", true, "coverArtRole", false,
		"commentRole", false, "podcastRole", false, "streamRole", true, "jukeboxRole", false, "shareRole",
		!c.Role.PlaybackOnly(), "videoConversionRole", false, "folder", list{}), nil
}

// folders returns the served folders that the user may scan: their own, or all for an
// administrator.
func (c *Call) folders() (all []*state.Source) {
	for s := range c.User.View().Sources() {
		if s.Owner == c.User.ID || c.Role == state.Admin {
			all = append(all, s)
		}
	}
	return all
}

func (c *Call) startScan() (*Element, error) {
	for _, s := range c.folders() {
		if _, err := c.User.Propose(state.ChangeSource{ID: s.ID, Scan: true}); err != nil && !errors.Is(err, state.ErrNotFound) {
			return nil, err
		}
	}
	return c.getScanStatus()
}

func (c *Call) getScanStatus() (*Element, error) {
	scanning := slices.ContainsFunc(c.folders(), (*state.Source).Scanning)
	return el("scanStatus", "scanning", scanning, "count", c.User.View().CountMedia(c.User.ID, "audio")), nil
}
