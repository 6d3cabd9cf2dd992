package releases_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// releaseAnswers are the IDs that release 9fdd3fb gave for some paths: see testdata/shares/make.py.
type releaseAnswers struct {
	Links, Alice, Bob map[string][]string
	BeforeRelease     map[string][]string `json:"before_release"` // links of the release before
	FavouriteAlbums   []string            `json:"favourite_albums"`
}

func TestStoredLinksSharesAndFavouritesKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e2e.Unpack(t, "../../testdata/shares/level8.tar.gz", dir)
	var was releaseAnswers
	text, err := os.ReadFile(filepath.Join(dir, "answers.json"))
	if err == nil {
		err = json.Unmarshal(text, &was)
	}
	if err != nil {
		t.Fatal(err)
	}
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Data, cfg.Name, cfg.Secret = filepath.Join(dir, "data"), "release", ""
	})
	alice, bob := m.Node(0).Client(), m.Node(0).Client()
	for client, login := range map[*httpapi.Client][2]string{alice: {"alice", "wonderland 1865"}, bob: {"bob", "wonderland 1865 too"}} {
		if _, err := client.Login(t.Context(), login[0], login[1]); err != nil {
			t.Fatal(err)
		}
	}
	nodetest.Eventually(t, "the conversion is a version of its film, and the emptied links are repaired", func() error {
		if got := listedIDs(t, alice, "/media?kind=video&versions=false"); len(got) != 3 {
			return fmt.Errorf("got %d videos, want a film and two episodes", len(got))
		}
		return sameLinks(t, alice, was.BeforeRelease)
	})
	for page := range was.BeforeRelease {
		delete(was.Links, page)
	}
	if err := sameLinks(t, alice, was.Links); err != nil {
		t.Error(err)
	}
	was.Alice["/albums?favourite=true"] = was.FavouriteAlbums
	for client, lists := range map[*httpapi.Client]map[string][]string{alice: was.Alice, bob: was.Bob} {
		for path, want := range lists {
			if got := listedIDs(t, client, path); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", path, got, want)
			}
		}
	}
}

// sameLinks checks which of the owner's files a visitor can download through each link.
func sameLinks(t *testing.T, owner *httpapi.Client, links map[string][]string) error {
	t.Helper()
	all := listedIDs(t, owner, "/media")
	for page, want := range links {
		got := slices.DeleteFunc(slices.Clone(all), func(id string) bool {
			return getInto(t, &httpapi.Client{Base: owner.Base, HTTP: owner.HTTP}, page+"/media/"+id, nil) != http.StatusOK
		})
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			return fmt.Errorf("%s gives %q, want %q", page, got, want)
		}
	}
	return nil
}

// listedIDs returns the IDs in a list of files or albums.
func listedIDs(t *testing.T, c *httpapi.Client, path string) (ids []string) {
	t.Helper()
	var list struct{ Items, Albums []struct{ ID string } }
	if status := getInto(t, c, path, &list); status != http.StatusOK {
		t.Fatalf("%s: got status %d, want 200", path, status)
	}
	for _, one := range append(list.Items, list.Albums...) {
		ids = append(ids, one.ID)
	}
	return ids
}

// getInto returns the status of a GET request, and decodes its body unless into is nil.
func getInto(t *testing.T, c *httpapi.Client, path string, into any) int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.Base+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.Token)
	}
	res, err := cmp.Or(c.HTTP, http.DefaultClient).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if into != nil {
		if err := json.NewDecoder(res.Body).Decode(into); err != nil {
			t.Fatal(err)
		}
	}
	return res.StatusCode
}
