package ffmpeg

import (
	"cmp"
	"slices"

	"malla/node/media"
)

// rangeArgs marks the encoded video as limited range, as players expect. The default differs
// between FFmpeg versions.
var rangeArgs = []string{"-color_range:v:0", "tv"}

// Colour names as ffprobe reports them, and as ffmpeg accepts them.
var (
	matrices  = []string{"bt709", "fcc", "bt470bg", "smpte170m", "smpte240m", "bt2020nc", "bt2020c"}
	transfers = map[string]string{
		"bt709": "bt709", "bt470m": "gamma22", "bt470bg": "gamma28", "smpte170m": "smpte170m", "smpte240m": "smpte240m", "linear": "linear",
		"iec61966-2-1": "iec61966-2-1", "bt2020-10": "bt2020-10", "bt2020-12": "bt2020-12", "smpte2084": "smpte2084", "arib-std-b67": "arib-std-b67",
	}
	primaries = []string{"bt709", "bt470m", "bt470bg", "smpte170m", "smpte240m", "film", "bt2020", "smpte428", "smpte431", "smpte432"}
)

// colorArgs returns the arguments that restore the colour tags of a video copied from a container
// that cannot store them.
func colorArgs(c media.Color) []string {
	args := slices.Clone(rangeArgs)
	if slices.Contains(matrices, c.Matrix) {
		args = append(args, "-colorspace:v:0", c.Matrix)
	}
	if name, ok := transfers[c.Transfer]; ok {
		args = append(args, "-color_trc:v:0", name)
	}
	if slices.Contains(primaries, c.Primaries) {
		args = append(args, "-color_primaries:v:0", c.Primaries)
	}
	return args
}

// color returns the colour tags of the encoded video. It keeps the matrix with which players show
// the input, and states it, because their guess depends on the frame size.
func (s Conversion) color(film media.Stream) media.Color {
	c := film.Color
	w, h := s.size(film)
	switch {
	case s.toneMaps(film):
		return media.Color{Range: "tv", Matrix: "bt709", Transfer: "bt709", Primaries: "bt709"}
	case s.video.lossless && (film.IsRGB() || w == film.Width && h == film.Height):
		return c
	case film.IsRGB():
		c.Matrix = ""
		c.Matrix = media.Stream{Codec: s.video.codec, Width: w, Height: h, Color: c}.ShownMatrix()
	default:
		c.Matrix = film.ShownMatrix()
	}
	if film.IsRGB() || c.Matrix == "bt709" && film.Color.Matrix != c.Matrix {
		c.Transfer, c.Primaries = cmp.Or(c.Transfer, "bt709"), cmp.Or(c.Primaries, "bt709")
	}
	// MPEG-4 video has no tags of its own. Nor has AVI, and MP4 stores all three or none.
	if to := s.format.container; s.video.Name == mpeg4.Name && (to == media.AVI || to == media.MOV && (c.Transfer == "" || c.Primaries == "")) {
		c.Matrix = media.UsualMatrix(w, h)
	}
	return c
}

// CorrectsColors reports whether the video would look different with FFmpeg's default matrix and tags.
func (s Conversion) CorrectsColors(info media.Info) bool {
	film, ok := info.Video()
	if !ok || s.toneMaps(film) {
		return false
	}
	matrix := s.color(film).Matrix
	to, guessed := scaleMatrix(matrix), scaleMatrix(media.UsualMatrix(s.size(film)))
	return to != inputMatrix(film) || matrix != film.Color.Matrix && to != guessed
}

// colorFilter returns the options of the scale filter and the filter after it that give a video
// the colours of [Conversion.color], unless it is tone mapped.
func (s Conversion) colorFilter(film media.Stream) (options, tags string) {
	c := s.color(film)
	if !s.video.lossless {
		options = inputRange(film)
	}
	if c == film.Color && (!film.IsRGB() || s.video.lossless) {
		if s.broadcast && !s.video.lossless && framesHaveMatrix(film) {
			options += ":out_color_matrix=" + scaleMatrix(c.Matrix)
		}
		return options, ""
	}
	if from, to := inputMatrix(film), scaleMatrix(c.Matrix); from != to || film.IsRGB() {
		options += ":in_color_matrix=" + from + ":out_color_matrix=" + to
	}
	tags = ",setparams=colorspace=" + c.Matrix
	if c.Transfer != film.Color.Transfer {
		tags += ":color_trc=" + c.Transfer
	}
	if c.Primaries != film.Color.Primaries {
		tags += ":color_primaries=" + c.Primaries
	}
	return options, tags
}

// inputMatrix returns the matrix of the frames that reach the scale filter. If an earlier filter
// does not support RGB, FFmpeg has converted it with BT.601.
func inputMatrix(film media.Stream) string {
	if film.IsRGB() {
		return "bt601"
	}
	return scaleMatrix(film.ShownMatrix())
}

// framesHaveMatrix reports whether each decoded frame names its matrix. Other decoders may ignore
// the container's tag.
func framesHaveMatrix(film media.Stream) bool {
	return slices.Contains(matrices, film.Color.Matrix) && (film.Codec == "h264" || film.Codec == "mpeg2video")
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
