package zones_test

import (
	"context"
	"slices"
	"testing"

	"malla/blobs"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestCopiesOfAFile(t *testing.T) {
	lacking := false
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.TooFew = func(_ context.Context, all []blobs.Blob) []blobs.Blob {
			return slices.DeleteFunc(all, func(blobs.Blob) bool { return !lacking })
		}
	})
	r.Upgrade()
	path := "/media/" + r.AddSong("ana", "song.mp3", nil) + "/copies"
	for _, lacking = range []bool{false, true} {
		if got, want := apitest.Read[api.FileCopies](r.Get(path).Want(200)), (api.FileCopies{Wanted: 2, Enough: !lacking}); got != want {
			t.Errorf("with two nodes: %+v, want %+v", got, want)
		}
	}
}
