package plan

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A property is something about a stream that a conversion may lose or change. A test makes sure
// that every field of [media.Stream] belongs to one, or is known to need no note.
type property struct {
	kinds  string // the types of stream that have it
	fields string // of media.Stream

	// note describes a difference that the user did not ask for, or returns the zero Note.
	note noteFunc
}

var properties = []property{
	{"video", "PixFmt", depthNote},
	{
		"video", "PixFmt",
		lost(func(v media.Stream) bool { return halved.MatchString(v.PixFmt) }, note.ChromaReduced),
	},
	{"video", "PixFmt", lost(func(v media.Stream) bool { return transparent.MatchString(v.PixFmt) }, note.TransparencyMissing)},
	{"video", "Color", colorNote},
	{"video", "Width Height Rotation SampleAspect", sizeNote},
	{
		"video", "Projection Sphere",
		lost(func(v media.Stream) bool { return v.Projection != "" }, note.ProjectionMissing),
	},
	{"video", "Crop", cropNote},
	{"video", "Stereo", lost(func(v media.Stream) bool { return v.Stereo != "" }, note.StereoLayoutMissing)},
	{
		"video", "Mastering",
		ofHDR(lost(func(v media.Stream) bool { return v.Mastering != media.Mastering{} }, note.MasteringMissing)),
	},
	{"video", "Light", ofHDR(lost(func(v media.Stream) bool { return v.Light != media.LightLevel{} }, note.LightLevelsMissing))},
	{"video", "DolbyVision FullLayer", dolbyNote},
	{"video", "HDR10Plus", ofHDR(lost(func(v media.Stream) bool { return v.HDR10Plus }, note.HDR10PlusMissing))},
	{"video", "ClosedCaptions", captionsNote},
	{"audio", "Channels Layout", channelsNote},
	{"audio", "SampleRate", rateNote},
	{"audio", "Samples", samplesNote},
	{"audio", "Profile", objectsNote},
	{
		"subtitle", "Codec",
		lost(func(t media.Stream) bool { return t.Codec == "ass" || t.Codec == "ssa" }, note.StylesMissing),
	},
	{"subtitle", "Forced", lost(func(t media.Stream) bool { return t.Forced }, note.ForcedFlagMissing)},
	{
		"subtitle", "HearingImpaired",
		lost(func(t media.Stream) bool { return t.HearingImpaired }, note.HearingFlagMissing),
	},
	{"video audio subtitle", "Title", ofFilm(lost(func(t media.Stream) bool { return t.Title != "" }, note.TrackNameMissing))},
	{"audio subtitle", "Language", ofFilm(lost(func(t media.Stream) bool { return t.Language != "" }, note.LanguageMissing))},
}

// Pixel formats (libavutil/pixdesc.c) with more chroma than 4:2:0, and with transparency, and the
// profiles of audio with objects.
var (
	halved      = regexp.MustCompile(`4(22|44|40)|rgb|bgr|gbr|^(ayuv|vuya|xv30|xv36|pal8|[ny]uy[vy]|[uy][yv])`)
	transparent = regexp.MustCompile(`^(yuva|ayuv|vuya|gbrap|ya8|ya16|rgba|bgra|argb|abgr)`)
	objectAudio = regexp.MustCompile(`Atmos|DTS:X`)
)

type noteFunc = func(Plan, StreamPair) note.Note

// lost returns the note for something that the input has and the output lacks. Its only argument may be the track.
func lost(has func(media.Stream) bool, kind note.Kind) noteFunc {
	return func(_ Plan, pair StreamPair) note.Note {
		if !has(pair.In) || has(pair.Out) {
			return note.Note{}
		}
		return kind.With(pair.Name)
	}
}

// ofHDR limits a note to outputs in HDR. For others, [colorNote] says all.
func ofHDR(describe noteFunc) noteFunc {
	return func(p Plan, pair StreamPair) note.Note {
		if !pair.Out.Color.HDR() {
			return note.Note{}
		}
		return describe(p, pair)
	}
}

// ofFilm limits a note to video formats. An audio format has no tracks to choose from.
func ofFilm(describe noteFunc) noteFunc {
	return func(p Plan, pair StreamPair) note.Note {
		if p.Format.Kind != media.Video {
			return note.Note{}
		}
		return describe(p, pair)
	}
}

func depthNote(p Plan, pair StreamPair) note.Note {
	in, out := pair.In.Depth(), pair.Out.Depth()
	if p.Video.BitDepth != 0 || media.Text(out).Number() >= media.Text(in).Number() {
		return note.Note{}
	}
	return note.DepthReduced.With(in, out)
}

// dolbyNote leaves an enhancement layer to [DynamicHDR.LayerNotes], and a tone mapped video to [colorNote].
func dolbyNote(p Plan, pair StreamPair) note.Note {
	if !pair.In.DolbyVision || pair.Out.DolbyVision || pair.In.Color.HDR() && !pair.Out.Color.HDR() {
		return note.Note{}
	}
	return note.DolbyVisionMissing.With()
}

func captionsNote(p Plan, pair StreamPair) note.Note {
	if !pair.In.ClosedCaptions || pair.Out.ClosedCaptions || p.SubtitleLanguages == spec.NoTracks {
		return note.Note{}
	}
	return note.CaptionsMissing.With()
}

