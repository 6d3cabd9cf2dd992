package previews

import (
	"context"
	"math"
	"slices"

	"malla/node/ffmpeg"
)

// sitePosterPixels is the longer side of a poster that fills a player.
const sitePosterPixels = 1920

// Thumbnails returns the thumbnail track of a video and its sprite sheets by their names, and the second that makes the best poster.
func (d *Decoder) Thumbnails(ctx context.Context, v ffmpeg.InputFile) (files map[string][]byte, posterAt float64, err error) {
	p := planPreviews(v.Info, nil)
	p.lastFrame = true // the keyframes of a short clip are only one
	seen, err := d.decodePreviews(ctx, v, p)
	if err != nil {
		return nil, 0, err
	}
	if len(seen.Thumbs) == 0 {
		return nil, 0, errNoPictures
	}
	seen.Thumbs = seen.Thumbs[:min(len(seen.Thumbs), int(math.Ceil(v.Info.Duration/seen.Every)))]
	files, err = thumbnailFiles(seen, v.Info.Duration)
	const nearest = 0.49 // each scene is the last frame whose time is rounded to its own
	return files, (float64(slices.Index(seen.Scenes, poster(seen))) + nearest) * p.apart, err
}

// Poster returns the first frame of a video as a large JPEG.
func (d *Decoder) Poster(ctx context.Context, v ffmpeg.InputFile) ([]byte, error) {
	film, _ := v.Info.Video()
	p := decodePlan{cover: &film, coverMatrix: matrixOption(film)}
	p.coverWidth, p.coverHeight = fit(film, sitePosterPixels)
	seen, err := d.decodePreviews(ctx, v, p)
	if err != nil {
		return nil, err
	}
	return jpegOf(seen.Cover, posterQuality)
}

var errNoPictures = &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "Nothing in the file could be decoded."}
