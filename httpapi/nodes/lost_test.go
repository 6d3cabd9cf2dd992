package nodes_test

import (
	"slices"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestLostFilesAreNamed(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	item := r.Put("ana", "song.mp3", "sound")
	r.Put("ana", "other.mp3", "other sound")
	r.Put("bob", "his.mp3", "his sound")
	m, _ := r.Log.View().Media(state.MediaID(item.ID))
	r.Log.Must(t, state.MarkLost{Blobs: []blobs.Ref{m.Content.Blob.Ref}, At: r.Clock.Now()})

	list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?lost=true", As: "ana"}).Want(200))
	if !slices.Equal(list.Objects, []string{"song.mp3"}) || !list.Items[0].LostAt.Equal(api.WireTime(r.Clock.Now())) {
		t.Errorf("ana's lost files: %+v", list)
	}
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media?lost=true", As: "bob"}).Want(200)); len(list.Objects) > 0 {
		t.Errorf("bob sees %v, want none", list.Objects)
	}
	all := apitest.Read[api.LostFiles](r.Do(apitest.Request{Method: "GET", Path: "/cluster/lost", As: "root"}).Want(200))
	if all.Total != 1 || all.Bytes != 5 || all.Files[0].Owner != "ana" || all.Files[0].Name != "song.mp3" {
		t.Errorf("for administrators: %+v", all)
	}
	stats := apitest.Read[api.WorkerStats](r.Do(apitest.Request{Method: "GET", Path: "/workers/stats"}).Want(200))
	if !slices.ContainsFunc(stats.Findings, func(f api.Finding) bool { return f.Kind == api.FoundLost && f.Count == 1 && f.Bytes == 5 }) {
		t.Errorf("found: %+v", stats.Findings)
	}
	if got, want := r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(409),
		"upload the original again"; !strings.Contains(string(got.Body),
		want) {
		t.Errorf("refused with %s, want %q in it", got.Body, want)
	}

	r.Put("ana", "the original.mp3", "sound")
	if all := apitest.Read[api.LostFiles](r.Do(apitest.Request{Method: "GET", Path: "/cluster/lost", As: "root"}).Want(200)); all.Total > 0 {
		t.Errorf("after the original came: %+v, want Total 0", all)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media/song.mp3", As: "ana"}).Want(200)
}
