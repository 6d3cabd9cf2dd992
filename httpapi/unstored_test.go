package httpapi

import (
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

// externalRig returns a rig in which ana has Tapes/a.mp3 in a served folder that should have a copy.
func externalRig(t *testing.T) (*rig, blobs.Ref) {
	r := newRig(t)
	r.upgraded()
	r.token("ana")
	ana, content := r.user("ana").ID, r.disk.content(t, "sound")
	r.log.must(t,
		state.AddSource{Source: state.Source{ID: "tapes", Node: r.api.cfg.State.View().Nodes()[0].ID, Dir: "/tapes", Owner: ana, Copies: 1}},
		state.AddMedia{ID: "tape", Owner: ana, Name: "a.mp3", Place: "Tapes/a.mp3", Source: "tapes", In: "a.mp3", Content: content, At: r.clock.Now()})
	return r, content.Blob.Ref
}

func TestUnstoredFilesAreLabelledForRclone(t *testing.T) {
	r, blob := externalRig(t)
	const plain, labelled = "a.mp3", "a (not stored).mp3"
	sees := func(agent string, writes bool, name, other string) {
		t.Helper()
		key, app := append(r.appKey("ana", writes), "User-Agent", agent), r.s3App("ana", writes)
		for _, list := range []*reply{r.dav(key, "PROPFIND", "Tapes", "", "Depth", "1").want(207), r.s3(app, "GET", "/Tapes", "", "User-Agent", agent).want(200)} {
			if text := string(list.body); !strings.Contains(text, name) || strings.Contains(text, other) {
				t.Errorf("%s got %s, want only %s", agent, text, name)
			}
		}
		r.dav(key, "PROPFIND", "Tapes/"+name, "", "Depth", "0").want(207)
		r.dav(key, "PROPFIND", "Tapes/"+other, "", "Depth", "0").want(404)
	}
	sees("rclone/v1.60.1", true, labelled, plain)
	sees("rclone/v1.60.1", false, labelled, plain)
	sees("ISV|Rclone|v1.60.1", true, labelled, plain)
	sees("WebDAVFS/3.0.0", true, plain, labelled)

	bob := append(r.appKey("bob", true), "User-Agent", "rclone/v1.60.1")
	r.do(req{method: "POST", path: "/grants", as: "ana", body: api.Opening{User: "bob"}}).want(200)
	if list := r.dav(bob, "PROPFIND", "@ana/Tapes", "", "Depth", "1").want(207); !strings.Contains(string(list.body), labelled) {
		t.Errorf("bob got %s, want %s", list.body, labelled)
	}
	r.dav(bob, "GET", "@ana/Tapes/"+labelled, "").want(200)
	r.dav(bob, "HEAD", "@ana/Tapes/"+plain, "").want(404)

	key := append(r.appKey("ana", true), "User-Agent", "rclone/v1.60.1")
	r.dav(key, "GET", "Tapes/"+labelled, "").want(200)
	r.dav(key, "PUT", "Tapes/"+plain, "sound").want(201)
	r.dav(key, "DELETE", "Tapes/"+labelled, "").want(204)
	sees("rclone/v1.60.1", true, plain, labelled)

	r.log.must(t, state.MarkLost{Blobs: []blobs.Ref{blob}, At: r.clock.Now()})
	sees("rclone/v1.60.1", true, labelled, plain)
}

func TestUnstoredFilesAreStoredBeforeSuccess(t *testing.T) {
	for name, send := range map[string]func(*rig) *reply{
		"WebDAV COPY": func(r *rig) *reply {
			return r.dav(r.appKey("ana", true), "COPY", "Tapes/a.mp3", "", "Destination", "/dav/b.mp3")
		},
		"WebDAV MOVE by rclone": func(r *rig) *reply {
			return r.dav(r.appKey("ana", true), "MOVE", "Tapes/a (not stored).mp3", "", "Destination", "/dav/b.mp3", "User-Agent", "rclone/")
		},
		"S3 copy": func(r *rig) *reply {
			return r.s3(r.s3App("ana", true), "PUT", "/Tapes/b.mp3", "", "X-Amz-Copy-Source", "Tapes/a.mp3")
		},
		"S3 copy onto itself": func(r *rig) *reply {
			return r.s3(r.s3App("ana", true), "PUT", "/Tapes/a.mp3", "", "X-Amz-Copy-Source", "Tapes/a.mp3", "X-Amz-Metadata-Directive", "REPLACE")
		},
		"form": func(r *rig) *reply {
			body, kind := form(r.t, "a.mp3", "sound")
			return r.do(req{method: "POST", path: "/upload", as: "ana", header: []string{"Content-Type", kind}, body: body})
		},
		"tus": func(r *rig) *reply {
			return r.tus("ana", "POST", "/files/", "sound", "Upload-Length", "5", "Upload-Metadata", meta("a.mp3"), "Content-Type", "application/offset+octet-stream")
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, blob := externalRig(t)
			r.disk.set(true, false)
			send(r).want(507)
			if files := read[api.FolderList](r.do(req{method: "GET", path: "/folders/?tree=true", as: "ana"}).want(200)).Files; len(files) != 1 || !files[0].External {
				t.Errorf("after the refusal: got %+v, want one external file", files)
			}
			r.disk.set(false, false)
			if got := send(r); got.status >= 300 || r.api.cfg.State.View().OnlyInFolders(blob) {
				t.Errorf("got %d %s, want success and a stored file", got.status, got.body)
			}
		})
	}
}
