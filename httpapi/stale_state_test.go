package httpapi

import (
	"testing"
	"time"
)

func TestStaleStateConfirmsNothing(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	const agent = "rclone/v1.60.1"
	writer, reader, app := r.appKey("ana", true), r.appKey("ana", false), r.s3App("ana", true)
	r.dav(writer, "MKCOL", "Tapes", "").want(201)
	r.dav(writer, "PUT", "Tapes/a.mp3", "sound").want(201)
	back := r.offline()
	r.dav(writer, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).want(503)
	r.s3(app, "GET", "/Tapes", "", "User-Agent", agent).want(503)
	r.s3(app, "HEAD", "/Tapes/a.mp3", "", "User-Agent", agent).want(503)
	r.s3(app, "DELETE", "/Tapes/unknown.mp3", "").want(503)
	r.do(req{method: "DELETE", path: "/auth/tokens/unknown", as: "ana"}).want(503)

	r.dav(reader, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).want(207)
	r.dav(writer, "PROPFIND", "Tapes", "", "Depth", "1").want(207)
	for apart, want := range map[time.Duration]int{time.Second: 503, 0: 207} { // 0: the others cannot commit either
		r.api.cfg.Apart = func() time.Duration { return apart }
		r.dav(writer, "PROPFIND", "Tapes", "", "Depth", "1", "User-Agent", agent).want(want)
	}
	back()
	r.s3(app, "DELETE", "/Tapes/unknown.mp3", "").want(204)
	r.do(req{method: "DELETE", path: "/auth/tokens/unknown", as: "ana"}).want(404)
}
