package subsonic

import (
	"cmp"
	"net/url"
	"path"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// A Transcoding holds the transcoding options that an app requests for a song.
type Transcoding struct {
	Format   string  // mp3, opus or aac
	Kilobits int     // maximum kbit/s; 0 means the original file
	From     float64 // start offset in seconds
}

// formats maps requested formats to output formats. Anything else becomes MP3.
var formats = map[string]string{"opus": "opus", "ogg": "opus", "oga": "opus", "aac": "aac", "m4a": "aac", "mp4": "aac"}

// ContentTypes maps the format of a [Transcoding] to its content type.
var ContentTypes = map[string]string{"mp3": "audio/mpeg", "opus": "audio/ogg", "aac": "audio/aac"}

const (
	defaultBitRate = 192 // kbit/s, if the app sets no limit
	maxBitRate     = 320
)

// TranscodingOf returns the transcoding options for the parameters of a stream call. It returns the zero
// value if the original file already meets them.
func TranscodingOf(m *state.Media, args url.Values) Transcoding {
	format := strings.ToLower(args.Get("format"))
	if m.Content.Kind != "audio" || format == "raw" {
		return Transcoding{}
	}
	limit, err := strconv.Atoi(args.Get("maxBitRate"))
	if err != nil || limit < 0 {
		limit = 0
	}
	from, err := strconv.ParseFloat(args.Get("timeOffset"), 64)
	if err != nil || !(from > 0) {
		from = 0
	}
	fits := format == "" || "."+format == strings.ToLower(path.Ext(m.FileName())) || cmp.Or(formats[format], format) == codecOf(m)
	if fits && from == 0 && (limit == 0 || kilobits(m) <= limit) {
		return Transcoding{}
	}
	return Transcoding{cmp.Or(formats[format], "mp3"), min(cmp.Or(limit, defaultBitRate), maxBitRate), from}
}

// isMetBy reports whether a file can be sent instead of transcoding. It must not sound much worse than what was asked for.
func (t Transcoding) isMetBy(m *state.Media) bool {
	const tolerated = 1.1 // the rate of an encoder varies, and may include the container
	rate := float64(kilobits(m))
	return t.From == 0 && codecOf(m) == t.Format && path.Ext(m.FileName()) == "."+t.Format &&
		rate <= tolerated*float64(t.Kilobits) && 2*rate >= float64(t.Kilobits)
}

func codecOf(m *state.Media) string {
	for s := range library.Tracks(m) {
		if s.Type == "audio" {
			return s.Codec
		}
	}
	return ""
}

// kilobits returns the audio bit rate of a file in kbit/s.
func kilobits(m *state.Media) int {
	rate := m.Content.BitRate
	for s := range library.Tracks(m) {
		if s.Type == "audio" && s.BitRate > 0 {
			rate = s.BitRate // excludes video and cover art
			break
		}
	}
	if rate == 0 && m.Content.Duration > 0 {
		rate = int64(float64(m.Content.Blob.Size) * 8 / m.Content.Duration)
	}
	return int(rate / 1000)
}
