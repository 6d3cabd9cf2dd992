package migrate

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFilesAreFoundAgain(t *testing.T) {
	finder := NewMatcher([]LibraryFile{
		{ID: "deep", Path: "Music/AC-DC/Live/CD 1/01.flac", Size: 10, Artist: "AC/DC", Album: "Live", Disc: 1, Track: 1, Title: "Thunder", Length: 300},
		{ID: "other", Path: "Music/AC-DC/Live/CD 2/01.flac", Size: 11, Artist: "AC/DC", Album: "Live", Disc: 2, Track: 1, Title: "Thunder", Length: 280},
		{ID: "elsewhere", Path: "Music/Queen/Live/CD 1/01.flac", Size: 12, Artist: "Queen", Album: "Live", Track: 1, Title: "We", Length: 100},
		{ID: "episode", Path: "dark.s01e02.mkv", Series: "Dark", Season: 1, Episode: 2},
	})
	for name, row := range map[string]struct {
		file File
		want string
	}{
		"by as much of the path as is equal":   {File{Path: `D:\Musik\ac-dc\Live\CD 1\01.flac`}, "deep"},
		"by a path in an address":              {File{Path: "file:///m/Queen/Live/CD%201/01.flac"}, "elsewhere"},
		"by size and name":                     {File{Path: "01.flac", Size: 11}, "other"},
		"by album and track":                   {File{Path: "x.mp3", Artist: "ac/dc", Album: "LIVE", Disc: 2, Track: 1}, "other"},
		"by title, where one is as long":       {File{Artist: "AC/DC", Title: "Thunder", Length: 301}, "deep"},
		"not where two are as good":            {File{Path: "CD 1/01.flac"}, ""},
		"by its place in a series":             {File{Path: "/tv/x.mp4", Series: "dark", Season: 1, Episode: 2}, "episode"},
		"by its path, in another format":       {File{Path: "/a/Live/CD 2/01.mp3"}, "other"},
		"not where only the album is the same": {File{Artist: "AC/DC", Album: "Live"}, ""},
	} {
		got := ""
		if own := finder.Find(&row.file); own != nil {
			got = own.ID
		}
		if got != row.want {
			t.Errorf("%s: %q, want %q", name, got, row.want)
		}
	}
}

