package previews

import (
	"image"
	"image/color"

	"malla/node/media/artwork"
)

// An uprightImage shows a photo as its EXIF orientation asks.
type uprightImage struct {
	image.Image
	turn artwork.Orientation
}

func (u uprightImage) Bounds() image.Rectangle {
	size := u.Image.Bounds().Size()
	if u.turn.Transpose {
		size.X, size.Y = size.Y, size.X
	}
	return image.Rectangle{Max: size}
}

func (u uprightImage) At(x, y int) color.Color {
	size, origin := u.Bounds().Max, u.Image.Bounds().Min
	if u.turn.FlipX {
		x = size.X - 1 - x
	}
	if u.turn.FlipY {
		y = size.Y - 1 - y
	}
	if u.turn.Transpose {
		x, y = y, x
	}
	return u.Image.At(origin.X+x, origin.Y+y)
}
