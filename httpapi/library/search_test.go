package library_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

func TestSearch(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for title, album := range map[string]string{"Paper Train": "Boats", "Train": "Boats", "Strain": "Night Trains", "Rain": "Boats"} {
		r.AddSong("ana", title+".mp3", map[string]string{"title": title, "album": album, "artist": "Tide"})
	}
	r.AddSong("ana", "1.mp3", map[string]string{"title": "One", "album": "Train Stories", "artist": "Eve", "genre": "Hörbuch"})
	r.AddSong("ben", "secret train.mp3", nil)
	for _, path := range []string{"Last Train to Lisbon (2020)/movie.mp4", "Last Train to Lisbon (2020)/Extras/Interview.mp4",
		"Dark/S01E01 - The Train.mp4", "Dark/S01E02 - Rust.mp4"} {
		r.PutAt("ana", path, path)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/playlists", As: "ana", Body: api.NewPlaylist{Name: "For the train"}}).Want(200)
	for words, want := range map[string]string{
		"TRAIN": `best: Train.mp3
films: movie.mp4
albums: album Night Trains
books: album Train Stories
playlists: playlist For the train
songs: Train.mp3, Paper Train.mp3, Strain.mp3
episodes: S01E01 - The Train.mp4
videos: Interview.mp4`,
		"dark":         "best: series Dark\nseries: series Dark",
		"tide":         "best: artist Tide\nartists: artist Tide\nalbums: album Boats, album Night Trains\nsongs: Paper Train.mp3, Rain.mp3, Strain.mp3, Train.mp3",
		"dark rust":    "best: S01E02 - Rust.mp4\nepisodes: S01E02 - Rust.mp4",
		"nothing here": "",
	} {
		if got := shelves(r, "ana", "/search?q="+url.QueryEscape(words)); got != want {
			t.Errorf("%s:\n%s\nwant:\n%s", words, got, want)
		}
	}
	r.Get("/search?q=+").Want(400)
}

func TestSearchInLyricsAndSubtitles(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.PutAt("ana", "A/beside.mp3", "one")
	r.PutAt("ana", "A/beside.lrc", "[00:01.00]I folded every word\n[00:05.50]Don’t miss the last\n[00:09.00]TRÄIN, home\n[00:12.00]最後の電車", "beside", "true")
	r.SetPreviews(r.PutAt("ana", "A/inside.mp3", "two").ID, map[string]string{library.LyricsPart: "the last train is gone"})
	r.PutAt("ana", "B/film.mp4", "three")
	r.PutAt("ana", "B/film.en.srt", "1\r\n00:01:00,000 --> 00:01:02,000\r\n<i>The last</i>\r\ntrain &amp; me\r\n", "beside", "true")
	r.PutAt("ben", "C/private.mp3", "four")
	r.PutAt("ben", "C/private.lrc", "the last train", "beside", "true")
	search := func(phrase string) string {
		var all []string
		for cursor := ""; ; {
			part := apitest.Read[api.QuoteList](r.Get("/search/text?" + url.Values{"q": {phrase}, "cursor": {cursor}}.Encode()).Want(200))
			for _, q := range part.Quotes {
				all = append(all, fmt.Sprint(q.Media.Name, " ", q.At, " ", q.Text))
			}
			if cursor = part.Next; cursor == "" {
				return strings.Join(all, "; ")
			}
		}
	}
	for range 2 { // the second time from the cache
		for phrase, want := range map[string]string{
			"Last  train": "beside.mp3 5.5 Don’t miss the last; film.mp4 60 The last train & me; inside.mp3 0 the last train is gone",
			"don't mis":   "beside.mp3 5.5 Don’t miss the last",
			"train home":  "beside.mp3 9 TRÄIN, home",
			"電車":          "beside.mp3 12 最後の電車",
			"rain":        "", // only from the beginning of a word
		} {
			if got := search(phrase); got != want {
				t.Errorf("%s: %q, want %q", phrase, got, want)
			}
		}
	}
	for n := range 20 { // more than one answer has
		r.SetPreviews(r.AddSong("ana", fmt.Sprint(n, ".mp3"), nil), map[string]string{library.LyricsPart: "chorus"})
	}
	if got := search("chorus"); strings.Count(got, "chorus") != 20 {
		t.Errorf("in parts: %s", got)
	}
	r.Get("/search/text?q=a!!").Want(400)
}
