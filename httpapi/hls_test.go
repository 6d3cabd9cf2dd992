package httpapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
)

// shortStreams have one quality, one sound, and clips that say what they are of.
type shortStreams struct{}

var playlistsOf = map[string]string{
	masterPart:  "#EXTM3U\n#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"s\",NAME=\"One\",URI=\"a1.m3u8\"\n#EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO=\"s\"\nv720.m3u8\n",
	"v720.m3u8": "#EXTM3U\n#EXT-X-TARGETDURATION:4\n#EXT-X-MAP:URI=\"v720/init.mp4\"\n#EXTINF:4,\nv720/0.m4s\n#EXTINF:4,\r\nv720/1.m4s\r\n#EXT-X-ENDLIST\n",
}

func (shortStreams) Open(_ context.Context, item state.Media, part, burn string) (blobs.Reader, string, error) {
	if text, ok := playlistsOf[part]; ok {
		return inMemory{bytes.NewReader([]byte(strings.ReplaceAll(text, "v720.m3u8", "v720"+burn+".m3u8")))}, playlistType, nil
	}
	refusals := map[string]error{
		"v720/6.m4s": errors.Join(errors.New("silence"), state.Errorf(state.Internal, "exit")),
		"v720/7.m4s": state.Errorf(state.NotMedia, "The film is damaged there."), "v720/8.m4s": errors.New("ffmpeg: exit status 1"), "v720/9.m4s": errors.ErrUnsupported,
	}
	if err := refusals[part]; err != nil {
		return nil, "", err
	}
	return inMemory{bytes.NewReader([]byte(part + " of " + item.Name))}, "video/mp4", nil
}

func (shortStreams) Song(_ context.Context, item state.Media, kilobits int, from float64) (blobs.Reader, error) {
	if item.Content.Kind != "audio" {
		return nil, errors.ErrUnsupported
	}
	return inMemory{bytes.NewReader(fmt.Appendf(nil, "%d kbit/s of %s from %g s", kilobits, item.Name, from))}, nil
}

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

// addressesIn are those that a playlist names, as a player asks for them.
func addressesIn(t testing.TB, playlist string, text []byte) (all []string) {
	t.Helper()
	at, err := url.Parse(playlist)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		_, tag, ok := strings.Cut(line, `URI="`)
		if tag, _, _ = strings.Cut(tag, `"`); !ok && !strings.HasPrefix(line, "#") {
			tag = strings.TrimSpace(line)
		}
		if tag == "" {
			continue
		}
		to, err := at.Parse(tag)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, to.String())
	}
	return all
}

// play opens all that a master playlist leads to, as a player does that knows no more than
// its address, and returns what the last clip says.
func (r *rig) play(master string, header ...string) string {
	r.t.Helper()
	qualities := addressesIn(r.t, master, r.do(req{method: "GET", path: master, header: header}).want(200).body)
	if len(qualities) != 2 || !strings.Contains(qualities[0], "/a1.m3u8") {
		r.t.Fatalf("the master playlist names %q", qualities)
	}
	parts := addressesIn(r.t, qualities[1], r.do(req{method: "GET", path: qualities[1]}).want(200).body)
	if len(parts) != 3 {
		r.t.Fatalf("the playlist of a quality names %q", parts)
	}
	said := ""
	for _, part := range parts {
		clip := r.do(req{method: "GET", path: part}).want(200)
		if said = string(clip.body); clip.header.Get("Cache-Control") != "private, max-age=14400" || clip.header.Get("Content-Type") != "video/mp4" {
			r.t.Errorf("%s has the headers %v", part, clip.header)
		}
	}
	return said
}

func TestStreamURLIsAllThatAPlayerNeeds(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	film := r.put("ana", "film.mp4", "pictures")
	signed := read[api.SignedURL](r.do(req{method: "POST", path: "/media/film.mp4/url", as: "ana"}).want(200)).URL
	_, query, _ := strings.Cut(signed, "?")
	master := "/media/" + film.ID + "/hls/" + masterPart
	if said := r.play(master + "?" + query + "&junk=1"); said != "v720/1.m4s of film.mp4" {
		t.Errorf("it plays %q", said)
	}
	list := string(r.do(req{method: "GET", path: master + "?burn=s4&junk=1&" + query}).want(200).body)
	if !strings.Contains(list, "v720s4.m3u8?e=") || strings.Contains(list, "junk") || strings.Contains(list, "burn") {
		t.Errorf("with a burnt track: %s", list)
	}
	if list := string(r.do(req{method: "GET", path: master, as: "ana"}).want(200).body); !strings.Contains(list, "v720.m3u8?v=") || strings.Contains(list, "s=") {
		t.Errorf("with a token: %s", list)
	}
	r.do(req{method: "GET", path: master + "?" + strings.Replace(query, "s=", "s=x", 1)}).want(403)

	for part, status := range map[string]int{"v720/6.m4s": 500, "v720/7.m4s": 422, "v720/8.m4s": 503, "v720/9.m4s": 501} {
		if told := r.do(req{method: "GET", path: "/media/film.mp4/hls/" + part, as: "ana"}).want(status); strings.Contains(string(told.body), "exit") {
			t.Errorf("%s: %s", part, told.body)
		}
	}
	r.clock.pass(5 * time.Hour)
	r.do(req{method: "GET", path: master + "?" + query}).want(403)
}

