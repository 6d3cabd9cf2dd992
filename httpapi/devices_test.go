package httpapi

import (
	"strings"
	"testing"

	"malla/httpapi/api"
)

func TestSignedURLForDevices(t *testing.T) {
	for _, row := range []struct{ name, public, host, want string }{
		{"a page on the node's own machine", "", "localhost:8000", "http://10.0.0.1:8000"},
		{"the same by its number", "", "127.0.0.1:8000", "http://10.0.0.1:8000"},
		{"a page in the same network", "", "192.168.1.20:8000", "http://192.168.1.20:8000"},
		{"a mesh with a public address", "https://media.example.org/", "localhost:8000", "https://media.example.org"},
	} {
		r := newRig(t, func(c *Config) { c.PublicURL = row.public })
		r.put("ana", "song.mp3", "sound")
		link := read[api.SignedURL](r.do(req{method: "POST", path: "/media/song.mp3/url", as: "ana", header: []string{"Host", row.host}}).want(200))
		if link.DeviceURL != row.want+link.URL {
			t.Errorf("%s: %s", row.name, link.DeviceURL)
		}
	}
}

// A television's player is a page of another origin, without our cookies.
func TestStreamAllowsAllOrigins(t *testing.T) {
	r := newRig(t)
	r.put("ana", "film.mp4", "film")
	link := read[api.SignedURL](r.do(req{method: "POST", path: "/media/film.mp4/url", as: "ana"}).want(200))
	header := []string{"Origin", "https://television.example"}
	allows := func(path, as string) bool {
		t.Helper()
		h := r.do(req{method: "GET", path: path, as: as, header: header}).want(200).header
		return h.Get("Access-Control-Allow-Origin") == "*" && h.Get("Cross-Origin-Resource-Policy") == "cross-origin"
	}
	master := strings.Replace(link.URL, "?", "/hls/"+masterPart+"?", 1)
	waiting, seen := []string{master}, 0
	for ; len(waiting) > 0; seen++ {
		path := waiting[0]
		waiting = waiting[1:]
		if !allows(path, "") {
			t.Errorf("%s is not for players of other origins", path)
		}
		if strings.Contains(path, ".m3u8") && !strings.Contains(path, "/a1.m3u8") {
			waiting = append(waiting, addressesIn(t, path, r.do(req{method: "GET", path: path}).want(200).body)...)
		}
	}
	if seen < 5 {
		t.Errorf("%d addresses were looked at", seen)
	}
	path, _, _ := strings.Cut(master, "?")
	if allows(path, "ana") {
		t.Error("what a session opens is for pages of other origins, too")
	}
}

func TestStreamStartsWithTheChosenTracks(t *testing.T) {
	master := "#EXTM3U\n" +
		"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"sound\",NAME=\"English\",DEFAULT=YES,AUTOSELECT=YES,URI=\"a1.m3u8\"\n" +
		"#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"sound\",NAME=\"Spanish, DEFAULT=NO\",DEFAULT=NO,AUTOSELECT=YES,URI=\"a2.m3u8\"\n" +
		"#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID=\"text\",NAME=\"Spanish\",DEFAULT=NO,AUTOSELECT=NO,FORCED=NO,URI=\"s3.m3u8\"\n" +
		"#EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO=\"sound\"\nv720.m3u8\n"
	for _, row := range []struct{ sound, captions, first string }{
		{"", "", "a1"}, {"a2", "", "a2"}, {"a2", "s3", "a2 s3"}, {"a9", "s9", "a1"}, {"", "s3", "a1 s3"}, {"s3", "a2", "a1"},
	} {
		var first []string
		for line := range strings.Lines(string(setDefaultTracks([]byte(master), row.sound, row.captions))) {
			if strings.Contains(line, ",DEFAULT=YES,AUTOSELECT=YES") {
				_, name, _ := strings.Cut(line, `URI="`)
				first = append(first, name[:2])
			}
		}
		if got := strings.Join(first, " "); got != row.first {
			t.Errorf("with %q and %q it begins with %q", row.sound, row.captions, got)
		}
	}
}
