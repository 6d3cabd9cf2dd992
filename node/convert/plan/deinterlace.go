package plan

import (
	"cmp"
	"math"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// An interlaced frame consists of two fields, the odd and the even lines, captured one after the
// other. Progressive screens show stripes where something moves, so encoded video is deinterlaced.
// Each frame becomes one and keeps its timestamp, unless the requested frame rate has room for both fields.

// deinterlacer returns the filters that deinterlace upright frames.
func (v Video) deinterlacer() string {
	start, mode := "", "bwdif=mode=send_frame"
	if v.splitsFields() { // a field of the frame before a trimmed part might fall into it, but only in a segment
		start, mode = "trim=start_pts=0,", "bwdif=mode=send_field"
	}
	switch v.ScanType {
	case spec.Telecine:
		return v.inverseTelecine()
	case spec.TopFieldFirst, spec.BottomFieldFirst:
		return start + mode + ":parity=" + v.ScanType
	case spec.Interlaced:
		return start + mode
	}
	// Many frames that are marked as interlaced are progressive. With its own threshold, idet is unsure of those that have grain.
	return start + "idet=prog_thres=1.05," + mode + ":deint=interlaced"
}

// frameRate returns the frames per second of interlaced video. Some files count each field, and FFmpeg only estimates those of a DVD.
func (v Video) frameRate() float64 {
	const fastest = 40
	if v.Source.FPS > fastest {
		return v.Source.FPS / 2
	}
	if v.Source.FPS > 27 && v.Source.FPS != 30 {
		return 29.97
	}
	return cmp.Or(v.Source.FPS, media.DefaultFPS)
}

// splitsFields reports whether each field becomes a frame.
func (v Video) splitsFields() bool {
	return v.Deinterlaces() && v.ScanType != spec.Telecine && v.hasRoomForFields()
}

func (v Video) hasRoomForFields() bool { return v.FPS > 1.1*v.frameRate() }

// isInterlaced reports whether the video is known or marked to have interlaced frames.
func (v Video) isInterlaced() bool {
	if v.ScanType == spec.ScanAuto || v.ScanType == "" {
		return v.Source.Interlaced
	}
	return v.ScanType != spec.Progressive
}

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
	if v.KeepsFields() && (v.ScanType == spec.TopFieldFirst || v.ScanType == spec.BottomFieldFirst) {
		return "setfield=" + v.ScanType
	}
	if !v.Deinterlaces() {
		return ""
	}
	around := orientationFilters[orientation{v.Source.Rotation, v.Source.Mirrored}]
	return around[0] + v.deinterlacer() + around[1]
}

// KeepsFields reports whether the output is encoded as interlaced.
func (v Video) KeepsFields() bool {
	_, h := v.Size()
	return v.Deinterlace == spec.DeinterlaceNever && v.isInterlaced() && v.Source.Upright() && h%4 == 0 &&
		v.Encoder != spec.Hardware && (v.Codec.Name == spec.X264.Name || v.Codec.Name == spec.MPEG4.Name)
}

// fieldNotes returns notes for the user about interlacing.
func fieldNotes(p Plan) []note.Note {
	switch v := p.Video; {
	case !v.isInterlaced() || v.Codec.Lossless:
		return nil
	case p.Tracks.Copied().Film:
		return []note.Note{note.CopyInterlaced.With()}
	case v.undoesTelecine():
		return []note.Note{note.TelecineUndone.With()}
	case v.Deinterlaces() && v.ScanType != spec.ScanAuto && v.FPS < 1.9*v.frameRate():
		rate := func(fps float64) string { return ffmpeg.Number(math.Round(100*fps) / 100) }
		return []note.Note{note.Deinterlaced.With(), note.MotionReduced.With(rate(cmp.Or(v.FPS, v.frameRate())), rate(2*v.frameRate()))}
	case v.Deinterlaces():
		return []note.Note{note.Deinterlaced.With()}
	case !v.KeepsFields():
		return []note.Note{note.InterlacingUnmarked.With()}
	}
	return nil
}

// Deinterlaces reports whether the frames pass the deinterlacer, which changes their time base.
func (v Video) Deinterlaces() bool {
	return v.Deinterlace == spec.DeinterlaceAuto && (v.isInterlaced() || v.ScanType == spec.ScanAuto && v.Source.MayBeInterlaced())
}

// withNeighbours adds the frames around a segment that the deinterlacer must see to treat it as in the uncut video.
func (v Video) withNeighbours(x media.Index, part media.Segment) media.Segment {
	if v.Deinterlaces() && !v.Source.MayBeInterlaced() || v.undoesTelecine() { // [media.Index.Around] allows for the rest
		const twoCycles = 12
		part.From, part.To = max(0, part.From-twoCycles), min(len(x.Pictures), part.To+twoCycles)
	}
	return part
}
