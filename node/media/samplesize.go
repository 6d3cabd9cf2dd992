package media

import (
	"cmp"
	"slices"
	"strings"
)

// Sample formats of lossless audio.
const (
	Samples16    = "16" // bits, or fewer
	Samples24    = "24"
	Samples32    = "32"
	SamplesFloat = "float"
)

// losslessAudio lists the lossless audio codecs other than PCM.
var losslessAudio = []string{"flac", "alac", "wavpack", "tta", "ape", "truehd", "mlp", "wmalossless", "s302m"}

// SamplesOf derives the sample format from ffprobe's fields. It returns "" for lossy codecs.
func SamplesOf(codec, format string, bits int64) string {
	kind, pcm := strings.CutPrefix(codec, "pcm_")
	switch {
	case strings.HasPrefix(codec, "dsd_"):
		return Samples24 // about the quality of an SACD
	case !pcm && !slices.Contains(losslessAudio, codec):
		return ""
	case pcm && strings.HasPrefix(kind, "f"), strings.HasPrefix(format, "flt"), strings.HasPrefix(format, "dbl"):
		return SamplesFloat
	case pcm && strings.Contains(kind, "24"):
		return Samples24
	case pcm && strings.Contains(kind, "32"):
		return Samples32
	case pcm && kind != "bluray" && kind != "dvd", strings.HasPrefix(format, "s16"), strings.HasPrefix(format, "u8"), bits > 0 && bits <= 16:
		return Samples16
	case bits > 24:
		return Samples32
	}
	return Samples24
}

// SampleFormat returns the sample format of lossless audio, or "" for lossy audio. Records stored by
// earlier versions lack it; for those it assumes 24 bits, which is enough for real files.
func (s Stream) SampleFormat() string {
	return cmp.Or(s.Samples, SamplesOf(s.Codec, "", 24))
}
