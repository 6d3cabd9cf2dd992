package jellyfin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/media"
)

// A track is a stream of a video, or a subtitle file. Apps name it by its position in the list of
// tracks.
type track struct {
	state.Stream
	file        *library.Subtitle // nil if it is embedded
	isSecondary bool              // an audio track that a player does not start with by itself
}

// tracks are those of one video, in the order in which apps count them.
type tracks []track

func (c *call) tracksOf(m *state.Media) tracks { return listTracks(m, library.Subtitles(c.View(), m)) }

// listTracks puts subtitle files first, as Jellyfin does: Swiftfin subtracts their number to find a track in the video's file.
// Closed captions are last, because they may be found only after the app has read the positions.
func listTracks(m *state.Media, files []library.Subtitle) (all tracks) {
	for _, s := range files { // all formats are sent as SubRip or WebVTT
		all = append(all, track{
			Stream: state.Stream{Type: "subtitle", Codec: "subrip", Language: s.Language, Title: s.Title, Default: s.Default, Traits: s.Traits().Encode()},
			file:   &s,
		})
	}
	for s := range library.Tracks(m) {
		all = append(all, track{Stream: s})
	}
	first := all.first("audio")
	for i := range all {
		all[i].isSecondary = all[i].Type == "audio" && i != first
	}
	return all
}

func (t track) isText() bool {
	return t.Type == "subtitle" && slices.Contains(media.TextCodecs, t.Codec)
}

// inOriginal reports whether a player finds the track in the video's file.
func (t track) inOriginal() bool { return t.file == nil && t.Index != media.CaptionTrack.Index }

// captionsPart returns the name of a text track's WebVTT file in the video's stream.
func (t track) captionsPart() string {
	if t.file != nil {
		return library.SidecarPart + string(t.file.File.ID) + "/captions.vtt"
	}
	return fmt.Sprintf("s%d/captions.vtt", t.Index)
}

var codecNames = map[string]string{"hdmv_pgs_subtitle": "PGSSUB", "dvd_subtitle": "DVDSUB", "dvb_subtitle": "DVBSUB"}

// codec returns Jellyfin's name for the track's codec.
func (t track) codec() string { return cmp.Or(codecNames[t.Codec], t.Codec) }

// otherCodecNames has the names that only some apps use for a codec.
var otherCodecNames = map[string]string{"subrip": "srt", "webvtt": "vtt", "hevc": "h265", "dts": "dca", "hdmv_pgs_subtitle": "pgs"}

// codecNames returns the names that a device profile may have for the track's codec.
func (t track) codecNames() []string {
	return []string{t.codec(), cmp.Or(otherCodecNames[t.Codec], t.Codec)}
}

func (t track) bitDepth() int {
	n, _ := strconv.Atoi(media.Stream{PixFmt: t.PixFmt}.Depth())
	return n
}

// rangeType returns SDR, HDR10 or HLG.
func (t track) rangeType() string {
	switch {
	case strings.Contains(t.Color, "smpte2084"):
		return "HDR10"
	case strings.Contains(t.Color, "arib-std-b67"):
		return "HLG"
	}
	return "SDR"
}

var containers = map[string][]string{
	"mov": {"mp4", "m4v", "mov", "3gp"}, "matroska": {"mkv", "matroska"}, "mpegts": {"ts", "mpegts", "m2ts"},
	"mpeg": {"mpeg", "mpg", "vob"}, "asf": {"asf", "wmv"}, "ogg": {"ogg", "ogv"},
}

// containerNames returns the names that apps use for a video's container, the usual one first.
func containerNames(m *state.Media) []string {
	if names := containers[m.Content.Container]; names != nil {
		return names
	}
	return []string{m.Content.Container}
}

var streamTypes = map[string]string{"video": "Video", "audio": "Audio", "subtitle": "Subtitle", "cover": "EmbeddedImage"}

// streamOf returns a track as Jellyfin's MediaStream.
func streamOf(t track, position int) object {
	traits := library.TraitsOf(t.Stream)
	s := object{
		"Index": position, "Type": cmp.Or(streamTypes[t.Type], "Data"), "Codec": t.codec(), "IsDefault": t.Default, "IsInterlaced": t.Interlaced,
		"IsExternal": t.file != nil, "IsForced": traits.Forced, "IsHearingImpaired": traits.HearingImpaired, "IsOriginal": false,
		"IsTextSubtitleStream": t.isText(), "SupportsExternalStream": t.isText(),
	}
	label := []string{t.Title, "", strings.ToUpper(t.codec()), t.Layout}
	if code := languageCode(t.Language); code != "" {
		s["Language"], label[1] = code, display.Self.Name(language.Make(library.LanguageTag(t.Language)))
	}
	if traits.Forced {
		label = append(label, "Forced")
	}
	optional := object{"Title": t.Title, "Profile": t.Profile, "BitRate": int(min(t.BitRate, maxInt32))}
	switch t.Type {
	case "video":
		label[1] = fmt.Sprintf("%dp", t.Height)
		maps.Copy(optional, object{
			"Width": t.Width, "Height": t.Height, "AverageFrameRate": t.FPS, "RealFrameRate": t.FPS, "PixelFormat": t.PixFmt, "BitDepth": t.bitDepth(),
			"VideoRangeType": t.rangeType(), "VideoRange": map[bool]string{true: "SDR", false: "HDR"}[t.rangeType() == "SDR"],
		})
	case "audio":
		maps.Copy(optional, object{"Channels": t.Channels, "ChannelLayout": t.Layout, "SampleRate": t.SampleRate})
	}
	maps.DeleteFunc(optional, func(_ string, v any) bool { return v == "" || v == 0 || v == 0.0 })
	maps.Copy(s, optional)
	s["DisplayTitle"] = strings.Join(slices.DeleteFunc(label, func(part string) bool { return part == "" }), " - ")
	return s
}
