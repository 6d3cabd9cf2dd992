package ingest

import (
	"slices"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// fitEncoders adapts a conversion to the encoders of the mesh, or refuses it if it would wait for
// ever. It may wait for a software encoder that an offline node could have.
func (l *Importer) fitEncoders(c *conversion) error {
	if l.cfg.Encoders == nil {
		return nil
	}
	nodes := l.cfg.Encoders()
	complete := ffmpeg.MissingEncoders(c.needs, nodes) == ""
	if c.to.UsesHardware() && (!complete || len(nodes) == 0) {
		return state.InvalidField("options.encoder", "no node of this mesh has a hardware encoder for this codec: omit this option")
	}
	if complete {
		return nil
	}
	needs, note := c.to.LeastNeedBits(c.info, nodes)
	if missing := ffmpeg.MissingEncoders(needs, nodes); missing != "" {
		if l.cfg.Absent != nil && ffmpeg.MissingEncoders(c.needs, slices.Concat(nodes, l.cfg.Absent())) == "" {
			return nil
		}
		return state.InvalidField("output_format", "%s", missing)
	}
	c.needs = needs
	if c.to.Format().Kind == media.Video {
		c.whole = "No available node has all the encoders that segments need."
	}
	if note != "" {
		c.notes = append(c.notes, note)
		c.recipe += " encoder=replaced" // a complete FFmpeg must not reuse the output
	}
	return nil
}
