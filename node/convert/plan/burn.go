package plan

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// burnedTrack returns the subtitles that become part of the picture. Of several in a language, it
// prefers the plain dialogue.
func burnedTrack(p Plan) (media.Stream, bool) {
	if p.BurnSubtitles == "" {
		return media.Stream{}, false
	}
	sound, _ := p.MainAudio()
	spoken, _ := spec.BaseLanguage(sound.Language)
	var best media.Stream
	for i, track := range subtitleTracks(p.Input) {
		switch {
		case p.BurnSubtitles == strconv.Itoa(i+1),
			p.BurnSubtitles == spec.BurnForced && track.Forced && (spoken == spec.UnknownLanguage || spec.InLanguages(track, spoken+","+spec.UnknownLanguage)):
			return track, true
		case !spec.InLanguages(track, p.BurnSubtitles):
		case best.Type == "", !track.Forced && (best.Forced || best.HearingImpaired && !track.HearingImpaired):
			best = track
		}
	}
	return best, best.Type != ""
}

// checkBurn rejects a request for subtitles that the file lacks. Most films need no forced ones.
func checkBurn(p Plan) error {
	if _, ok := burnedTrack(p); ok || p.BurnSubtitles == "" || p.BurnSubtitles == spec.BurnForced {
		return nil
	}
	var choices []string
	for i, track := range subtitleTracks(p.Input) {
		code, _ := spec.BaseLanguage(track.Language)
		choices = append(choices, fmt.Sprintf("%d (%s)", i+1, code))
	}
	if choices == nil {
		return &spec.OptionError{Field: "options.burn_subtitles", Reason: "the file has no subtitle track; omit this option"}
	}
	return &spec.OptionError{Field: "options.burn_subtitles", Reason: "the file has no such subtitle track; choose one of " + strings.Join(choices, ", ")}
}

// burnLead returns how long before a segment a burned-in bitmap may have appeared.
func burnLead(v Video) time.Duration {
	if !v.Burned.IsBitmap() {
		return 0
	}
	return 15 * time.Second
}

// burnFilter returns the last video filters, which draw the subtitles. They come after cropping and
// tone mapping, which would cut or tint them.
func burnFilter(v Video, part Part) string {
	switch {
	case v.Burned.IsText():
		return v.burnTextFilter(part.Start)
	case !v.Burned.IsBitmap():
		return ""
	}
	w, h := v.Size()
	format := "yuv420"
	if v.TenBit() {
		format = "yuv420p10"
	}
	return fmt.Sprintf("%s;[%s]scale=%d:%d:force_original_aspect_ratio=decrease[text];"+
		"%[1]s[text]overlay=x=(W-w)/2:y=H-h:eof_action=pass:repeatlast=0:format=%[5]s",
		ffmpeg.BeforeBitmaps, ffmpeg.StreamSpec(v.Burned), w, h, format)
}

// Files in the working directory of a child that draws text.
const (
	BurnFile = "subtitles.mks"
	FontDir  = "fonts"
)

// BurnsText reports whether the segments of a file need [encode.Task.BurnText].
func (v Video) BurnsText() bool { return v.Burned.IsText() }

// burnTextFilter returns the filters that draw text. For that, the frames get their times in the input.
func (v Video) burnTextFilter(start int64) string {
	filter := "subtitles=f=" + BurnFile + ":si=0:fontsdir=" + FontDir
	if v.Burned.Codec != "ass" && v.Burned.Codec != "ssa" {
		filter += `:force_style=FontName\\=Go`
	}
	if start == 0 {
		return filter
	}
	shift := "round(" + ffmpeg.TimeText(start) + "/TB)"
	return "setpts=PTS+" + shift + "," + filter + ",setpts=PTS-" + shift
}
