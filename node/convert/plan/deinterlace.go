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

// Fields says what happens to the fields of a video: they are deinterlaced, paired to undo telecine, or left alone.
type Fields struct {
	source     media.Stream
	scanType   string
	mode       string  // see [spec.VideoSettings].Deinterlace
	fps        float64 // of the output; 0: that of the source
	firstFrame float64 // see [Video]
}

// Fields returns what happens to the fields of the video.
func (v Video) Fields() Fields {
	return Fields{source: v.Source, scanType: v.ScanType, mode: v.Deinterlace, fps: v.FPS, firstFrame: v.firstFrame}
}

// deinterlacer returns the filters that deinterlace upright frames.
func (f Fields) deinterlacer() string {
	start, mode := "", "bwdif=mode=send_frame"
	if f.areSplit() { // a field of the frame before a trimmed part might fall into it, but only in a segment
		start, mode = "trim=start_pts=0,", "bwdif=mode=send_field"
	}
	switch f.scanType {
	case spec.Telecine:
		return f.inverseTelecine()
	case spec.TopFieldFirst, spec.BottomFieldFirst:
		return start + mode + ":parity=" + f.scanType
	case spec.Interlaced:
		return start + mode
	}
	// Many frames that are marked as interlaced are progressive. With its own threshold, idet is unsure of those that have grain.
	return start + "idet=prog_thres=1.05," + mode + ":deint=interlaced"
}

// frameRate returns the frames per second of interlaced video. Some files count each field, and FFmpeg only estimates those of a DVD.
func (f Fields) frameRate() float64 {
	const fastest = 40
	if f.source.FPS > fastest {
		return f.source.FPS / 2
	}
	if f.source.FPS > 27 && f.source.FPS != 30 {
		return 29.97
	}
	return cmp.Or(f.source.FPS, media.DefaultFPS)
}

// areSplit reports whether each field becomes a frame.
func (f Fields) areSplit() bool {
	return f.Deinterlaces() && f.scanType != spec.Telecine && f.haveRoom()
}

func (f Fields) haveRoom() bool { return f.fps > 1.1*f.frameRate() }

// isInterlaced reports whether the video is known or marked to have interlaced frames.
func (f Fields) isInterlaced() bool {
	if f.scanType == spec.ScanAuto || f.scanType == "" {
		return f.source.Interlaced
	}
	return f.scanType != spec.Progressive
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
	if !v.Fields().Deinterlaces() {
		return ""
	}
	around := orientationFilters[orientation{v.Source.Rotation, v.Source.Mirrored}]
	return around[0] + v.Fields().deinterlacer() + around[1]
}

// KeepsFields reports whether the output is encoded as interlaced.
func (v Video) KeepsFields() bool {
	_, h := v.Size()
	return v.Deinterlace == spec.DeinterlaceNever && v.Fields().isInterlaced() && v.Source.Upright() && h%4 == 0 &&
		v.Encoder != spec.Hardware && (v.Codec.Name == spec.X264.Name || v.Codec.Name == spec.MPEG4.Name)
}

// fieldNotes returns notes for the user about interlacing.
func fieldNotes(p Plan) []note.Note {
	switch v := p.Video; {
	case !v.Fields().isInterlaced() || v.Codec.Lossless:
		return nil
	case p.Tracks.Copied().Film:
		return []note.Note{note.CopyInterlaced.With()}
	case v.Fields().undoesTelecine():
		return []note.Note{note.TelecineUndone.With()}
	case v.Fields().Deinterlaces() && v.ScanType != spec.ScanAuto && v.FPS < 1.9*v.Fields().frameRate():
		rate := func(fps float64) string { return ffmpeg.Number(math.Round(100*fps) / 100) }
		return []note.Note{note.Deinterlaced.With(), note.MotionReduced.With(rate(cmp.Or(v.FPS, v.Fields().frameRate())), rate(2*v.Fields().frameRate()))}
	case v.Fields().Deinterlaces():
		return []note.Note{note.Deinterlaced.With()}
	case !v.KeepsFields():
		return []note.Note{note.InterlacingUnmarked.With()}
	}
	return nil
}

// Deinterlaces reports whether the frames pass the deinterlacer, which changes their time base.
func (f Fields) Deinterlaces() bool {
	judgesEachFrame := f.scanType == spec.ScanAuto && f.source.MayBeInterlaced()
	return f.mode == spec.DeinterlaceAuto && (f.isInterlaced() || judgesEachFrame)
}

// withNeighbours adds the frames around a segment that the deinterlacer must see to treat it as in the uncut video.
func (f Fields) withNeighbours(x media.Index, part media.Segment) media.Segment {
	if (f.Deinterlaces() && !f.source.MayBeInterlaced()) || f.undoesTelecine() { // [media.Index.Around] allows for the rest
		const twoCycles = 12
		part.From, part.To = max(0, part.From-twoCycles), min(len(x.Pictures), part.To+twoCycles)
	}
	return part
}
