package ffmpeg

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"malla/node/media"
)

// burnForced is the value of the option burn_subtitles for the forced track that goes with the audio.
const burnForced = "forced"

var burnSyntax = textSyntax{wanted: "a language code such as en, the number of a subtitle track from 1, or forced", parse: func(text string) (string, bool) {
	if n, err := strconv.Atoi(text); err == nil {
		return strconv.Itoa(n), n > 0
	}
	if text == burnForced {
		return text, true
	}
	return baseLanguage(text)
}}

// burnedTrack returns the subtitles that become part of the picture. Of several in a language, it
// prefers the plain dialogue.
func (s Conversion) burnedTrack(info media.Info) (media.Stream, bool) {
	if s.burnSubtitles == "" {
		return media.Stream{}, false
	}
	sound, _ := s.mainAudio(info)
	spoken, _ := baseLanguage(sound.Language)
	var best media.Stream
	for i, track := range subtitleTracks(info) {
		switch {
		case s.burnSubtitles == strconv.Itoa(i+1),
			s.burnSubtitles == burnForced && track.Forced && (spoken == unknownLanguage || inLanguages(track, spoken+","+unknownLanguage)):
			return track, true
		case !inLanguages(track, s.burnSubtitles):
		case best.Type == "", !track.Forced && (best.Forced || best.HearingImpaired && !track.HearingImpaired):
			best = track
		}
	}
	return best, best.Type != ""
}

// checkBurn rejects a request for subtitles that the file lacks. Most films need no forced ones.
func (s Conversion) checkBurn(info media.Info) error {
	if _, ok := s.burnedTrack(info); ok || s.burnSubtitles == "" || s.burnSubtitles == burnForced {
		return nil
	}
	var choices []string
	for i, track := range subtitleTracks(info) {
		code, _ := baseLanguage(track.Language)
		choices = append(choices, fmt.Sprintf("%d (%s)", i+1, code))
	}
	if choices == nil {
		return &OptionError{Field: "options.burn_subtitles", Reason: "the file has no subtitle track; omit this option"}
	}
	return &OptionError{Field: "options.burn_subtitles", Reason: "the file has no such subtitle track; choose one of " + strings.Join(choices, ", ")}
}

// withBitmapLead adds the frames before a segment during which a burned-in bitmap may have appeared.
func (s Conversion) withBitmapLead(info media.Info, x media.Index, part media.Segment) media.Segment {
	const longest = 15_000_000 // microseconds
	if track, _ := s.burnedTrack(info); track.IsBitmap() && hasSegment(x, part) {
		begin := x.Micros(part.From) - longest
		part.From = sort.Search(part.From, func(i int) bool { return x.Micros(i+1) > begin })
	}
	return part
}

// burnDecoder returns what the allow list of decoders must end with, or "".
func (s Conversion) burnDecoder(info media.Info) string {
	if track, _ := s.burnedTrack(info); track.IsBitmap() {
		return "," + bitmapDecoders[track.Codec]
	}
	return ""
}

// burnFilter returns the last video filters, which draw the subtitles. They come after cropping and
// tone mapping, which would cut or tint them.
func (s Conversion) burnFilter(film media.Stream) string {
	switch {
	case s.burned.IsText():
		return s.burnTextFilter()
	case !s.burned.IsBitmap():
		return ""
	}
	w, h := s.size(film)
	format := "yuv420"
	if s.tenBit(film) {
		format = "yuv420p10"
	}
	return fmt.Sprintf("%s;[%s]scale=%d:%d:force_original_aspect_ratio=decrease[text];"+
		"%[1]s[text]overlay=x=(W-w)/2:y=H-h:eof_action=pass:repeatlast=0:format=%[5]s",
		beforeBitmaps, streamSpec(s.burned), w, h, format)
}

// beforeBitmaps labels the video on which bitmaps are drawn.
const beforeBitmaps = "[plain]"

// withBitmapGraph turns a video filter that also reads bitmap subtitles into a complex graph.
func withBitmapGraph(args []string) []string {
	at := slices.Index(args, "-filter:v:0")
	if at < 0 || !strings.Contains(args[at+1], beforeBitmaps) {
		return args
	}
	args = slices.Clone(args)
	film := slices.Index(args, "-map") + 1
	args[film], args[at], args[at+1] = "[burned]", "-filter_complex", "["+args[film]+"]"+args[at+1]+"[burned]"
	return args
}
