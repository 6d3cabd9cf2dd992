package convert

import (
	"cmp"
	"context"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

const (
	maxPreviews   = 2   // that a node makes at once
	usualPosition = 0.3 // of the video: after the titles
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
	moves, clip := q.Motion && !q.Thumbnail, shown.Video.Motion()
	if moves {
		at, margins.After = clip.StartNear(at, shown.Duration()), margins.After+clip.Frames
	}
	still := shown.Sampler().StillAt(x, at, q.At == nil || q.Thumbnail, margins)
	preview := api.Preview{At: still.At, SubtitlesHidden: subtitles}
	if encodes {
		preview.Approximate = isRough(d.plan, q.CRF)
	}
	if encodes && d.hasScenes() && plan.HasSegment(x, still.Segment) {
		scene, err := p.searchScene(ctx, &item, d, x, still.Input)
		if err != nil {
			return preview, sampleError(&item, err)
		}
		leavesScene := moves && still.To-margins.After+clip.Frames > scene.frames.To
		shown, _ = previewPlan(d.plan, encodes, scene.crf)
		preview.Approximate = !scene.isWhole || leavesScene
	}
	if encodes {
		preview.CRF, preview.Crop = shown.CRF(), shown.Video.Overlay().CroppedShares()
	}
	err = p.withSamples(ctx, &item, d, shown, x, []plan.Sample{still.Sample}, func(t encode.Task) error {
		t.Urgency = ffmpeg.Film
		original := encode.Side{Task: t, Index: x, Still: still}
		result := original
		result.Output, result.Encodes = t.Output+".result", encodes
		switch {
		case moves:
			return p.addMotion(ctx, &preview, clip, original, result)
		case q.Thumbnail:
			return p.addThumbnail(ctx, &preview, original)
		case !encodes:
			return p.addPicture(ctx, &preview.Original, original)
		}
		return p.addPictures(ctx, &preview, original, result)
	})
	return preview, sampleError(&item, err)
}

// isRough reports whether the quality of a frame depends on more of the video than a sample has. crf is that of the query.
func isRough(asked plan.Plan, crf float64) bool {
	_, hasCeiling := asked.Video.Ceiling()
	isGuessed := asked.FindsCRF() && crf == 0
	knowsRate := asked.SharesBits() && asked.Sampler().Thorough().Covered() > 0.5 // an estimate has seen most of the video
	isSteered := asked.HasTargetRate() && !knowsRate
	return hasCeiling || isGuessed || isSteered || asked.Video.PerScene
}

// hasScenes reports whether each scene would get its own CRF. A video that is not split has only one.
func (d *draft) hasScenes() bool { return d.plan.Video.PerScene && d.count(state.Segment) > 0 }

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
