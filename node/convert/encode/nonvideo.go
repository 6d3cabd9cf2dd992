package encode

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"malla/node/ffmpeg"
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
func nonVideoTarget(a attempt) target {
	const shift = 1_000_000
	shifted := []string{"-output_ts_offset", ffmpeg.TimeText(shift)}
	switch {
	case !a.tracks.HasNonVideo():
		return target{muxer: "ffmetadata", container: tagsOnly}
	case a.plan.Format.Container == media.MOV:
		return target{muxer: a.plan.Format.Muxer, container: media.MOV}
	case a.plan.Format.Container == media.WebM:
		return target{muxer: "webm", args: shifted, container: media.WebM, shift: shift}
	}
	return target{muxer: "matroska", args: shifted, container: media.Matroska, shift: shift}
}

// nonVideoArgs returns the arguments that map and encode everything but the video: audio, subtitles,
// fonts, the cover, chapters and tags. A video stream, if any, precedes them.
func nonVideoArgs(a attempt) []string {
	args := audioMapArgs(a)
	args = append(args, audioArgs(a)...)
	args = append(args, subtitleArgs(a)...)
	args = append(args, partArgs(a)...)
	for _, font := range a.tracks.Fonts() {
		args = append(args, "-map", ffmpeg.StreamSpec(font))
	}
	if len(a.tracks.Fonts()) > 0 {
		args = append(args, "-c:t", "copy")
	}
	args = append(args, coverArgs(a)...)
	args = append(args, attachCameraArgs(a)...)
	args = append(args, tagArgs(a)...)
	args = append(args, withoutGains(a.plan.Audio, a.tracks)...)
	args = append(args, trackNameArgs(a)...)
	if a.tracks.Cover() != nil && a.coverMode() == asComment {
		args = append(args, "-map_metadata", a.coverInputNumber())
	}
	return args
}

// audioMapArgs returns the arguments that select the audio tracks. The main track stays the default,
// whether or not the old container marked it.
func audioMapArgs(a attempt) []string {
	if len(a.tracks.Sounds()) == 0 {
		return []string{"-an"}
	}
	heard, _ := a.plan.MainAudio()
	var args, dispositions []string
	for i, sound := range a.tracks.Sounds() {
		args = append(args, "-map", a.soundSpec(sound))
		switch at := "-disposition:a:" + strconv.Itoa(i); {
		case sound.Variant != 0:
			dispositions = append(dispositions, at, map[bool]string{true: "+default", false: "-default"}[sound.Default])
		case (len(a.tracks.Sounds()) > 1 || a.plan.AudioLanguages != "") && sound.Index == heard.Index:
			dispositions = append(dispositions, at, "+default")
		case sound.Default && a.plan.AudioLanguages != "",
			sound.Default && sound.IsExtra() && !heard.IsExtra(): // or players would pick an audio description
			dispositions = append(dispositions, at, "-default")
		}
	}
	return append(args, dispositions...)
}

// subtitleArgs returns the arguments that keep subtitles.
func subtitleArgs(a attempt) []string {
	if len(a.tracks.Subtitles()) == 0 {
		return []string{"-sn"}
	}
	var args []string
	input := min(1, len(a.tagsInput())) + min(1, len(coverInput(a))) // the last one before [subtitleInputs]
	for i, sub := range a.tracks.Subtitles() {
		of := ":s:" + strconv.Itoa(i)
		if a.subtitleFiles[sub.Index] == "" {
			args = append(args, "-map", ffmpeg.StreamSpec(sub.Stream), "-c"+of, sub.Encoder)
			continue
		}
		if sub.Encoder != "mov_text" {
			sub.Encoder = "copy"
		}
		input++
		args = append(args, "-map", strconv.Itoa(input)+":0", "-c"+of, sub.Encoder,
			"-metadata:s"+of, "language="+sub.Language, "-metadata:s"+of, "title="+sub.Title)
	}
	return append(args, subtitleFlagArgs(a)...)
}

// subtitleFlagArgs returns the arguments that keep the flags of subtitles. Without them ffmpeg makes
// the first track the default, even when it only joins segments.
func subtitleFlagArgs(a attempt) []string {
	var args []string
	for i, sub := range a.tracks.Subtitles() {
		flags := "-default"
		if sub.Default {
			flags = "+default"
		}
		if sub.Forced {
			flags += "+forced"
		} else if a.plan.SubtitleTracks != nil {
			flags += "-forced"
		}
		if sub.HearingImpaired {
			flags += "+hearing_impaired+captions" // MP4 needs both, and WebM has only the second
		}
		if a.plan.Format.Container == media.WebM {
			flags += "-descriptions" // or it becomes a track of metadata, which players do not list
		}
		if flags != "+default" || a.subtitleFiles[sub.Index] != "" {
			args = append(args, "-disposition:s:"+strconv.Itoa(i), flags)
		}
	}
	return args
}

// cameraFlags makes FFmpeg write every tag to an MP4 or MOV under its own name, as phones do. By
// default it writes only music tags.
var cameraFlags = []string{"-movflags", "+use_metadata_tags"}

// muxArgs returns args plus the muxer options that keep copied audio and camera metadata.
func muxArgs(args []string, into media.Container, a attempt) []string {
	args = slices.Concat(args, audioCopyArgs(a.tracks, into))
	if into == media.AVI && !a.tracks.Copied().Film { // or audio that begins just before zero would delay the video by a whole frame
		args = append(args, "-avoid_negative_ts", "disabled")
	}
	if into == media.MOV && a.plan.KeepsCamera(a.tracks) {
		return slices.Concat(args, cameraFlags)
	}
	return args
}

// tagArgs returns the arguments that keep tags and chapters and apply a.Retag.
func tagArgs(a attempt) []string {
	info := a.Info
	var args []string
	if a.tagsInput() != nil { // the first input with a tag wins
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
	if created, err := time.Parse(time.RFC3339Nano, info.Created); err == nil && info.Container == media.MOV { // FFmpeg 9 drops one that is there twice
		args = append(args, "-metadata", "creation_time="+created.UTC().Format("2006-01-02T15:04:05.000000Z"))
	}
	if a.read.header.Matroska != nil && info.Kind == media.Video && info.Tags["title"] == "" { // or it gets that of its series
		args = append(args, "-metadata", "title=")
	}
	for _, name := range a.read.stale {
		args = append(args, "-metadata", name+"=", "-metadata:s", name+"=")
	}
	for _, name := range slices.Sorted(maps.Keys(a.Retag)) {
		args = append(args, "-metadata", name+"="+a.Retag[name])
	}
	if a.read.chapters != "" {
		return append(args, "-map_chapters", "1")
	}
	return append(args, "-map_chapters", "0")
}
