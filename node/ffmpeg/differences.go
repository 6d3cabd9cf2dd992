package ffmpeg

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
)

// A property is something about a stream that a conversion may lose or change. A test makes sure
// that every field of [media.Stream] belongs to one, or is known to need no note.
type property struct {
	kinds  string // the types of stream that have it
	fields string // of media.Stream

	// note describes a difference that the user did not ask for, or returns "".
	note func(s Conversion, p streamPair) string
}

var properties = []property{
	{"video", "PixFmt", depthNote},
	{
		"video", "PixFmt",
		lost(func(v media.Stream) bool { return halved.MatchString(v.PixFmt) }, "Colour resolution was reduced to 4:2:0, which players expect."),
	},
	{"video", "PixFmt", lost(func(v media.Stream) bool { return transparent.MatchString(v.PixFmt) }, "Transparency was left out.")},
	{"video", "Color", colorNote},
	{"video", "Width Height Rotation SampleAspect", sizeNote},
	{
		"video", "Projection Sphere",
		lost(func(v media.Stream) bool { return v.Projection != "" }, "The 360° projection was left out, so players show a flat picture."),
	},
	{"video", "Stereo", lost(func(v media.Stream) bool { return v.Stereo != "" }, "The stereo 3D layout was left out, so players show both views.")},
	{
		"video", "Mastering",
		ofHDR(lost(func(v media.Stream) bool { return v.Mastering != media.Mastering{} }, "The HDR10 mastering display data was left out.")),
	},
	{"video", "Light", ofHDR(lost(func(v media.Stream) bool { return v.Light != media.LightLevel{} }, "The HDR10 light levels were left out."))},
	{"video", "DolbyVision", ofHDR(lost(func(v media.Stream) bool { return v.DolbyVision }, "The Dolby Vision data was left out."))},
	{"video", "HDR10Plus", ofHDR(lost(func(v media.Stream) bool { return v.HDR10Plus }, "The HDR10+ data was left out."))},
	{"video", "ClosedCaptions", captionsNote},
	{"audio", "Channels Layout", channelsNote},
	{"audio", "SampleRate", rateNote},
	{"audio", "Samples", samplesNote},
	{"audio", "Profile", objectsNote},
	{
		"subtitle", "Codec",
		lost(func(t media.Stream) bool { return t.Codec == "ass" || t.Codec == "ssa" }, "TRACK lost its fonts, effects and exact positions. MKV keeps them."),
	},
	{"subtitle", "Forced", lost(func(t media.Stream) bool { return t.Forced }, "TRACK is no longer marked as forced.")},
	{
		"subtitle", "HearingImpaired",
		lost(func(t media.Stream) bool { return t.HearingImpaired }, "TRACK is no longer marked as being for the hard of hearing."),
	},
	{"video audio subtitle", "Title", ofFilm(lost(func(t media.Stream) bool { return t.Title != "" }, "TRACK lost its name."))},
	{"audio subtitle", "Language", ofFilm(lost(func(t media.Stream) bool { return t.Language != "" }, "TRACK lost its language tag."))},
}

// Pixel formats (libavutil/pixdesc.c) with more chroma than 4:2:0, and with transparency, and the
// profiles of audio with objects.
var (
	halved      = regexp.MustCompile(`4(22|44|40)|rgb|bgr|gbr|^(ayuv|vuya|xv30|xv36|pal8|[ny]uy[vy]|[uy][yv])`)
	transparent = regexp.MustCompile(`^(yuva|ayuv|vuya|gbrap|ya8|ya16|rgba|bgra|argb|abgr)`)
	objectAudio = regexp.MustCompile(`Atmos|DTS:X`)
)

type noteFunc = func(Conversion, streamPair) string

// lost returns the note for something that the input has and the output lacks. TRACK in the text
// stands for the track's name.
func lost(has func(media.Stream) bool, text string) noteFunc {
	return func(_ Conversion, p streamPair) string {
		if !has(p.in) || has(p.out) {
			return ""
		}
		return strings.Replace(text, "TRACK", p.name, 1)
	}
}

