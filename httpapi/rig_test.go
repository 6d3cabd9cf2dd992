package httpapi_test

import (
	"strings"

	"malla/httpapi/dav"
	"malla/httpapi/endpoint"
)

// ofDav tells a route of WebDAV.
func ofDav(rt endpoint.Route) bool {
	return rt.Path == "/" || strings.HasPrefix(rt.Path, dav.Prefix+"/")
}
