package subsonic_test

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// mark is in all names and tags of what ana has in her library for apps.
const mark = "Zorro"

// appCalls has a row for each call of music apps: what it is asked about, with the ids of what
// ana has.
func appCalls(r *apitest.Rig) map[string]url.Values {
	r.T.Helper()
	r.Upgrade()
	tags := map[string]string{
		"title": mark + " One", "artist": mark + ";" + mark + " Dos", "album_artist": mark, "album": mark + " Hits",
		"track": "1", "genre": mark + "core", "date": "1999",
	}
	r.Token("ana")
	song := r.AddSong("ana", "one.mp3", tags)
	tags["title"] = mark + " Two"
	second := r.AddSong("ana", "two.flac", tags)
	sung := r.PutAt("ana", mark+"/Sung.mp3", "sung").ID
	r.PutAt("ana", mark+"/Sung.lrc", "[00:01.00]"+mark+" sings", "beside", "true")
	film := r.Disk.Content(r.T, "film")
	film.Kind, film.Type, film.Duration = "video", "video/x-matroska", 3600
	film.Streams = state.StreamsOf(state.Stream{Type: "video", Codec: "h264", Width: 640, Height: 480},
		state.Stream{Type: "audio", Codec: "aac", Index: 1, Language: "es"}, state.Stream{Type: "subtitle", Codec: "subrip", Index: 2, Title: mark})
	r.Log.Must(r.T, state.AddMedia{ID: "ana-film", Owner: r.User("ana").ID, Name: mark + ".mkv", Content: film, At: r.Clock.Now()})
	item, _ := r.Log.View().Media(state.MediaID(song))
	album, artist := item.AlbumKey().String(), item.AlbumKey().ArtistKey().String()
	list := apitest.Read[api.Playlist](r.Do(apitest.Request{
		Method: "POST", Path: "/playlists", As: "ana", Body: map[string]any{"name": mark, "media": []string{song}},
	}).Want(200)).ID

	of := func(pairs ...string) url.Values {
		q := url.Values{}
		for i := 0; i < len(pairs); i += 2 {
			q.Add(pairs[i], pairs[i+1])
		}
		return q
	}
	return map[string]url.Values{
		"ping": nil, "getLicense": nil, "getMusicFolders": nil, "getUser": nil, "getScanStatus": nil, "startScan": nil,
		"tokenInfo": nil, "getOpenSubsonicExtensions": nil,
		"getArtists": nil, "getIndexes": nil, "getArtist": of("id", artist), "getAlbum": of("id", album),
		"getSong": of("id", song), "getMusicDirectory": of("id", album),
		"getGenres": nil, "getSongsByGenre": of("genre", mark+"core"), "getRandomSongs": nil,
		"getAlbumList": of("type", "newest"), "getAlbumList2": of("type", "byYear"), "search2": of("query", mark),
		"search3": of("query", ""),
		"star":    of("id", song, "albumId", album, "artistId", artist), "setRating": of("id", song, "rating", "4"),
		"scrobble": of("id", song), "getStarred": nil, "getStarred2": nil, "unstar": of("artistId", artist),
		"getPlaylists": nil, "getPlaylist": of("id", list), "createPlaylist": of("name", "List of an app", "songId", song),
		"updatePlaylist": of("playlistId", list, "songIdToAdd", second),
		"createBookmark": of("id", song, "position", "1000"), "getBookmarks": nil, "deleteBookmark": of("id", second),
		"savePlayQueue": of("id", song, "id", second, "current", second, "position", "1500"), "getPlayQueue": nil,
		"savePlayQueueByIndex": of("id", second, "id", song, "currentIndex", "1"), "getPlayQueueByIndex": nil,
		"reportPlayback": of("mediaId", song, "mediaType", "song", "positionMs", "1000", "state", "playing"), "getNowPlaying": nil,
		"createShare": of("id", song, "description", mark), "getShares": nil, "updateShare": of("id", "none"), "deleteShare": of("id", "none"),
		"getVideos": nil, "getVideoInfo": of("id", "ana-film"), "getLyricsBySongId": of("id", sung), "getLyrics": of("title", "Sung"),
		"getTopSongs": of("id", artist), "getSimilarSongs": of("id", song), "getSimilarSongs2": of("id", artist),
		"getArtistInfo": of("id", artist), "getArtistInfo2": of("id", artist), "getAlbumInfo": of("id", album), "getAlbumInfo2": of("id", album),
		"getInternetRadioStations": nil, "getPodcasts": nil, "getNewestPodcasts": nil, "deletePlaylist": of("id", list),
	}
}

// appOrder are the calls that make something for others to tell, in their order. The other
// calls come behind them, and deletePlaylist last.
var appOrder = []string{"star", "setRating", "scrobble", "createBookmark", "savePlayQueue", "createShare"}

func inOrder(calls map[string]url.Values) []string {
	rest := slices.DeleteFunc(slices.Sorted(maps.Keys(calls)), func(name string) bool { return slices.Contains(appOrder, name) || name == "deletePlaylist" })
	return slices.Concat(appOrder, rest, []string{"deletePlaylist"})
}

// A schema is type -> its fields, as testdata/opensubsonic.txt has them.
type schema map[string][]string

func readSchema(t *testing.T) schema {
	t.Helper()
	text, err := os.ReadFile("testdata/opensubsonic.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := schema{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			all[words[0]] = words[1:]
		}
	}
	return all
}

