package convert

import (
	"bytes"
	"cmp"
	"context"
	"image"
	"image/jpeg"
	"image/png"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

const (
	maxPreviews    = 2   // that a node makes at once
	thumbnailWidth = 240 // pixels
	usualPosition  = 0.3 // of the video: after the titles
)

// Preview returns the same frame of an item and of a sample that is encoded as a conversion would be.
func (p *Planner) Preview(ctx context.Context, item state.Media, ask state.Conversion, q api.PreviewQuery) (api.Preview, error) {
	if q.Thumbnail {
		ask = state.Conversion{Format: "mkv", Temporary: ask.Temporary}
	}
	d, leave, err := p.beginSamples(ctx, p.previewing, &item, ask)
	if err != nil {
		return api.Preview{}, err
	}
	defer leave()
	if _, ok := d.plan.Input.Video(); !ok {
		return api.Preview{}, state.InvalidField("input_file", "has no video to show")
	}
	encodes := d.plan.EncodesVideo() && !q.Thumbnail
	shown, subtitles := previewPlan(d.plan, encodes, q.CRF)
	x, _ := shown.Sampler().Cuttable(func() (media.Index, error) { return p.indexAtHand(ctx, &item) })
	at := usualPosition * shown.Duration()
	if q.At != nil {
		at = *q.At
	}
	var margins plan.Margins
	if encodes {
		margins = shown.Sampler().StillMargins(p.cfg.Threads)
	}
	still := shown.Sampler().StillAt(x, at, q.At == nil || q.Thumbnail, margins)
	preview := api.Preview{At: still.At, SubtitlesHidden: subtitles}
	if encodes {
		preview.CRF, preview.Crop = shown.CRF(), shown.Video.Overlay().CroppedShares()
	}
	err = p.withSamples(ctx, &item, d, shown, x, []plan.Sample{still.Sample}, func(t encode.Task) error {
		t.Urgency = ffmpeg.Film
		return p.addPictures(ctx, &preview, t, x, still, q.Thumbnail, encodes)
	})
	return preview, sampleError(&item, err)
}

// previewPlan returns the untrimmed conversion of the video at a CRF, or for only its original. hidesSubtitles is as for [withoutSlowSubtitles].
func previewPlan(asked plan.Plan, encodes bool, crf float64) (_ plan.Plan, hidesSubtitles bool) {
	if !encodes {
		plain, _ := spec.Resolve("mkv", spec.Options{Copy: spec.CopyNever}) // cannot fail: the format and the option exist
		return asked.With(plain), false
	}
	r := asked.WithoutCopying()
	if first, _ := asked.Sampler().NextCRF(nil); asked.FindsCRF() {
		r = r.AtCRF(asked.Video.NearestCRF(cmp.Or(crf, first)))
	} else if r.SizeMB != 0 {
		r.SizeMB, r.Video.Bitrate = 0, asked.Video.Bitrate
	}
	r.From, r.To, r.Video.Target, r.Video.PerScene = 0, 0, 0, false
	return withoutSlowSubtitles(asked.With(r))
}

// addPictures makes the original and the result at the same time.
func (p *Planner) addPictures(ctx context.Context, to *api.Preview, t encode.Task, x media.Index, at plan.Still, small, encodes bool) error {
	var failed [2]error
	var both sync.WaitGroup
	if encodes {
		sample := t
		sample.Output += ".result"
		both.Go(func() {
			picture, err := p.cfg.Encoder.Result(ctx, sample, x, at)
			to.Result, failed[0] = pictureOf(picture, false, err)
		})
	}
	widest := 0
	if small {
		widest, t.Urgency, t.Threads = thumbnailWidth, ffmpeg.Background, 1
	}
	picture, err := p.cfg.Encoder.Original(ctx, t, x, at, widest)
	to.Original, failed[1] = pictureOf(picture, small, err)
	both.Wait()
	return cmp.Or(failed[0], failed[1])
}

// pictureOf compresses a picture, unless err says that there is none. Only a small one may lose detail.
func pictureOf(picture *image.RGBA, small bool, err error) (api.Picture, error) {
	if err != nil {
		return api.Picture{}, err
	}
	var file bytes.Buffer
	kind := "image/png"
	if small {
		kind, err = "image/jpeg", jpeg.Encode(&file, picture, nil)
	} else {
		err = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&file, picture)
	}
	return api.Picture{Type: kind, Width: picture.Rect.Dx(), Height: picture.Rect.Dy(), Data: file.Bytes()}, err
}
