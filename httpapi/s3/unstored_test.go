package s3_test

import (
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// externalRig returns a rig in which ana has Tapes/a.mp3 in a served folder that should have a copy.
func externalRig(t *testing.T) (*apitest.Rig, blobs.Ref) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	ana, content := r.User("ana").ID, r.Disk.Content(t, "sound")
	r.Log.Must(t,
		state.AddSource{Source: state.Source{ID: "tapes", Node: r.Config.State.View().Nodes()[0].ID, Dir: "/tapes", Owner: ana, Copies: 1}},
		state.AddMedia{ID: "tape", Owner: ana, Name: "a.mp3", Place: "Tapes/a.mp3", Source: "tapes", In: "a.mp3", Content: content, At: r.Clock.Now()})
	return r, content.Blob.Ref
}

func TestUnstoredFilesAreLabelledForRclone(t *testing.T) {
	r, blob := externalRig(t)
	const plain, labelled = "a.mp3", "a (not stored).mp3"
	sees := func(agent string, writes bool, name, other string) {
		t.Helper()
		key, app := append(r.AppKey("ana", writes), "User-Agent", agent), r.S3App("ana", writes)
		for _, list := range []*apitest.Reply{r.DAV(key, "PROPFIND", "Tapes", "", "Depth", "1").Want(207),
			r.S3(app, "GET", "/Tapes", "", "User-Agent", agent).Want(200)} {
			if text := string(list.Body); !strings.Contains(text, name) || strings.Contains(text, other) {
				t.Errorf("%s got %s, want only %s", agent, text, name)
			}
		}
		r.DAV(key, "PROPFIND", "Tapes/"+name, "", "Depth", "0").Want(207)
		r.DAV(key, "PROPFIND", "Tapes/"+other, "", "Depth", "0").Want(404)
	}
	sees("rclone/v1.60.1", true, labelled, plain)
	sees("rclone/v1.60.1", false, labelled, plain)
	sees("ISV|Rclone|v1.60.1", true, labelled, plain)
	sees("WebDAVFS/3.0.0", true, plain, labelled)

	bob := append(r.AppKey("bob", true), "User-Agent", "rclone/v1.60.1")
	r.Do(apitest.Request{Method: "POST", Path: "/grants", As: "ana", Body: api.Opening{User: "bob"}}).Want(200)
	if list := r.DAV(bob, "PROPFIND", "@ana/Tapes", "", "Depth", "1").Want(207); !strings.Contains(string(list.Body), labelled) {
		t.Errorf("bob got %s, want %s", list.Body, labelled)
	}
	r.DAV(bob, "GET", "@ana/Tapes/"+labelled, "").Want(200)
	r.DAV(bob, "HEAD", "@ana/Tapes/"+plain, "").Want(404)

	key := append(r.AppKey("ana", true), "User-Agent", "rclone/v1.60.1")
	r.DAV(key, "GET", "Tapes/"+labelled, "").Want(200)
	r.DAV(key, "PUT", "Tapes/"+plain, "sound").Want(201)
	r.DAV(key, "DELETE", "Tapes/"+labelled, "").Want(204)
	sees("rclone/v1.60.1", true, plain, labelled)

	r.Log.Must(t, state.MarkLost{Blobs: []blobs.Ref{blob}, At: r.Clock.Now()})
	sees("rclone/v1.60.1", true, labelled, plain)
}

func TestUnstoredFilesAreStoredBeforeSuccess(t *testing.T) {
	for name, send := range map[string]func(*apitest.Rig) *apitest.Reply{
		"WebDAV COPY": func(r *apitest.Rig) *apitest.Reply {
			return r.DAV(r.AppKey("ana", true), "COPY", "Tapes/a.mp3", "", "Destination", "/dav/b.mp3")
		},
		"WebDAV MOVE by rclone": func(r *apitest.Rig) *apitest.Reply {
			return r.DAV(r.AppKey("ana", true), "MOVE", "Tapes/a (not stored).mp3", "", "Destination", "/dav/b.mp3", "User-Agent", "rclone/")
		},
		"S3 copy": func(r *apitest.Rig) *apitest.Reply {
			return r.S3(r.S3App("ana", true), "PUT", "/Tapes/b.mp3", "", "X-Amz-Copy-Source", "Tapes/a.mp3")
		},
		"S3 copy onto itself": func(r *apitest.Rig) *apitest.Reply {
			return r.S3(r.S3App("ana", true), "PUT", "/Tapes/a.mp3", "", "X-Amz-Copy-Source", "Tapes/a.mp3", "X-Amz-Metadata-Directive", "REPLACE")
		},
		"form": func(r *apitest.Rig) *apitest.Reply {
			body, kind := apitest.Form(r.T, "a.mp3", "sound")
			return r.Do(apitest.Request{Method: "POST", Path: "/upload", As: "ana", Header: []string{"Content-Type", kind}, Body: body})
		},
		"tus": func(r *apitest.Rig) *apitest.Reply {
			return r.Tus("ana", "POST", "/files/", "sound", "Upload-Length", "5", "Upload-Metadata",
				apitest.UploadMetadata("a.mp3"), "Content-Type", "application/offset+octet-stream")
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, blob := externalRig(t)
			r.Disk.Set(true, false)
			send(r).Want(507)
			if files := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/?tree=true", As: "ana"}).
				Want(200)).Files; len(files) != 1 || !files[0].External {
				t.Errorf("after the refusal: got %+v, want one external file", files)
			}
			r.Disk.Set(false, false)
			if got := send(r); got.Status >= 300 || r.Config.State.View().OnlyInFolders(blob) {
				t.Errorf("got %d %s, want success and a stored file", got.Status, got.Body)
			}
		})
	}
}
