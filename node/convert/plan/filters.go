package plan

import (
	"cmp"
	"fmt"
	"sort"
	"strings"
	"time"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
)

// A Frame is the size and the rate of a video's frames, after rotation.
type Frame struct {
	Width, Height int
	FPS           float64 // 0: unknown
}

// A filter is one step from the decoder to the encoder.
type filter struct {
	name   string                    // for users; empty if it is only bookkeeping
	text   func(Video, Part) string  // for FFmpeg; empty if the video does not need the step
	effect func(Video, Frame) Frame  // nil: it changes neither size nor rate
	lead   func(Video) time.Duration // how much of the video before a segment it must see; may be nil
}

// filters lists the steps in order. Those before the frame rate also see the frames around a segment.
var filters = []filter{
	{text: plainColorFilter},
	{text: cardFilter},
	{name: "deinterlace", text: deinterlaceFilter},
	{name: "denoise", text: denoiseFilter, lead: denoiseLead},
	{name: "fps", text: rateFilter, effect: afterRate},
	{text: evenFilter, effect: afterEven},
	{text: letterboxFilter},
	{name: "crop", text: cropFilter, effect: afterCrop},
	{name: "scale", text: scaleFilter, effect: afterScale},
	{text: stereoFilter},
	{text: captionsOffFilter},
	{text: aspectFilter},
	{name: "subtitles", text: burnFilter, lead: burnLead},
	{text: rareColorFilter},
}

// A Part is the part of a video that one run of FFmpeg encodes. The zero Part is all of it.
type Part struct {
	Cut   string // filters that give the frames their final times and rate, and drop those outside the part
	Start int64  // microseconds from the start of the input to the time 0 of the filters

	Card ffmpeg.CardUse
}

// Chain returns FFmpeg's filter chain for a part of the video.
func (v Video) Chain(part Part) string {
	var chain strings.Builder
	for _, f := range filters {
		text := f.text(v, part)
		if text != "" && chain.Len() > 0 && !strings.HasPrefix(text, ffmpeg.BeforeBitmaps) {
			chain.WriteByte(',')
		}
		chain.WriteString(text)
	}
	return chain.String()
}

// Filters names the steps that change the picture, in order.
func (v Video) Filters() (names []string) {
	frame := v.decoded()
	for _, f := range filters {
		before := frame
		if f.effect != nil {
			frame = f.effect(v, frame)
		}
		if f.name != "" && f.text(v, Part{}) != "" && (f.effect == nil || frame != before) {
			names = append(names, f.name)
		}
	}
	return names
}

// decoded returns what enters the filters.
func (v Video) decoded() Frame {
	w, h := v.Source.Size()
	return Frame{w, h, v.Source.FPS}
}

// filtered returns what leaves the filters.
func (v Video) filtered() Frame {
	frame := v.decoded()
	for _, f := range filters {
		if f.effect != nil {
			frame = f.effect(v, frame)
		}
	}
	return frame
}

// withLead adds the frames before a segment that the filters must see.
func (v Video) withLead(x media.Index, part media.Segment) media.Segment {
	var lead time.Duration
	for _, f := range filters {
		if f.lead != nil {
			lead = max(lead, f.lead(v))
		}
	}
	if lead > 0 && HasSegment(x, part) {
		begin := x.Micros(part.From) - lead.Microseconds()
		part.From = sort.Search(part.From, func(i int) bool { return x.Micros(i+1) > begin })
	}
	return part
}

// denoiseFilter smooths each frame, and blends it with earlier ones. Fields that stay interlaced are smoothed apart.
func denoiseFilter(v Video, _ Part) string {
	text := map[string]string{"light": "hqdn3d=2", "medium": "hqdn3d=4", "strong": "hqdn3d=8"}[v.Denoise]
	if text != "" && v.KeepsFields() {
		return "il=l=d:c=d," + text + ",il=l=i:c=i"
	}
	return text
}

