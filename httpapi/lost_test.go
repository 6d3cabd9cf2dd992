package httpapi

import (
	"slices"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestLostFilesAreNamed(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	item := r.put("ana", "song.mp3", "sound")
	r.put("ana", "other.mp3", "other sound")
	r.put("bob", "his.mp3", "his sound")
	m, _ := r.log.View().Media(state.MediaID(item.ID))
	r.log.must(t, state.MarkLost{Blobs: []blobs.Ref{m.Content.Blob.Ref}, At: r.clock.Now()})

	list := read[api.MediaList](r.do(req{method: "GET", path: "/media?lost=true", as: "ana"}).want(200))
	if !slices.Equal(list.Objects, []string{"song.mp3"}) || !list.Items[0].LostAt.Equal(api.WireTime(r.clock.Now())) {
		t.Errorf("ana's lost files: %+v", list)
	}
	if list := read[api.MediaList](r.do(req{method: "GET", path: "/media?lost=true", as: "bob"}).want(200)); len(list.Objects) > 0 {
		t.Errorf("bob sees %v", list.Objects)
	}
	all := read[api.LostFiles](r.do(req{method: "GET", path: "/cluster/lost", as: "root"}).want(200))
	if all.Total != 1 || all.Bytes != 5 || all.Files[0].Owner != "ana" || all.Files[0].Name != "song.mp3" {
		t.Errorf("for administrators: %+v", all)
	}
	stats := read[api.WorkerStats](r.do(req{method: "GET", path: "/workers/stats"}).want(200))
	if !slices.ContainsFunc(stats.Findings, func(f api.Finding) bool { return f.Kind == api.FoundLost && f.Count == 1 && f.Bytes == 5 }) {
		t.Errorf("found: %+v", stats.Findings)
	}
	if got := r.do(req{method: "GET", path: "/media/song.mp3", as: "ana"}).want(409); !strings.Contains(string(got.body), "upload the original again") {
		t.Errorf("refused with %s", got.body)
	}

	r.put("ana", "the original.mp3", "sound")
	if all := read[api.LostFiles](r.do(req{method: "GET", path: "/cluster/lost", as: "root"}).want(200)); all.Total > 0 {
		t.Errorf("after the original came: %+v", all)
	}
	r.do(req{method: "GET", path: "/media/song.mp3", as: "ana"}).want(200)
}
