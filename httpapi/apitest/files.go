package apitest

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// Put uploads a file for the user.
func (r *Rig) Put(as, name, content string) api.Media {
	r.T.Helper()
	body, kind := Form(r.T, name, content)
	return Read[api.Uploaded](r.Do(Request{Method: "POST", Path: "/upload", As: as, Header: []string{"Content-Type", kind}, Body: body}).Want(200)).Item
}

// Form returns the body and the content type of a form with one file.
func Form(t testing.TB, name, content string) ([]byte, string) {
	t.Helper()
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	part, err := w.CreateFormFile("file", name)
	if err != nil {
		t.Fatal(err)
	}
	io.WriteString(part, content)
	w.Close()
	return b.Bytes(), w.FormDataContentType()
}

// PutAt uploads a file as a folder's upload does.
func (r *Rig) PutAt(as, path, content string, more ...string) api.Media {
	r.T.Helper()
	name := path[strings.LastIndexByte(path, '/')+1:]
	all := UploadMetadata(name) + ",relativePath " + base64.StdEncoding.EncodeToString([]byte(path))
	for i := 0; i < len(more); i += 2 {
		all += "," + more[i] + " " + base64.StdEncoding.EncodeToString([]byte(more[i+1]))
	}
	return Read[api.Media](r.Tus(as, "POST", "/files/", content, "Upload-Length", fmt.Sprint(len(content)),
		"Content-Type", api.OffsetType, "Upload-Metadata", all).Want(201))
}

// Tus sends a request of the tus protocol.
func (r *Rig) Tus(as, method, path string, body any, header ...string) *Reply {
	r.T.Helper()
	return r.Do(Request{Method: method, Path: path, As: as, Body: body, Header: append([]string{"Tus-Resumable", "1.0.0"}, header...)})
}

// UploadMetadata returns the header Upload-Metadata for a file name.
func UploadMetadata(name string) string {
	return "filename " + base64.StdEncoding.EncodeToString([]byte(name))
}

// AddSong puts a song with those tags into the user's library.
func (r *Rig) AddSong(as, name string, tags map[string]string) string {
	r.T.Helper()
	r.Token(as)
	content := r.Disk.Content(r.T, "sound of "+name)
	content.Tags = state.TagsOf(tags)
	if strings.HasSuffix(name, ".flac") {
		content.Type = "audio/flac"
	}
	id := fmt.Sprintf("%s-%s", as, name)
	r.Log.Must(r.T, state.AddMedia{ID: state.MediaID(id), Owner: r.User(as).ID, Name: name, Content: content, At: r.Clock.Now()})
	r.Clock.Advance(time.Second)
	return id
}

// Videos lists ana's videos for a query.
func (r *Rig) Videos(query string) []api.Media {
	r.T.Helper()
	return Read[api.MediaList](r.Do(Request{Method: "GET", Path: "/media?" + query, As: "ana"}).Want(200)).Items
}

// AddPreviews gives an item a picture of every kind, and a waveform.
func (r *Rig) AddPreviews(id string) {
	r.T.Helper()
	texts := map[string]string{"waveform.json": `{"version":1,"peaks":[0,255]}`}
	for _, part := range []string{state.Poster, "poster-640.jpg", "thumbs.vtt", "thumbs-0.jpg"} {
		texts[part] = "thumbs-0.jpg"
	}
	r.SetPreviews(id, texts)
}

// SetPreviews gives an item looks with those parts.
func (r *Rig) SetPreviews(id string, texts map[string]string) {
	r.T.Helper()
	var pack bytes.Buffer
	z := zip.NewWriter(&pack)
	parts := slices.Sorted(maps.Keys(texts))
	for _, part := range parts {
		w, err := z.Create(part)
		if err != nil {
			r.T.Fatal(err)
		}
		io.WriteString(w, texts[part])
	}
	z.Close()
	m, _ := r.Log.View().File(state.MediaID(id))
	looks := state.Previews{Pack: r.Disk.Content(r.T, pack.String()).Blob, Parts: parts}
	r.Log.Must(r.T, state.SetLooks{ID: m.ID, Blob: m.Content.Blob.Ref, Looks: looks})
}

// WantUsedBytes is how many bytes ana has, and that the refusal of more says how many there may be.
func (r *Rig) WantUsedBytes(want int64, refused *Reply, limit string) {
	r.T.Helper()
	if refused != nil && !strings.Contains(string(refused.Body), limit) {
		r.T.Errorf("the refusal does not name the limit: %s", refused.Body)
	}
	if got := Read[api.Usage](r.Do(Request{Method: "GET", Path: "/usage", As: "ana"}).Want(200)).Bytes.Used; got != want {
		r.T.Errorf("%d bytes are taken, want %d", got, want)
	}
}