// ofHDR limits a note to outputs in HDR. For others, [colorNote] says all.
func ofHDR(note noteFunc) noteFunc {
	return func(s Conversion, p streamPair) string {
		if !p.out.Color.HDR() {
			return ""
		}
		return note(s, p)
	}
}

// ofFilm limits a note to video formats. An audio format has no tracks to choose from.
func ofFilm(note noteFunc) noteFunc {
	return func(s Conversion, p streamPair) string {
		if s.format.Kind != media.Video {
			return ""
		}
		return note(s, p)
	}
}

func depthNote(s Conversion, p streamPair) string {
	in, out := p.in.Depth(), p.out.Depth()
	if s.videoBitDepth != 0 || media.Text(out).Number() >= media.Text(in).Number() {
		return ""
	}
	return in + "-bit colour was reduced to " + out + "-bit."
}

func captionsNote(s Conversion, p streamPair) string {
	if !p.in.ClosedCaptions || p.out.ClosedCaptions || s.subtitleLanguages == noTracks {
		return ""
	}
	return "The closed captions were left out."
}

func colorNote(s Conversion, p streamPair) string {
	in, out := p.in.Color, p.out.Color
	switch {
	case in.Dolby() && s.toneMaps(p.in):
		return "The video is in Dolby Vision (profile 5), which FFmpeg supports only partly: it was converted to SDR, and its colours may differ slightly."
	case s.toneMaps(p.in):
		return "HDR was converted to SDR, for ordinary screens."
	case in.HDR() && !out.HDR(), (in.Primaries == "bt2020" || in.Primaries == "smpte432") && out.Primaries == "":
		return "The tags for HDR or wide colours were left out, so players show pale colours."
	case in.HDR() && p.in.Depth() != "8" && p.out.Depth() == "8":
		return "The video keeps its HDR colours, but with a lower bit depth."
	}
	return ""
}

func sizeNote(s Conversion, p streamPair) string {
	p.in = s.cropped(p.in)
	w, h := p.in.Size()
	outW, outH := p.out.Size()
	switch in, out := shownAspect(p.in), shownAspect(p.out); {
	case (w != outW || h != outH) && outW == w&^1 && outH == h&^1:
		return "The video had an odd width or height, so its last row or column of pixels was cropped."
	case math.Abs(out/in-1) > 0.03:
		return fmt.Sprintf("The aspect ratio changed from %.2f:1 to %.2f:1.", in, out)
	}
	return ""
}

// shownAspect returns the width of a video on the screen, divided by its height.
func shownAspect(v media.Stream) float64 {
	aspect := float64(v.Width) * cmp.Or(v.SampleAspect, 1) / float64(v.Height)
	if v.Rotation%180 != 0 {
		return 1 / aspect
	}
	return aspect
}

func channelsNote(s Conversion, p streamPair) string {
	in, out := speakersOf(p.in.Layout), speakersOf(p.out.Layout)
	switch {
	case s.options.Channels != 0:
	case p.out.Channels < p.in.Channels:
		return fmt.Sprintf("%s was mixed down from %d channels to %d.", p.name, p.in.Channels, p.out.Channels)
	case p.out.Channels > p.in.Channels:
		return fmt.Sprintf("%s has %d channels instead of %d, because the format lacks its layout.", p.name, p.out.Channels, p.in.Channels)
	case p.in.Channels > 2 && out != nil && layoutName.MatchString(p.in.Layout) &&
		!slices.Equal(slices.Sorted(slices.Values(in)), slices.Sorted(slices.Values(out))):
		return fmt.Sprintf("%s has the channel layout %s instead of %s.", p.name, p.out.Layout, p.in.Layout)
	}
	return ""
}

// layoutName matches FFmpeg's names of layouts that say where the speakers are.
var layoutName = regexp.MustCompile(`^(\d+\.\d|quad|hexa|octa|cube|\d+ channels \()[\w.()+-]*$`)

func rateNote(s Conversion, p streamPair) string {
	if p.in.SampleRate == p.out.SampleRate || s.sampleRate != 0 || s.format.Name == opus.codec { // Opus has only one rate
		return ""
	}
	return fmt.Sprintf("%s was resampled from %d Hz to %d Hz.", p.name, p.in.SampleRate, p.out.SampleRate)
}

