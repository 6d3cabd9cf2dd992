package jellyfin

import (
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
)

// A deviceProfile says what a device can play. Lists of formats are separated by commas, and an
// empty one allows every format.
type deviceProfile struct {
	MaxStreamingBitrate                     number
	DirectPlayProfiles, TranscodingProfiles []formats
	CodecProfiles                           []codecProfile
	SubtitleProfiles                        []struct{ Format, Method text }
}

// formats are a container and the codecs that a device plays in it.
type formats struct {
	Type, Container, VideoCodec, AudioCodec, Protocol text
	MaxAudioChannels                                  number
}

func (f formats) isVideo() bool { return f.Type.enum("audio", "video") == "video" }

// A codecProfile limits the tracks of some codecs.
type codecProfile struct {
	Type, Codec, Container      text
	Conditions, ApplyConditions []condition
}

// allows reports whether a list of formats allows one of the names. A leading - inverts the list.
func allows(list text, names ...string) bool {
	plain, inverted := strings.CutPrefix(string(list), "-")
	formats := splitList(plain)
	return len(formats) == 0 || slices.ContainsFunc(names, func(name string) bool { return has(formats, name) }) != inverted
}

// playsEverything reports whether the profile sets no limits. Findroid sends such a profile.
func (p *deviceProfile) playsEverything() bool {
	return len(p.DirectPlayProfiles) == 0 && len(p.TranscodingProfiles) == 0
}

// limitsOf returns the conditions that a track in a container must meet. kind is video or videoaudio.
func (p *deviceProfile) limitsOf(kind string, container []string, t track) (all []condition) {
	for _, limit := range p.CodecProfiles {
		if limit.Type.enum("video", "videoaudio") == kind && t.Codec != "" && allows(limit.Codec, t.codecNames()...) &&
			allows(limit.Container, container...) && t.meets(limit.ApplyConditions) {
			all = append(all, limit.Conditions...)
		}
	}
	return all
}

// plays reports whether the device plays the original file. audio is zero for a silent video.
func (p *deviceProfile) plays(container []string, video, audio track) bool {
	if !video.meets(p.limitsOf("video", container, video)) || !audio.meets(p.limitsOf("videoaudio", container, audio)) {
		return false
	}
	return p.playsEverything() || slices.ContainsFunc(p.DirectPlayProfiles, func(f formats) bool {
		return f.isVideo() && allows(f.Container, container...) && allows(f.VideoCodec, video.codecNames()...) &&
			(audio.Codec == "" || allows(f.AudioCodec, audio.codecNames()...))
	})
}

// The names of the containers of converted streams.
var (
	mp4Stream = []string{"mp4", "hls"}
	tsStream  = []string{"ts", "mpegts", "m3u8", "hls"}
)

// streamFormats returns the codecs that the device accepts in a converted stream, and the names of its container. Fragmented MP4
// comes first, because it lets a player change the quality. Without a word from the device, the codecs are H.264 and AAC.
func (p *deviceProfile) streamFormats() (formats, []string) {
	for _, container := range [][]string{mp4Stream, tsStream} {
		for _, f := range p.TranscodingProfiles {
			if f.isVideo() && f.Protocol.enum("http", "hls") != "http" && allows(f.Container, container...) {
				return f, container
			}
		}
	}
	return formats{VideoCodec: "h264", AudioCodec: "aac", MaxAudioChannels: number{2, true}}, mp4Stream
}

// streamContainer returns mp4 or ts. Subtitles in the playlist are timed for MP4, which Apple's players, their only users, all read.
func (p *deviceProfile) streamContainer() string {
	if _, names := p.streamFormats(); p.textFormat() != "hls" {
		return names[0]
	}
	return "mp4"
}

// takesVideo reports whether a stream may have a video track as it is.
func (p *deviceProfile) takesVideo(video track) bool {
	f, container := p.streamFormats()
	fits := p.streamContainer() == "mp4" || video.Codec == "h264" || video.Codec == "hevc"
	return fits && allows(f.VideoCodec, video.codecNames()...) && video.meets(p.limitsOf("video", container, video))
}

// largestEncoded returns the device's limit on a property, width or height, of H.264. It is 0 if there is none.
func (p *deviceProfile) largestEncoded(property string) (most int) {
	_, container := p.streamFormats()
	for _, c := range p.limitsOf("video", container, track{Stream: state.Stream{Codec: "h264"}}) {
		if n, _ := strconv.Atoi(string(c.Value)); c.property() == property && c.comparison() == "lessthanequal" && n > 0 && (most == 0 || n < most) {
			most = n
		}
	}
	return most
}

