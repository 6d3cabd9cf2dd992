package subsonic_test

import (
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// BenchmarkMusicApps asks what music apps ask most, of 5,000 songs on 500 albums by 250 artists.
func BenchmarkMusicApps(b *testing.B) {
	r := apitest.New(b, func(c *httpapi.Config) { c.Logger = slog.New(slog.DiscardHandler) })
	r.Upgrade()
	r.Token("ana")
	content := r.Disk.Content(b, "sound")
	for i := range 5000 {
		album, track := i/10, i%10+1
		content.Blob.SHA256 = blobs.RefOf(fmt.Append(nil, i))
		content.Tags = state.TagsOf(map[string]string{
			"title": fmt.Sprint("Song ", i), "artist": fmt.Sprint("Artist ", album/2), "album": fmt.Sprint("Album ", album),
			"track": fmt.Sprint(track), "date": "2001", "genre": "Rock",
		})
		name := fmt.Sprintf("%02d Song %d.mp3", track, i)
		r.Log.Must(b, state.AddMedia{
			ID: state.MediaID(fmt.Sprint("m", i)), Owner: r.User("ana").ID, Name: name, Content: content, At: r.Clock.Now(),
			Place: fmt.Sprintf("Artist %d/Album %d/%s", album/2, album, name),
		})
	}
	key := apitest.Read[api.App](r.Do(apitest.Request{Method: "POST", Path: "/auth/apps", As: "ana", Body: api.NewApp{Name: "phone"}}).Want(200)).Key
	for name, call := range map[string]string{
		"artists": "getArtists?", "search": "search3?query=499&", "newest": "getAlbumList2?type=newest&size=50&",
		"albums": "getAlbumList2?type=alphabeticalByName&size=500&",
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				w := httptest.NewRecorder()
				r.API.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/rest/"+call+"f=json&apiKey="+key, nil))
				if want := `"status":"ok"`; !strings.Contains(w.Body.String(), want) {
					b.Fatalf("got %q, want %q in it", w.Body.String(), want)
				}
			}
		})
	}
}
