package library_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// BenchmarkLargeLibrary asks for parts of the library of a user with 100,000 songs on
// 10,000 albums, packed as browsers get them, and tells the slowest of a hundred.
func BenchmarkLargeLibrary(b *testing.B) {
	r := apitest.New(b)
	r.Upgrade()
	r.Token("ana")
	content := r.Disk.Content(b, "sound")
	for i := range 100_000 {
		album, track := i/10, i%10+1
		content.Duration = float64(i * 7919 % 100_000)
		content.Tags = state.TagsOf(map[string]string{
			"title": fmt.Sprintf("Song %d of %d", track, album), "artist": fmt.Sprint("Artist ", album/5),
			"album": fmt.Sprint("Album ", album), "track": fmt.Sprint(track),
		})
		r.Log.Must(b, state.AddMedia{
			ID: state.MediaID(fmt.Sprint("m", i)), Owner: r.User("ana").ID, Name: fmt.Sprintf("song %d.mp3", i),
			Content: content, At: r.Clock.Now(),
		})
	}
	album := state.AlbumKey{Owner: r.User("ana").ID, Artist: "artist 7", Album: "album 37"}.String()
	key := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "phone"}}).Want(200)).Key
	for name, path := range map[string]string{
		"app-songs":  "/rest/search3?f=json&songCount=500&songOffset=50000&albumCount=0&artistCount=0&apiKey=" + key,
		"app-albums": "/rest/getAlbumList2?f=json&type=alphabeticalByArtist&size=500&offset=5000&apiKey=" + key,
		"albums":     "/albums?limit=100", "albums-new": "/albums?sort=-created&limit=100",
		"albums-title": "/albums?sort=name&limit=100", "artists": "/artists?limit=100", "sections": "/sections?",
		"album": "/media?album=" + album, "songs": "/media?kind=audio&limit=100",
		"songs-title": "/media?sort=title&limit=100", "songs-long": "/media?sort=-duration&limit=100",
		"search": "/media?q=song+5+9999&limit=100", "search-albums": "/albums?q=album+9999&limit=100", "continue": "/media?continue=true&limit=20",
	} {
		b.Run(name, func(b *testing.B) {
			var took []time.Duration
			for n := 0; b.Loop(); n++ {
				request, err := http.NewRequest("GET", fmt.Sprintf("%s&n=%d", path, n), nil) // so that no answer is told again
				if err != nil {
					b.Fatal(err)
				}
				request.Header.Set("Authorization", "Bearer "+r.Tokens["ana"])
				request.Header.Set("Accept-Encoding", "gzip")
				w := httptest.NewRecorder()
				began := time.Now()
				r.API.Handler().ServeHTTP(w, request)
				took = append(took, time.Since(began))
				if w.Code >= 400 {
					b.Fatal(w.Code, w.Body.String())
				}
			}
			slices.Sort(took)
			b.ReportMetric(float64(took[len(took)*99/100].Microseconds())/1000, "p99-ms")
		})
	}
}
