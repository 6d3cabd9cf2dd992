package plan

import (
	"fmt"
	"math"

	"malla/node/convert/spec"
)

// NTSC has 29.97 frames per second, so discs and broadcasts spread four pictures of a film over five frames, by
// repeating fields. Hard telecine stores those frames. Soft telecine stores the four pictures, and shows them for
// two and three fields in turn.

const filmRate = 23.976

func (f Fields) undoesTelecine() bool {
	return f.mode == spec.DeinterlaceAuto && f.scanType == spec.Telecine
}

// inverseTelecine returns the filters that restore the pictures of a film, from both kinds of telecine. They make five
// frames of each cycle, pair the fields, and drop the frame that repeats. Cycles are counted from the time 0, instead of
// the first frame, so a segment drops the same frames as the whole film.
func (f Fields) inverseTelecine() string {
	const (
		second = 120_000 // ticks
		field  = 2002
		cycle  = 10 * field
	)
	// Frames begin at whole fields. Moving them between two makes rounding safe from inexact timestamps.
	shift := int(math.Round(math.Remainder(f.firstFrame*second, field))) + field/2
	return fmt.Sprintf(`trim=start_pts=0,settb=1/%[1]d,setpts=if(N\,PTS-%[2]d\,floor((PTS+%[3]d)/%[4]d)*%[4]d),fps=30000/1001,`+
		`fieldmatch=combmatch=full,bwdif=mode=send_frame:deint=interlaced,decimate,settb=1/%[1]d,setpts=floor(STARTPTS/%[4]d)*%[4]d+N*%[5]d`,
		second, shift, field-shift, cycle, cycle/4)
}

// mayBeTelecined reports whether the video has a frame rate of NTSC, or the mean rate of soft telecine.
func (f Fields) mayBeTelecined() bool {
	fps := f.frameRate()
	ntsc := fps > 23.5 && fps < 29.99 && math.Abs(fps-25) > 0.1
	return f.source.FPS == 0 || ntsc
}

// checkTelecine refuses what would drop a fifth of the pictures.
func (f Fields) checkTelecine() error {
	if !f.undoesTelecine() || f.mayBeTelecined() {
		return nil
	}
	return &spec.OptionError{Field: "options.scan_type",
		Reason: fmt.Sprintf("telecine needs 29.97 frames per second, but the video has %.2f; omit this option", f.source.FPS)}
}
