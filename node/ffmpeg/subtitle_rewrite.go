package ffmpeg

import (
	"context"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"malla/node/media"
)

// When FFmpeg converts subtitles, it drops their positions and colours, prints drawn shapes as text, and cuts
// short those that overlap in MP4. It cannot convert closed captions either. Such tracks are
// extracted first, and the conversion reads them from files.

// isCaptions reports whether the track is made from the video's closed captions.
func (s Subtitle) isCaptions() bool { return s.Index >= media.CaptionTrack.Index }

// encodesCaptions reports whether the encoded video keeps its closed captions. Each frame has a few
// letters, so none may be dropped or repeated.
func (s Conversion) encodesCaptions() bool {
	return s.video.Name == x264.Name && s.encoder != hardware && s.fps == 0 && s.subtitleLanguages != noTracks
}

// captionTracks returns a subtitle track for closed captions that the video itself loses.
func (s Conversion) captionTracks(c StreamMap) []Subtitle {
	encoder := s.format.caps.encoderOf(media.CaptionTrack.Codec)
	if c.Film == nil || !c.Film.ClosedCaptions || c.Copied.Film || s.encodesCaptions() || encoder == "" || s.subtitleLanguages == noTracks {
		return nil
	}
	return []Subtitle{{Stream: media.CaptionTrack, Encoder: encoder}}
}

// captionsOffFilter returns the filter that removes closed captions that would be garbled or shown twice.
func (s Conversion) captionsOffFilter(film media.Stream) string {
	if !film.ClosedCaptions || s.encodesCaptions() {
		return ""
	}
	return ",sidedata=delete:A53_CC"
}

// mayNeedRewrite reports whether a track must be read to see if FFmpeg would convert it properly.
func (s Subtitle) mayNeedRewrite(in description) bool {
	if s.Encoder == "copy" || s.Codec == "mov_text" || s.isCaptions() {
		return s.isCaptions()
	}
	t, exact := in.timesOf(s.Stream)
	for i := 1; i < len(t.Cues) && s.Encoder == "mov_text"; i++ {
		const rounding = 0.0005
		if t.Cues[i].From < t.Cues[i-1].To-rounding {
			return true
		}
	}
	return !exact || t.Styled || captionFormat(s.Stream) != "srt"
}

// subtitleDir returns the folder for rewritten subtitles.
func (p Params) subtitleDir() string { return p.Output + ".subtitles" }

// rewriteSubtitles writes the tracks that need it to [Params.subtitleDir], which the caller removes.
// It drops closed captions that have no text.
func (c *passes) rewriteSubtitles(ctx context.Context, s Conversion, in description) error {
	source := cueSource{dir: c.p.subtitleDir(), input: append(c.p.guardArgs(), "-i", c.p.source()), info: c.p.Info, names: c.p.inputs(), urgency: c.p.Urgency}
	for _, sub := range c.streams.Subtitles {
		if sub.mayNeedRewrite(in) || s.mayOverrun(sub, in) {
			source.tracks = append(source.tracks, sub.Stream)
		}
	}
	if len(source.tracks) == 0 {
		return nil
	}
	if err := os.MkdirAll(source.dir, 0o700); err != nil {
		return fmt.Errorf("write subtitles: %w", err)
	}
	tracks, err := c.runner.readSubtitles(ctx, source)
	if err != nil {
		return err
	}
	var kept []Subtitle
	for _, sub := range withCaptionChannels(c.streams.Subtitles, tracks) {
		marked, coloured := markColours(tracks[sub.Index])
		if sub.Encoder != "mov_text" {
			marked, sub.faded = tracks[sub.Index], coloured
		}
		cues := cuesOf(marked)
		placed := slices.ContainsFunc(cues, func(c Cue) bool { return c.Place != "" })
		differs := sub.isCaptions() || len(cues) < len(tracks[sub.Index]) ||
			slices.ContainsFunc(tracks[sub.Index], func(s media.Subtitle) bool { return s.Drawn })
		differs = differs || slices.ContainsFunc(cues, func(c Cue) bool { return s.overruns(in.Info, c.From.Seconds(), c.To.Seconds()) })
		if cues = s.cuesInRange(cues, sub, c.p.Info); sub.Encoder == "mov_text" {
			joined := oneAtATime(cues)
			differs = differs || coloured || !slices.EqualFunc(cues, joined, func(a, b Cue) bool { return a.From == b.From && a.To == b.To })
			cues = joined
		} else {
			differs = differs || placed
		}
		sub.moved = placed && sub.Encoder != "webvtt"
		if differs && len(cues) == 0 {
			if sub.isCaptions() {
				continue
			}
			cues = []Cue{{To: time.Millisecond, Text: "\u00a0"}} // MP4 omits an empty track, and the next would get its flags
		}
		if differs {
			sub.file = filepath.Join(source.dir, captionFile(sub.Stream))
			if err := sub.write(cues); err != nil {
				return fmt.Errorf("write subtitles: %w", err)
			}
		}
		kept = append(kept, sub)
	}
	c.streams.Subtitles = kept
	return nil
}

