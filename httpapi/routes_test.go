package httpapi_test

import (
	"strings"
	"testing"

	"malla/httpapi/apitest"
	"malla/httpapi/dav"
	"malla/httpapi/endpoint"
)

// routes returns all that a node has.
func routes(t testing.TB) []endpoint.Route {
	all, _ := apitest.New(t).API.Routes()
	return all
}

// ofDav tells a route of WebDAV.
func ofDav(rt endpoint.Route) bool {
	return rt.Path == "/" || strings.HasPrefix(rt.Path, dav.Prefix+"/")
}

// offByDefault has the paths of the protocols that answer 404 until an administrator turns them on. The tests of this package
// leave the rest to the protocol's own tests. Each path has the reason why pages of other origins cannot misuse it.
var offByDefault = map[string]string{
	"/jellyfin/*path": "it takes an app password or a token; a Quick Connect code grants nothing until a user enters it",
}

func isOff(rt endpoint.Route) bool { return offByDefault[rt.Path] != "" }
