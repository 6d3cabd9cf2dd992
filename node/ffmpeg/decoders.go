package ffmpeg

import (
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
)

// Allow lists of the decoders that untrusted files may reach.
var (
	// Text subtitles are converted to the target's text format.
	textDecoders = []string{"subrip", "srt", "ass", "ssa", "mov_text", "text", "webvtt"}

	// ffprobe opens a decoder for every stream and fails if one is not allowed. These are for
	// streams that ffmpeg is told to ignore, so they see almost no data.
	probeDecoders = []string{"dvbsub", "dvdsub", "pgssub", "xsub", "cc_dec", "libzvbi_teletextdec", "bmp", "gif", "webp"}

	MediaDecoders        = strings.Join(slices.Concat(media.VideoDecoders, media.AudioDecoders), ",")
	MediaAndTextDecoders = strings.Join(slices.Concat(media.VideoDecoders, media.AudioDecoders, textDecoders), ",")
	probeList            = strings.Join(slices.Concat(media.VideoDecoders, media.AudioDecoders, textDecoders, probeDecoders), ",")
)

var plainName = regexp.MustCompile(`^[a-z0-9_]{1,32}$`)

// codecName returns name if it is safe to show in a message, and "unknown" otherwise.
func codecName(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	return "unknown"
}

// absentDecoder matches FFmpeg's messages about a codec for which it has no decoder, or only one for
// hardware.
var absentDecoder = regexp.MustCompile(
	`no decoder found for: (\w+)|Decoder \(codec (\w+)\) not found|Codec \((\w+)_(?:v4l2m2m|qsv|cuvid|amf)\) not on whitelist`)

// openH264Failure matches the messages of OpenH264 about a video that it does not support, and those
// of its stub.
var openH264Failure = regexp.MustCompile(`\[libopenh264 @ \w+\] .*(DecodeFrame failed|Unable to create decoder|is missing)`)

// openH264Lines matches all messages of OpenH264. They do not show that a file is damaged.
var openH264Lines = regexp.MustCompile(`(?m)^\[libopenh264 @ .*\n?(?: +Last message repeated \d+ times\n?)?`)

// missingDecoder returns a message for users if a child failed because this build of FFmpeg lacks a
// decoder that malla allows, or "".
func missingDecoder(stderr string) string {
	if m := absentDecoder.FindStringSubmatch(stderr); m != nil {
		if codec := strings.Join(m[1:], ""); media.Decodable(codec) {
			return "FFmpeg on this node has no decoder for " + codec + ". " + installHint
		}
	}
	if openH264Failure.MatchString(stderr) {
		return "FFmpeg on this node has only OpenH264, which cannot decode this video. " + installHint
	}
	return ""
}

// DecodersFor returns the decoder allow list for a conversion. It has the text subtitle decoders
// only if the input has such subtitles: ffmpeg opens them even for unused streams, and would log an
// error for each.
func DecodersFor(info media.Info) string {
	if slices.ContainsFunc(info.Streams, media.Stream.IsText) {
		return MediaAndTextDecoders
	}
	return MediaDecoders
}

// BitmapDecoders maps bitmap subtitle codecs to their decoders, which run only if a user selects such
// subtitles.
var BitmapDecoders = map[string]string{"hdmv_pgs_subtitle": "pgssub", "dvd_subtitle": "dvdsub", "dvb_subtitle": "dvbsub"}