const surroundChannels = 6

// surroundCodec returns the codec with which the device gets 5.1 channels, or "" if it takes only stereo. AC-3 comes first because
// TVs pass it on to a receiver.
func (p *deviceProfile) surroundCodec() string {
	f, container := p.streamFormats()
	if f.MaxAudioChannels.given && f.MaxAudioChannels.int() < surroundChannels {
		return ""
	}
	for _, codec := range []string{"ac3", "aac"} {
		made := track{Stream: state.Stream{Codec: codec, Channels: surroundChannels}}
		if allows(f.AudioCodec, codec) && made.meets(p.limitsOf("videoaudio", container, made)) {
			return codec
		}
	}
	return ""
}

// readsSubtitles reports whether the device takes one of some formats by a method: embed, external or hls.
func (p *deviceProfile) readsSubtitles(method string, formats ...string) bool {
	for _, s := range p.SubtitleProfiles {
		if s.Method.enum("encode", "embed", "external", "hls") == method && has(formats, string(s.Format)) {
			return true
		}
	}
	return false
}

// readsEmbedded reports whether the device shows a subtitle track from within the original file.
func (p *deviceProfile) readsEmbedded(t track) bool {
	return p.playsEverything() || p.readsSubtitles("embed", t.codecNames()...)
}

// textFormat returns how the device gets text subtitles that it does not read from the original: as a file in srt or vtt, or by hls.
func (p *deviceProfile) textFormat() string {
	switch {
	case p.readsSubtitles("external", "srt", "subrip"):
	case p.readsSubtitles("external", "vtt", "webvtt"):
		return "vtt"
	case p.readsSubtitles("hls", "vtt", "webvtt"):
		return "hls"
	}
	return "srt"
}

// A condition limits a property of a track.
type condition struct{ Property, Condition, Value text }

// propertyNames lists Jellyfin's ProfileConditionValue by number. Those that malla does not know are -.
var propertyNames = strings.Fields(`audiochannels audiobitrate audioprofile width height - - videobitdepth videobitrate videoframerate - videoprofile
	- - - - - - issecondaryaudio - - isinterlaced audiosamplerate - videorangetype`)

func (c condition) property() string { return c.Property.enum(propertyNames...) }

func (c condition) comparison() string {
	return c.Condition.enum("equals", "notequals", "lessthanequal", "greaterthanequal", "equalsany")
}

// property returns a property of the track, or "" if malla does not know it.
func (t track) property(name string) string {
	number := func(n float64) string {
		if n == 0 {
			return ""
		}
		return strconv.FormatFloat(n, 'f', 3, 64)
	}
	switch name {
	case "width":
		return number(float64(t.Width))
	case "height":
		return number(float64(t.Height))
	case "videoframerate":
		return number(t.FPS)
	case "videobitdepth":
		return number(float64(t.bitDepth()))
	case "videobitrate", "audiobitrate":
		return number(float64(t.BitRate))
	case "audiochannels":
		return number(float64(t.Channels))
	case "audiosamplerate":
		return number(float64(t.SampleRate))
	case "videoprofile", "audioprofile":
		return t.Profile
	case "videorangetype":
		return t.rangeType()
	case "issecondaryaudio":
		return strconv.FormatBool(t.isSecondary)
	case "isinterlaced":
		return strconv.FormatBool(t.Interlaced)
	}
	return ""
}

// meets reports whether the track meets all conditions. Unknown properties, such as the codec's
// level, meet any: otherwise every video would be converted.
func (t track) meets(conditions []condition) bool {
	for _, c := range conditions {
		text := t.property(c.property())
		if text == "" {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		limit, _ := strconv.ParseFloat(string(c.Value), 64)
		equal := slices.ContainsFunc(splitList(string(c.Value)), func(one string) bool {
			n, _ := strconv.ParseFloat(one, 64)
			return err == nil && n == value || strings.EqualFold(strings.ReplaceAll(one, " ", ""), strings.ReplaceAll(text, " ", ""))
		})
		met, known := map[string]bool{
			"equals":           equal,
			"equalsany":        equal,
			"notequals":        !equal,
			"lessthanequal":    value <= limit,
			"greaterthanequal": value >= limit,
		}[c.comparison()]
		if known && !met {
			return false
		}
	}
	return true
}
