package ffmpeg

import (
	"bytes"
	"encoding/base64"
	"image"
	"image/color"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestCoversOfEveryTypeAreKeptUpright(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	picture := func(name, filter string) []byte { // white at the top left
		return readFile(t, makeMedia(t, name, "-f", "lavfi", "-i", "color=white:size=32x16,pad=64:32"+filter, "-frames:v", "1"))
	}
	turned := func(orientation byte, filter string) []byte {
		exif := "\xff\xd8\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"
		return slices.Concat([]byte(exif), []byte{orientation, 6: 0}, picture("a.jpg", filter)[2:])
	}
	check := func(what string, got image.Image) {
		if got.Bounds().Size() != image.Pt(64, 32) || color.GrayModel.Convert(got.At(8, 8)).(color.Gray).Y < 245 {
			t.Errorf("%s: got %v with %v at the top left", what, got.Bounds(), got.At(8, 8))
		}
	}
	mp3, flac := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...)), readFile(t, makeMedia(t, "a.flac", toneArgs...))
	for _, row := range suite.Rows(1, []struct {
		name, kind string
		data       []byte
	}{
		{"WebP", "image/webp", picture("a.webp", "")},
		{"WebP called JPEG", "image/jpeg", picture("a.webp", "")},
		{"JPEG called PNG", "image/png", picture("a.jpg", "")},
		{"GIF", "image/gif", picture("a.gif", "")},
		{"BMP", "image/bmp", picture("a.bmp", "")},
		{"upside down", "image/jpeg", turned(3, ",hflip,vflip")},
		{"on its side", "image/jpeg", turned(6, ",transpose=cclock")},
	}) {
		_, text, _ := strings.Cut(string(pictureTag(media.Stream{Codec: "mjpeg"}, true, row.data)), "=")
		block, _ := base64.StdEncoding.DecodeString(strings.ReplaceAll(text, `\`, ""))
		block = bytes.Replace(block, []byte("\x0aimage/jpeg"), append([]byte{byte(len(row.kind))}, row.kind...), 1)
		for from, data := range map[string][]byte{
			"MP3":      append(id3Tagged(3, 0, id3Frame(3, "APIC", 0, append([]byte("\x00"+row.kind+"\x00\x03\x00"), row.data...))), mp3...),
			"FLAC":     slices.Concat(flac[:42], []byte{6, 0, byte(len(block) >> 8), byte(len(block))}, block, flac[42:]),
			"Matroska": readFile(t, makeMedia(t, "a.mka", with(toneArgs, "-attach", writeFile(t, "cover.img", row.data), "-metadata:s:t", "mimetype="+row.kind)...)),
		} {
			what, in := row.name+" in "+from, writeFile(t, "in", data)
			seen, err := r.Look(t.Context(), InputFile{Dir: filepath.Dir(in), Files: []string{"in"}, Info: probe(t, r, in)})
			if err != nil || seen.Cover == nil || len(seen.Peaks) == 0 {
				t.Fatalf("%s has no previews: %v%s", what, err, details(err))
			}
			check(what, seen.Cover)
			for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
				cover := readFile(t, makeMedia(t, "cover", "-i", convertedTo(t, r, in, format, Options{}), "-map", "0:v", "-c", "copy", "-f", "mjpeg"))
				got, _, err := image.Decode(bytes.NewReader(cover))
				if want := (media.Orientation{}); err != nil || media.OrientationOf(cover) != want {
					t.Fatalf("%s to %s: %v, %+v, want %+v", what, format, err, media.OrientationOf(cover), want)
				}
				check(what+" to "+format, got)
			}
		}
	}
	damaged := id3Frame(3, "APIC", 0, []byte("\x00image/webp\x00\x03\x00RIFF\x20\x00\x00\x00WEBPVP8 and nothing else"))
	convert(t, r, Params{Input: writeFile(t, "in", append(id3Tagged(3, 0, damaged), mp3...)), To: to("flac", Options{})})
}

func TestCoversGiveWayToTheRequestedSize(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, mp3 := newRunner(t, Limits{}), readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	cover := readFile(t, makeMedia(t, "a.webp", "-f", "lavfi", "-i", "color=gray:size=640x640,noise=alls=100", "-frames:v", "1"))
	in := writeFile(t, "in", append(id3Tagged(3, 0, id3Frame(3, "APIC", 0, append([]byte("\x00image/webp\x00\x03\x00"), cover...))), mp3...))
	for _, format := range []string{"mp3", "m4a"} {
		report, err := r.Convert(t.Context(), Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to(format, Options{SizeMB: 0.2})}, nil)
		if err != nil || strings.Count(strings.Join(report.Notes, " "), "cover art") != 1 {
			t.Errorf("%s: got the notes %q, %v", format, report.Notes, err)
		}
	}
}
