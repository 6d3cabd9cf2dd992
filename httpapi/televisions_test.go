package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/dlna"
)

func TestTelevisionsSettingIsForAdministrators(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	song := r.put("root", "song.mp3", "sound")
	r.put("bob", "own.mp3", "own")
	set := func(what string) *reply {
		return r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"televisions": what}})
	}
	list := func() api.Playlist {
		return read[api.Playlist](r.do(req{method: "POST", path: "/playlists", as: "root", body: map[string]any{"name": "Party", "media": []string{song.ID}}}).want(200))
	}
	first := list()
	for _, row := range []struct{ what, told string }{
		{"user:BOB", "user:bob"}, {"playlist:Party", "playlist:" + first.ID}, {"playlist:" + first.ID, "playlist:" + first.ID}, {"off", "off"},
	} {
		if s := read[api.MeshSettings](set(row.what).want(200)); s.Televisions != row.told {
			t.Errorf("%s becomes %s, want %s", row.what, s.Televisions, row.told)
		}
	}
	if !r.log.View().Televised().Empty() {
		t.Error("televisions are shown something after they were turned off")
	}
	list()
	for _, wrong := range []string{"", "on", "user:nobody", "playlist:none", "playlist:Party", "house"} {
		set(wrong).refused(400, "televisions")
	}
	r.house("root")
	set("house").want(200)
	if s := read[api.MeshSettings](r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"copies": 2}}).want(200)); s.Televisions != "house" {
		t.Errorf("another change makes it %s", s.Televisions)
	}
}

// televise lets TVs see something, and returns their server. It listens nowhere.
func (r *rig) televise(what string) *dlna.Server {
	r.t.Helper()
	asked("PATCH", "/settings", "root", map[string]any{"televisions": what})(r)
	return dlna.New(dlna.Config{
		View: r.log.View, Now: r.clock.Now, Open: r.disk.Open, Icon: http.NotFoundHandler(), Logger: r.api.cfg.Logger,
		Near: func(netip.Addr) bool { return true }, Cut: func() bool { return false },
		Look: func(context.Context, *state.Media, string) ([]byte, error) { return []byte("cover"), nil },
		Whole: func(ctx context.Context, m state.Media) (blobs.Reader, string, error) {
			body, err := r.disk.Open(ctx, m.Content.Blob.Ref)
			return body, "audio/mpeg", err
		},
	})
}

// A tvScreen records a response, and calls pause before each write.
type tvScreen struct {
	*httptest.ResponseRecorder
	pause func()
}

func (tvScreen) SetWriteDeadline(time.Time) error { return nil }

func (s tvScreen) Write(p []byte) (int, error) {
	if s.pause != nil {
		s.pause()
	}
	return s.ResponseRecorder.Write(p)
}

func (s tvScreen) ask(server *dlna.Server, method, path, body string) *httptest.ResponseRecorder {
	q := httptest.NewRequest(method, path, strings.NewReader(body))
	q.Host, s.ResponseRecorder = "", httptest.NewRecorder()
	server.ServeHTTP(s, q)
	return s.ResponseRecorder
}

func TestTelevisionsGetOnlyWhatWasChosen(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	listed, unlisted, borrowed := r.song("root", "a.flac", nil), r.song("root", "b.flac", nil), r.song("ana", "c.flac", nil)
	for _, id := range []string{listed, unlisted, borrowed} {
		r.look(id)
	}
	r.opened("root")
	asked("POST", "/playlists", "root", map[string]any{"name": "Party", "media": []string{listed, borrowed}})(r)
	for what, visible := range map[string]map[string]bool{
		"user:root":      {listed: true, unlisted: true, borrowed: false},
		"playlist:Party": {listed: true, unlisted: false, borrowed: false},
	} {
		server := r.televise(what)
		for id, want := range visible {
			for _, path := range []string{"/file/" + id + ".flac", "/whole/" + id + ".mp3", "/cover/item/" + id + ".jpg"} {
				if got := (tvScreen{}).ask(server, "GET", path, "").Code; (got == 200) != want {
					t.Errorf("%s, %s: got %d, want access %v", what, path, got, want)
				}
			}
			for action, args := range map[string]string{
				"Browse": "<ObjectID>0/all/" + id + "</ObjectID><BrowseFlag>BrowseMetadata</BrowseFlag>",
				"Search": "<ContainerID>0</ContainerID><StartingIndex>0</StartingIndex><RequestedCount>9</RequestedCount>",
			} {
				call := fmt.Sprintf("<Envelope><Body><%s>%s</%[1]s></Body></Envelope>", action, args)
				answer := tvScreen{}.ask(server, "POST", "/service/ContentDirectory/control", call).Body.String()
				if got := strings.Contains(answer, id); got != want {
					t.Errorf("%s, %s finds %s: got %v, want %v: %s", what, action, id, got, want, answer)
				}
			}
		}
	}
}

func TestTelevisionsStopPlayingWhenAccessEnds(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	song := r.put("ana", "song.mp3", strings.Repeat("sound", 20_000))
	r.televise("user:root")
	hidden := r.log.View()
	for how, end := range map[string]func(*dlna.Server){
		"nothing changes":           func(*dlna.Server) {},
		"the node is cut off":       func(s *dlna.Server) { s.Cut = func() bool { return true } },
		"another library is chosen": func(s *dlna.Server) { s.View = func() *state.View { return hidden } },
	} {
		server, path, want := r.televise("user:ana"), "/file/"+song.ID+".mp3", how == "nothing changes"
		synctest.Test(t, func(t *testing.T) {
			tv := tvScreen{pause: sync.OnceFunc(func() { end(server); time.Sleep(3 * time.Second) })}
			finishes := int64(tv.ask(server, "GET", path, "").Body.Len()) == song.Size
			if restarts := tv.ask(server, "GET", path, "").Code == 200; finishes != want || restarts != want {
				t.Errorf("%s: got finishes %v and restarts %v, want both %v", how, finishes, restarts, want)
			}
		})
	}
}
