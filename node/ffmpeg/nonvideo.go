package ffmpeg

import (
	"maps"
	"slices"
	"strconv"

	"malla/node/media"
)

// A target is an output container. [nonVideoTarget] picks one for everything but the video.
type target struct {
	muxer     string
	args      []string // of the muxer
	container media.Container
	shift     int64 // microseconds added to all timestamps, so that none is negative
}

// tagsOnly is the container for only tags and chapters, as used for silent videos.
const tagsOnly media.Container = "ffmetadata"

// nonVideoTarget picks a container for everything but the video that can store whatever the target format
// can. Matroska shifts negative timestamps by itself, so they get a known shift in advance.
func nonVideoTarget(s Conversion, c StreamMap) target {
	const shift = 1_000_000
	shifted := []string{"-output_ts_offset", timeText(shift)}
	switch {
	case !c.HasNonVideo():
		return target{muxer: "ffmetadata", container: tagsOnly}
	case s.format.container == media.MOV:
		return target{muxer: s.format.muxer, container: media.MOV}
	case s.format.container == media.WebM:
		return target{muxer: "webm", args: shifted, container: media.WebM, shift: shift}
	}
	return target{muxer: "matroska", args: shifted, container: media.Matroska, shift: shift}
}

// decodersFor returns the decoder allow list for a conversion. It has the text subtitle decoders
// only if the input has such subtitles: ffmpeg opens them even for unused streams, and would log an
// error for each.
func decodersFor(info media.Info) string {
	if slices.ContainsFunc(info.Streams, media.Stream.IsText) {
		return subtitledList
	}
	return convertList
}

// nonVideoArgs returns the arguments that map and encode everything but the video: audio, subtitles,
// fonts, the cover, chapters and tags. If c.Film is set, a video stream precedes them.
func nonVideoArgs(p Params, s Conversion, c StreamMap) []string {
	args := audioMapArgs(p.Info, s, c)
	args = append(args, audioArgs(p.Info, c, s)...)
	args = append(args, subtitleArgs(c)...)
	args = append(args, partArgs(p.Info, s, c)...)
	for _, font := range c.Fonts {
		args = append(args, "-map", streamSpec(font))
	}
	if len(c.Fonts) > 0 {
		args = append(args, "-c:t", "copy")
	}
	args = append(args, coverArgs(p, s, c)...)
	args = append(args, tagArgs(p)...)
	args = append(args, s.withoutGains(c)...)
	args = append(args, trackNameArgs(s, c)...)
	if c.Cover != nil && s.coverMode() == asComment {
		args = append(args, "-map_metadata", p.coverInputNumber())
	}
	return args
}

// audioMapArgs returns the arguments that select the audio tracks. The main track stays the default,
// whether or not the old container marked it.
func audioMapArgs(info media.Info, s Conversion, c StreamMap) []string {
	if len(c.Sounds) == 0 {
		return []string{"-an"}
	}
	heard, _ := s.mainAudio(info)
	var args, dispositions []string
	for i, sound := range c.Sounds {
		args = append(args, "-map", streamSpec(sound))
		switch at := "-disposition:a:" + strconv.Itoa(i); {
		case (len(c.Sounds) > 1 || s.audioLanguages != "") && sound == heard:
			dispositions = append(dispositions, at, "+default")
		case sound.Default && s.audioLanguages != "",
			sound.Default && sound.IsExtra() && !heard.IsExtra(): // or players would pick an audio description
			dispositions = append(dispositions, at, "-default")
		}
	}
	return append(args, dispositions...)
}

// subtitleArgs returns the arguments that keep subtitles.
func subtitleArgs(c StreamMap) []string {
	if len(c.Subtitles) == 0 {
		return []string{"-sn"}
	}
	var args []string
	for i, sub := range c.Subtitles {
		args = append(args, sub.mapArgs(i)...)
	}
	return append(args, subtitleFlagArgs(c)...)
}

// subtitleFlagArgs returns the arguments that keep the flags of subtitles. Without them ffmpeg makes
// the first track the default, even when it only joins segments.
func subtitleFlagArgs(c StreamMap) []string {
	var args []string
	for i, sub := range c.Subtitles {
		flags := "-default"
		if sub.Default {
			flags = "+default"
		}
		if sub.Forced {
			flags += "+forced"
		}
		if sub.HearingImpaired {
			flags += "+hearing_impaired+captions" // MP4 needs both, and WebM has only the second
		}
		if flags != "+default" || sub.file != "" {
			args = append(args, "-disposition:s:"+strconv.Itoa(i), flags)
		}
	}
	return args
}

// cameraFlags makes FFmpeg write every tag to an MP4 or MOV under its own name, as phones do. By
// default it writes only music tags.
var cameraFlags = []string{"-movflags", "+use_metadata_tags"}

// hasCameraTags reports whether the file has camera metadata.
func hasCameraTags(i media.Info) bool {
	return slices.ContainsFunc(cameraTags, func(name string) bool { return i.Tags[name] != "" })
}

// keepsCamera reports whether the output keeps the camera metadata. An MP4 can have either that or
// a cover.
func keepsCamera(info media.Info, s Conversion, c StreamMap) bool {
	return hasCameraTags(info) && s.format.caps.camera && (s.format.container != media.MOV || c.Cover == nil)
}

// muxArgs returns args plus the muxer options that keep copied audio and camera metadata.
func muxArgs(args []string, into media.Container, info media.Info, s Conversion, c StreamMap) []string {
	args = slices.Concat(args, audioCopyArgs(c, into))
	if into == media.MOV && keepsCamera(info, s, c) {
		return slices.Concat(args, cameraFlags)
	}
	return args
}

// tagArgs returns the arguments that keep tags and chapters and apply p.Retag.
func tagArgs(p Params) []string {
	info := p.Info
	var args []string
	if p.tagsInput() != nil { // the first input with a tag wins
		args = []string{"-map_metadata", "1"}
	}
	args = append(args, "-map_metadata", "0")
	if info.Container == media.Ogg { // which keeps its tags with the stream
		if sound, ok := info.Audio(); ok {
			args = append(args, "-map_metadata:g", "0:s:"+strconv.Itoa(sound.Index))
		}
	}
	if info.Container == media.MOV { // notes about the old container, wrong in the new one
		args = append(args, "-metadata", "major_brand=", "-metadata", "minor_version=", "-metadata", "compatible_brands=")
	}
	for _, name := range p.read.stale {
		args = append(args, "-metadata", name+"=", "-metadata:s", name+"=")
	}
	for _, name := range slices.Sorted(maps.Keys(p.Retag)) {
		args = append(args, "-metadata", name+"="+p.Retag[name])
	}
	return append(args, "-map_chapters", "0")
}

// cameraTags lists the tags that say where, when and with what a video was recorded.
var cameraTags = []string{"location", "make", "model", "recorded"}
