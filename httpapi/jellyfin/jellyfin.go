// Package jellyfin serves the part of Jellyfin's API that its video apps use, below /jellyfin.
//
// Each signed-in device has a token of its own in the replicated state, so every node accepts it.
// Some apps load videos and images without that token. An item's ID therefore grants access by
// itself, but only while the login that it was made for lasts: see ids.go.
package jellyfin

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// Prefix is the path below which the API is served.
const Prefix = "/jellyfin"

// maxBody is the maximum size of a request body. Device profiles are the largest.
const maxBody = 1 << 20

type server struct {
	endpoint.Env
	folders  *lru.Cache[ref, folderName]
	journals journals
}

// New returns the routes of the Jellyfin API. It keeps its journals in dir, or in memory if that is empty.
func New(env endpoint.Env, dir string) endpoint.Group {
	s := &server{Env: env, folders: newFolderNames(), journals: journals{dir: dir, open: map[state.UserID]*journal{}}}
	g := endpoint.Group{Name: "Apps", Public: true, Foreign: true, SecretPaths: []string{Prefix + "/"}}
	doc := openapi.Operation{Text: "Call Jellyfin's API, for video apps"}
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete} {
		g.Routes = append(g.Routes, endpoint.Route{
			Method: method,
			Path:   Prefix + "/*path",
			Handle: s.serve,
			Doc:    doc,
		})
	}
	return g
}

// A call is one request.
type call struct {
	endpoint.Request
	env    *server
	params []string   // the path segments that matched wildcards
	query  url.Values // with lower-case names
	login  login      // zero for public routes
	tree   *tree      // see [call.videos]
}

func (s *server) serve(r endpoint.Request) error {
	if !r.Settings().Jellyfin {
		if r.CatchUp(); !r.Settings().Jellyfin {
			return state.Errorf(state.NotFound, "Jellyfin apps are turned off: ask your administrator to run malla settings jellyfin=true")
		}
	}
	rt, params := findRoute(r.R().Method, r.Param("path"))
	if rt == nil {
		return state.Errorf(state.NotFound, "malla does not support this part of Jellyfin's API")
	}
	c := &call{Request: r, env: s, params: params, query: url.Values{}}
	for name, values := range r.R().URL.Query() {
		name = strings.ToLower(name)
		c.query[name] = append(c.query[name], values...)
	}
	endpoint.AllowAllOrigins(c.W().Header()) // safe because cookies grant nothing here
	if rt.access != public {
		if err := c.authenticate(rt.access); err != nil {
			return err
		}
	}
	return rt.handle(c)
}

// list returns the values of a parameter, which apps either repeat or separate by commas.
func (c *call) list(name string) (all []string) {
	for _, value := range c.query[name] {
		all = append(all, splitList(value)...)
	}
	return all
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == '|' })
}

// has reports whether list contains value, ignoring case.
func has(list []string, value string) bool {
	return slices.ContainsFunc(list, func(one string) bool { return strings.EqualFold(strings.TrimSpace(one), value) })
}

// is reports whether a parameter has the given value, ignoring case.
func (c *call) is(name, value string) bool { return strings.EqualFold(c.query.Get(name), value) }

// count returns a parameter that must be a number of at least 0.
func (c *call) count(name string, otherwise int) (int, error) {
	text := c.query.Get(name)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, state.InvalidField(name, "must be a whole number of at least 0")
	}
	return n, nil
}

// An object is a JSON object that needs no type of its own.
type object = map[string]any

// tick is Jellyfin's unit of time.
const (
	tick           = 100 * time.Nanosecond
	ticksPerSecond = float64(time.Second / tick)
)

func ticks(seconds float64) int64 { return int64(seconds * ticksPerSecond) }
