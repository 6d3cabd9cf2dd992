package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// WithFailover lets the app that pages serves call and play from any address, because a browser
// keeps a page's policy until it is reloaded, and nodes join later. The app only uses addresses that
// its mesh has listed. Scripts, styles, images and forms stay restricted to the node itself.
//
// All other pages keep their policy. So does an app opened with ?api=URL: anyone can write such a
// link, and the user's password is sent to its address.
func WithFailover(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if failsOver(r.URL.Path) && !mayNameAPI(r.URL.RawQuery) {
			w.Header().Set("Content-Security-Policy", policy("", " http: https:"))
		}
		pages.ServeHTTP(w, r)
	})
}

// failsOver reports whether path is the app, or its worker for events, which has a policy of its own.
func failsOver(path string) bool {
	plain, _ := unversioned(path)
	return strings.HasPrefix(path, views) || slices.Contains(aliases, path) || plain == assets+"js/stream.js"
}

// mayNameAPI reports whether a browser may find the parameter api in a query. [url.ParseQuery] skips
// malformed parameters that browsers accept.
func mayNameAPI(query string) bool {
	values, err := url.ParseQuery(query)
	return err != nil || values.Has("api")
}
