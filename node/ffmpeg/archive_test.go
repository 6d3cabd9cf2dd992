package ffmpeg_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestArchiveFilesMustBeUnpacked(t *testing.T) {
	suite.Slow(t)
	var packed, zipped bytes.Buffer
	w := tar.NewWriter(&packed)
	z := gzip.NewWriter(&zipped)
	body := []byte("sound")
	if err := errors.Join(w.WriteHeader(&tar.Header{Name: "a.mp3", Mode: 0o600, Size: int64(len(body))}), z.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(body); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	r := ffmpegtest.Runner(t)
	rows := map[string]struct {
		data []byte
		want string
	}{
		"zip":              {mediatest.NotMedia(t)["zip"], "a ZIP archive: unpack it first"},
		"document":         {append(append([]byte("PK\x03\x04"), make([]byte, 26)...), "[Content_Types].xml"...), "malla supports"},
		"tar":              {packed.Bytes(), "a tar archive"},
		"gzip":             {zipped.Bytes(), "compressed with gzip"},
		"7z":               {[]byte("7z\xbc\xaf\x27\x1c\x00\x04"), "a 7z archive"},
		"rar":              {[]byte("Rar!\x1a\x07\x01\x00"), "a RAR archive"},
		"mail":             {[]byte("Subject: Songs\r\nX-Long: a\r\n  b\r\nReceived: from a by b\r\n\r\nHello\r\n"), "a mail"},
		"folder of mails":  {[]byte("From ana@example.org Thu Jan  1 00:00:00 2026\nReturn-Path: <ana@example.org>\n"), "a mail"},
		"text with colons": {[]byte("Title: a song\nBy: nobody\n\nReceived: with love\n"), "malla supports"},
	}
	for name, row := range rows {
		_, err := r.Probe(t.Context(), mediatest.Write(t, "a.mp3", row.data))
		if !errors.Is(err, ffmpeg.ErrNotMedia) || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: %v, want %v and %q in it", name, err, ffmpeg.ErrNotMedia, row.want)
		}
	}
}
