package plan

import (
	"cmp"
	"strings"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Colour names as ffprobe reports them, and as ffmpeg accepts them.
var (
	Matrices  = []string{"bt709", "fcc", "bt470bg", "smpte170m", "smpte240m", "bt2020nc", "bt2020c"}
	Transfers = map[string]string{
		"bt709": "bt709", "bt470m": "gamma22", "bt470bg": "gamma28", "smpte170m": "smpte170m", "smpte240m": "smpte240m", "linear": "linear",
		"iec61966-2-1": "iec61966-2-1", "bt2020-10": "bt2020-10", "bt2020-12": "bt2020-12", "smpte2084": "smpte2084", "arib-std-b67": "arib-std-b67",
	}
)

// Color returns the colour tags of the encoded video. It keeps the matrix with which players show
// the input, and states it, because their guess depends on the frame size.
func (v Video) Color() media.Color {
	c := v.Source.Color
	if c.Transfer == media.ReservedColor {
		c.Transfer = ""
	}
	if c.HasUnusablePrimaries() {
		c.Primaries = ""
	}

	w, h := v.Size()
	switch {
	case v.ToneMaps():
		return media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}
	case v.Codec.Lossless && (v.Source.IsRGB() || w == v.Source.Width && h == v.Source.Height):
		return c
	case v.Source.IsRGB():
		c.Matrix = ""
		c.Matrix = media.Stream{Codec: v.Codec.ID, Width: w, Height: h, Color: c}.ShownMatrix()
	default:
		c.Matrix = v.Source.ShownMatrix()
	}
	if v.Source.IsRGB() || c.Matrix == "bt709" && v.Source.Color.Matrix != c.Matrix {
		c.Transfer, c.Primaries = cmp.Or(c.Transfer, "bt709"), cmp.Or(c.Primaries, "bt709")
	}
	// MPEG-4 video has no tags of its own. Nor has AVI, and MP4 stores all three or none.
	if to := v.Container; v.Codec.Name == spec.MPEG4.Name && (to == media.AVI || to == media.MOV && (c.Transfer == "" || c.Primaries == "")) {
		c.Matrix = media.UsualMatrix(w, h)
	}
	return c
}

// CorrectsColors reports whether the video would look different with FFmpeg's default matrix and tags.
func (v Video) CorrectsColors() bool {
	film := v.Source
	if !film.IsVideo() || v.ToneMaps() {
		return false
	}
	matrix := v.Color().Matrix
	to, guessed := scaleMatrix(matrix), scaleMatrix(media.UsualMatrix(v.Size()))
	return to != InputMatrix(film) || matrix != film.Color.Matrix && to != guessed
}

func plainColorFilter(v Video, _ Part) string {
	return strings.TrimSuffix(ffmpeg.PlainColorFilter(v.Source), ",")
}

func rareColorFilter(v Video, _ Part) string { return ffmpeg.RareColorFilter(v.Color()) }

// colorFilter returns the options of the scale filter and the filter after it that give a video
// the colours of [Video.Color], unless it is tone mapped.
func (v Video) colorFilter() (options, tags string) {
	v.Source.Color = ffmpeg.PlainColor(v.Source)
	c := v.Color()
	if !v.Codec.Lossless {
		options = inputRange(v.Source)
	}
	if c == v.Source.Color && (!v.Source.IsRGB() || v.Codec.Lossless) {
		if v.MatrixMayChange && !v.Codec.Lossless && FramesHaveMatrix(v.Source) {
			options += ":out_color_matrix=" + scaleMatrix(c.Matrix)
		}
		return options, ""
	}
	if from, to := InputMatrix(v.Source), scaleMatrix(c.Matrix); from != to || v.Source.IsRGB() {
		options += ":in_color_matrix=" + from + ":out_color_matrix=" + to
	}
	tags = ",setparams=colorspace=" + c.Matrix
	if c.Transfer != v.Source.Color.Transfer {
		tags += ":color_trc=" + c.Transfer
	}
	if c.Primaries != v.Source.Color.Primaries {
		tags += ":color_primaries=" + c.Primaries
	}
	return options, tags
}

// InputMatrix returns the matrix of the frames that reach the scale filter. If an earlier filter
// does not support RGB, FFmpeg has converted it with BT.601.
func InputMatrix(film media.Stream) string {
	if film.IsRGB() {
		return "bt601"
	}
	return scaleMatrix(film.ShownMatrix())
}

// FramesHaveMatrix reports whether each decoded frame names its matrix. Other decoders may ignore
// the container's tag.
func FramesHaveMatrix(film media.Stream) bool {
	return ffmpeg.PlainColor(film).Matrix != "" && !film.IsRGB() && (film.Codec == "h264" || film.Codec == "mpeg2video")
}

// inputRange returns the scale filter's option for full range input. Without it, FFmpeg 4.4 skips
// the filter if nothing else changes.
func inputRange(film media.Stream) string {
	if film.Color.Range == "pc" && film.PixFmt == "yuv420p" {
		return ":in_range=pc"
	}
	return ""
}

// scaleMatrix returns the scale filter's name for a matrix.
func scaleMatrix(matrix string) string {
	switch matrix {
	case "bt709", "fcc", "smpte240m":
		return matrix
	case "bt2020nc", "bt2020c":
		return "bt2020"
	}
	return "bt601"
}
