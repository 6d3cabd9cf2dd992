package httpapi

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
)

// putAt uploads a file as a folder's upload does.
func (r *rig) putAt(as, path, content string, more ...string) api.Media {
	r.t.Helper()
	name := path[strings.LastIndexByte(path, '/')+1:]
	all := meta(name) + ",relativePath " + base64.StdEncoding.EncodeToString([]byte(path))
	for i := 0; i < len(more); i += 2 {
		all += "," + more[i] + " " + base64.StdEncoding.EncodeToString([]byte(more[i+1]))
	}
	return read[api.Media](r.tus(as, "POST", "/files/", content, "Upload-Length", fmt.Sprint(len(content)), "Content-Type", api.OffsetType, "Upload-Metadata", all).want(201))
}

func (r *rig) folder(path string) api.FolderList {
	r.t.Helper()
	return read[api.FolderList](r.do(req{method: "GET", path: "/folders/" + path, as: "ana"}).want(200))
}

// namesIn lists what is in a folder, folders with a slash behind them.
func (r *rig) namesIn(path string) string {
	r.t.Helper()
	f := r.folder(path)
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
	r := newRig(t)
	r.upgraded()
	written := time.Date(2020, 1, 2, 3, 4, 5, 678e6, time.UTC)
	song := r.putAt("ana", "Series/S1/10.mp3", "ten", "written", written.Format(time.RFC3339Nano))
	r.putAt("ana", "Series/S1/2.mp3", "two")
	r.putAt("ana", "Series/S2/2.mp3", "other")
	r.putAt("ana", "Series/S1/cover.jpg", "picture", "beside", "true")
	if !song.WrittenAt.Equal(written) {
		t.Errorf("it was written %v", song.WrittenAt)
	}
	for path, want := range map[string]string{"": "Series/", "Series": "S1/ S2/", "Series/S1/": "Series/S1/2.mp3 Series/S1/10.mp3 (Series/S1/cover.jpg)", "Series/S2": "Series/S2/2.mp3"} {
		if got := r.namesIn(path); got != want {
			t.Errorf("in %q there are %s, want %s", path, got, want)
		}
	}
	cover := r.folder("Series/S1").Files[0]
	if bytes := r.do(req{method: "GET", path: "/media/" + cover.ID, as: "ana"}).want(200); string(bytes.body) != "picture" || bytes.header.Get("Content-Type") != "image/jpeg" {
		t.Errorf("the cover is %s of %s", bytes.body, bytes.header)
	}
	r.do(req{method: "POST", path: "/convert", as: "ana", body: api.ConvertRequest{InputFile: cover.ID, OutputFormat: "mp3"}}).want(404)

	r.do(req{method: "PATCH", path: "/folders/Series/S1", as: "ana", body: api.FolderChange{Path: "Done/First"}}).want(200)
	r.do(req{method: "PATCH", path: "/media/" + song.ID, as: "ana", body: api.MediaChange{Path: "Done/ten.mp3"}}).want(200)
	tree := read[api.FolderList](r.do(req{method: "GET", path: "/folders/Done?tree=true&limit=2", as: "ana"}).want(200))
	rest := read[api.FolderList](r.do(req{method: "GET", path: "/folders/Done?tree=true&limit=2&cursor=" + tree.Next, as: "ana"}).want(200))
	var paths []string
	for _, f := range slices.Concat(tree.Files, rest.Files) {
		paths = append(paths, f.Path)
	}
	slices.Sort(paths)
	if got := strings.Join(paths, " "); got != "Done/First/2.mp3 Done/First/cover.jpg Done/ten.mp3" || len(tree.Files) != 2 || rest.Next != "" {
		t.Errorf("the tree has %s", got)
	}

	r.do(req{method: "DELETE", path: "/folders/Done", as: "ana"}).want(200)
	trash := read[api.TrashList](r.do(req{method: "GET", path: "/trash?limit=2", as: "ana"}).want(200))
	if len(trash.Items) != 3 || trash.Next != "" {
		t.Fatalf("of 3 files that were deleted at once a part of the trash has %d", len(trash.Items))
	}
	for _, x := range trash.Items {
		r.do(req{method: "POST", path: "/trash/" + x.ID + "/restore", as: "ana"}).want(200)
	}
	if got := r.namesIn("Done") + " " + r.namesIn("Done/First"); got != "First/ Done/ten.mp3 Done/First/2.mp3 (Done/First/cover.jpg)" {
		t.Errorf("when all is restored there are %s", got)
	}
	r.do(req{method: "POST", path: "/folders/Done/Empty", as: "ana"}).want(200)
	r.do(req{method: "POST", path: "/folders/a//b", as: "ana"}).want(400)
	r.do(req{method: "DELETE", path: "/folders/", as: "ana"}).want(400)
}

func TestFolderUploadReplacesTheOldFile(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	old := r.putAt("ana", "A/song.mp3", "wrong")
	r.putAt("ana", "B/song.mp3", "another")
	now := r.putAt("ana", "A/song.mp3", "right", "replace", "true")
	if now.ID == old.ID || now.Size != 5 || now.SHA256 == old.SHA256 {
		t.Errorf("the corrected file is %+v", now)
	}
	if got := r.namesIn("A") + " " + r.namesIn("B"); got != "A/song.mp3 B/song.mp3" {
		t.Errorf("there are %s", got)
	}
}
