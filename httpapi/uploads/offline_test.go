package uploads_test

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestWaitingUploadOverTusNeverLooksImported(t *testing.T) {
	r := apitest.New(t)
	r.Token("ana")
	r.GoOffline()
	at := r.Tus("ana", "POST", "/files/", nil, "Prefer", api.RespondAsync, "Upload-Length", "4", "Upload-Metadata", apitest.UploadMetadata("a.mp3")).
		Want(201).Header.Get("Location")
	send := func(data, offset, prefer string) *apitest.Reply {
		return r.Tus("ana", "PATCH", at, data, "Prefer", prefer, "Content-Type", api.OffsetType, "Upload-Offset", offset)
	}
	send("tu", "0", api.RespondAsync).Want(204)
	last := send("ne", "2", api.RespondAsync).Want(202)
	id := apitest.Read[api.OfflineUpload](last).ID
	for _, p := range []*apitest.Reply{last, send("", "4", api.RespondAsync), r.Tus("ana", "HEAD", at, nil, "Prefer", api.RespondAsync)} {
		if h := p.Want(202).Header; h.Get(api.WaitingIDHeader) != id || h.Get(api.MediaIDHeader) != "" || h.Get("Upload-Offset") != "4" {
			t.Errorf("%s: got the headers %v", p.What, h)
		}
	}
	send("", "4", "").Want(503)
	r.Tus("ana", "HEAD", at, nil).Want(423)
	r.Tus("ana", "DELETE", at, nil).Want(204)
	r.Do(apitest.Request{Method: "GET", Path: api.WaitingPath + "/" + id, As: "ana"}).Want(404)
}
