package metadata_test

import (
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/metadata"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

const key = "0123456789abcdef0123456789abcdef"

// A mock stands for all services. Its answers are written by hand after their documentation.
type mock struct {
	*httptest.Server

	mu       sync.Mutex                    // guards the fields below
	answers  map[string][]http.HandlerFunc // by request name; each is used once, and the last one is repeated
	requests []received
}

type received struct {
	name string // the path, and the text that is searched for
	at   time.Time
	*http.Request
}

func newMock(t *testing.T) *mock {
	m := &mock{answers: map[string][]http.HandlerFunc{}}
	m.Server = simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, answer := strings.TrimSpace(r.URL.Path+" "+r.URL.Query().Get("query")), http.NotFound
		m.mu.Lock()
		m.requests = append(m.requests, received{name, time.Now(), r})
		if all := m.answers[name]; len(all) > 0 {
			answer, m.answers[name] = all[0], all[min(1, len(all)-1):]
		}
		m.mu.Unlock()
		answer(w, r)
	}))
	t.Cleanup(m.Close)
	return m
}

func (m *mock) on(name string, answers ...http.HandlerFunc) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.answers[name] = answers
}

// got returns the requests whose names contain text.
func (m *mock) got(text string) []received {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(m.requests), func(r received) bool { return !strings.Contains(r.name, text) })
}

// film makes a film of 2000 known, with the plot "About TITLE" and more fields.
func (m *mock) film(id int, title, more string) {
	m.on("/3/search/movie "+title, text(`{"results":[{"id":%d,"title":%q,"release_date":"2000-05-01"}]}`, id, title))
	m.on(fmt.Sprint("/3/movie/", id), text(`{"id":%d,"title":%q,"overview":"About %s"%s}`, id, title, title, more))
}

func text(format string, args ...any) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, format, args...) }
}

func status(code int, header, value string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(header, value)
		w.WriteHeader(code)
	}
}

func picture(width, height int) []byte {
	var b bytes.Buffer
	png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height)))
	return b.Bytes()
}

// A home is a mesh with the user ana, whose services are mocks.
type home struct {
	*nodetest.Mesh
	*mock
	archive    *mock // only the Cover Art Archive may redirect to it
	t          *testing.T
	ana, admin *api.Client
	clip       []byte
}

func newHome(t *testing.T, nodes int, interval time.Duration) *home {
	t.Parallel()
	return startHome(t, nodes, interval)
}

func startHome(t *testing.T, nodes int, interval time.Duration) *home {
	h := &home{mock: newMock(t), archive: newMock(t), t: t}
	h.Mesh = nodetest.New(t, nodes, func(_ int, cfg *node.Config) {
		cfg.Metadata = metadata.Services{
			TMDB: h.URL, TMDBImages: h.URL, MusicBrainz: h.URL, CoverArt: h.URL, CoverArtFiles: h.archive.URL,
			Interval: interval, Transport: simnet.Client(t).Transport,
		}
	})
	at := h.Node((h.Leader() + 1) % nodes)
	h.admin, h.ana = at.Admin(), at.User("ana")
	h.clip = h.ffmpeg("clip.mp4", "-f", "lavfi", "-i", "color=s=32x18:r=1:d=1", "-pix_fmt", "yuv420p")
	return h
}

func (h *home) set(name, value string) { h.Node(0).Set(h.admin, map[string]any{name: value}) }

func (h *home) ffmpeg(name string, args ...string) []byte {
	return must(os.ReadFile(ffmpegtest.Make(h.t, name, args...)))
}

// put uploads a file and returns its id.
func (h *home) put(where string, data []byte) string {
	beside := !strings.Contains(where, ".mp")
	return must(h.ana.UploadFile(h.t.Context(), api.File{Name: path.Base(where), Path: where, Body: bytes.NewReader(data), Size: int64(len(data)), Beside: beside})).ID
}

// video uploads the clip with a box of padding that makes it a different file.
func (h *home) video(where string) string {
	return h.put(where+".mp4", slices.Concat(h.clip, []byte{0, 0, 0, byte(8 + len(where))}, []byte("free"+where)))
}

func (h *home) info(id string) api.Media { return must(h.ana.Info(h.t.Context(), id)) }

// get returns the body of any response to ana.
func (h *home) get(address string) string {
	req := must(http.NewRequestWithContext(h.t.Context(), http.MethodGet, h.ana.Base+address, nil))
	req.Header.Set("Authorization", "Bearer "+h.ana.Token)
	res := must(simnet.Client(h.t).Do(req))
	defer res.Body.Close()
	return string(must(io.ReadAll(res.Body)))
}

// await waits until the response for an address contains all texts.
func (h *home) await(address string, texts ...string) {
	h.t.Helper()
	nodetest.Eventually(h.t, fmt.Sprint(address, " has ", texts), func() error {
		if got := h.get(address); slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(got, text) }) {
			return fmt.Errorf("it is %s", got)
		}
		return nil
	})
}

func about(id string) string { return "/media/" + id + "/description" }

// sizeOf returns the size of the image at an address, or 0x0.
func (h *home) sizeOf(address string) string {
	size, _, _ := image.DecodeConfig(strings.NewReader(h.get(cmp.Or(address, "/version"))))
	return fmt.Sprintf("%dx%d", size.Width, size.Height)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func equal(t *testing.T, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}
