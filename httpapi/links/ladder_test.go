package links_test

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"html"
	"io"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

const segments = 300

// ladderFiles returns the files of a ladder whose segments begin with a text.
func ladderFiles(text string) map[string]string {
	files := map[string]string{
		"master.m3u8": "#EXTM3U\n#EXT-X-MEDIA:TYPE=AUDIO,URI=\"audio-1/index.m3u8\"\n#EXT-X-STREAM-INF:BANDWIDTH=1\n720p/index.m3u8\n",
		"manifest.mpd": `<MPD><SegmentTemplate initialization="720p/init.mp4" media="720p/$Number$.m4s"/>` +
			`<BaseURL>subtitles-1/captions.vtt</BaseURL></MPD>`,
		"720p/index.m3u8": "#EXTM3U\n#EXT-X-MAP:URI=\"init.mp4\"\n", "720p/init.mp4": "header",
		"audio-1/index.m3u8": "#EXTM3U\n1.m4s\n", "audio-1/1.m4s": "sound", "subtitles-1/captions.vtt": "WEBVTT\n",
		"poster.jpg": "poster", "thumbs.vtt": "WEBVTT\n\n00:00.000 --> 00:01.000\nthumbs-0.jpg#xywh=0,0,8,8\n", "thumbs-0.jpg": "sheet",
		"page.html": "<script></script>",
	}
	for n := 1; n <= segments; n++ {
		files["720p/index.m3u8"] += fmt.Sprintf("#EXTINF:6,\n%d.m4s\n", n)
		files[fmt.Sprintf("720p/%d.m4s", n)] = fmt.Sprint(text, " ", n, strings.Repeat(".", 500))
	}
	return files
}

// addLadder puts a ladder into ana's library, and returns its zip file.
func addLadder(r *apitest.Rig, id state.MediaID, files map[string]string) string {
	var pack bytes.Buffer
	z := zip.NewWriter(&pack)
	for name, text := range files {
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Modified: r.Clock.Now()}) // the time is an extra field
		if err != nil {
			r.T.Fatal(err)
		}
		io.WriteString(w, text)
	}
	z.Close()
	r.Token("ana")
	r.Upgrade()
	content := state.Content{
		Blob: r.Disk.Content(r.T, pack.String()).Blob, Kind: state.Ladder, Type: "application/zip", Duration: 60,
		Streams: state.StreamsOf(state.Stream{Type: "video", Codec: "h264", Width: 960, Height: 720}),
	}
	r.Log.Must(r.T, state.AddMedia{ID: id, Owner: r.User("ana").ID, Name: string(id) + ".hls.zip", Content: content, At: r.Clock.Now()})
	return pack.String()
}

// visit requests an address as a stranger.
func visit(r *apitest.Rig, address string, header ...string) *apitest.Reply {
	r.T.Helper()
	return r.Do(apitest.Request{Method: "GET", Path: strings.TrimPrefix(address, r.URL), Header: header})
}

// firstSegment follows the playlists to the address of a segment.
func firstSegment(r *apitest.Rig, master string, header ...string) string {
	r.T.Helper()
	rung := apitest.PlaylistURLs(r.T, master, visit(r, master, header...).Want(200).Body)[1]
	return apitest.PlaylistURLs(r.T, rung, visit(r, rung, header...).Want(200).Body)[1]
}

func wantHeaders(p *apitest.Reply, pairs ...string) {
	p.T.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := p.Header.Get(pairs[i]); got != pairs[i+1] {
			p.T.Errorf("%s: got %s %q, want %q", p.What, pairs[i], got, pairs[i+1])
		}
	}
}

func wantBody(p *apitest.Reply, want string) {
	p.T.Helper()
	if string(p.Body) != want {
		p.T.Errorf("%s: got %.80q, want %.80q", p.What, p.Body, want)
	}
}

