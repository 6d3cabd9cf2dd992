package convert

import (
	"cmp"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// fitEncoders adapts a conversion to the encoders of the mesh, or refuses it if it would wait for
// ever. It may wait for a software encoder that an offline node could have.
func (p *Planner) fitEncoders(d *draft) error {
	if p.cfg.Encoders == nil {
		return nil
	}
	nodes := p.cfg.Encoders()
	if ffmpeg.MissingEncoders(d.needs, nodes) == "" {
		return nil
	}
	needs, notes := d.plan.Needs().LeastBits(nodes)
	if missing := ffmpeg.MissingEncoders(needs, nodes); missing != "" {
		if p.cfg.Absent != nil && ffmpeg.MissingEncoders(d.needs, slices.Concat(nodes, p.cfg.Absent())) == "" {
			return nil
		}
		if measures := d.plan.Video.Metric.Needs(); ffmpeg.MissingEncoders(ffmpeg.EncoderBits(measures), nodes) != "" {
			return state.InvalidField("options.target_"+strings.ToLower(d.plan.Video.Metric.Label()), "%s", missing)
		}
		return state.InvalidField("output_format", "%s", missing)
	}
	d.needs = needs
	if d.plan.Format.Kind == media.Video {
		d.whole = "No available node has all the encoders that segments need."
	}
	if notes != nil {
		d.notes = append(d.notes, notes...)
		d.recipe += " encoder=replaced" // a complete FFmpeg must not reuse the output
	}
	return nil
}

// standIns maps encoders to those that can take their place.
var standIns = map[string]string{spec.X264.Name: ffmpeg.SoftwareH264, spec.SVTAV1.Name: spec.AOMAV1.Name}

// checkEncoders refuses a request for which no node, running or not, has the encoders.
func (p *Planner) checkEncoders(r spec.Request) error {
	if p.cfg.Encoders == nil {
		return nil
	}
	nodes, names := p.cfg.Encoders(), r.Encoders()
	if p.cfg.Absent != nil {
		nodes = slices.Concat(nodes, p.cfg.Absent())
	}
	missing := ffmpeg.MissingEncoders(ffmpeg.EncoderBits(names), nodes)
	names[0] = cmp.Or(standIns[names[0]], names[0])
	if missing == "" || ffmpeg.MissingEncoders(ffmpeg.EncoderBits(names), nodes) == "" {
		return nil
	}
	return state.InvalidField("output_format", "%s", missing)
}
