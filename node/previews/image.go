package previews

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	_ "image/gif"
	"image/jpeg"
	"image/png"
	"io"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/library"
	"malla/node/media"
	"malla/node/media/artwork"
)

// isPicture reports whether m is a sidecar image that this package can decode.
func isPicture(m *state.Media) bool {
	switch m.Content.Type {
	case "image/jpeg", "image/png", "image/gif", "image/webp":
		return m.Content.Kind == state.Sidecar && m.Content.Blob.Size <= media.MaxCover
	}
	return false
}

// lacksLargePart reports whether m is artwork whose previews lack the large part that its name
// calls for, for example because it was renamed.
func lacksLargePart(m *state.Media) bool {
	part := library.LargePart(m.FileName())
	return part != "" && isPicture(m) && m.Looks.Has(state.Poster) && !m.Looks.Has(part)
}

// readPicture decodes the image in the concatenation of the files at paths.
func readPicture(ctx context.Context, v ffmpeg.InputFile) (image.Image, error) {
	file, err := v.Open(ctx)
	if err != nil {
		return nil, fmt.Errorf("read an image: %w", err)
	}
	defer file.Close()
	read := func(use func(io.Reader) error) error {
		if err := use(io.NewSectionReader(file, 0, file.Size)); err != nil {
			return &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "The image cannot be read.", Log: err.Error()}
		}
		return nil
	}
	return decodePicture(read)
}

// decodePicture decodes an image unless it has too many pixels. Each call of read passes its bytes.
func decodePicture(read func(use func(io.Reader) error) error) (_ image.Image, err error) {
	defer func() {
		if p := recover(); p != nil { // no file may crash the node
			err = fmt.Errorf("decode the image: %v", p)
		}
	}()
	err = read(func(r io.Reader) error {
		size, _, err := image.DecodeConfig(r)
		if err == nil && (size.Width < 2 || size.Height < 2 || size.Width > media.MaxPixels/size.Height) {
			err = fmt.Errorf("it has %d x %d pixels", size.Width, size.Height)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	var picture image.Image
	err = read(func(r io.Reader) error {
		data, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		picture, _, err = image.Decode(bytes.NewReader(data))
		if turn := artwork.OrientationOf(data); err == nil && turn != (artwork.Orientation{}) {
			picture = uprightImage{picture, turn}
		}
		return err
	})
	return picture, err
}

const (
	widestBackdrop = 1280 // pixels
	widestLogo     = 640
)

// sampleImage returns the contents of the preview pack for an image. large is its
// [library.LargePart].
func sampleImage(picture image.Image, large string) (Decoded, []extra, error) {
	wide := shrink(toYCbCr(picture), widestBackdrop)
	var data bytes.Buffer
	var err error
	switch large {
	case "":
		return Decoded{Cover: wide}, nil, nil
	case library.WidePart:
		err = jpeg.Encode(&data, wide, &jpeg.Options{Quality: posterQuality})
	case library.LogoPart:
		size := picture.Bounds().Size()
		longer := max(size.X, size.Y, widestLogo)
		logo := image.NewNRGBA(image.Rect(0, 0, max(1, size.X*widestLogo/longer), max(1, size.Y*widestLogo/longer)))
		draw.BiLinear.Scale(logo, logo.Rect, picture, picture.Bounds(), draw.Src, nil)
		err = png.Encode(&data, logo)
	}
	return Decoded{Cover: wide}, []extra{{large, data.Bytes()}}, err
}

// toYCbCr converts an image to YCbCr 4:2:0, like a video frame. Transparent areas become white, and
// an odd last row or column is dropped.
func toYCbCr(picture image.Image) *image.YCbCr {
	from := picture.Bounds()
	out := image.NewYCbCr(image.Rect(0, 0, from.Dx()/2*2, from.Dy()/2*2), image.YCbCrSubsampleRatio420)
	for y := range out.Rect.Dy() {
		for x := range out.Rect.Dx() {
			r, g, b, a := picture.At(from.Min.X+x, from.Min.Y+y).RGBA()
			white := 0xffff - a
			luma, cb, cr := color.RGBToYCbCr(uint8((r+white)>>8), uint8((g+white)>>8), uint8((b+white)>>8))
			out.Y[out.YOffset(x, y)] = luma
			if x%2 == 0 && y%2 == 0 {
				at := out.COffset(x, y)
				out.Cb[at], out.Cr[at] = cb, cr
			}
		}
	}
	return out
}