func TestLadderIsServedInPlace(t *testing.T) {
	r, files := apitest.New(t), ladderFiles("picture")
	pack := addLadder(r, "film", files)
	link, token := r.AddShare("ana", api.NewShare{Media: []string{"film"}})
	folder := strings.TrimSuffix(link.Stream, "master.m3u8")
	for name, kind := range map[string]string{
		"master.m3u8": "application/vnd.apple.mpegurl", "manifest.mpd": "application/dash+xml", "720p/init.mp4": "video/mp4", "720p/7.m4s": "video/mp4",
		"audio-1/1.m4s": "audio/mp4", "subtitles-1/captions.vtt": "text/vtt; charset=utf-8", "poster.jpg": "image/jpeg",
		"thumbs.vtt": "text/vtt; charset=utf-8",
	} {
		got := visit(r, folder+name).Want(200)
		wantHeaders(got, "Content-Type", kind, "Access-Control-Allow-Origin", "*", "Cache-Control", "private, no-cache")
		if text := regexp.MustCompile(`\?v=\w+`).ReplaceAllString(string(got.Body), ""); text != files[name] {
			t.Errorf("%s: got %q, want %q", name, text, files[name])
		}
		visit(r, folder+name, "If-None-Match", got.Header.Get("ETag")).Want(304)
		wantBody(visit(r, folder+name, "Range", "bytes=1-3").Want(206), files[name][1:4])
		head := r.Do(apitest.Request{Method: "HEAD", Path: strings.TrimPrefix(folder, r.URL) + name}).Want(200)
		wantHeaders(head, "Content-Length", fmt.Sprint(len(got.Body)), "Content-Type", kind)
	}
	wantBody(visit(r, folder+"audio-1/1.m4s", "Range", "bytes=3-999").Want(206), "nd")
	visit(r, folder+"audio-1/1.m4s", "Range", "bytes=5-").Want(416)
	wantHeaders(visit(r, folder+"720p/index.m3u8", "Accept-Encoding", "gzip").Want(200), "Content-Encoding", "gzip", "Vary", "Accept-Encoding")
	for _, name := range []string{"", "720p", "720p/", "720p/0.m4s", "page.html", "720p/../master.m3u8", "%2e%2e/master.m3u8", "720p/1.m4s?v=older"} {
		visit(r, folder+name).Want(404)
	}

	wantBody(visit(r, link.URL).Want(200), pack)
	wantBody(visit(r, link.Poster).Want(200), "poster")
	visit(r, link.Manifest).Want(200)
	if link.Feed != "" {
		t.Errorf("got the feed %s, want none, because it would be empty", link.Feed)
	}
	page := visit(r, link.Page).Want(200)
	item := apitest.LinkPageData(t, page).Items[0]
	if item.Kind != "video" || item.Title != "film" || !item.UseHLS || strings.Contains(string(page.Body), "og:video") {
		t.Errorf("got %+v, want a video that is only streamed", item)
	}
	wantBody(visit(r, item.Poster).Want(200), "poster")
	apitest.WantParts(t, string(visit(r, item.Thumbs).Want(200).Body), "thumbs/0?v=")
	wantBody(visit(r, item.URL+"/thumbs/0").Want(200), "sheet")
	visit(r, item.URL+"/thumbs/1").Want(404)
	visit(r, item.URL+"/waveform.json").Want(404)

	segment := firstSegment(r, link.Stream)
	wantHeaders(visit(r, segment).Want(200), "Cache-Control", "private, max-age=14400")
	apitest.Step("DELETE", "/shares/"+token, "ana", nil)(r)
	visit(r, segment).Want(404)
}

func TestLadderIsServedToItsOwner(t *testing.T) {
	r, files := apitest.New(t), ladderFiles("picture")
	addLadder(r, "film", files)
	item := apitest.Read[api.Media](r.Get("/media/film/info").Want(200))
	wantBody(r.Get(item.Poster).Want(200), "poster")
	r.Get(item.Thumbs).Want(200)
	r.Do(apitest.Request{Method: "GET", Path: "/media/film/hls/720p/1.m4s", As: "bob"}).Want(404)

	signed := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/film/url", As: "ana"}).Want(200)).URL
	wantBody(visit(r, firstSegment(r, strings.Replace(signed, "?", "/hls/master.m3u8?", 1))).Want(200), files["720p/1.m4s"])
	manifest := string(visit(r, strings.Replace(signed, "?", "/hls/manifest.mpd?", 1)).Want(200).Body)
	named := regexp.MustCompile(`["|>]([^"<>]+\?[^"<>]+)`).FindAllStringSubmatch(manifest, -1)
	if len(named) != 3 || !strings.Contains(manifest, "&amp;") {
		t.Fatalf("got %s, want three addresses with an escaped query", manifest)
	}
	for _, address := range named {
		visit(r, "/media/film/hls/"+strings.Replace(html.UnescapeString(address[1]), "$Number$", "2", 1)).Want(200)
	}
}

func TestLadderKeepsTheTermsOfItsLink(t *testing.T) {
	r := apitest.New(t)
	addLadder(r, "film", ladderFiles("picture"))
	locked, _ := r.AddShare("ana", api.NewShare{Media: []string{"film"}, ShareTerms: api.ShareTerms{Password: new(apitest.Password)}})
	for _, address := range []string{locked.Stream, locked.Manifest, locked.Poster, strings.Replace(locked.Stream, "master.m3u8", "720p/1.m4s", 1)} {
		visit(r, address).Want(401)
	}

	once, _ := r.AddShare("ana", api.NewShare{Media: []string{"film"}, ShareTerms: api.ShareTerms{Downloads: new(1)}})
	segment := firstSegment(r, once.Stream)
	visit(r, segment).Want(200)
	visit(r, strings.Replace(segment, "1.m4s", "2.m4s", 1)).Want(200) // the same visitor, without cookies
	visit(r, once.Stream).Want(404)
}

