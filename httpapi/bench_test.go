package httpapi

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

// BenchmarkRequests asks the whole handler, without a network. The library has 50 files.
func BenchmarkRequests(b *testing.B) {
	r := newRig(b)
	for i := range 50 {
		r.put("ana", fmt.Sprintf("song %d.mp3", i), fmt.Sprint("sound ", i))
	}
	r.queue("ana", "one.mp3")
	for name, path := range map[string]string{
		"health": "/health", "media": "/media", "jobs": "/jobs", "workers": "/workers/stats", "range": "/media/song%201.mp3",
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				request, err := http.NewRequest("GET", path, nil)
				if err != nil {
					b.Fatal(err)
				}
				request.Header.Set("Authorization", "Bearer "+r.tokens["ana"])
				request.Header.Set("Range", "bytes=1-3")
				w := &recorder{header: http.Header{}}
				r.api.Handler().ServeHTTP(w, request)
				if w.status >= 400 {
					b.Fatal(w.status, w.body.String())
				}
			}
		})
	}
}

// BenchmarkLargeLibrary asks for parts of the library of a user with 100,000 songs on
// 10,000 albums, packed as browsers get them, and tells the slowest of a hundred.
func BenchmarkLargeLibrary(b *testing.B) {
	r := newRig(b)
	r.upgraded()
	r.token("ana")
	content := r.disk.content(b, "sound")
	for i := range 100_000 {
		album, track := i/10, i%10+1
		content.Duration = float64(i * 7919 % 100_000)
		content.Tags = state.TagsOf(map[string]string{
			"title": fmt.Sprintf("Song %d of %d", track, album), "artist": fmt.Sprint("Artist ", album/5), "album": fmt.Sprint("Album ", album), "track": fmt.Sprint(track),
		})
		r.log.must(b, state.AddMedia{ID: state.MediaID(fmt.Sprint("m", i)), Owner: r.user("ana").ID, Name: fmt.Sprintf("song %d.mp3", i), Content: content, At: r.clock.Now()})
	}
	album := state.AlbumKey{Owner: r.user("ana").ID, Artist: "artist 7", Album: "album 37"}.String()
	key := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "phone"}}).want(200)).Key
	for name, path := range map[string]string{
		"app-songs": "/rest/search3?f=json&songCount=500&songOffset=50000&albumCount=0&artistCount=0&apiKey=" + key, "app-albums": "/rest/getAlbumList2?f=json&type=alphabeticalByArtist&size=500&offset=5000&apiKey=" + key,
		"albums": "/albums?limit=100", "albums-new": "/albums?sort=-created&limit=100", "albums-title": "/albums?sort=name&limit=100", "artists": "/artists?limit=100",
		"album": "/media?album=" + album, "songs": "/media?kind=audio&limit=100", "songs-title": "/media?sort=title&limit=100", "songs-long": "/media?sort=-duration&limit=100",
		"search": "/media?q=song+5+9999&limit=100", "search-albums": "/albums?q=album+9999&limit=100", "continue": "/media?continue=true&limit=20",
	} {
		b.Run(name, func(b *testing.B) {
			var took []time.Duration
			for n := 0; b.Loop(); n++ {
				request, err := http.NewRequest("GET", fmt.Sprintf("%s&n=%d", path, n), nil) // so that no answer is told again
				if err != nil {
					b.Fatal(err)
				}
				request.Header.Set("Authorization", "Bearer "+r.tokens["ana"])
				request.Header.Set("Accept-Encoding", "gzip")
				w := &recorder{header: http.Header{}}
				began := time.Now()
				r.api.Handler().ServeHTTP(w, request)
				took = append(took, time.Since(began))
				if w.status >= 400 {
					b.Fatal(w.status, w.body.String())
				}
			}
			slices.Sort(took)
			b.ReportMetric(float64(took[len(took)*99/100].Microseconds())/1000, "p99-ms")
		})
	}
}

// BenchmarkMusicApps asks what music apps ask most, of 5,000 songs on 500 albums by 250 artists.
func BenchmarkMusicApps(b *testing.B) {
	r := newRig(b, func(c *Config) { c.Logger = slog.New(slog.DiscardHandler) })
	r.upgraded()
	r.token("ana")
	content := r.disk.content(b, "sound")
	for i := range 5000 {
		album, track := i/10, i%10+1
		content.Blob.SHA256 = blobs.RefOf(fmt.Append(nil, i))
		content.Tags = state.TagsOf(map[string]string{
			"title": fmt.Sprint("Song ", i), "artist": fmt.Sprint("Artist ", album/2), "album": fmt.Sprint("Album ", album), "track": fmt.Sprint(track), "date": "2001", "genre": "Rock",
		})
		name := fmt.Sprintf("%02d Song %d.mp3", track, i)
		r.log.must(b, state.AddMedia{
			ID: state.MediaID(fmt.Sprint("m", i)), Owner: r.user("ana").ID, Name: name, Content: content, At: r.clock.Now(),
			Place: fmt.Sprintf("Artist %d/Album %d/%s", album/2, album, name),
		})
	}
	key := read[api.App](r.do(req{method: "POST", path: "/auth/apps", as: "ana", body: api.NewApp{Name: "phone"}}).want(200)).Key
	for name, call := range map[string]string{
		"artists": "getArtists?", "search": "search3?query=499&", "newest": "getAlbumList2?type=newest&size=50&", "albums": "getAlbumList2?type=alphabeticalByName&size=500&",
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				w := &recorder{header: http.Header{}}
				r.api.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/rest/"+call+"f=json&apiKey="+key, nil))
				if !strings.Contains(w.body.String(), `"status":"ok"`) {
					b.Fatal(w.body.String())
				}
			}
		})
	}
}
