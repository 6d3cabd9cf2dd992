package convert

import (
	"context"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A sceneKey names a conversion of a file whose scenes a preview has searched.
type sceneKey struct {
	input  blobs.Ref
	recipe string
}

// A sceneCRF is what the search has found for a scene.
type sceneCRF struct {
	frames  media.Segment // that it has encoded
	crf     float64
	isWhole bool // those are all of the scene
}

// searchScene returns the CRF that a conversion with one for each scene would find for a frame of the input. x is its index.
// It remembers the last scene, because a user looks at several of its frames, and then at its motion.
func (p *Planner) searchScene(ctx context.Context, item *state.Media, d *draft, x media.Index, frame int) (sceneCRF, error) {
	key := sceneKey{item.Content.Blob.Ref, d.recipe}
	if last, ok := p.scenes.Get(key); ok && last.frames.From <= frame && frame < last.frames.To {
		return last, nil
	}
	first, _ := d.plan.Sampler().NextCRF(nil)
	request := d.plan.AtCRF(first)
	request.From, request.To = 0, 0
	to, _ := withoutSlowSubtitles(d.plan.With(request))
	most := to.Sampler().ScenePreviewFrames(p.cfg.Threads)
	segment := d.segmentOf(frame, x)
	searched := plan.FramesAround(segment, frame, 8*most) // decoding is that much faster

	var found sceneCRF
	err := p.withSamples(ctx, item, d, to, x, []plan.Sample{{Segment: searched}}, func(t encode.Task) error {
		t.Urgency = ffmpeg.Film
		scene, err := encode.NewViewer(p.cfg.Encoder).FindScene(ctx, t, x, searched, frame)
		if err != nil {
			return err
		}
		found.frames = plan.FramesAround(scene, frame, most)
		found.isWhole = found.frames == scene && searched == segment
		found.crf, err = encode.NewViewer(p.cfg.Encoder).SceneCRF(ctx, t, x, found.frames)
		return err
	})
	if err == nil {
		p.scenes.Add(key, found)
	}
	return found, err
}

// segmentOf returns the segment that would have a frame. Outside a trimmed range, that is the whole video.
func (d *draft) segmentOf(frame int, x media.Index) media.Segment {
	for _, k := range d.tasks {
		if k.Kind == state.Segment && k.From <= frame && frame < k.To {
			return media.Segment{From: k.From, To: k.To}
		}
	}
	return media.Segment{To: len(x.Pictures)}
}