// check says what is wrong with a value of a type.
func (s schema) check(at, kind string, value any) (wrong []string) {
	of, several := strings.CutPrefix(kind, "[]")
	fits := false
	switch v := value.(type) {
	case []any:
		for i, one := range v {
			wrong = append(wrong, s.check(fmt.Sprintf("%s.%d", at, i), of, one)...)
		}
		fits = several
	case map[string]any:
		fields, known := s[kind]
		if fits = known; !known {
			break
		}
		for _, field := range fields {
			if other, ok := strings.CutPrefix(field, "+"); ok {
				wrong = append(wrong, s.check(at, other, value)...)
				continue
			}
			name, kind, _ := strings.Cut(field, ":")
			name, needed := strings.CutSuffix(name, "!")
			if one, there := v[name]; there {
				wrong = append(wrong, s.check(at+"."+name, kind, one)...)
			} else if needed {
				wrong = append(wrong, at+" has no "+name)
			}
		}
	case string:
		_, err := time.Parse(time.RFC3339, v)
		fits = kind == "string" || kind == "time" && err == nil
	case bool:
		fits = kind == "boolean"
	case float64:
		fits = kind == "number" || kind == "integer" && v == math.Trunc(v)
	}
	if !fits && kind != "any" {
		wrong = append(wrong, fmt.Sprintf("%s is %v, which is no %s", at, value, kind))
	}
	return wrong
}

func TestSchemaFitsEveryResponse(t *testing.T) {
	r := apitest.New(t)
	calls, all := appCalls(r), readSchema(t)
	ana := r.AppPassword("ana")
	for name := range all {
		if call, ok := strings.CutSuffix(name, "()"); ok {
			if _, there := calls[call]; !there {
				t.Errorf("%s has no row in this test", call)
			}
		}
	}
	empty := 0
	for _, call := range inOrder(calls) {
		var told struct {
			Answer map[string]any `json:"subsonic-response"`
		}
		text := r.SubsonicRaw(ana, call, "json", calls[call])
		if err := json.Unmarshal(text, &told); err != nil {
			t.Fatalf("%s: %v", call, err)
		}
		if missing := call == "updateShare" || call == "deleteShare"; told.Answer["status"] != "ok" && !missing {
			t.Errorf("%s: %s", call, text)
			continue
		}
		for _, wrong := range all.check(call, call+"()", any(told.Answer)) {
			t.Errorf("%s\n%.2000s", wrong, text)
		}
		if !strings.Contains(string(text), mark) {
			empty++
		}
		if call == "deletePlaylist" { // a second time there is none
			continue
		}
		old := xml.NewDecoder(strings.NewReader(string(r.SubsonicRaw(ana, call, "xml", calls[call]))))
		for {
			if _, err := old.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%s as XML: %v", call, err)
			}
		}
	}
	if empty > 32 {
		t.Errorf("%d answers tell nothing of the library: that tests little, want at most 32", empty)
	}
}

// TestRightsOfApps asks every call about ana's things as others do.
func TestRightsOfApps(t *testing.T) {
	changes := []string{"createShare", "updateShare", "deleteShare"} // which who only watches and listens may not do
	for as, sees := range map[string]bool{"bob": false, "root": false, "eve": true, "vic": true, "kid": false} {
		t.Run(as, func(t *testing.T) {
			r := apitest.New(t)
			calls := appCalls(r)
			ana := r.AppPassword("ana")
			for _, call := range appOrder {
				r.SubsonicRaw(ana, call, "json", calls[call])
			}
			r.Token(as)
			switch as {
			case "eve":
				r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "eve"}}).Want(200)
			case "vic":
				r.MakeHousehold("ana")
				r.SetRole(as, "viewer")
			case "kid":
				r.MakeHousehold("ana")
				r.SetRole(as, "child")
			}
			before := ofAna(r)
			who, told := r.AppPassword(as), 0
			for _, call := range inOrder(calls) {
				text := string(r.SubsonicRaw(who, call, "json", calls[call]))
				if strings.Contains(text, mark) {
					if told++; !sees {
						t.Errorf("%s tells: %s", call, text)
					}
				}
				if denied := strings.Contains(text, `"code":50`); denied != (slices.Contains(changes, call) && (as == "vic" || as == "kid")) {
					t.Errorf("%s: %s", call, text)
				}
			}
			if sees && told < 20 {
				t.Errorf("only %d answers tell of what is open", told)
			}
			if after := ofAna(r); after != before {
				t.Errorf("ana has\n%s\nand had\n%s", after, before)
			}
			for _, call := range []string{"stream", "download", "hls.m3u8", "getCaptions"} {
				q := maps.Clone(who)
				q.Set("id", "ana-film")
				got := r.Do(apitest.Request{Method: "GET", Path: "/rest/" + call + "?" + q.Encode()})
				if open := !strings.Contains(string(got.Body), `code="70"`); open != sees {
					t.Errorf("%s is open: %v, %d %s, want open %v", call, open, got.Status, got.Body, sees)
				}
			}
		})
	}
}

// ofAna is what others must not change for ana.
func ofAna(r *apitest.Rig) string {
	view, ana := r.Log.View(), r.User("ana").ID
	var all []any
	for p := range view.PlaylistsOf(ana) {
		all = append(all, *p)
	}
	for s := range view.SharesOf(ana) {
		all = append(all, *s)
	}
	queue, _ := view.PlayQueue(ana)
	all = append(all, queue, view.Rating(ana, "ana-one.mp3"), r.Notes.Positions(ana))
	text, err := json.MarshalIndent(all, "", " ")
	if err != nil {
		r.T.Fatal(err)
	}
	return string(text)
}
