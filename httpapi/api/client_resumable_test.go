package api_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/iotest"

	"malla/blobs"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// counted counts the requests of a client.
type counted struct{ requests int }

func (c *counted) RoundTrip(r *http.Request) (*http.Response, error) {
	c.requests++
	return http.DefaultTransport.RoundTrip(r)
}

func TestClientSendsSmallFilesInOneRequest(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	wire := &counted{}
	c := &api.Client{Base: r.URL, Token: r.Token("ana"), HTTP: &http.Client{Transport: wire}}
	var sent int64
	m, err := c.UploadFile(t.Context(), api.File{
		Name: "one.mp3", Body: bytes.NewReader([]byte("sound")), Size: 5, Path: "Ana/One/one.mp3",
		Progress: func(n int64) { sent = n },
	})
	if err != nil || m.Name != "one.mp3" || m.Tags["album"] != "One" || sent != 5 || wire.requests != 1 {
		t.Errorf("%+v, %v, after %d bytes in %d requests", m, err, sent, wire.requests)
	}
}

// breaking is a network that breaks after so many bytes of requests, again and again.
type breaking struct {
	next  http.RoundTripper
	mu    sync.Mutex
	after int64
	cuts  int
}

func (b *breaking) RoundTrip(r *http.Request) (*http.Response, error) {
	b.mu.Lock()
	cut := r.Method == http.MethodPatch && b.cuts > 0
	if cut {
		b.cuts--
	}
	b.mu.Unlock()
	if cut {
		r = r.Clone(r.Context())
		r.Body = io.NopCloser(io.MultiReader(io.LimitReader(r.Body, b.after), iotest.ErrReader(errors.New("cable pulled"))))
	}
	return b.next.RoundTrip(r)
}

func TestClientResumesUploads(t *testing.T) {
	r := apitest.New(t)
	content := make([]byte, 10<<20)
	source := rand.NewChaCha8([32]byte{1})
	source.Read(content)
	c := &api.Client{Base: r.URL, Token: r.Token("ana"), HTTP: &http.Client{Transport: &breaking{next: http.DefaultTransport, after: 4 << 20, cuts: 2}}}
	var location string
	var most int64
	f := api.File{Name: "film.mp4", Body: bytes.NewReader(content), Size: int64(len(content)),
		Started: func(at string) { location = at }, Progress: func(n int64) { most = max(most, n) }}
	m, err := c.UploadFile(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	if m.Name != "film.mp4" || m.Size != f.Size || m.SHA256 != blobs.RefOf(content).String() ||
		most != f.Size || !strings.HasPrefix(location, r.URL+"/files/") {
		t.Errorf("%+v, progress %d, location %s", m, most, location)
	}
	// A second call with the first one's location finds that it is done.
	f.Location = location
	if again, err := c.UploadFile(t.Context(), f); err != nil || again.ID != m.ID {
		t.Errorf("%v %v, want ID %q", again, err, m.ID)
	}
	// A location that has expired begins anew.
	f.Location = r.URL + "/files/0123456789abcdef"
	if again, err := c.UploadFile(t.Context(), f); err != nil || again.ID != m.ID {
		t.Errorf("%v %v, want ID %q", again, err, m.ID)
	}
}

func TestClientGoesOnWhereItGaveUp(t *testing.T) {
	r := apitest.New(t)
	content := []byte(strings.Repeat("0123456789", 1<<20))
	broken := &breaking{next: http.DefaultTransport, after: 9 << 20, cuts: 100}
	c := &api.Client{Base: r.URL, Token: r.Token("ana"), HTTP: &http.Client{Transport: &stubborn{broken}}}
	var location string
	f := api.File{Name: "a.mp4", Body: bytes.NewReader(content), Size: int64(len(content)), Started: func(at string) { location = at }}
	if _, err := c.UploadFile(t.Context(), f); err == nil || location == "" {
		t.Fatal("nothing broke")
	}
	c.HTTP = nil
	f.Location = location
	first := int64(-1)
	f.Progress = func(n int64) {
		if first < 0 {
			first = n
		}
	}
	m, err := c.UploadFile(t.Context(), f)
	if err != nil || m.SHA256 != blobs.RefOf(content).String() || first < 256<<10 {
		t.Errorf("%+v %v, went on at %d", m, err, first)
	}
}

// stubborn tells of a broken network as of a refusal that does not pass, so that
// the client gives up at once.
type stubborn struct{ next http.RoundTripper }

func (s *stubborn) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := s.next.RoundTrip(r)
	if err != nil {
		return &http.Response{StatusCode: 400, Status: "400", Header: http.Header{}, Body: http.NoBody, Request: r}, nil
	}
	return res, nil
}
