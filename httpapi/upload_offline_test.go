package httpapi

import (
	"errors"
	"net/http"
	"testing"

	"malla/httpapi/api"
)

// offline makes the node one in offline mode that has no majority.
func (r *rig) offline() (back func()) {
	r.api.cfg.MayWait = func() bool { return true }
	r.log.lead(false)
	r.mesh.unready(errors.New("no leader"))
	return func() {
		r.log.lead(true)
		r.mesh.unready(nil)
	}
}

// waitingUpload returns the id of a new waiting upload.
func (r *rig) waitingUpload(user string) string {
	r.token(user)
	defer r.offline()()
	body, kind := form(r.t, "concert.mp3", "live sound")
	return read[api.OfflineUpload](r.do(req{method: "POST", path: "/upload", as: user, body: body, header: []string{"Content-Type", kind, "Prefer", api.RespondAsync}}).want(202)).ID
}

func TestWaitingUploadOverTusNeverLooksImported(t *testing.T) {
	r := newRig(t)
	r.token("ana")
	r.offline()
	at := r.tus("ana", "POST", "/files/", nil, "Prefer", api.RespondAsync, "Upload-Length", "4", "Upload-Metadata", meta("a.mp3")).want(201).header.Get("Location")
	send := func(data, offset, prefer string) *reply {
		return r.tus("ana", "PATCH", at, data, "Prefer", prefer, "Content-Type", api.OffsetType, "Upload-Offset", offset)
	}
	send("tu", "0", api.RespondAsync).want(204)
	last := send("ne", "2", api.RespondAsync).want(202)
	id := read[api.OfflineUpload](last).ID
	for _, p := range []*reply{last, send("", "4", api.RespondAsync), r.tus("ana", "HEAD", at, nil, "Prefer", api.RespondAsync)} {
		if h := p.want(202).header; h.Get(api.WaitingIDHeader) != id || h.Get(api.MediaIDHeader) != "" || h.Get("Upload-Offset") != "4" {
			t.Errorf("%s: got the headers %v", p.what, h)
		}
	}
	send("", "4", "").want(503)
	r.tus("ana", "HEAD", at, nil).want(423)
	r.tus("ana", "DELETE", at, nil).want(204)
	r.do(req{method: "GET", path: api.WaitingPath + "/" + id, as: "ana"}).want(404)
}

func FuzzPreferHeader(f *testing.F) {
	f.Add("wait=10")
	f.Add(`x="a,b"; y`)
	f.Fuzz(func(t *testing.T, other string) {
		if !prefersAsync(http.Header{"Prefer": {other, " Respond-Async ; a=b"}}) || prefersAsync(http.Header{"Prefer": {"respond-asyncs"}}) {
			t.Errorf("wrong result beside %q", other)
		}
	})
}
