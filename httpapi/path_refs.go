package httpapi

import (
	"net/http"
	"net/url"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/problem"
)

// refRoots is the set of first path segments that are followed by a reference to a file.
var refRoots = map[string]bool{"media": true, "share": true, "trash": true}

// servePathRef serves a request that names a file by its path, such as /media/Music%2F01.wav/info,
// and reports whether r is one. The router would take the escaped slashes for separators.
func (a *API) servePathRef(w http.ResponseWriter, r *http.Request) bool {
	if r.URL.RawPath == "" {
		return false
	}
	parts := strings.SplitN(r.URL.RawPath, "/", 4) // "", root, reference, rest
	if len(parts) < 3 || !refRoots[parts[1]] {
		return false
	}
	ref, err := url.PathUnescape(parts[2])
	if err != nil || !strings.Contains(ref, "/") {
		return false
	}
	root := "/" + parts[1] + "/"
	handle, params, _ := a.router.Lookup(r.Method, root+"ref"+strings.TrimPrefix(r.URL.Path, root+ref))
	if handle == nil {
		problem.Write(w, api.StatusProblem(http.StatusNotFound, "there is nothing at this address"), requestID(w))
		return true
	}
	params[0].Value = ref
	handle(w, r, params)
	return true
}
