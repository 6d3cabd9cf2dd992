package plan

import (
	"math"
	"slices"
	"sort"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Headers describe only the start of a video, and often wrongly. So samples of all of it decide whether it is
// progressive, interlaced or telecined.

// ScanFrames is the length of such a sample: three cycles of telecine, and the frame before them.
const ScanFrames = 16

// AreLikely reports whether the headers of the video make interlacing or telecine likely.
func (f Fields) AreLikely() bool {
	return f.source.MayBeInterlaced() || f.source.Codec == "mpeg2video"
}

// NeedsScanType reports whether the conversion should begin with [Survey.ScanSamples].
func (s Survey) NeedsScanType() bool {
	p := s.plan
	v, film := p.Video, p.Video.Source
	if !p.EncodesVideo() || v.ScanType != spec.ScanAuto || v.Deinterlace == spec.DeinterlaceNever {
		return false
	}
	fromTV := p.Input.Container.IsMPEG() || (p.Input.Container != media.MOV && film.HasTVHeight())
	broadcast := (film.Codec == "h264" || film.Codec == "vc1") && fromTV
	tvRate := math.Abs(film.FPS-25) < 0.01 || math.Abs(film.FPS-29.97) < 0.01
	mayBeVideo := (v.Fields().AreLikely() || broadcast) && tvRate
	mayBeFilm := film.Codec == "mpeg2video" && v.Fields().mayBeTelecined()
	return film.Interlaced || mayBeVideo || mayBeFilm
}

// ScanSamples spreads samples over the part of the video that is converted. x may be zero. Otherwise the samples
// have frames, and their Start is not set. It is pure.
func (s Survey) ScanSamples(x media.Index) (samples []Sample) {
	const most = 16
	seconds := s.plan.videoSeconds()
	count := max(1, int(min(math.Ceil(1.5*math.Sqrt(seconds)), most, seconds*media.DefaultFPS/ScanFrames)))
	t := s.plan.Timeline(x)
	for i := range count {
		middle := (float64(i) + 0.5) / float64(count)
		if len(x.Pictures) == 0 {
			samples = append(samples, Sample{Start: ffmpeg.Micro(s.plan.From + max(0, middle*seconds-ScanFrames/2.0/media.DefaultFPS))})
			continue
		}
		from := max(t.From, t.From+int(middle*float64(t.To-t.From))-ScanFrames/2)
		// A nearby keyframe saves decoding the frames before the sample.
		if key, ok := x.KeyAt(from); ok && key.Picture >= t.From && from-key.Picture < (t.To-t.From)/count/4 {
			from = key.Picture
		}
		if part := (media.Segment{From: from, To: min(len(x.Pictures), from+ScanFrames)}); HasSegment(x, part) {
			samples = append(samples, Sample{Segment: part})
		}
	}
	return samples
}

// ScanSpans returns the bytes of the input that [Survey.ScanSamples] need.
func (s Survey) ScanSpans(x media.Index) (spans []media.Span) {
	for _, sample := range s.ScanSamples(x) {
		spans = append(spans, s.plan.Timeline(x).SegmentSpans(sample.Segment)...)
	}
	return spans
}

// A Scan is what a sample shows.
type Scan int

const (
	scanStill       Scan = iota // it has too little motion to tell
	scanProgressive             // each frame is a new, whole picture
	scanShifted                 // the fields of each picture are in two frames
	scanInterlaced              // each field is a new picture, and only the file says in which order
	scanStriped                 // a part has still stripes: a pattern, or a detail that changes with each field
	scanTopFirst
	scanBottomFirst
	scanHardTelecine
	scanSoftTelecine
)

// JudgeScan classifies a sample, from the brightness of its frames and their times in seconds. marked says that
// the frames call themselves interlaced. It is pure.
func JudgeScan(frames [][]byte, width int, times []float64, marked bool) Scan {
	if isSoftTelecine(times) {
		return scanSoftTelecine
	}
	if repeatsFields(frames, width) {
		return scanHardTelecine
	}
	var whole, shifted, topFirst, bottomFirst, striped, patterned int
	for i := 1; i < len(frames); i++ {
		own := combingOf(frames[i], frames[i], width)
		top, bottom := combingOf(frames[i], frames[i-1], width), combingOf(frames[i-1], frames[i], width)
		peaks := []int{own.peak, top.peak, bottom.peak}
		switch sort.Ints(peaks); {
		case peaks[1] < visibleCombing:
		case 3*peaks[0] <= peaks[1] && peaks[0] == own.peak:
			whole++
		case 3*peaks[0] <= peaks[1]:
			shifted++
		case followEachOther(own, top, bottom):
			topFirst++
		case followEachOther(own, bottom, top):
			bottomFirst++
		case marked && own.peak >= solidCombing:
			if striped++; own.sum < 0.98*min(top.sum, bottom.sum) { // the rest moves like whole pictures
				patterned++
			}
		}
	}
	switch n := len(frames) - 1; {
	case topFirst >= 3 && topFirst > whole+shifted+3*bottomFirst:
		return scanTopFirst
	case bottomFirst >= 3 && bottomFirst > whole+shifted+3*topFirst:
		return scanBottomFirst
	case 2*(striped+topFirst+bottomFirst) > n && striped >= 3 && 2*patterned > striped:
		return scanStriped
	case 2*(striped+topFirst+bottomFirst) > n && striped >= 3:
		return scanInterlaced
	case shifted >= 3 && 2*shifted > n:
		return scanShifted
	case shifted >= 3:
		return scanHardTelecine
	case whole >= 3 && 2*whole > n:
		return scanProgressive
	}
	return scanStill
}

// repeatsFields reports whether every fifth top field, and two frames from it every fifth bottom field, is much like the one
// before. Grain hides the combing of telecine, but is repeated with the field.
func repeatsFields(frames [][]byte, width int) bool {
	const cycle = 5
	if len(frames) < ScanFrames {
		return false
	}
	var phases [2]int
	for field := range phases {
		for start := 1; start+cycle <= ScanFrames; start += cycle {
			var changes []int64
			for i := start; i < start+cycle; i++ {
				changes = append(changes, fieldChange(frames[i-1], frames[i], width, field))
			}
			sorted := slices.Sorted(slices.Values(changes))
			phase := slices.Index(changes, sorted[0])
			if 4*sorted[0] >= 3*sorted[1] || start > 1 && phase != phases[field] {
				return false
			}
			phases[field] = phase
		}
	}
	apart := (phases[0] - phases[1] + cycle) % cycle
	return apart == 2 || apart == 3
}

// isSoftTelecine reports whether frames last two and three fields of NTSC in turn.
func isSoftTelecine(times []float64) bool {
	const field = 1001.0 / 60_000
	near := func(seconds, fields float64) bool { return math.Abs(seconds/field-fields) < 0.2 }
	for i := 2; i < len(times); i++ {
		if step := times[i] - times[i-1]; !near(times[i]-times[i-2], 5) || !near(step, 2) && !near(step, 3) {
			return false
		}
	}
	return len(times) >= ScanFrames/2
}

// WithScans returns the request with the scan type that the samples show. If they show no fields, it stays automatic,
// so a video that is marked as interlaced is still judged frame by frame.
func (s Survey) WithScans(scans []Scan) spec.Request {
	p := s.plan
	count := func(kinds ...Scan) int {
		return len(slices.DeleteFunc(slices.Clone(scans), func(seen Scan) bool { return !slices.Contains(kinds, seen) }))
	}
	film, video := count(scanHardTelecine, scanSoftTelecine), count(scanInterlaced, scanTopFirst, scanBottomFirst)
	if p.Video.Fields().haveRoom() { // who asks for that rate expects fields
		video += count(scanStriped)
	}
	others, r := count(scanProgressive, scanShifted), p.Request
	// A logo or the credits may be video, and so may samples that show nothing. A low rate loses pictures of those anyway.
	isFilm := film >= 4*(video+others) && 2*film > len(scans)
	if p.Video.FPS != 0 && p.Video.FPS <= 25 {
		isFilm = film > 0 && film >= video+others
	}
	switch {
	case isFilm && p.Video.Fields().mayBeTelecined():
		r.Video.ScanType = spec.Telecine
	case video+count(scanShifted, scanHardTelecine) == 0:
		return r
	case film+others > 0 || 2*video < len(scans):
		r.Video.ScanType = spec.Mixed
	case count(scanTopFirst) > 0 && count(scanBottomFirst) == 0:
		r.Video.ScanType = spec.TopFieldFirst
	case count(scanBottomFirst) > 0 && count(scanTopFirst) == 0:
		r.Video.ScanType = spec.BottomFieldFirst
	default:
		r.Video.ScanType = spec.Interlaced
	}
	r.Options.ScanType = r.Video.ScanType
	return r
}