// withCaptionChannels adds a track for each further channel of closed captions that was read.
func withCaptionChannels(tracks []Subtitle, read map[int][]media.Subtitle) []Subtitle {
	for n := 1; len(read[media.CaptionTrack.Index+n]) > 0; n++ {
		next := tracks[len(tracks)-1]
		next.Index, next.Title = next.Index+1, media.CaptionTrack.Title+" "+strconv.Itoa(n+1)
		tracks = append(slices.Clip(tracks), next)
	}
	return tracks
}

func (s Subtitle) write(cues []Cue) error {
	switch s.Encoder {
	case "webvtt":
		return os.WriteFile(s.file, []byte("WEBVTT\n"+WebVTT(cues)), 0o600)
	case "mov_text":
		return os.WriteFile(s.file, []byte(subRipFile(cues, assText)), 0o600)
	}
	return os.WriteFile(s.file, []byte(subRipFile(cues, html.UnescapeString)), 0o600)
}

// cuesInRange returns the cues inside the requested range, on the clock of the other input.
func (s Conversion) cuesInRange(cues []Cue, sub Subtitle, info media.Info) (inside []Cue) {
	at := func(seconds float64) time.Duration { return time.Duration(seconds*1000) * time.Millisecond }
	skipped, end := at(s.from), s.recordingEnd(info)
	if seekArgs(info, s) == nil {
		skipped = 0
	}
	if end == 0 && sub.isCaptions() { // the last one may never be erased
		end = info.Duration - s.from
	}
	for _, c := range cues {
		if end > 0 {
			c.To = min(c.To, at(s.from+end))
		}
		if c.From < c.To && c.From >= at(s.from) && (s.to == 0 || c.To <= at(s.to+boundSlack)) {
			inside = append(inside, Cue{c.From - skipped, c.To - skipped, c.Text, c.Place})
		}
	}
	return inside
}

// withSubtitleInputs appends the rewritten subtitles to the inputs in args. It returns the tracks
// with the numbers of their inputs.
func withSubtitleInputs(args []string, tracks []Subtitle) ([]string, []Subtitle) {
	tracks = slices.Clone(tracks)
	for i, sub := range tracks {
		if sub.file == "" {
			continue
		}
		for _, arg := range args {
			if arg == "-i" {
				tracks[i].input++
			}
		}
		format := "srt"
		if sub.Encoder == "webvtt" {
			format = sub.Encoder
		}
		args = append(args, ownGuardArgs(media.Container(format), format)...)
		if sub.Encoder == "mov_text" {
			args = append(args, assTextArgs...)
		}
		args = append(args, "-seek_timestamp", "1", "-i", "file:"+sub.file)
	}
	return args, tracks
}

// mapArgs returns the arguments that make s the n-th subtitle track of the output.
func (s Subtitle) mapArgs(n int) []string {
	of := ":s:" + strconv.Itoa(n)
	if s.file == "" {
		return []string{"-map", streamSpec(s.Stream), "-c" + of, s.Encoder}
	}
	if s.Encoder != "mov_text" {
		s.Encoder = "copy"
	}
	return []string{
		"-map", strconv.Itoa(s.input) + ":0", "-c" + of, s.Encoder, "-metadata:s" + of, "language=" + s.Language,
		"-metadata:s" + of, "title=" + s.Title,
	}
}

// styleNotes says if subtitles have lost their positions or colours. ASS has a note of its own.
func (c StreamMap) styleNotes() (notes []string) {
	if slices.ContainsFunc(c.Subtitles, func(s Subtitle) bool { return s.moved && !s.isCaptions() && captionFormat(s.Stream) != "ass" }) {
		notes = append(notes, "Subtitles lost their exact positions. WebM keeps them.")
	}
	if slices.ContainsFunc(c.Subtitles, func(s Subtitle) bool { return s.faded }) {
		notes = append(notes, "Subtitles lost their colours. MKV and MP4 keep them.")
	}
	return notes
}
