package encode_test

import (
	"bytes"
	"image"
	"image/color"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/artwork"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/previews"
)

func TestCoversOfEveryTypeAreKeptUpright(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	ffmpegtest.NeedEncoders(t, []string{"libwebp"})
	r := ffmpegtest.Runner(t)
	picture := func(name, filter string) []byte { // white at the top left
		return mediatest.Read(t, ffmpegtest.Make(t, name, "-f", "lavfi", "-i", "color=white:size=32x16,pad=64:32"+filter, "-frames:v", "1"))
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
	mp3, flac := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...)),
		mediatest.Read(t, ffmpegtest.Make(t, "a.flac", ffmpegtest.ToneArgs...))
	for _, row := range []struct {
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
	} {
		block := bytes.Replace(mediatest.FrontCover(row.data, 0), []byte("\x0aimage/jpeg"), append([]byte{byte(len(row.kind))}, row.kind...), 1)
		for from, data := range map[string][]byte{
			"MP3":  append(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "APIC", 0, append([]byte("\x00"+row.kind+"\x00\x03\x00"), row.data...))), mp3...),
			"FLAC": slices.Concat(flac[:42], []byte{6, 0, byte(len(block) >> 8), byte(len(block))}, block, flac[42:]),
			"Matroska": mediatest.Read(t, ffmpegtest.Make(t, "a.mka",
				ffmpegtest.With(ffmpegtest.ToneArgs, "-attach", mediatest.Write(t, "cover.img", row.data), "-metadata:s:t", "mimetype="+row.kind)...)),
		} {
			what, in := row.name+" in "+from, mediatest.Write(t, "in", data)
			seen, err := previews.NewDecoder(r).Look(t.Context(),
				ffmpeg.InputFile{Dir: filepath.Dir(in), Files: []string{"in"}, Info: ffmpegtest.Probe(t, r, in)})
			if err != nil || seen.Cover == nil || len(seen.Peaks) == 0 {
				t.Fatalf("%s has no previews: %v%s", what, err, ffmpegtest.Details(err))
			}
			check(what, seen.Cover)
			for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
				cover := mediatest.Read(t, ffmpegtest.Make(t, "cover", "-i", encode.ConvertedTo(t, r, in, format, spec.Options{}),
					"-map", "0:v", "-c", "copy", "-f", "mjpeg"))
				got, _, err := image.Decode(bytes.NewReader(cover))
				if want := (artwork.Orientation{}); err != nil || artwork.OrientationOf(cover) != want {
					t.Fatalf("%s to %s: %v, %+v, want %+v", what, format, err, artwork.OrientationOf(cover), want)
				}
				check(what+" to "+format, got)
			}
		}
	}
	damaged := mediatest.ID3Frame(3, "APIC", 0, []byte("\x00image/webp\x00\x03\x00RIFF\x20\x00\x00\x00WEBPVP8 and nothing else"))
	task := encode.Task{Params: ffmpeg.Params{Input: mediatest.Write(t, "in", append(mediatest.ID3Tag(3, 0, damaged), mp3...))},
		Request: spectest.To("flac", spec.Options{})}
	encode.Converted(t, r, task)
}
