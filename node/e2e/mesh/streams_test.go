package mesh_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
)

var lineOfAddress = regexp.MustCompile(`(?m)^[^#\s]\S*`)

// watches follows the playlists of a film from the address of the master to its last clip,
// as a player does, and returns that with the film's beginning.
func watches(t *testing.T, nd *nodetest.Node, query string, id string) []byte {
	t.Helper()
	at, err := url.Parse(nd.URL() + "/media/" + id + "/hls/master.m3u8?" + query)
	if err != nil {
		t.Fatal(err)
	}
	var init []byte
	for {
		got := e2e.Fetch(t, at.String(), "")
		switch {
		case got.StatusCode != http.StatusOK:
			t.Fatalf("%s: %s %s", at.Path, got.Status, got.Data)
		case got.Header.Get("Content-Type") != "application/vnd.apple.mpegurl":
			return append(init, got.Data...)
		}
		if _, first, ok := strings.Cut(string(got.Data), `#EXT-X-MAP:URI="`); ok {
			first, _, _ = strings.Cut(first, `"`)
			to, err := at.Parse(first)
			if err != nil {
				t.Fatal(err)
			}
			init = e2e.Fetch(t, to.String(), "").Data
		}
		all := lineOfAddress.FindAll(got.Data, -1)
		if len(all) == 0 {
			t.Fatalf("%s names nothing: %s: got length %d, want more than 0", at.Path, got.Data, len(all))
		}
		if at, err = at.Parse(string(all[len(all)-1])); err != nil {
			t.Fatal(err)
		}
	}
}

// allWatch has a film watched at all nodes, by an address that one of them signed.
func allWatch(t *testing.T, m *nodetest.Mesh, c *httpapi.Client, id string) {
	t.Helper()
	link, err := c.SignURL(t.Context(), id, 10)
	if err != nil {
		t.Fatal(err)
	}
	_, query, _ := strings.Cut(link.URL, "?")
	first := watches(t, m.Node(0), query, id)
	if !bytes.Contains(first, []byte("moov")) || !bytes.Contains(first, []byte("moof")) {
		t.Errorf("a clip has %d bytes that are no film", len(first))
	}
	for _, nd := range m.Others(0) {
		if !bytes.Equal(first, watches(t, nd, query, id)) {
			t.Errorf("%s has another clip", nd.Name())
		}
	}
}

// leavesNothing asks for a clip, goes away while it is made, and looks what is left.
func leavesNothing(t *testing.T, nd *nodetest.Node, c *httpapi.Client, id string) {
	t.Helper()
	scratch := filepath.Join(nd.Data(), "scratch", "streams")
	underway := func() []string {
		found, err := filepath.Glob(filepath.Join(scratch, "*"))
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	gone := make(chan struct{})
	go func() {
		defer close(gone)
		c.Look(ctx, "/media/"+id+"/hls/v360/0.m4s") // cut off, or there in no time
	}()
	nodetest.Eventually(t, "a clip is made", func() error {
		select {
		case <-gone:
			return nil
		default:
		}
		if len(underway()) == 0 {
			return errors.New("nothing is under way")
		}
		return nil
	})
	leave()
	<-gone
	nodetest.Eventually(t, "nothing is left of what nobody watches", func() error {
		if found := underway(); len(found) > 0 {
			return fmt.Errorf("%v", found)
		}
		running, err := filepath.Glob("/proc/[0-9]*/cmdline") // none where there is no /proc
		if err != nil {
			return err
		}
		for _, p := range running {
			if said, err := os.ReadFile(p); err == nil && bytes.Contains(said, []byte(scratch)) {
				return fmt.Errorf("still there: %q", said)
			}
		}
		return nil
	})
}
