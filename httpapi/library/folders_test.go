package library_test

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestFolderBecomesAnAlbum(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, name := range []string{"one.mp3", "two.mp3"} {
		r.Tus("ana", "POST", "/files/", "tune", "Upload-Length", "4", "Content-Type", api.OffsetType,
			"Upload-Metadata", apitest.UploadMetadata(name)+",relativePath "+base64.StdEncoding.EncodeToString([]byte("Ana/One/"+name))).Want(201)
	}
	albums := apitest.Read[api.AlbumList](r.Do(apitest.Request{Method: "GET", Path: "/albums", As: "ana"})).Albums
	if len(albums) != 1 || albums[0].Title != "One" || albums[0].Artist != "Ana" || albums[0].Count != 2 {
		t.Errorf("the albums are %+v", albums)
	}
}

func folder(r *apitest.Rig, path string) api.FolderList {
	r.T.Helper()
	return apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/" + path, As: "ana"}).Want(200))
}

// namesIn lists what is in a folder, folders with a slash behind them.
func namesIn(r *apitest.Rig, path string) string {
	r.T.Helper()
	f := folder(r, path)
	var names []string
	for _, in := range f.Folders {
		names = append(names, in.Name+"/")
	}
	for _, m := range f.Items {
		names = append(names, m.Path)
	}
	for _, x := range f.Files {
		names = append(names, "("+x.Path+")")
	}
	return strings.Join(names, " ")
}

func TestFolders(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	written := time.Date(2020, 1, 2, 3, 4, 5, 678e6, time.UTC)
	song := r.PutAt("ana", "Series/S1/10.mp3", "ten", "written", written.Format(time.RFC3339Nano))
	r.PutAt("ana", "Series/S1/2.mp3", "two")
	r.PutAt("ana", "Series/S2/2.mp3", "other")
	r.PutAt("ana", "Series/S1/cover.jpg", "picture", "beside", "true")
	if !song.WrittenAt.Equal(written) {
		t.Errorf("it was written %v", song.WrittenAt)
	}
	for path, want := range map[string]string{
		"": "Series/", "Series": "S1/ S2/", "Series/S1/": "Series/S1/2.mp3 Series/S1/10.mp3 (Series/S1/cover.jpg)",
		"Series/S2": "Series/S2/2.mp3",
	} {
		if got := namesIn(r, path); got != want {
			t.Errorf("in %q there are %s, want %s", path, got, want)
		}
	}
	cover := folder(r, "Series/S1").Files[0]
	if bytes := r.Do(apitest.Request{Method: "GET", Path: "/media/" + cover.ID, As: "ana"}).Want(200); string(bytes.Body) != "picture" ||
		bytes.Header.Get("Content-Type") != "image/jpeg" {
		t.Errorf("the cover is %s of %s", bytes.Body, bytes.Header)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: api.ConvertRequest{InputFile: cover.ID, OutputFormat: "mp3"}}).Want(404)

	r.Do(apitest.Request{Method: "PATCH", Path: "/folders/Series/S1", As: "ana", Body: api.FolderChange{Path: "Done/First"}}).Want(200)
	r.Do(apitest.Request{Method: "PATCH", Path: "/media/" + song.ID, As: "ana", Body: api.MediaChange{Path: "Done/ten.mp3"}}).Want(200)
	tree := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/Done?tree=true&limit=2", As: "ana"}).Want(200))
	rest := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/Done?tree=true&limit=2&cursor=" + tree.Next, As: "ana"}).Want(200))
	var paths []string
	for _, f := range slices.Concat(tree.Files, rest.Files) {
		paths = append(paths, f.Path)
	}
	slices.Sort(paths)
	if got := strings.Join(paths, " "); got != "Done/First/2.mp3 Done/First/cover.jpg Done/ten.mp3" || len(tree.Files) != 2 || rest.Next != "" {
		t.Errorf("the tree has %s", got)
	}

	r.Do(apitest.Request{Method: "DELETE", Path: "/folders/Done", As: "ana"}).Want(200)
	trash := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash?limit=2", As: "ana"}).Want(200))
	if len(trash.Items) != 3 || trash.Next != "" {
		t.Fatalf("of 3 files that were deleted at once a part of the trash has %d", len(trash.Items))
	}
	for _, x := range trash.Items {
		r.Do(apitest.Request{Method: "POST", Path: "/trash/" + x.ID + "/restore", As: "ana"}).Want(200)
	}
	if got, want := namesIn(r, "Done")+" "+namesIn(r, "Done/First"), "First/ Done/ten.mp3 Done/First/2.mp3 (Done/First/cover.jpg)"; got != want {
		t.Errorf("when all is restored there are %s, want %q", got, want)
	}
	r.Do(apitest.Request{Method: "POST", Path: "/folders/Done/Empty", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/folders/a//b", As: "ana"}).Want(400)
	r.Do(apitest.Request{Method: "DELETE", Path: "/folders/", As: "ana"}).Want(400)
}

func TestFolderUploadReplacesTheOldFile(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	old := r.PutAt("ana", "A/song.mp3", "wrong")
	r.PutAt("ana", "B/song.mp3", "another")
	now := r.PutAt("ana", "A/song.mp3", "right", "replace", "true")
	if now.ID == old.ID || now.Size != 5 || now.SHA256 == old.SHA256 {
		t.Errorf("the corrected file is %+v, want ID other than %q and Size 5 and SHA256 other than %q", now, old.ID, old.SHA256)
	}
	if got, want := namesIn(r, "A")+" "+namesIn(r, "B"), "A/song.mp3 B/song.mp3"; got != want {
		t.Errorf("there are %s, want %q", got, want)
	}
}
