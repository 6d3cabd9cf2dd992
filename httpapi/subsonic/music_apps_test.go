package subsonic_test

import (
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/apitest"
)

// TestWebPlayersShowCoversAndPlay asks as Feishin and Airsonic Refix do, by the src of an img
// and of an audio element. Browsers send no Origin for those, and show only what says that
// pages of other origins may have it.
func TestWebPlayersShowCoversAndPlay(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	id := r.AddSong("ana", "one.mp3", map[string]string{"title": "One", "artist": "Ana", "album": "First"})
	r.AddPreviews(id)
	app := r.AppPassword("ana")
	app.Set("id", id)
	for _, path := range []string{"getCoverArt.view?size=300&", "stream.view?",
		"stream.view?maxBitRate=1&", "download.view?", "ping.view?f=jsonp&callback=a&"} {
		if h, want := r.Do(apitest.Request{Method: "GET", Path: "/rest/" + path + app.Encode()}).
			Want(200).Header, "cross-origin"; h.Get("Cross-Origin-Resource-Policy") != want {
			t.Errorf("%s is for %s alone, want %q", path, h.Get("Cross-Origin-Resource-Policy"), want)
		}
	}
	cookie := r.Do(apitest.Request{Method: "GET", Path: "/media/" + id + "/poster", As: "ana"}).Want(200).Header
	if got, want := cookie.Get("Cross-Origin-Resource-Policy"), "same-origin"; got != want {
		t.Errorf("what a cookie opens is for %s, want %q", got, want)
	}
}

// TestAppsSeeANewCover asks as apps do that keep a picture for as long as they see its id:
// Symfonium, Amperfy and DSub.
func TestAppsSeeANewCover(t *testing.T) {
	r, ids, ask := songsOfApps(t, "one", "two")
	app := r.AppPassword("ana")
	get := func(cover any) *apitest.Reply {
		t.Helper()
		app.Set("id", fmt.Sprint(cover))
		return r.Do(apitest.Request{Method: "GET", Path: "/rest/getCoverArt.view?" + app.Encode()})
	}
	cover := func() any {
		t.Helper()
		one := apitest.At(ask("getSong", "id", ids[0]), "song.coverArt")
		album := apitest.At(ask("getSong", "id", ids[0]), "song.albumId").(string)
		for what, other := range map[string]any{
			"the other song":  apitest.At(ask("getSong", "id", ids[1]), "song.coverArt"),
			"the album":       apitest.At(ask("getAlbum", "id", album), "album.coverArt"),
			"the artist":      apitest.At(ask("getArtists"), "artists.index.0.artist.0.coverArt"),
			"a list of songs": apitest.At(ask("search3", "query", ""), "searchResult3.song.1.coverArt"),
		} {
			if other != one { // Strawberry loads each id, for every song
				t.Errorf("%s has the cover %v, and a song of the album %v", what, other, one)
			}
		}
		return one
	}
	before := cover()
	for _, id := range []any{before, ids[0], "none"} {
		if got := get(id); got.Status != 404 || !strings.HasPrefix(got.Header.Get("Content-Type"), "text/xml") ||
			!strings.Contains(string(got.Body), `code="70"`) {
			t.Errorf("without a picture %v is %d %v %s", id, got.Status, got.Header, got.Body)
		}
	}
	r.AddPreviews(ids[1])
	after := cover()
	if after == before {
		t.Errorf("the cover is %v before and after there was one, want other than %v", after, before)
	}
	for _, id := range []any{after, before, ids[0], ids[1]} {
		if got := get(id).Want(200); got.Header.Get("Content-Type") != "image/jpeg" {
			t.Errorf("%v is %v", id, got.Header)
		}
	}
}

