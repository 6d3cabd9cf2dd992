package previews

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"image"
	"image/jpeg"
	"io"
	"slices"
	"strings"
	"testing"
)

// drawn is a picture in which each point is as light as the function says.
func drawn(w, h int, light func(x, y int) uint8) *image.YCbCr {
	p := image.NewYCbCr(image.Rect(0, 0, w, h), image.YCbCrSubsampleRatio420)
	for i := range p.Y {
		p.Y[i] = light(i%w, i/w)
	}
	for i := range p.Cb {
		p.Cb[i], p.Cr[i] = 128, 128
	}
	return p
}

func TestPosterIsInformative(t *testing.T) {
	flat := func(v uint8) *image.YCbCr { return drawn(64, 36, func(int, int) uint8 { return v }) }
	letters := drawn(64, 36, func(x, y int) uint8 { return uint8(255 * (x / 3 % 2) * (y / 12 % 2)) })
	scene := drawn(64, 36, func(x, y int) uint8 { return uint8(x*3 + y) })
	faded := drawn(64, 36, func(x, y int) uint8 { return uint8((x*3 + y) / 6) })
	cover := flat(9)
	for _, row := range []struct {
		name string
		seen Decoded
		want *image.YCbCr
	}{
		{"not black, white, a title or a fade", Decoded{Scenes: []*image.YCbCr{flat(0), letters, faded, scene, flat(255), faded}}, scene},
		{"not the first picture, where others tell as much", Decoded{Scenes: []*image.YCbCr{drawn(64, 36, func(x, y int) uint8 { return uint8(x*3 + y) }), flat(0), scene, flat(0)}}, scene},
		{"the only one there is", Decoded{Scenes: []*image.YCbCr{faded}}, faded},
		{"the cover before all", Decoded{Cover: cover, Scenes: []*image.YCbCr{scene, scene}}, cover},
		{"nothing of a sound", Decoded{Peaks: []uint16{1}}, nil},
	} {
		if got := poster(row.seen); got != row.want {
			t.Errorf("%s: another one", row.name)
		}
	}
}

func TestPackHasAllParts(t *testing.T) {
	seen := Decoded{Every: 10, Scenes: []*image.YCbCr{drawn(640, 360, func(x, y int) uint8 { return uint8(x + y) })}, Peaks: []uint16{0, 100, 16000, 32000}}
	for i := range 203 {
		seen.Thumbs = append(seen.Thumbs, drawn(16, 8, func(int, int) uint8 { return uint8(i) }))
	}
	data, parts, err := packOf(seen, 2034.5)
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"poster-640.jpg", "poster-320.jpg", "poster-160.jpg", "thumbs-0.jpg", "thumbs-1.jpg", "thumbs-2.jpg", "thumbs.vtt", "waveform.json"}; !slices.Equal(parts, want) {
		t.Errorf("parts %v, want %q", parts, want)
	}
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	part := func(name string) []byte {
		f, err := z.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(f)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, want := range map[string]image.Point{"poster-320.jpg": {320, 180}, "poster-160.jpg": {160, 90}, "thumbs-1.jpg": {160, 80}, "thumbs-2.jpg": {48, 8}} {
		p, err := jpeg.Decode(bytes.NewReader(part(name)))
		if err != nil || p.Bounds().Size() != want {
			t.Errorf("%s: %v %v", name, p.Bounds(), err)
			continue
		}
		if y := p.(*image.YCbCr).YCbCrAt(24, 4).Y; name == "thumbs-1.jpg" && (y < 98 || y > 104) { // the second of that page
			t.Errorf("%s: thumb 101 is %d", name, y)
		}
	}
	vtt := string(part("thumbs.vtt"))
	for _, want := range []string{"WEBVTT\n\n00:00:00.000 --> 00:00:10.000\nthumbs-0.jpg#xywh=0,0,16,8\n", "\n00:18:30.000 --> 00:18:40.000\nthumbs-1.jpg#xywh=16,8,16,8\n", "\n00:33:40.000 --> 00:33:54.500\nthumbs-2.jpg#xywh=32,0,16,8\n"} {
		if !strings.Contains(vtt, want) {
			t.Errorf("no %q", want)
		}
	}
	var w waveform
	if err := json.Unmarshal(part("waveform.json"), &w); err != nil || w.Version != 1 || len(w.Peaks) != waveBars || w.Peaks[0] != 0 || w.Peaks[500] != 127 || w.Peaks[799] != 255 {
		t.Errorf("%v %v", err, w)
	}
}

func TestSmallerPicturesKeepTheirLight(t *testing.T) {
	for _, size := range []image.Point{{640, 360}, {500, 334}, {2, 400}, {100, 80}} {
		p := shrink(drawn(size.X, size.Y, func(x, _ int) uint8 { return uint8(100 + 50*(x%2)) }), 160)
		if longer := max(p.Rect.Dx(), p.Rect.Dy()); longer != min(160, max(size.X, size.Y)) {
			t.Errorf("%v becomes %v", size, p.Rect)
		}
		sum := 0
		for _, y := range p.Y {
			sum += int(y)
		}
		if mean := sum / len(p.Y); mean < 122 || mean > 128 {
			t.Errorf("%v is %d light, want mean from 122 to 128", size, mean)
		}
	}
}
