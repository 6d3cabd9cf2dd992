package spec

import (
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// recipeVersion must change when the same settings start to produce visibly or audibly different
// output. Different bytes alone do not count: they also vary with the number of threads.
const recipeVersion = "8"

// Canonical returns the canonical text of a conversion, with defaults written out, so that equivalent
// requests have the same text. The same input and recipe give the same content and quality, though
// the bytes may vary with the number of threads.
func (r Request) Canonical() string {
	words := []string{"v" + recipeVersion, r.Format.Name}
	if r.Format.Kind == media.Video {
		words = append(words, r.Video.Codec.Name)
		if _, ok := option(r.Video.Codec.Options, "crf"); ok && !r.HasTargetRate() {
			words = append(words, "crf="+ffmpeg.Number(r.Video.CRF))
		}
		if r.Video.Preset != "" {
			words = append(words, "preset="+r.Video.Preset)
		}
	}
	words = append(words, r.Audio.Codec.Encoder)
	if r.Audio.Bitrate != 0 {
		words = append(words, "bitrate="+Bitrate(r.Audio.Bitrate).String())
	}
	if _, ok := option(r.Format.Options, "compression"); ok {
		words = append(words, "compression="+strconv.Itoa(r.Audio.Compression))
	}
	if _, ok := option(r.Format.Options, "quality"); ok && r.SizeMB == 0 {
		words = append(words, "quality="+ffmpeg.Number(r.Audio.Quality))
	}
	return strings.Join(append(words, extras(r.Options)...), " ")
}

// extras returns the recipe words for the remaining options that differ from their defaults.
func extras(o Options) []string {
	var words []string
	for _, row := range optionTable {
		if given := row.chosen(&o); !row.inRecipe && given != "" && given != row.Default {
			words = append(words, row.Name+"="+given)
		}
	}
	return words
}
