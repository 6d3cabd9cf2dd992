package ffmpeg

import (
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// From version 7 on, FFmpeg's filters refuse frames with rare or reserved colour tags, even if no colour has to be
// converted. So every chain of filters removes those tags first.

// plainMatrices lists the matrices that the filters of every version accept.
var plainMatrices = []string{"bt709", "fcc", "bt470bg", "smpte170m", "smpte240m", "bt2020nc"}

// Primaries lists the primaries that ffprobe reports, and that every version can set.
var Primaries = []string{"bt709", "bt470m", "bt470bg", "smpte170m", "smpte240m", "film", "bt2020", "smpte428", "smpte431", "smpte432"}

// Rare tags that mean something, and that every version can set.
var (
	rareMatrices  = []string{"bt2020c", "ycgco", "smpte2085", "chroma-derived-nc", "chroma-derived-c", "ictcp"}
	rareTransfers = []string{"log100", "log316"}
)

// PlainColor returns the tags that the frames of a video have after [PlainColorFilter].
func PlainColor(film media.Stream) media.Color {
	c := film.Color
	if !slices.Contains(plainMatrices, c.Matrix) && !film.IsRGB() {
		c.Matrix = ""
	}
	if c.Transfer == media.ReservedColor || slices.Contains(rareTransfers, c.Transfer) {
		c.Transfer = ""
	}
	if c.HasUnusablePrimaries() {
		c.Primaries = ""
	}
	return c
}

// PlainColorFilter returns the filter that removes the colour tags which other filters may refuse. It also gives frames
// the tags of HDR, which only the container may have. It ends with a comma, and is empty for most videos.
func PlainColorFilter(film media.Stream) string {
	plain := PlainColor(film)
	if plain.HDR() {
		matrix, primaries := "unknown", "unknown"
		if slices.Contains(plainMatrices, plain.Matrix) {
			matrix = plain.Matrix
		}
		if slices.Contains(Primaries, plain.Primaries) {
			primaries = plain.Primaries
		}
		return "setparams=colorspace=" + matrix + ":color_trc=" + plain.Transfer + ":color_primaries=" + primaries + ","
	}

	var options []string
	if plain.Matrix != film.Color.Matrix {
		options = append(options, "colorspace=unknown")
	}
	if plain.Transfer != film.Color.Transfer {
		options = append(options, "color_trc=unknown")
	}
	if plain.Primaries != film.Color.Primaries {
		options = append(options, "color_primaries=unknown")
	}
	if options == nil {
		return ""
	}
	return "setparams=" + strings.Join(options, ":") + ","
}

// RareColorFilter returns the filter that gives frames those tags of c which [PlainColorFilter] has removed, or "".
func RareColorFilter(c media.Color) string {
	var options []string
	if slices.Contains(rareMatrices, c.Matrix) {
		options = append(options, "colorspace="+c.Matrix)
	}
	if slices.Contains(rareTransfers, c.Transfer) {
		options = append(options, "color_trc="+c.Transfer)
	}
	if options == nil {
		return ""
	}
	return "setparams=" + strings.Join(options, ":")
}

// matrixRemovers has the bitstream filters that remove the matrix from the header of a codec.
var matrixRemovers = map[string]string{
	"h264": "h264_metadata=matrix_coefficients=2", "hevc": "hevc_metadata=matrix_coefficients=2", "av1": "av1_metadata=matrix_coefficients=2",
	"mpeg2video": "mpeg2_metadata=matrix_coefficients=2", "vp9": "vp9_metadata=color_space=unknown",
}

// PlainMatrixArgs returns the input options for decoding a video whose matrix has a reserved value, as on some Android
// phones. FFmpeg 7 and later refuse that before the first filter, so it is removed from the packets.
func (r *Runner) PlainMatrixArgs(film media.Stream) []string {
	filter := matrixRemovers[film.Codec]
	if film.Color.Matrix != media.ReservedColor || filter == "" || !r.tools.dialect.checksMatrix {
		return nil
	}
	return []string{"-bsf:" + strconv.Itoa(film.Index), filter}
}

// withPlainMatrix adds [Runner.PlainMatrixArgs] to arguments that filter the video of p.
func (r *Runner) withPlainMatrix(p Params, args []string) []string {
	film, _ := p.Info.Video()
	options, source := r.PlainMatrixArgs(film), slices.Index(args, p.Source())
	filters := func(arg string) bool { return strings.Contains(arg, PlainColorFilter(film)) }
	if options == nil || source < 1 || !slices.ContainsFunc(args, filters) {
		return args
	}
	return slices.Concat(args[:source-1], options, args[source-1:])
}
