package httpapi_test

import (
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/apitest"
)

func TestStaleStateConfirmsNothing(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	const agent = "rclone/v1.60.1"
	writer, reader, app := r.AppKey("ana", true), r.AppKey("ana", false), r.S3App("ana", true)
	r.DAV(writer, "MKCOL", "Tapes", "").Want(201)
	r.DAV(writer, "PUT", "Tapes/a.mp3", "sound").Want(201)
	back := r.GoOffline()
	r.DAV(writer, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).Want(503)
	r.S3(app, "GET", "/Tapes", "", "User-Agent", agent).Want(503)
	r.S3(app, "HEAD", "/Tapes/a.mp3", "", "User-Agent", agent).Want(503)
	r.S3(app, "DELETE", "/Tapes/unknown.mp3", "").Want(503)
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/unknown", As: "ana"}).Want(503)

	r.DAV(reader, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).Want(207)
	r.DAV(writer, "PROPFIND", "Tapes", "", "Depth", "1").Want(207)
	for apart, want := range map[time.Duration]int{time.Second: 503, 0: 207} { // 0: the others cannot commit either
		r.Restart(func(c *httpapi.Config) { c.Apart = func() time.Duration { return apart } })
		r.DAV(writer, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).Want(want)
	}
	back()
	r.S3(app, "DELETE", "/Tapes/unknown.mp3", "").Want(204)
	r.Do(apitest.Request{Method: "DELETE", Path: "/auth/tokens/unknown", As: "ana"}).Want(404)
}