// objectsNote ignores a copy, in which an older FFmpeg than the one that probed the input sees no objects.
func objectsNote(_ Conversion, p streamPair) string {
	named := slices.Contains([]string{"eac3", "truehd", "dts"}, p.in.Codec) && objectAudio.MatchString(p.in.Title) // for such an FFmpeg
	if !named && !objectAudio.MatchString(p.in.Profile) || p.out.Codec == p.in.Codec {
		return ""
	}
	return p.name + " lost its Dolby Atmos or DTS:X objects."
}

// samplesNote reports a lossless output that is less exact than its input.
func samplesNote(s Conversion, p streamPair) string {
	order := []string{media.Samples16, media.Samples24, media.Samples32, media.SamplesFloat}
	if s.bitDepth != 0 || p.out.Samples == "" || slices.Index(order, p.out.Samples) >= slices.Index(order, p.in.Samples) {
		return ""
	}
	from := p.in.Samples + "-bit"
	if p.in.Samples == media.SamplesFloat {
		from = "floating-point"
	}
	return fmt.Sprintf("%s was reduced from %s to %s-bit samples.", p.name, from, p.out.Samples)
}

// streamNotes returns a note for each property that differs.
func (s Conversion) streamNotes(p streamPair) (notes []string) {
	for _, prop := range properties {
		if !strings.Contains(prop.kinds, p.in.Type) {
			continue
		}
		if note := prop.note(s, p); note != "" {
			notes = append(notes, note)
		}
	}
	return notes
}

// differences returns notes about what the output should have kept and did not.
func (c comparison) differences() (notes []string) {
	for _, p := range c.pairs() {
		if in, out := c.streams("subtitle"); len(out) > len(in) { // the last track has them
			p.out.ClosedCaptions = true
		}
		notes = append(notes, c.to.streamNotes(p)...)
	}
	if in, out := c.streams("subtitle"); len(out) < len(in) {
		notes = append(notes, were(len(in)-len(out), "subtitle track")+" left out.")
	}
	if in, out := c.streams("attachment"); len(out) < len(in) {
		notes = append(notes, were(len(in)-len(out), "font or other attached file")+" left out.")
	}
	if c.kept.Cover != nil && covers(c.out.Info) == 0 {
		notes = append(notes, "The cover art was left out.")
	}
	if n := c.in.Chapters - c.out.Chapters; c.kept.Chapters && n > 0 && c.to.from == 0 && c.to.to == 0 {
		notes = append(notes, were(n, "chapter mark")+" left out.")
	}
	return notes
}

// plainTag matches the tag names that a note may quote.
var plainTag = regexp.MustCompile(`^[a-z0-9_]{1,32}$`)

// tagNotes names the tags that the output lacks, unless the user removed them or [notes] has said so.
func (c comparison) tagNotes(retag map[string]string) []string {
	const mostNamed = 12
	known := map[string]bool{}
	for _, name := range c.out.tags {
		known[name] = true
	}
	for name := range retag {
		name = media.CanonicalTag(name)
		known[name], known[name+"_total"] = true, true
	}
	var named []string
	count, camera := 0, keepsCamera(c.in.Info, c.to, c.kept)
	newGain := c.to.loudness != 0 || c.to.format.Name == opus.codec // Opus has its own tags, without peaks
	for _, name := range c.in.tags {
		if known[name] || newGain && slices.Contains(gainTags, name) || !camera && hasCameraTags(c.in.Info) && slices.Contains(cameraTags, name) {
			continue
		}
		if count++; plainTag.MatchString(name) && len(named) < mostNamed {
			named = append(named, name)
		}
	}
	switch {
	case count == 0 || !c.to.format.caps.tags && len(c.in.Tags) > 0:
		return nil
	case len(named) == 0:
		return []string{were(count, "tag") + " left out."}
	case len(named) < count:
		named = append(named, "…")
	}
	return []string{fmt.Sprintf("%s left out (%s).", were(count, "tag"), strings.Join(named, ", "))}
}
