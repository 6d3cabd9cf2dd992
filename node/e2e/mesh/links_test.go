package mesh_test

import (
	"errors"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// threeDownloads has nine people at three nodes ask at once for what three of them may
// have, while the node that leads is killed. It leaves that one dead.
func threeDownloads(t *testing.T, m *nodetest.Mesh, c *httpapi.Client, song []byte) {
	three := 3
	var made httpapi.Share
	nodetest.Eventually(t, "there is a link", func() (err error) { // a new mesh agrees on its version first
		made, err = c.MakeShare(t.Context(), httpapi.NewShare{Media: []string{"song.mp3"}, ShareTerms: httpapi.ShareTerms{Downloads: &three}})
		return err
	})
	page := made.Page[strings.Index(made.Page, "/w/"):]
	browsers := make([]*http.Client, 9)
	var file string
	for i := range browsers {
		jar, _ := cookiejar.New(nil) // never fails
		browsers[i] = &http.Client{Jar: jar, Transport: simnet.Client(t).Transport}
		nodetest.Eventually(t, "the node knows the link", func() error {
			text, err := e2e.Browse(browsers[i], m.Node(i%3).URL()+page)
			file = string(regexp.MustCompile(page + `/media/\w+`).Find(text))
			return err
		})
	}
	lead := m.Leader()
	left := m.Others(lead)
	var got, over atomic.Int32
	var people sync.WaitGroup
	for i, browser := range browsers {
		first := m.Node(i % 3).URL()
		people.Go(func() {
			for pace(t.Context()) {
				text, err := e2e.Browse(browser, first+file)
				first = left[i%2].URL() // where a node does not answer they try another
				switch {
				case errors.Is(err, e2e.ErrNoMore):
					over.Add(1)
				case err != nil:
					continue
				case string(text) == string(song):
					got.Add(1)
				}
				return
			}
		})
	}
	m.Node(lead).Kill()
	people.Wait()
	if got.Load() != 3 || over.Load() != 6 {
		t.Errorf("a link with three downloads gave %d, and refused %d, want 3 and 6", got.Load(), over.Load())
	}
}
