package playback_test

import (
	"fmt"
	"mime"
	"strings"
	"testing"

	"malla/httpapi/apitest"
)

func TestRanges(t *testing.T) {
	r := apitest.New(t)
	item := r.Put("ana", "song.mp3", "0123456789")
	etag := `"` + item.SHA256 + `"`
	for _, row := range []struct {
		name   string
		header []string
		status int
		body   string
		rng    string // Content-Range
	}{
		{"none", nil, 200, "0123456789", ""},
		{"first", []string{"Range", "bytes=0-0"}, 206, "0", "bytes 0-0/10"},
		{"middle", []string{"Range", "bytes=2-4"}, 206, "234", "bytes 2-4/10"},
		{"open", []string{"Range", "bytes=7-"}, 206, "789", "bytes 7-9/10"},
		{"suffix", []string{"Range", "bytes=-3"}, 206, "789", "bytes 7-9/10"},
		{"endless suffix", []string{"Range", "bytes=-999"}, 206, "0123456789", "bytes 0-9/10"},
		{"the last nothing", []string{"Range", "bytes=-0"}, 200, "0123456789", ""},
		{"beyond the end", []string{"Range", "bytes=8-999999999999999999"}, 206, "89", "bytes 8-9/10"},
		{"behind the end", []string{"Range", "bytes=10-"}, 416, "", "bytes */10"},
		{"reversed", []string{"Range", "bytes=4-2"}, 200, "0123456789", ""},
		{"reversed with zeros", []string{"Range", "bytes=004-2"}, 200, "0123456789", ""},
		{"reversed to the first", []string{"Range", "bytes=1-0"}, 200, "0123456789", ""},
		{"overflow", []string{"Range", "bytes=9223372036854775808-"}, 200, "0123456789", ""},
		{"overflow of the end", []string{"Range", "bytes=0-9223372036854775808"}, 200, "0123456789", ""},
		{"two ranges", []string{"Range", "bytes=0-1,4-5"}, 200, "0123456789", ""},
		{"other units", []string{"Range", "lines=0-1"}, 200, "0123456789", ""},
		{"nonsense", []string{"Range", "bytes=-"}, 200, "0123456789", ""},
		{"long", []string{"Range", "bytes=" + strings.Repeat("0", 200) + "-1"}, 200, "0123456789", ""},
		{"if unchanged", []string{"Range", "bytes=2-4", "If-Range", etag}, 206, "234", "bytes 2-4/10"},
		{"if changed", []string{"Range", "bytes=2-4", "If-Range", `"other"`}, 200, "0123456789", ""},
		{"had already", []string{"If-None-Match", etag}, 304, "", ""},
		{"had another", []string{"If-None-Match", `"other"`}, 200, "0123456789", ""},
		{"wants another", []string{"If-Match", `"other"`}, 412, "", ""},
		{"since", []string{"If-Modified-Since", "Mon, 23 Nov 2026 12:00:00 GMT"}, 304, "", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			r.T = t
			p := r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana", Header: row.header}).Want(row.status)
			if row.status < 300 && string(p.Body) != row.body || p.Header.Get("Content-Range") != row.rng {
				t.Errorf("%q %q", p.Body, p.Header.Get("Content-Range"))
			}
			if row.status < 300 && (p.Header.Get("ETag") != etag || p.Header.Get("Accept-Ranges") != "bytes" || p.Header.Get("Last-Modified") == "") {
				t.Errorf("headers %v", p.Header)
			}
			head := r.Do(apitest.Request{Method: "HEAD", Path: "/media/song.mp3", As: "ana", Header: row.header}).Want(row.status)
			if row.status < 300 && head.Header.Get("Content-Length") != fmt.Sprint(len(row.body)) {
				t.Errorf("HEAD says %s bytes", head.Header.Get("Content-Length"))
			}
		})
	}
}

func TestBrowsersTakeMediaForNothingElse(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "film.mp4", "film")
	r.Put("ana", "image.svg", "<svg>")
	for name, want := range map[string][2]string{
		"film.mp4": {"video/mp4", "inline"}, "image.svg": {"application/octet-stream", "attachment"},
		"film.mp4?download=1": {"video/mp4", "attachment"},
	} {
		h := r.Do(apitest.Request{Method: "GET", Path: "/media/" + name, As: "ana"}).Want(200).Header
		disposition, _, _ := mime.ParseMediaType(h.Get("Content-Disposition"))
		if h.Get("Content-Type") != want[0] || disposition != want[1] || h.Get("X-Content-Type-Options") != "nosniff" ||
			h.Get("Content-Security-Policy") != "default-src 'none'; media-src 'self'; sandbox" || h.Get("Cross-Origin-Resource-Policy") != "same-origin" {
			t.Errorf("%s: %v", name, h)
		}
	}
}