// A program without cookies asks for each clip by itself, and is one visitor.
func TestStreamOfALinkCountsAsOneDownload(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	film := r.put("ana", "film.mp4", "pictures")
	one, password := 1, "correct horse"
	_, token := r.made("ana", api.NewShare{Media: []string{"film.mp4"}, ShareTerms: api.ShareTerms{Downloads: &one, Password: &password}})
	master := endpoint.LinkPath + token + "/media/" + film.ID + "/hls/" + masterPart
	r.do(req{method: "GET", path: master}).want(401)
	request, err := http.NewRequest("GET", r.url, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.SetBasicAuth("", password)
	knows := []string{"Authorization", request.Header.Get("Authorization")}
	r.do(req{method: "GET", path: master, header: knows}).want(200) // looks, and takes nothing
	if said := r.play(master, knows...); said != "v720/1.m4s of film.mp4" {
		t.Errorf("it plays %q", said)
	}
	r.do(req{method: "GET", path: master, header: knows}).want(404)
}

// An address that says who visits is good for that visitor, wherever it is sent.
func TestStreamVisitIsNotTransferable(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	film := r.put("ana", "film.mp4", "pictures")
	one := 1
	_, token := r.made("ana", api.NewShare{Media: []string{"film.mp4"}, ShareTerms: api.ShareTerms{Downloads: &one}})
	master := endpoint.LinkPath + token + "/media/" + film.ID + "/hls/" + masterPart
	ask := func(path, from string, status int) *reply {
		t.Helper()
		return r.do(req{method: "GET", path: path, header: []string{"X-Forwarded-For", from}}).want(status)
	}
	const home, strange, homeToo, strangeToo = "198.51.100.1", "203.0.113.7", "2001:db8:1::1", "2001:db8:2::1"
	list := addressesIn(t, master, ask(master, home, 200).body)[1]
	clip := addressesIn(t, list, ask(list, home, 200).body)[1]
	ask(clip, home, 200)
	ask(clip, home, 200) // it resumes
	ask(clip, strange, 404)
	ask(list, strange, 404)
	ask(clip, homeToo, 200) // a device that speaks both
	ask(clip, strangeToo, 404)
	ask(strings.Replace(clip, "bound=4", "bound=6", 1), strange, 404)
	ask(clip, home, 200)
	r.clock.pass(state.VisitDuration + time.Minute)
	ask(clip, home, 404)
}

// TestStreamLimitsGuests asks for more clips at once than a visitor may.
func TestStreamLimitsGuests(t *testing.T) {
	g := newGuests()
	var all []func()
	enter := func(link, visitor string) error {
		leave, err := g.enter(tracing.Guest{Link: link, Visitor: visitor})
		if err == nil {
			all = append(all, leave)
		}
		return err
	}
	for i := range linkWishes {
		if err := enter("film", fmt.Sprint("visitor ", i/visitorWishes)); err != nil {
			t.Fatal(i, err)
		}
	}
	if err := enter("film", "another"); problem.Headers(problem.Of(err))["Retry-After"] == "" {
		t.Errorf("one wish too many for a link: %v", err)
	}
	if err := enter("song", "visitor 0"); problem.Of(err).Status != 503 {
		t.Errorf("one wish too many for a visitor: %v", err)
	}
	if err := enter("song", "another"); err != nil {
		t.Errorf("another link: %v", err)
	}
	for _, leave := range all {
		leave()
		leave()
	}
	if len(g.requests) != 0 {
		t.Errorf("%v are still counted", g.requests)
	}
}

func TestStreamHeadEncodesNothing(t *testing.T) {
	r := newRig(t)
	r.put("ana", "film.mp4", "pictures")
	for part, kind := range map[string]string{"v720/8.m4s": "video/mp4", "s4/captions.vtt": "text/vtt; charset=utf-8"} { // which nobody can make
		if got := r.do(req{method: "HEAD", path: "/media/film.mp4/hls/" + part, as: "ana"}).want(200).header.Get("Content-Type"); got != kind {
			t.Errorf("%s is %s", part, got)
		}
	}
}
