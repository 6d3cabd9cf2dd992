package playback_test

import (
	"archive/zip"
	"bytes"
	"io"
	"testing"

	"malla/httpapi/apitest"
)

func TestArchive(t *testing.T) {
	r := apitest.New(t)
	a, b := r.AddSong("ana", "Song.mp3", nil), r.AddSong("ana", "song.mp3", nil)
	body := r.Do(apitest.Request{Method: "GET", Path: "/archive?media=" + a + "&media=" + b, As: "ana"}).Want(200).Body
	files, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || len(files.File) != 2 || files.File[1].Name != "song (2).mp3" {
		t.Fatalf("%v: %+v, want 2 File and File[1].Name \"song (2).mp3\"", err, files)
	}
	f, err := files.File[1].Open()
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(f); err != nil || string(text) != "sound of song.mp3" {
		t.Errorf("%q, %v, want text \"sound of song.mp3\"", text, err)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/archive", As: "ana"}).Refused(400, "media")
	r.Do(apitest.Request{Method: "GET", Path: "/archive?media=none", As: "ana"}).Want(404)
}
