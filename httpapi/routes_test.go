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
