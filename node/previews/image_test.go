package previews

import (
	"bytes"
	"image"
	"image/color"
	"os"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/library"
)

func TestArtworkHasALargePart(t *testing.T) {
	picture := image.NewNRGBA(image.Rect(0, 0, 1600, 400))
	for x := 800; x < 1600; x++ {
		for y := range 400 {
			picture.Set(x, y, color.White)
		}
	}
	for name, want := range map[string]image.Point{"Heat-fanart.jpg": {1280, 320}, "ClearLogo.png": {640, 160}, "cover.jpg": {}} {
		_, extras, err := sampleImage(picture, library.LargePart(name))
		if err != nil || (len(extras) == 0) != (want == image.Point{}) {
			t.Fatalf("%s: %d parts, %v", name, len(extras), err)
		}
		for _, e := range extras {
			got, _, err := image.Decode(bytes.NewReader(e.data))
			if err != nil || got.Bounds().Size() != want {
				t.Fatalf("%s: %v, want %v", name, err, want)
			}
			if _, _, _, alpha := got.At(0, 0).RGBA(); (alpha == 0) != (e.name == library.LogoPart) {
				t.Errorf("%s has a ground of alpha %d", name, alpha)
			}
		}
	}
}

func TestLyricsAreReadAcrossChunks(t *testing.T) {
	const song = "ID3\x03\x00\x00\x00\x00\x00\x14USLT\x00\x00\x00\x0a\x00\x00\x00eng\x00La la\xff\xfb\x90\x00"
	file := ffmpeg.InputFile{Dir: t.TempDir(), Files: []string{"in", "in.1", "in.2"}}
	for i, piece := range []string{song[:4], song[4:27], song[27:]} {
		if err := os.WriteFile(file.Paths()[i], []byte(piece), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got := lyricsOf(t.Context(), file); len(got) != 1 || string(got[0].data) != "La la" {
		t.Errorf("got %q, want length 1 and got[0].data \"La la\"", got)
	}
}