func cropNote(p Plan, pair StreamPair) note.Note {
	if pair.In.Crop == pair.Out.Crop || !p.Video.copied && !p.Video.Codec.Lossless {
		return note.Note{}
	}
	return note.CropMissing.With()
}

func colorNote(p Plan, pair StreamPair) note.Note {
	in, out := pair.In.Color, pair.Out.Color
	switch {
	case in.Dolby() && p.Video.ToneMaps():
		return note.DolbyToneMapped.With()
	case p.Video.ToneMaps():
		return note.ToneMapped.With()
	case in.HDR() && !out.HDR(), (in.Primaries == "bt2020" || in.Primaries == "smpte432") && out.Primaries == "":
		return note.ColorTagsMissing.With()
	case in.HDR() && pair.In.Depth() != "8" && pair.Out.Depth() == "8":
		return note.HDRDepthReduced.With()
	}
	return note.Note{}
}

func sizeNote(p Plan, pair StreamPair) note.Note {
	pair.In = p.Video.cropped()
	w, h := pair.In.Size()
	outW, outH := pair.Out.Size()
	switch in, out := shownAspect(pair.In), shownAspect(pair.Out); {
	case (w != outW || h != outH) && outW == w&^1 && outH == h&^1:
		return note.OddSizeCropped.With()
	case math.Abs(out/in-1) > 0.03:
		return note.AspectChanged.With(note.Decimal(in, 2), note.Decimal(out, 2))
	}
	return note.Note{}
}

// shownAspect returns the width of a video on the screen, divided by its height.
func shownAspect(v media.Stream) float64 {
	aspect := float64(v.Width) * cmp.Or(v.SampleAspect, 1) / float64(v.Height)
	if v.Rotation%180 != 0 {
		return 1 / aspect
	}
	return aspect
}

func channelsNote(p Plan, pair StreamPair) note.Note {
	in, out := ffmpeg.SpeakersOf(pair.In.Layout), ffmpeg.SpeakersOf(pair.Out.Layout)
	switch {
	case p.Audio.For(pair.In).Channels != 0:
	case pair.Out.Channels < pair.In.Channels:
		return note.MixedDown.With(pair.Name, strconv.Itoa(pair.In.Channels), strconv.Itoa(pair.Out.Channels))
	case pair.Out.Channels > pair.In.Channels:
		return note.ChannelsAdded.With(pair.Name, strconv.Itoa(pair.Out.Channels), strconv.Itoa(pair.In.Channels))
	case pair.In.Channels > 2 && out != nil && layoutName.MatchString(pair.In.Layout) &&
		!slices.Equal(slices.Sorted(slices.Values(in)), slices.Sorted(slices.Values(out))):
		return note.LayoutChanged.With(pair.Name, pair.Out.Layout, pair.In.Layout)
	}
	return note.Note{}
}

// layoutName matches FFmpeg's names of layouts that say where the speakers are.
var layoutName = regexp.MustCompile(`^(\d+\.\d|quad|hexa|octa|cube|\d+ channels \()[\w.()+-]*$`)

func rateNote(p Plan, pair StreamPair) note.Note {
	a := p.Audio.For(pair.In)
	if pair.In.SampleRate == pair.Out.SampleRate || a.SampleRate != 0 || a.IsChosenOpus() { // Opus has only one rate
		return note.Note{}
	}
	return note.Resampled.With(pair.Name, strconv.Itoa(pair.In.SampleRate), strconv.Itoa(pair.Out.SampleRate))
}

// objectsNote ignores a copy, in which an older FFmpeg than the one that probed the input sees no objects.
func objectsNote(_ Plan, pair StreamPair) note.Note {
	if !HasObjects(pair.In) || pair.Out.Codec == pair.In.Codec {
		return note.Note{}
	}
	return note.ObjectsMissing.With(pair.Name)
}

// HasObjects reports whether an audio track is known to have Dolby Atmos or DTS:X. An older FFmpeg does not report
// them, so its name counts too.
func HasObjects(sound media.Stream) bool {
	named := slices.Contains([]string{"eac3", "truehd", "dts"}, sound.Codec) && objectAudio.MatchString(sound.Title)
	return named || objectAudio.MatchString(sound.Profile)
}

// samplesNote reports a lossless output that is less exact than its input.
func samplesNote(p Plan, pair StreamPair) note.Note {
	order := []string{media.Samples16, media.Samples24, media.Samples32, media.SamplesFloat}
	if p.Audio.For(pair.In).BitDepth != 0 || pair.Out.Samples == "" || slices.Index(order, pair.Out.Samples) >= slices.Index(order, pair.In.Samples) {
		return note.Note{}
	}
	if pair.In.Samples == media.SamplesFloat {
		return note.FloatReduced.With(pair.Name, pair.Out.Samples)
	}
	return note.SamplesReduced.With(pair.Name, pair.In.Samples, pair.Out.Samples)
}

// StreamNotes returns a note for each property that differs.
func (p Plan) StreamNotes(pair StreamPair) (notes []note.Note) {
	for _, prop := range properties {
		if !strings.Contains(prop.kinds, pair.In.Type) {
			continue
		}
		if n := prop.note(p, pair); n.Code != "" {
			notes = append(notes, n)
		}
	}
	return notes
}

// A StreamPair is a stream of the input and what became of it.
type StreamPair struct {
	Name    string // see [note.Track]
	In, Out media.Stream
}