// TestSongsOfACompilationAreByTheirArtists reads songs as Supersonic does, by JSON, and as
// Amperfy does, by the attributes artist and artistId of XML.
func TestSongsOfACompilationAreByTheirArtists(t *testing.T) {
	r, ids, ask := songsOfApps(t, "own")
	hit := r.AddSong("ana", "hit.mp3", map[string]string{"title": "Hit", "artist": "Béla; Carl", "album_artist": state.VariousArtists, "album": "Hits"})
	song := ask("getSong", "id", hit)
	for path, want := range map[string]any{
		"artist": "Béla; Carl", "artists.0.name": "Béla", "artists.1.name": "Carl",
		"albumArtists.0.name": state.VariousArtists, "albumArtists.1": nil, "displayAlbumArtist": state.VariousArtists,
	} {
		if got := apitest.At(song, "song."+path); got != want {
			t.Errorf("%s is %v, want %v", path, got, want)
		}
	}
	app := r.AppPassword("ana")
	app.Set("id", hit)
	app.Set("c", "Amperfy")
	bela, _ := apitest.At(song, "song.artists.0.id").(string)
	if text := string(r.Do(apitest.Request{Method: "GET", Path: "/rest/getSong.view?" + app.Encode()}).Want(200).Body); !strings.Contains(text,
		` artistId="`+bela+`"`) {
		t.Errorf("%s is not by %s, want %q in text", text, bela, ` artistId="`+bela+`"`)
	}
	// Who has no album of their own has a page all the same, with the albums that they are on.
	if artist := ask("getArtist", "id", bela); apitest.At(artist, "artist.name") != "Béla" ||
		apitest.At(artist, "artist.album.0.name") != "Hits" || apitest.At(artist, "artist.albumCount") != 1.0 {
		t.Errorf("the artist is %v", artist)
	}
	own := ask("getSong", "id", ids[0])
	if artist := ask("getArtist", "id",
		apitest.At(own, "song.artists.0.id").(string)); apitest.At(own, "song.artistId") != apitest.At(own, "song.albumArtists.0.id") ||
		apitest.At(artist, "artist.album.0.name") != "Luz" || apitest.At(artist, "artist.album.1") != nil {
		t.Errorf("%v is by %v", own, artist)
	}
}

// TestAppsHearHowLoudSongsAre reads songs as Supersonic does, by JSON, and as Amperfy does, by
// an element of XML at which older apps would stop.
func TestAppsHearHowLoudSongsAre(t *testing.T) {
	r, ids, ask := songsOfApps(t, "plain")
	for name, row := range map[string]struct {
		tags map[string]string
		want map[string]any
	}{
		"flac": {
			map[string]string{"replaygain_track_gain": "-7.50 dB", "replaygain_track_peak": "0.98", "replaygain_album_gain": "+1.25dB"},
			map[string]any{"trackGain": -7.5, "trackPeak": 0.98, "albumGain": 1.25},
		},
		"opus": {map[string]string{"r128_track_gain": "-256", "r128_album_gain": "NaN"}, map[string]any{"trackGain": 4.0}},
	} {
		id := r.AddSong("ana", name, row.tags)
		if got := apitest.At(ask("getSong", "id", id), "song.replayGain"); !reflect.DeepEqual(got, any(row.want)) {
			t.Errorf("%s is %v, want %v", name, got, row.want)
		}
		app := r.AppPassword("ana")
		for program, reads := range map[string]bool{"Amperfy": true, "DSub": false, "Clementine": false} {
			app.Set("c", program)
			if text := string(r.SubsonicRaw(app, "getSong", "xml", url.Values{"id": {id}})); strings.Contains(text, `<replayGain trackGain="`) != reads {
				t.Errorf("%s gets %s", program, text)
			}
		}
		r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/" + url.PathEscape("app of ana"), As: "ana"}).Want(200)
	}
	if got := apitest.At(ask("getSong", "id", ids[0]), "song.replayGain"); got != nil {
		t.Errorf("without tags it is %v, want nil", got)
	}
}

// TestErrorsAreNotKeptAsSongs asks as DSub does, which keeps as a song or a cover whatever is
// not text/xml.
func TestErrorsAreNotKeptAsSongs(t *testing.T) {
	r, _, _ := songsOfApps(t, "one")
	app := r.AppPassword("ana")
	app.Set("c", "DSub")
	app.Set("id", "gone")
	wrong := url.Values{"u": {"ana"}, "p": {"wrong"}, "c": {"DSub"}}
	for _, path := range []string{"stream.view?maxBitRate=128&" + app.Encode(), "download.view?" + app.Encode(),
		"getCoverArt.view?" + app.Encode(), "stream.view?" + wrong.Encode(), "getCoverArt.view?" + wrong.Encode()} {
		got := r.Do(apitest.Request{Method: "GET", Path: "/rest/" + path, Header: []string{"Range", "bytes=1000-"}})
		if !strings.HasPrefix(got.Header.Get("Content-Type"), "text/xml") || !strings.Contains(string(got.Body), "<error code=") {
			t.Errorf("%s: %d %v %s", path, got.Status, got.Header, got.Body)
		}
	}
}