func TestJellyfinData(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/System/Info/Public":
			io.WriteString(w, `{"ProductName":"Jellyfin Server"}`)
		case "/Users/AuthenticateByName":
			io.WriteString(w, `{"AccessToken":"t","User":{"Id":"u"}}`)
		case "/Items":
			io.WriteString(w, `{"TotalRecordCount":3,"Items":[
				{"Id":"1","Name":"Lies","Type":"Episode","Path":"/tv/Dark/1x02.mkv","SeriesName":"Dark","ParentIndexNumber":1,"IndexNumber":2,"RunTimeTicks":30000000000,"UserData":{"PlaybackPositionTicks":600000000,"PlayCount":1,"LastPlayedDate":"2024-01-02T03:04:05.1234567Z"}},
				{"Id":"2","Name":"Queen","Type":"MusicArtist","UserData":{"IsFavorite":true}},
				{"Id":"3","Name":"Evening","Type":"Playlist","UserData":{}}]}`)
		case "/Playlists/3/Items":
			io.WriteString(w, `{"TotalRecordCount":1,"Items":[{"Id":"1"}]}`)
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	l, err := Read(t.Context(), Server{URL: server.URL + "/", User: "ana", Password: "x", Client: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	if len(l.Files) != 1 || len(l.Artists) != 1 || len(l.Playlists) != 1 || len(l.Playlists[0].Files) != 1 {
		t.Fatalf("it knows %+v", l)
	}
	if f := l.Files[0]; f.Position != 60 || f.Length != 3000 || f.Season != 1 || f.Episode != 2 || f.Played.Year() != 2024 || f.Seen {
		t.Errorf("the episode is %+v", f)
	}
}

func TestJellyfinSidecarFiles(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"Heat (1995).nfo": "\ufeff<movie><title>Heat</title><userrating>8</userrating><playcount>2</playcount><lastplayed>2024-05-06 20:15:00</lastplayed></movie>\nhttps://example.invalid/",
		"notes.nfo":       "Release notes",
		"tvshow.nfo":      "<tvshow><title>Dark</title></tvshow>",
		"Dark 1x02.nfo":   "<episodedetails><showtitle>Dark</showtitle><season>1</season><episode>2</episode><resume><position>61.5</position></resume></episodedetails>",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l, err := ReadFolder(t.Context(), dir)
	if err != nil || len(l.Files) != 2 {
		t.Fatalf("there are %+v, %v, want 2 Files", l, err)
	}
	if f := l.Files[0]; f.Series != "Dark" || f.Episode != 2 || f.Position != 61.5 || f.Seen {
		t.Errorf("the episode is %+v", f)
	}
	if f := l.Files[1]; f.Rating != 80 || f.Plays != 2 || f.Played.Year() != 2024 || !f.Seen {
		t.Errorf("the film is %+v", f)
	}
	finder := NewMatcher([]LibraryFile{
		{ID: "heat", Path: "Films/Heat (1995).mkv"}, {ID: "arrival", Path: "Films/Arrival/arrival.2016.mkv", Length: 7000}, {ID: "trailer", Path: "Films/Arrival/arrival-trailer.mp4", Length: 120},
		{ID: "other", Path: "Old/Arrival/1996.avi", Length: 6900}, {ID: "one", Path: "Films/Two/one.mkv", Length: 6000}, {ID: "two", Path: "Films/Two/two.mkv", Length: 6500},
	})
	for path, want := range map[string]string{"Films/Heat (1995).nfo": "heat", "Films/Arrival/movie.nfo": "arrival", "Films/Two/movie.nfo": "", "Films/Arrival/notes.nfo": ""} {
		got := ""
		if own := finder.Find(&File{Path: path}); own != nil {
			got = own.ID
		}
		if got != want {
			t.Errorf("%s is about %q, want %q", path, got, want)
		}
	}
}

// Servers that take no tokens get the password, but only where nobody can read it on the way.
func TestServersThatTakeNoTokens(t *testing.T) {
	var asked []string
	server := func(base string, code int) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			q := r.URL.Query()
			if q.Has("p") {
				asked = append(asked, q.Get("p"))
			}
			call, there := strings.CutPrefix(r.URL.Path, base+"/rest/")
			switch {
			case !there:
				http.NotFound(w, r)
			case q.Get("u") != "ana" || q.Get("p") != "enc:736563726574":
				fmt.Fprintf(w, `{"subsonic-response":{"status":"failed","error":{"code":%d,"message":"no"}}}`, code)
			case call == "search3.view":
				io.WriteString(w, `{"subsonic-response":{"status":"ok","searchResult3":{"song":[{"id":1,"title":"One","playCount":3}]}}}`)
			default:
				io.WriteString(w, `{"subsonic-response":{"status":"ok","type":"some"}}`)
			}
		})
	}
	for _, row := range []struct {
		name, base, page string
		code             int
	}{
		{"Nextcloud", "/index.php/apps/music/subsonic", "/index.php/apps/music/#/albums", 41},
		{"Nextcloud with short addresses", "/index.php/apps/music/subsonic", "/apps/files/files?dir=/", 41},
		{"Nextcloud in a folder", "/cloud/index.php/apps/music/subsonic", "/cloud/apps/dashboard/", 41},
		{"the address for apps", "/index.php/apps/music/subsonic", "/index.php/apps/music/subsonic", 41},
		{"Ampache", "/ampache", "/ampache/index.php#browse.php?action=album", 40},
	} {
		safe, open := httptest.NewTLSServer(server(row.base, row.code)), httptest.NewServer(server(row.base, row.code))
		l, err := Read(t.Context(), Server{URL: safe.URL + row.page, User: "ana", Password: "secret", Client: safe.Client()})
		if err != nil || len(l.Files) != 1 || l.Files[0].Plays != 3 {
			t.Errorf("%s knows %+v, %v, want 1 Files and Files[0].Plays 3", row.name, l, err)
		}
		if _, err := Read(t.Context(), Server{URL: safe.URL + row.page, User: "ana", Password: "wrong", Client: safe.Client()}); err == nil {
			t.Errorf("%s takes any password", row.name)
		}
		asked = nil
		if _, err := Read(t.Context(), Server{URL: open.URL + row.page, User: "ana", Password: "secret", Client: open.Client()}); err == nil || len(asked) > 0 {
			t.Errorf("%s is told the password without TLS: %v, %v, want an error and length 0", row.name, asked, err)
		}
		safe.Close()
		open.Close()
	}

	asked = nil
	open := httptest.NewServer(server("", 41))
	defer open.Close()
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("p") {
			http.Redirect(w, r, open.URL+r.URL.RequestURI(), http.StatusFound)
			return
		}
		server("", 41).ServeHTTP(w, r)
	}))
	defer proxy.Close()
	if _, err := Read(t.Context(), Server{URL: proxy.URL, User: "ana", Password: "secret", Client: proxy.Client()}); err == nil || len(asked) > 0 {
		t.Errorf("the password goes where the server sends it: %v, %v, want an error and length 0", asked, err)
	}
}
