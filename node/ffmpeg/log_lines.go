package ffmpeg

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// errorLine matches a message of FFmpeg, and the name of the part that printed it. Other lines come from
// the system or a library, and say nothing about the file.
var errorLine = regexp.MustCompile(`^\[([^ \]]+)|^[Ee]rror |Invalid data|Input/output error|corrupt|prematurely`)

// harmlessLine matches messages that leave the shown frames intact. H.264 mentions the frames before a
// recovery point when it starts there, and shows none that depend on them. SEI is not part of the picture.
var harmlessLine = regexp.MustCompile(`^\[(h264|NULL)\b.*(mmco: unref short failure|number of reference frames .* exceeds max|co located POCs unavailable|` +
	`reference picture missing during reorder|Missing reference picture|illegal short term buffer state)|\bSEI\b`)

var otherDecoders = slices.Concat(media.AudioDecoders, textDecoders, probeDecoders)

// VideoErrors returns the lines of a log that may mean that frames of the video are wrong or missing.
func VideoErrors(log string) string {
	var kept []string
	for line := range strings.SplitSeq(log, "\n") {
		if m := errorLine.FindStringSubmatch(line); m != nil && !slices.Contains(otherDecoders, m[1]) && !harmlessLine.MatchString(line) {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n")
}

// A Culprit is the part of FFmpeg that has found damage. The zero Culprit stands for none.
type Culprit string

// The culprits. A decoder has the type of its stream.
const (
	Demuxer      Culprit = "demuxer"
	VideoDecoder Culprit = "video"
	AudioDecoder Culprit = "audio"
)

// Decoders also log errors about data that no frame needs, and libraries print whatever they like. So only these lines count.
var (
	// undecodedLine matches the messages about a packet or a frame that could not be decoded.
	undecodedLine = regexp.MustCompile(`(?i)error (while )?decoding|decoding error|error submitting packet to decoder|corrupt decoded frame|` +
		`concealing \d+ DC|damaged at|error at MB|invalid NAL unit size|could not find ref with|outside the valid range|CABAC_MAX_BIN|(frame|header) damaged`)
	// unreadLine matches the program's own messages about a demuxer that has given up.
	unreadLine = regexp.MustCompile(`Error during demuxing|^(\[error\] )?(file|concat):.*: Invalid data found`)

	lineSource = regexp.MustCompile(`^(?:\[[^\]]+ @ [^\]]+\] )*?\[(?:in#\d+/)?([^ \]]+) @ [^\]]+\] (?:\[(\w+)\] )?[^[]`)
	lineStream = regexp.MustCompile(`ist#0:(\d+)|stream (?:#0:)?(\d+)`)
)

// CulpritOf returns who reports damage in a line that FFmpeg has logged while it read a file.
func CulpritOf(line string, info media.Info) Culprit {
	source, level := sourceOf(line)
	if source == "" && level != "" {
		return ""
	}

	decoded := undecodedLine.MatchString(line)
	switch demuxer := cmp.Or(DemuxerNames[info.Container], string(info.Container)); {
	case !decoded && source == demuxer && level == "", unreadLine.MatchString(line):
		return Demuxer
	case !decoded || harmlessLine.MatchString(line):
		return ""
	}

	if m := lineStream.FindStringSubmatch(line); m != nil {
		return decoderOf(info, m[1]+m[2])
	}
	switch {
	case slices.Contains(media.AudioDecoders, source):
		return AudioDecoder
	case source == "NULL" || slices.Contains(media.VideoDecoders, source): // a parser has no name
		return VideoDecoder
	}
	return ""
}

// decoderOf returns the decoder of the stream with an index, unless its errors mean nothing for video and audio.
func decoderOf(info media.Info, index string) Culprit {
	for _, s := range info.Streams {
		if strconv.Itoa(s.Index) == index && (s.IsVideo() || s.IsAudio()) && !HasSilencePackets(s) {
			return Culprit(s.Type)
		}
	}
	return ""
}

// ShowsDamage reports whether any line of a log has a [Culprit].
func ShowsDamage(log string, info media.Info) bool {
	return slices.ContainsFunc(strings.Split(log, "\n"), func(line string) bool { return CulpritOf(line, info) != "" })
}

// startLine matches what decoders log until the first keyframe of a broadcast, even if FFmpeg only copies it.
var startLine = regexp.MustCompile(`non-existing [PS]PS|no frame!|decode_slice_header error|Invalid frame dimensions 0x0|PPS id out of range|not on whitelist`)

// Complains reports whether a log has any error of a demuxer or a decoder. Only a more verbose run can tell whether that is damage.
func Complains(log string, info media.Info) bool {
	for line := range strings.SplitSeq(log, "\n") {
		if SuspectOf(line, info) != "" {
			return true
		}
	}
	return false
}

// SuspectOf is like [CulpritOf], but also counts the errors after which a decoder goes on as if its frame were right.
func SuspectOf(line string, info media.Info) Culprit {
	if culprit := CulpritOf(line, info); culprit != "" {
		return culprit
	}
	switch source, level := sourceOf(line); {
	case level != "" || harmlessLine.MatchString(line) || startLine.MatchString(line):
		return ""
	case slices.Contains(media.VideoDecoders, source):
		return VideoDecoder
	case slices.Contains(media.AudioDecoders, source) && !slices.ContainsFunc(info.Streams, HasSilencePackets):
		return AudioDecoder
	}
	return ""
}

// sourceOf returns the name of the part of FFmpeg that has logged a line, and the level unless that is "error".
func sourceOf(line string) (source, level string) {
	if strings.Contains(line, "[info] ") && !strings.Contains(line, "concealing") { // there may be one for each frame
		return "", "info"
	}
	if m := lineSource.FindStringSubmatch(line); m != nil {
		return m[1], strings.TrimPrefix(m[2], "error")
	}
	return "", ""
}