func TestLadderIsCachedByACDNOnlyOnRequest(t *testing.T) {
	r := apitest.New(t)
	addLadder(r, "film", ladderFiles("picture"))
	addLadder(r, "other", ladderFiles("another picture"))
	link, _ := r.AddShare("ana", api.NewShare{Media: []string{"film"}, ShareTerms: api.ShareTerms{CDN: new(true), ExpiresAt: new("never")}})
	segment := firstSegment(r, link.Stream)
	wantHeaders(visit(r, segment).Want(200), "Cache-Control", "public, max-age=31536000, immutable", "Vary", "")
	bare, version, _ := strings.Cut(segment, "?")
	for _, address := range []string{bare, link.Stream + "?" + version, link.Manifest + "?" + version, link.URL} {
		wantHeaders(visit(r, address).Want(200), "Cache-Control", "private, no-cache")
	}
	wantHeaders(visit(r, segment, "Range", "bytes=9999-").Want(416), "Cache-Control", "no-store")
	other, _ := r.AddShare("ana", api.NewShare{Media: []string{"other"}})
	if strings.HasSuffix(firstSegment(r, other.Stream), version) {
		t.Errorf("got %s for other content too, want another version", version)
	}

	cookie := apitest.CookieOf(r.Login("ana", apitest.Password).Want(200))
	r.Clock.Advance(auth.SessionTime/2 + time.Minute)
	owner := []string{"Cookie", cookie, api.NodesHeader, "1", "Origin", r.URL}
	if got := visit(r, bare, owner...).Want(200); got.Header.Get("Set-Cookie") == "" || got.Header.Get(api.NodesHeader) == "" {
		t.Fatalf("got %v, want a renewed session and the nodes in a private response", got.Header)
	}
	exposed := visit(r, segment).Header.Get("Access-Control-Expose-Headers")
	wantHeaders(visit(r, segment, owner...).Want(200), "Set-Cookie", "", api.NodesHeader, "", "Access-Control-Expose-Headers", exposed)

	change := func(terms api.ShareTerms) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/shares/" + link.ID, As: "ana", Body: terms})
	}
	change(api.ShareTerms{Password: new(apitest.Password)}).Refused(400, "cdn")
	change(api.ShareTerms{Downloads: new(1)}).Refused(400, "cdn")
	change(api.ShareTerms{ExpiresAt: new(r.Clock.Now().Add(time.Hour).Format(time.RFC3339))}).Want(200)
	wantHeaders(visit(r, segment).Want(200), "Cache-Control", "public, max-age=3600, immutable")
	change(api.ShareTerms{CDN: new(false)}).Want(200)
	wantHeaders(visit(r, segment).Want(200), "Cache-Control", "private, max-age=14400")

	song := api.NewShare{Media: []string{r.AddSong("ana", "song.mp3", nil)}, ShareTerms: api.ShareTerms{CDN: new(true)}}
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: song}).Refused(400, "cdn")
}

// countedBlobs counts the bytes that are read.
type countedBlobs struct {
	*apitest.Disk
	bytes atomic.Int64
}

type countedReader struct {
	blobs.Reader
	bytes *atomic.Int64
}

func (b *countedBlobs) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	r, err := b.Disk.Open(ctx, ref)
	return countedReader{r, &b.bytes}, err
}

func (r countedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.bytes.Add(int64(n))
	return n, err
}

func TestLadderRequestsReadOnlyTheirAnswer(t *testing.T) {
	read := &countedBlobs{}
	r := apitest.New(t, func(c *httpapi.Config) { read.Disk, c.Blobs = c.Blobs.(*apitest.Disk), read })
	addLadder(r, "film", ladderFiles("picture"))
	r.Get("/media/film/hls/master.m3u8").Want(200)
	if got, most := read.bytes.Swap(0), int64(segments*80+2048); got > most {
		t.Errorf("the first request read %d bytes, want the directory: at most %d", got, most)
	}
	segment := r.Get("/media/film/hls/720p/99.m4s").Want(200)
	if got, want := read.bytes.Load(), int64(len(segment.Body)+30); got != want {
		t.Errorf("got %d bytes read, want %d: the segment and its header", got, want)
	}
}

func TestLadderThatIsNoZipFileIsAnError(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.Upgrade()
	content := state.Content{Blob: r.Disk.Content(t, "no zip file").Blob, Kind: state.Ladder, Type: "application/zip"}
	r.Log.Must(t, state.AddMedia{ID: "film", Owner: r.User("ana").ID, Name: "film.hls.zip", Content: content, At: r.Clock.Now()})
	r.Get("/media/film/hls/master.m3u8").Want(500)
}
