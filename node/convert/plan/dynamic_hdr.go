package plan

import (
	"math"
	"slices"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/media/dynamichdr"
)

// DynamicHDR decides what becomes of the data that Dolby Vision and HDR10+ have for each frame.
type DynamicHDR struct{ video Video }

// DynamicHDR returns those decisions.
func (v Video) DynamicHDR() DynamicHDR { return DynamicHDR{v} }

// KeepsPlus reports whether each encoded frame gets the HDR10+ of its source, if that has any. Nothing may change the colours
// that it describes, and no frame may be repeated or dropped.
func (d DynamicHDR) KeepsPlus() bool {
	v := d.video
	return !v.copied && v.KeepsHDR() && v.FPS == 0 && v.Depth() >= 10 && dynamichdr.Supports(v.Source.Codec) && dynamichdr.Supports(v.Codec.ID) &&
		slices.Contains(timedVideoContainers, v.Container)
}

// KeepsDolby is like [DynamicHDR.KeepsPlus] for Dolby Vision, whose curves take the stored values of the pixels. WebM cannot name it.
func (d DynamicHDR) KeepsDolby() bool {
	v := d.video
	return d.KeepsPlus() && v.Depth() == 10 && v.Source.Depth() == "10" && v.Source.Color.Range != "pc" && v.Container != media.WebM
}

// IsExpected reports whether the source is known to have data that is kept.
func (d DynamicHDR) IsExpected() bool {
	return d.video.Source.DolbyVision && d.KeepsDolby() || d.video.Source.HDR10Plus && d.KeepsPlus()
}

// StripsCopy reports whether a copied video loses its enhancement layer, if it has one.
func (d DynamicHDR) StripsCopy() bool {
	v := d.video
	return v.copied && v.DropDolbyLayer && v.Source.DolbyVision && v.Source.Codec == spec.X265.ID && v.Source.VideoRange() == "PQ" &&
		!v.Source.Color.Dolby() && slices.Contains(timedVideoContainers, v.Container)
}

// Record returns what the container says about an output with Dolby Vision.
func (d DynamicHDR) Record() media.DolbyRecord {
	v := d.video
	out := v.Source
	if !v.copied {
		out.Codec, out.Width, out.Height = v.Codec.ID, v.Out.Width, v.Out.Height
	}
	return out.DolbyRecord()
}

// MovesPixels reports whether a place in the source's frames is elsewhere in the encoded ones.
func (d DynamicHDR) MovesPixels() bool {
	v := d.video
	return !v.Source.Upright() || v.Out.Width != v.Source.Width || v.Out.Height != v.Source.Height
}

// Bars returns the black bars of an encoded frame for those of its source, as pixels at the top, bottom, left and right. Screens
// blank them, so there are none if subtitles may be drawn there.
func (d DynamicHDR) Bars(source [4]int) (bars [4]int) {
	v := d.video
	if v.Burned.Type != "" {
		return bars
	}
	if !d.MovesPixels() {
		return source
	}

	turned := v.Source
	turned.Crop = source
	shown, cut, left := turned.ShownCrop(), v.margins(), afterCrop(v, afterEven(v, v.decoded()))
	scales := []float64{float64(v.Out.Height) / float64(left.Height), float64(v.Out.Width) / float64(left.Width)}
	for side := range bars {
		bars[side] = int(math.Round(float64(max(0, shown[side]-cut[side])) * scales[side/2]))
	}
	if bars[0]+bars[1] >= v.Out.Height || bars[2]+bars[3] >= v.Out.Width {
		return [4]int{}
	}
	return bars
}

// LayerNotes says that the output has Dolby Vision without the enhancement layer of its source.
func (d DynamicHDR) LayerNotes(layer dynamichdr.Layer) []note.Note {
	switch {
	case layer == dynamichdr.NoLayer:
		return nil
	case layer == dynamichdr.MinimalLayer:
		return []note.Note{note.DolbyConverted.With()}
	case d.video.DropDolbyLayer:
		return []note.Note{note.DolbyLayerDropped.With()}
	}
	return []note.Note{note.DolbyLayerMissing.With()}
}

// notes returns the [DynamicHDR.LayerNotes] that are known before the frames are read.
func (d DynamicHDR) notes() []note.Note {
	if d.video.Source.FullLayer && (d.KeepsDolby() || d.StripsCopy()) {
		return d.LayerNotes(dynamichdr.FullLayer)
	}
	return nil
}
