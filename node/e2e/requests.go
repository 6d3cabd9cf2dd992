package e2e

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strconv"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// Form is a multipart body with one file, and its Content-Type.
func Form(t *testing.T, name string, data []byte) (body, kind string) {
	t.Helper()
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	part, err := w.CreateFormFile("file", name)
	if err != nil {
		t.Fatal(err)
	}
	part.Write(data)
	w.Close()
	return b.String(), w.FormDataContentType()
}

type RoundTrip func(*http.Request) (*http.Response, error)

func (f RoundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// send sends one request, whose header is given as pairs of a name and a value. The caller closes the body.
func send(t *testing.T, method, url string, body []byte, header ...string) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	res, err := simnet.Client(t).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// DAVPut writes a file through WebDAV.
func DAVPut(t *testing.T, nd *nodetest.Node, user, password, path string, data []byte) {
	t.Helper()
	login := base64.StdEncoding.EncodeToString([]byte(user + ":" + password))
	res := send(t, http.MethodPut, nd.URL()+"/dav/"+path, data, "Authorization", "Basic "+login)
	if said := nodetest.Read(t, res.Body); res.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("PUT %s: %s %s", path, res.Status, said)
	}
}

// ErrNoMore tells that a link opens nothing.
var ErrNoMore = errors.New("there is nothing here any more")

// Browse reads an address as a browser does that keeps the cookies of others.
func Browse(browser *http.Client, address string) ([]byte, error) {
	res, err := browser.Get(address)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	switch {
	case res.StatusCode == http.StatusNotFound:
		return nil, ErrNoMore
	case err == nil && res.StatusCode != http.StatusOK:
		err = fmt.Errorf("%s: %s", res.Status, body)
	}
	return body, err
}

// A Fetched is an answer with its body.
type Fetched struct {
	*http.Response
	Data []byte
}

func Fetch(t *testing.T, url, etag string) Fetched {
	t.Helper()
	var header []string
	if etag != "" {
		header = []string{"If-None-Match", etag}
	}
	res := send(t, http.MethodGet, url, nil, header...)
	return Fetched{res, nodetest.Read(t, res.Body)}
}

// Tus sends one request of the protocol to a node, once that knows who asks.
func Tus(t *testing.T, c *httpapi.Client, nd *nodetest.Node, method, path string, body []byte, header ...string) *http.Response {
	t.Helper()
	nodetest.Eventually(t, "the node knows the user", func() error {
		_, err := As(c, nd).Me(t.Context())
		return err
	})
	header = append([]string{"Tus-Resumable", "1.0.0", "Authorization", "Bearer " + c.Token}, header...)
	res := send(t, method, nd.URL()+path, body, header...)
	text, err := io.ReadAll(res.Body)
	res.Body.Close()
	if err != nil || res.StatusCode >= 500 {
		t.Logf("%s %s: %d %s %v", method, path, res.StatusCode, text, err)
	}
	return res
}

func TusPatch(t *testing.T, c *httpapi.Client, nd *nodetest.Node, path string, offset int64, body []byte) *http.Response {
	t.Helper()
	return Tus(t, c, nd, "PATCH", path, body, "Content-Type", "application/offset+octet-stream", "Upload-Offset", strconv.FormatInt(offset, 10))
}
