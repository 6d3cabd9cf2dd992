package dlna_test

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
	"malla/httpapi/apitest"
	"malla/httpapi/dlna"
)

// televise lets TVs see something, and returns their server. It listens nowhere.
func televise(r *apitest.Rig, what string) *dlna.Server {
	r.T.Helper()
	apitest.Step("PATCH", "/settings", "root", map[string]any{"televisions": what})(r)
	return dlna.New(dlna.Config{
		View: r.Log.View, Now: r.Clock.Now, Open: r.Disk.Open, Icon: http.NotFoundHandler(), Logger: r.Config.Logger,
		Near: func(netip.Addr) bool { return true }, Cut: func() bool { return false },
		Look: func(context.Context, *state.Media, string) ([]byte, error) { return []byte("cover"), nil },
		Whole: func(ctx context.Context, m state.Media) (blobs.Reader, string, error) {
			body, err := r.Disk.Open(ctx, m.Content.Blob.Ref)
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
	r := apitest.New(t)
	r.Upgrade()
	listed, unlisted, borrowed := r.AddSong("root", "a.flac", nil), r.AddSong("root", "b.flac", nil), r.AddSong("ana", "c.flac", nil)
	for _, id := range []string{listed, unlisted, borrowed} {
		r.AddPreviews(id)
	}
	r.GrantLibrary("root")
	apitest.Step("POST", "/playlists", "root", map[string]any{"name": "Party", "media": []string{listed, borrowed}})(r)
	for what, visible := range map[string]map[string]bool{
		"user:root":      {listed: true, unlisted: true, borrowed: false},
		"playlist:Party": {listed: true, unlisted: false, borrowed: false},
	} {
		server := televise(r, what)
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
	r := apitest.New(t)
	r.Upgrade()
	song := r.Put("ana", "song.mp3", strings.Repeat("sound", 20_000))
	televise(r, "user:root")
	hidden := r.Log.View()
	for how, end := range map[string]func(*dlna.Server){
		"nothing changes":           func(*dlna.Server) {},
		"the node is cut off":       func(s *dlna.Server) { s.Cut = func() bool { return true } },
		"another library is chosen": func(s *dlna.Server) { s.View = func() *state.View { return hidden } },
	} {
		server, path, want := televise(r, "user:ana"), "/file/"+song.ID+".mp3", how == "nothing changes"
		synctest.Test(t, func(t *testing.T) {
			tv := tvScreen{pause: sync.OnceFunc(func() { end(server); time.Sleep(3 * time.Second) })}
			finishes := int64(tv.ask(server, "GET", path, "").Body.Len()) == song.Size
			if restarts := tv.ask(server, "GET", path, "").Code == 200; finishes != want || restarts != want {
				t.Errorf("%s: got finishes %v and restarts %v, want both %v", how, finishes, restarts, want)
			}
		})
	}
}
