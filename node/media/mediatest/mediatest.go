// Package mediatest builds files and tags byte by byte, for tests. It needs no FFmpeg.
package mediatest

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Write returns the path of a new temporary file.
func Write(t testing.TB, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Read returns the content of a file.
func Read(t testing.TB, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Near reports whether two measurements differ by at most within.
func Near(a, b, within float64) bool { return math.Abs(a-b) <= within }

// NotMedia are files that must be refused by their beginning.
func NotMedia(t testing.TB) map[string][]byte {
	t.Helper()
	var pngFile, jpegFile, gifFile, zipFile bytes.Buffer
	img := image.NewPaletted(image.Rect(0, 0, 300, 300), nil)
	img.Palette = append(img.Palette, image.Black, image.White)
	archive := zip.NewWriter(&zipFile)
	if _, err := archive.Create("a.mp3"); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{png.Encode(&pngFile, img), jpeg.Encode(&jpegFile, img, nil), gif.Encode(&gifFile, img, nil), archive.Close()} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return map[string][]byte{
		"text":            []byte(strings.Repeat("the quick brown fox\n", 500)),
		"letters G":       bytes.Repeat([]byte("G"), 8000),
		"letters 0xff":    bytes.Repeat([]byte{0xff}, 8000),
		"zeros":           make([]byte, 8000),
		"one byte":        {0},
		"nothing":         {},
		"hls playlist":    []byte("#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXTINF:10,\nother.ts\n#EXT-X-ENDLIST\n"),
		"concat script":   []byte("ffconcat version 1.0\nfile other.mp4\n"),
		"dash manifest":   []byte(`<?xml version="1.0"?><MPD xmlns="urn:mpeg:dash:schema:mpd:2011"></MPD>`),
		"html":            []byte("<!DOCTYPE html><html><script>alert(1)</script></html>"),
		"svg":             []byte(`<svg xmlns="http://www.w3.org/2000/svg"><image href="file:///etc/passwd"/></svg>`),
		"sdp":             []byte("v=0\r\no=- 0 0 IN IP4 127.0.0.1\r\nm=audio 5004 RTP/AVP 0\r\n"),
		"subtitles":       []byte("1\n00:00:01,000 --> 00:00:02,000\nHello\n"),
		"png":             pngFile.Bytes(),
		"jpeg":            jpegFile.Bytes(),
		"gif":             gifFile.Bytes(),
		"zip":             zipFile.Bytes(),
		"pdf":             []byte("%PDF-1.7\n%\xe2\xe3\xcf\xd3\n"),
		"webp":            []byte("RIFF\x24\x00\x00\x00WEBPVP8 aaaaaaaaaaaaaaaaaaaaaaaaaaaa"),
		"heic":            []byte("\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic"),
		"avif":            []byte("\x00\x00\x00\x18ftypavif\x00\x00\x00\x00mif1avif"),
		"elf":             []byte("\x7fELF\x02\x01\x01" + strings.Repeat("\x00", 4000)),
		"ebml not media":  []byte("\x1a\x45\xdf\xa3\x88\x42\x82\x85other"),
		"raw mpeg video":  []byte("\x00\x00\x01\xb3\x0a\x00\x78\x13" + strings.Repeat("\x00", 100)),
		"one adts header": []byte("\xff\xf1\x50\x80\x02\x1f\xfc" + strings.Repeat("x", 100)),
		"riff of nothing": []byte("RIFF"),
	}
}

// Displayed gives an MP4 of one film another display matrix: a, b, c and d of
// ISO/IEC 14496-12, section 6.2.2. No option of ffmpeg does that in each version.
func Displayed(film []byte, a, b, c, d int32) []byte {
	film = slices.Clone(film)
	const one, matrixAt = 1 << 16, 4 + 4 + 20 + 16 // of a track header of version 0
	at := bytes.Index(film, []byte("tkhd"))
	for i, n := range []int32{a * one, b * one, 0, c * one, d * one, 0, 0, 0, 1 << 30} {
		binary.BigEndian.PutUint32(film[at+matrixAt+4*i:], uint32(n))
	}
	return film
}

// WithDataTrack turns the subtitles of an MP4 into a data track in the given format, such as the mebx of iPhones.
func WithDataTrack(film []byte, format string) []byte {
	return []byte(strings.NewReplacer("\x00sbtl", "\x00meta", "tx3g", format).Replace(string(film)))
}

// Turned is an MP4 that is shown a quarter turned to the left.
func Turned(film []byte) []byte { return Displayed(film, 0, -1, 1, 0) }

// DSF is half a second of silence as an SACD has it, or at so many times its rate.
func DSF(times uint32) []byte {
	const block = 4096
	rate := 2_822_400 * times
	n := int(rate) / 2 / 8 / block
	sound := bytes.Repeat([]byte{0x69}, 2*n*block)
	b := binary.LittleEndian.AppendUint64([]byte("DSD "), 28)
	b = binary.LittleEndian.AppendUint64(b, uint64(28+52+12+len(sound)))
	b = binary.LittleEndian.AppendUint64(b, 0)
	b = binary.LittleEndian.AppendUint64(append(b, "fmt "...), 52)
	for _, v := range []uint32{1, 0, 2, 2, rate, 1} {
		b = binary.LittleEndian.AppendUint32(b, v)
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(8*n*block))
	b = binary.LittleEndian.AppendUint32(b, block)
	b = binary.LittleEndian.AppendUint32(b, 0)
	b = binary.LittleEndian.AppendUint64(append(b, "data"...), uint64(12+len(sound)))
	return append(b, sound...)
}
