package plan

import (
	"malla/node/convert/spec"
)

// WithoutPreserve returns the request for a mesh at a format level that lacks the option preserve. The options that it
// has then keep as much of this file as they can.
func (p Plan) WithoutPreserve(level int) spec.Request {
	best := p.WithoutOptions("preserve")
	if !p.Preserve {
		return best
	}
	best.Preserve = false

	try := func(change func(*spec.Options)) {
		o := best.Options
		change(&o)
		r, err := spec.Resolve(p.Format.Name, o)
		if field, _ := r.FieldAbove(level); err == nil && field == "" && p.With(r).Check() == nil {
			best = r
		}
	}
	if p.Video.Depth() > 8 {
		try(func(o *spec.Options) { o.VideoBitDepth = 10 })
	}
	if p.Tracks.Copied().Sound {
		try(func(o *spec.Options) { o.AudioCodec = spec.CopyCodec })
	}
	return best
}