// denoiseLead keeps the noise from coming back at the start of each segment.
func denoiseLead(v Video) time.Duration {
	if v.Denoise == "" {
		return 0
	}
	return 500 * time.Millisecond
}

// RateFilter returns the filter that changes the frame rate, or "".
func (v Video) RateFilter() string {
	if v.FPS == 0 {
		return ""
	}
	if v.early != 0 {
		return "setpts=PTS-round(" + ffmpeg.ExprSeconds(v.early) + "/TB),fps=" + spec.RateText(v.FPS)
	}
	return "fps=" + spec.RateText(v.FPS)
}

func rateFilter(v Video, part Part) string {
	return cmp.Or(strings.TrimSuffix(part.Cut, ","), v.RateFilter())
}

func afterRate(v Video, in Frame) Frame { return Frame{in.Width, in.Height, cmp.Or(v.FPS, in.FPS)} }

// evenFilter crops an odd row or column, which yuv420p cannot have. Scaling would blur the frame.
func evenFilter(v Video, _ Part) string {
	if v.Codec.Lossless {
		return ""
	}
	return "crop=trunc(iw/2)*2:trunc(ih/2)*2:0:0"
}

func afterEven(v Video, in Frame) Frame {
	if v.Codec.Lossless {
		return in
	}
	return Frame{in.Width &^ 1, in.Height &^ 1, in.FPS}
}

// scaleFilter applies the requested resolution and converts the colours. It also keeps the size constant if the
// input's changes midway.
func scaleFilter(v Video, part Part) string {
	scale := fmt.Sprintf("scale=%d:%d", v.Out.Width, v.Out.Height)
	if v.KeepsFields() {
		scale += ":interl=1"
	}
	colors, tags := v.colorFilter()
	if v.ToneMaps() {
		colors, tags = tonemap.Filter(v.Source.Color), tonemap.Tags+dropLight
	}
	if part.Card.Steps.ToneMap {
		colors = ""
	}
	if !v.Codec.Lossless && !isPlainYUV420(v.Source) {
		colors += ":out_range=tv" // this rewrites every frame
	}
	return scale + colors + tags
}

func afterScale(v Video, in Frame) Frame {
	if v.isLadder {
		return fitted(in, v.Ladder().tallest())
	}
	source := v.decoded()
	short := min(source.Width, source.Height) // a wide film without its bars is still called 1080p
	if v.ShortSide == 0 || short <= v.ShortSide {
		return in
	}
	fit := func(n int) int { return max(2, (n*v.ShortSide+short)/(2*short)*2) }
	return Frame{fit(in.Width | source.Width&1), fit(in.Height | source.Height&1), in.FPS} // an odd row still counts for the shape
}

// isPlainYUV420 reports whether s is limited-range yuv420p, which most encoders accept.
func isPlainYUV420(s media.Stream) bool {
	return s.PixFmt == "yuv420p" && (s.Color.Range == "tv" || s.Color.Range == "")
}

// dropLight removes the light levels from tone mapped frames. Newer encoders would store them.
const dropLight = ",sidedata=delete:MASTERING_DISPLAY_METADATA,sidedata=delete:CONTENT_LIGHT_LEVEL,sidedata=delete:DYNAMIC_HDR_PLUS"

// stereoFilter returns the filter that keeps the encoder from repeating the container's 3D layout.
// FFmpeg 9 cannot decode a video that states it twice.
func stereoFilter(v Video, _ Part) string {
	if v.Source.Stereo == "" || v.Container == media.AVI {
		return ""
	}
	return "sidedata=delete:STEREO3D"
}

// captionsOffFilter returns the filter that removes closed captions that would be garbled or shown twice.
func captionsOffFilter(v Video, _ Part) string {
	if !v.Source.ClosedCaptions || v.encodesCaptions() {
		return ""
	}
	return "sidedata=delete:A53_CC"
}
