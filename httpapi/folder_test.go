package httpapi

import (
	"encoding/base64"
	"testing"

	"malla/httpapi/api"
)

func TestFolderBecomesAnAlbum(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	for _, name := range []string{"one.mp3", "two.mp3"} {
		r.tus("ana", "POST", "/files/", "tune", "Upload-Length", "4", "Content-Type", api.OffsetType,
			"Upload-Metadata", meta(name)+",relativePath "+base64.StdEncoding.EncodeToString([]byte("Ana/One/"+name))).want(201)
	}
	albums := read[api.AlbumList](r.do(req{method: "GET", path: "/albums", as: "ana"})).Albums
	if len(albums) != 1 || albums[0].Title != "One" || albums[0].Artist != "Ana" || albums[0].Count != 2 {
		t.Errorf("the albums are %+v", albums)
	}
}
