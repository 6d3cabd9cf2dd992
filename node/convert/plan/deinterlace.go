package plan

import (
	"malla/node/convert/note"
	"malla/node/convert/spec"
)

// An interlaced frame consists of two fields, the odd and the even lines, captured one after the
// other. Progressive screens show stripes where something moves, so encoded video is deinterlaced.
// There is one output frame per input frame, so that every frame keeps its timestamp, also across
// segments.

// deinterlacer is the filter that detects interlaced frames and deinterlaces only those. Many videos
// marked as interlaced are progressive.
const deinterlacer = "idet,bwdif=mode=send_frame:deint=interlaced"

// An orientation is the rotation and mirroring that ffmpeg applies before our filters. It can move the
// lines of the fields.
type orientation struct {
	rotation int
	mirrored bool
}

// orientationFilters maps a turn to the filters that undo and redo it. Turns that are not listed leave the lines
// in place.
var orientationFilters = map[orientation][2]string{
	{0, true}:    {"vflip,", ",vflip"},
	{180, false}: {"vflip,", ",vflip"},
	{90, false}:  {"transpose=cclock,", ",transpose=clock"},
	{270, false}: {"transpose=clock,", ",transpose=cclock"},
	{90, true}:   {"transpose=cclock_flip,", ",transpose=cclock_flip"},
	{270, true}:  {"transpose=clock_flip,", ",transpose=clock_flip"},
}

// deinterlaceFilter returns the deinterlacing filter, or "" if none is needed.
func deinterlaceFilter(v Video, _ Part) string {
	if !v.Deinterlaces() {
		return ""
	}
	around := orientationFilters[orientation{v.Source.Rotation, v.Source.Mirrored}]
	return around[0] + deinterlacer + around[1]
}

// KeepsFields reports whether the output is encoded as interlaced.
func (v Video) KeepsFields() bool {
	_, h := v.Size()
	return v.Deinterlace == spec.DeinterlaceNever && v.Source.Interlaced && v.Source.Upright() && h%4 == 0 &&
		v.Encoder != spec.Hardware && (v.Codec.Name == spec.X264.Name || v.Codec.Name == spec.MPEG4.Name)
}

// fieldNotes returns notes for the user about interlacing.
func fieldNotes(p Plan) []note.Note {
	switch {
	case !p.Video.Source.Interlaced || p.Video.Codec.Lossless:
		return nil
	case p.Tracks.Copied().Film:
		return []note.Note{note.CopyInterlaced.With()}
	case p.Video.Deinterlace == spec.DeinterlaceAuto:
		return []note.Note{note.Deinterlaced.With()}
	case !p.Video.KeepsFields():
		return []note.Note{note.InterlacingUnmarked.With()}
	}
	return nil
}

// Deinterlaces reports whether the frames pass the deinterlacer, which counts time in half ticks.
func (v Video) Deinterlaces() bool {
	return v.Deinterlace == spec.DeinterlaceAuto && v.Source.MayBeInterlaced()
}
