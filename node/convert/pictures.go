package convert

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"image"
	"image/jpeg"
	"image/png"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

const (
	thumbnailWidth = 240 // pixels
	maxMotionTime  = 2 * time.Minute
)

// addPictures makes the original and the result at the same time.
func (p *Planner) addPictures(ctx context.Context, to *api.Preview, original, result encode.Side) error {
	var failed [2]error
	var both sync.WaitGroup
	both.Go(func() { failed[0] = p.addPicture(ctx, &to.Result, result) })
	failed[1] = p.addPicture(ctx, &to.Original, original)
	both.Wait()
	return cmp.Or(failed[0], failed[1])
}

// addPicture makes the still of a side, without loss.
func (p *Planner) addPicture(ctx context.Context, to *api.Picture, s encode.Side) error {
	picture, err := encode.NewViewer(p.cfg.Encoder).Picture(ctx, s, 0)
	if err != nil {
		return err
	}
	var file bytes.Buffer
	err = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&file, picture)
	*to = pictureOf("image/png", picture, file.Bytes())
	return err
}

// addThumbnail makes a small picture of the original, with only the processor time that nothing else wants.
func (p *Planner) addThumbnail(ctx context.Context, to *api.Preview, s encode.Side) error {
	s.Urgency, s.Threads = ffmpeg.Background, 1
	picture, err := encode.NewViewer(p.cfg.Encoder).Picture(ctx, s, thumbnailWidth)
	if err != nil {
		return err
	}
	var file bytes.Buffer
	err = jpeg.Encode(&file, picture, nil)
	to.Original = pictureOf("image/jpeg", picture, file.Bytes())
	return err
}

func pictureOf(kind string, picture *image.RGBA, file []byte) api.Picture {
	return api.Picture{Type: kind, Width: picture.Rect.Dx(), Height: picture.Rect.Dy(), Data: file}
}

var errSlowMotion = state.Errorf(state.Conflict, "this node needs too long for a clip: compare single frames instead")

// addMotion makes the clip of the original and the result. to must have its crop.
func (p *Planner) addMotion(ctx context.Context, to *api.Preview, clip plan.Motion, original, result encode.Side) error {
	ctx, cancel := context.WithTimeoutCause(ctx, maxMotionTime, errSlowMotion)
	defer cancel()
	file, err := encode.NewViewer(p.cfg.Encoder).Motion(ctx, clip, original, result, to.Crop)
	if err != nil && errors.Is(context.Cause(ctx), errSlowMotion) {
		return errSlowMotion
	}
	to.Motion = api.Picture{Type: "video/mp4", Width: clip.Width, Height: clip.Height, Data: file}
	return err
}
