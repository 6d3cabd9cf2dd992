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
	file *library.Subtitle // nil if it is embedded
}

func (c *call) tracksOf(m *state.Media) []track { return listTracks(m, library.Subtitles(c.View(), m)) }

// listTracks puts closed captions last. They may be found only when playback starts, after the app has
// read the positions of the files.
func listTracks(m *state.Media, files []library.Subtitle) []track {
	var all, captions []track
	for s := range library.Tracks(m) {
		if t := (track{Stream: s}); t.isExternal() {
			captions = append(captions, t)
		} else {
			all = append(all, t)
		}
	}
	for _, s := range files { // all formats are sent as SubRip, which every app reads
		all = append(all, track{state.Stream{Type: "subtitle", Codec: "subrip", Language: s.Language, Title: s.Title, Default: s.Default, Traits: s.Traits().Encode()}, &s})
	}
	return append(all, captions...)
}

// defaultTrack returns the position of the track of that type that a player starts with, or -1.
func defaultTrack(tracks []track, trackType string) int {
	if i := slices.IndexFunc(tracks, func(t track) bool { return t.Type == trackType && t.Default }); i >= 0 {
		return i
	}
	return slices.IndexFunc(tracks, func(t track) bool { return t.Type == trackType })
}

func (t track) isText() bool {
	return t.Type == "subtitle" && slices.Contains(media.TextCodecs, t.Codec)
}

// isExternal reports whether a player does not find the track in the video's file.
func (t track) isExternal() bool { return t.file != nil || t.Index == media.CaptionTrack.Index }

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
		"IsExternal": t.isExternal(), "IsForced": traits.Forced, "IsHearingImpaired": traits.HearingImpaired, "IsOriginal": false,
		"IsTextSubtitleStream": t.isText(), "SupportsExternalStream": t.isText(),
	}
	label := []string{t.Title, "", strings.ToUpper(t.codec()), t.Layout}
	if tag, err := language.Parse(t.Language); err == nil && tag != language.Und {
		base, _ := tag.Base()
		s["Language"], label[1] = base.ISO3(), display.Self.Name(tag)
	}
	optional := object{"Title": t.Title, "Profile": t.Profile, "BitRate": int(min(t.BitRate, maxBitrate))}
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
