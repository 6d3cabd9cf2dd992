package previews

import (
	"bytes"
	"image"
	"image/draw"
	"image/jpeg"
	"io"
	"slices"
	"testing"
)

func TestOrientationOfAPhotoIsApplied(t *testing.T) {
	photo := image.NewGray(image.Rect(0, 0, 32, 16))
	draw.Draw(photo, image.Rect(0, 0, 8, 8), image.White, image.Point{}, draw.Src)
	var plain bytes.Buffer
	if err := jpeg.Encode(&plain, photo, nil); err != nil {
		t.Fatal(err)
	}
	const exif = "\xff\xd8\xff\xe1\x00\x22Exif\x00\x00II\x2a\x00\x08\x00\x00\x00\x01\x00\x12\x01\x03\x00\x01\x00\x00\x00"
	for i, white := range []image.Point{{0, 0}, {31, 0}, {31, 15}, {0, 15}, {0, 0}, {15, 0}, {15, 31}, {0, 31}} {
		data := slices.Concat([]byte(exif), []byte{byte(i + 1), 7: 0}, plain.Bytes()[2:])
		got, err := decodePicture(func(use func(io.Reader) error) error { return use(bytes.NewReader(data)) })
		if err != nil {
			t.Fatal(err)
		}
		if level, _, _, _ := got.At(white.X, white.Y).RGBA(); level < 0xf000 || (got.Bounds().Dx() == 16) != (i >= 4) {
			t.Errorf("orientation %d: got %v with level %#x at %v, want white", i+1, got.Bounds(), level, white)
		}
	}
}
