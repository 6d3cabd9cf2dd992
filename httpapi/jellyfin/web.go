package jellyfin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"

	"malla/cluster/state"
)

// A webClient is the copy of jellyfin-web that a request may load.
type webClient struct {
	dir  string
	base string // of the request's path: [Prefix], or empty
}

type webClientKey struct{}

// CheckWebClient returns an error unless a directory has a build of jellyfin-web. Anybody can read the files in it.
func CheckWebClient(dir string) error {
	for _, name := range []string{"index.html", "manifest.json"} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("it is no build of jellyfin-web: %w", err)
		}
	}
	return nil
}

// WithWebClient returns the handler for a port of its own, which has only Jellyfin's API and the copy of jellyfin-web in dir, with or
// without [Prefix]. On the origin of malla's page, that foreign code could act with the user's session. api must serve [New].
func WithWebClient(api http.Handler, dir string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client, rest := webClient{dir: dir}, path.Clean("/"+r.URL.Path)
		if rest == Prefix || strings.HasPrefix(rest, Prefix+"/") {
			client.base, rest = Prefix, cmp.Or(strings.TrimPrefix(rest, Prefix), "/")
		}
		if rest != "/" && strings.HasSuffix(r.URL.Path, "/") {
			rest += "/"
		}
		r = r.Clone(context.WithValue(r.Context(), webClientKey{}, client))
		r.URL.Path, r.URL.RawPath = Prefix+rest, ""
		r.Header.Del("Cookie") // browsers send malla's to every port of its host
		api.ServeHTTP(w, r)
	})
}

// sendWebClient sends a file of jellyfin-web, or redirects to its page.
func (c *call) sendWebClient() error {
	client, ok := c.R().Context().Value(webClientKey{}).(webClient)
	if !ok {
		return state.Errorf(state.NotFound,
			"this address has only Jellyfin's API: apps that show Jellyfin's web page need the port of a node with --jellyfin-web")
	}
	name, ok := strings.CutPrefix(c.Param("path"), "/web/")
	if !ok {
		http.Redirect(c.W(), c.R(), client.base+"/web/", http.StatusFound)
		return nil
	}
	name = cmp.Or(name, "index.html")
	file, err := os.OpenInRoot(client.dir, filepath.FromSlash(name))
	if err != nil {
		return errNoWebFile
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() || strings.Contains("/"+name, "/.") {
		return errNoWebFile
	}
	c.W().Header().Set("Cache-Control", "no-cache")
	http.ServeContent(c.W(), c.R(), name, info.ModTime(), file)
	return nil
}

var errNoWebFile = state.Errorf(state.NotFound, "jellyfin-web has no such file")
