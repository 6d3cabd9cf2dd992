package spec

import (
	"cmp"
	"maps"

	"malla/node/media"
)

// Capabilities lists what a format can store besides its video and main audio.
type Capabilities struct {
	Sounds   int               // most audio tracks: 1 or [maxAudioTracks], by the kind of format
	texts    map[string]string // encoder, or "copy", by text subtitle codec
	bitmaps  map[string]string // "copy" for each supported bitmap subtitle codec
	Files    map[string]bool   // codecs of attached files
	Covers   map[string]bool   // codecs of cover pictures
	Chapters bool
	Tags     bool
	Camera   bool // cameraTags
}

// Limits on the streams that are kept. No real file exceeds them.
const (
	maxAudioTracks = 16
	MaxSubtitles   = 32
	MaxFonts       = 32
)

// texts maps every text subtitle codec to encoder, apart from the exceptions.
func texts(encoder string, except map[string]string) map[string]string {
	to := make(map[string]string, len(media.TextCodecs))
	for _, codec := range media.TextCodecs {
		to[codec] = encoder
	}
	maps.Copy(to, except)
	return to
}

// keeping maps each codec to "copy".
func keeping(codecs []string) map[string]string {
	to := make(map[string]string, len(codecs))
	for _, codec := range codecs {
		to[codec] = "copy"
	}
	return to
}

var (
	jpegAndPNG = map[string]bool{"mjpeg": true, "png": true}

	// Bitmap subtitles cannot be converted to text, so they are copied or dropped.
	bitmaps = keeping(media.BitmapCodecs)
	files   = map[string]bool{media.TrueType: true, media.OpenType: true, media.AnyFile: true}

	// styled preserves ASS styles, which SRT cannot express.
	styled = map[string]string{"ass": "copy", "ssa": "copy", "subrip": "copy", "srt": "copy"}
)

// EncoderOf returns the encoder for subtitles of a codec, or "" if they cannot be kept.
func (c Capabilities) EncoderOf(codec string) string {
	return cmp.Or(c.texts[codec], c.bitmaps[codec])
}
