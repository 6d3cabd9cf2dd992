package ffmpeg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/node/media"
)

// A Cue is a subtitle or chapter title with its time range. Text is WebVTT cue text, with no markup
// other than italics, bold and underline.
type Cue struct {
	From, To time.Duration // from the start of the video
	Text     string
	Place    media.Place
}

// maxCaptions is the size limit of a subtitle track, in bytes.
const maxCaptions = 32 << 20

// Captions extracts the [media.Info.TextTracks] of a video, keyed by stream index. It blocks while the file
// is read. Errors are as for [Runner.Convert].
func (r *Runner) Captions(ctx context.Context, v InputFile) (map[int][]Cue, error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	source := v.cueSource()
	if len(source.tracks) == 0 {
		return nil, &Error{Kind: Unfit, Msg: "The file has no text subtitles."}
	}
	tracks, err := r.readSubtitles(ctx, source)
	if err != nil {
		return nil, err
	}
	all := map[int][]Cue{}
	for _, s := range source.tracks {
		all[s.Index] = cuesOf(tracks[s.Index])
	}
	return all, nil
}

// A cueSource says which subtitles to read from where.
type cueSource struct {
	dir     string   // for temporary files
	input   []string // ffmpeg's arguments
	names   []string // which the log must not contain
	info    media.Info
	tracks  []media.Stream
	urgency Urgency
}

func (v InputFile) cueSource() cueSource {
	guards, source := v.input(subtitledList)
	return cueSource{dir: v.Dir, input: append(guards, "-i", source), info: v.Info, tracks: v.Info.TextTracks(), urgency: Watched}
}

// readSubtitles reads the whole file without decoding video or audio, and returns the tracks by index.
// Further channels of closed captions have the indexes after that of [media.CaptionTrack].
func (r *Runner) readSubtitles(ctx context.Context, v cueSource) (_ map[int][]media.Subtitle, err error) {
	defer r.failOnPanic(&err)
	limits, closed := r.readLimits(v.info.Size, v.urgency), &media.CaptionReader{}
	limits.file, limits.files = maxCaptions, MaxInputFiles+maxOpenFiles
	res, err := runChild(ctx, child{
		path:   r.tools.FFmpeg,
		launch: r.tools.launch(),
		dir:    v.dir,
		args:   r.tools.dialect.translate(captionArgs(v)),
		stdout: parserInput{r, closed},
		limits: limits,
	})
	log := logText(res.stderr, v.names...)
	if err != nil {
		return nil, stopped(ctx, err, log)
	}
	all := map[int][]media.Subtitle{}
	for _, s := range v.tracks {
		if s == media.CaptionTrack {
			for n, channel := range closed.Channels() {
				all[s.Index+n] = channel
			}
			continue
		}
		path := filepath.Join(v.dir, captionFile(s))
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.Remove(path)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("read subtitles: %w", err)
		}
		all[s.Index] = parseSubtitles(media.ToUTF8(text, s.Language), captionFormat(s))
	}
	if res.ok {
		return all, nil
	}
	err = failure(res, log, Progress{}, limits.cpu)
	if told := (*Error)(nil); errors.As(err, &told) && told.Transient() ||
		!slices.ContainsFunc(v.tracks, func(s media.Stream) bool { return len(all[s.Index]) > 0 }) {
		return nil, err // a retry may read all of them
	}
	return all, nil // partial subtitles of a damaged file are better than none
}

func captionFile(s media.Stream) string { return "captions" + strconv.Itoa(s.Index) }

// captionFormat returns the format in which a track is extracted. Those with positions stay as they are.
func captionFormat(s media.Stream) string {
	if s.Codec == "ass" || s.Codec == "webvtt" {
		return s.Codec
	}
	return "srt"
}

// captionArgs returns the arguments that extract the tracks. Invalid UTF-8 is passed through;
// otherwise FFmpeg would drop the whole cue.
func captionArgs(v cueSource) []string {
	args := slices.Concat(quietArgs("error", 1), []string{"-threads", "1", "-sub_charenc_mode", "ignore", "-fflags", "+genpts"},
		discontinuityArgs(v.info), v.input)
	for _, s := range v.tracks {
		if s == media.CaptionTrack {
			args = append(args, closedCaptionArgs(v.info)...)
			continue
		}
		format, encoder := captionFormat(s), "copy"
		if format == "srt" {
			encoder = format
		}
		args = append(args, "-map", streamSpec(s), "-c:s:0", encoder, "-dn", "-map_metadata", "-1", "-map_chapters", "-1", "-f", format, "file:"+captionFile(s))
	}
	return args
}

// closedCaptionArgs returns the outputs that feed a [media.CaptionReader].
func closedCaptionArgs(info media.Info) []string {
	film, _ := info.Video()
	args := []string{
		"-map", streamSpec(film), "-c", "copy", "-map_metadata", "-1", "-mpegts_copyts", "1", "-avoid_negative_ts", "disabled",
		"-f", "mpegts", "pipe:1",
	}
	if sound, ok := info.Audio(); ok { // in a broadcast, time starts with the first track that is used
		args = append(args, "-map", "0:"+strconv.Itoa(sound.Index), "-c", "copy", "-f", "null", "-")
	}
	return args
}

var (
	cueHead           = regexp.MustCompile(`(?m)^(?:[^\r\n]+\r?\n)??(?:(\d+):)?(\d\d):(\d\d)[,.](\d{3}) --> (?:(\d+):)?(\d\d):(\d\d)[,.](\d{3})[^\n]*\n`)
	eventFormat       = regexp.MustCompile(`(?im)^Format:.*\btext\b.*`) // FFmpeg writes the usual fields, whatever this line says
	webVTTMarkup      = regexp.MustCompile(`</?(?:c|v|lang|ruby|rt|\d+:)\b[^<>]*>|(<[ibu])\.[^<>]*`)
	unsupportedMarkup = regexp.MustCompile(`</?font[^<>]*>|\{\\[^{}]*\}`)                                          // markup that WebVTT lacks
	drawing           = regexp.MustCompile(`(?:^|>)m(?: -?\d+(?:\.\d+)?){2}(?: (?:[mnlbspc]|-?\d+(?:\.\d+)?))* ?`) // ASS drawing commands
	styles            = regexp.MustCompile(`&lt;(/?[ibu])&gt;`)
	escapedEntity     = regexp.MustCompile(`&amp;#?\w+;`)
)

// parseSubtitles parses a [captionFormat] as FFmpeg writes it.
func parseSubtitles(text, format string) (all []media.Subtitle) {
	switch format {
	case "ass":
		return media.ParseASS(eventFormat.ReplaceAllString(text, ""))
	case "webvtt":
		text = webVTTMarkup.ReplaceAllString(text, "$1")
	}
	heads := cueHead.FindAllStringSubmatchIndex(text, -1)
	for i, head := range heads {
		end := len(text)
		if i+1 < len(heads) {
			end = heads[i+1][0]
		}
		var n [9]int
		for j := 1; j < len(n); j++ {
			if head[2*j] >= 0 {
				n[j], _ = strconv.Atoi(text[head[2*j]:head[2*j+1]])
			}
		}
		settings, body := text[head[len(head)-1]:head[1]], text[head[1]:end]
		all = append(all, media.Subtitle{From: clockTime(n[1:5]), To: clockTime(n[5:]), Text: body, Place: media.PlaceOf(settings, body)})
	}
	return all
}

// cuesOf returns the subtitles that have text as cues, in order.
func cuesOf(track []media.Subtitle) (all []Cue) {
	for _, s := range track {
		c := Cue{s.From, s.To, cueText(s.Text), s.Place}
		same := func(o Cue) bool {
			return o.From == c.From && o.To == c.To && o.Text == c.Text && o.Place.Above() == c.Place.Above()
		}
		if c.Text != "" && !slices.ContainsFunc(all[max(0, len(all)-duplicateWindow):], same) {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b Cue) int { return cmp.Compare(a.From, b.From) })
	return fillEndTimes(all)
}

// vttEscaper escapes text for WebVTT.
var vttEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\r", "\n", "\x00", "")

// duplicateWindow is how many preceding cues are checked for a duplicate. ASS draws shadows and colours as
// separate cues with the same text.
const duplicateWindow = 8

func clockTime(n []int) time.Duration {
	return time.Duration(((n[0]*60+n[1])*60+n[2])*1000+n[3]) * time.Millisecond
}

// fillEndTimes gives an end time to cues that have none. The cues must be sorted.
func fillEndTimes(all []Cue) []Cue {
	const most = 5 * time.Second
	later := time.Duration(math.MaxInt64) // start of the next cue that begins later than this one
	for i, c := range slices.Backward(all) {
		if i+1 < len(all) && all[i+1].From > c.From {
			later = all[i+1].From
		}
		if c.To <= c.From {
			all[i].To = min(c.From+most, later)
		}
	}
	return all
}

// cueText converts the text of a SubRip cue to WebVTT.
func cueText(text string) string {
	text = drawing.ReplaceAllString(unsupportedMarkup.ReplaceAllString(text, ""), "")
	text = styles.ReplaceAllString(vttEscaper.Replace(strings.ReplaceAll(text, `\h`, " ")), "<$1>")
	text = escapedEntity.ReplaceAllStringFunc(text, func(entity string) string {
		return vttEscaper.Replace(html.UnescapeString("&" + entity[len("&amp;"):]))
	})
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" { // an empty line would end the cue
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// Chapters reads the chapters of the file at the absolute path. The file may be sparse, with only
// the spans of its [media.Outline] filled. A chapter without a title gets its number, and one without
// a length lasts until the next.
func (r *Runner) Chapters(ctx context.Context, path string, info media.Info, begin float64) ([]Cue, error) {
	if err := checkPath(path); err != nil {
		return nil, err
	}
	out, limits := &cappedBuffer{limit: maxProbeOutput}, r.probeLimits(info.Size)
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		out.Reset()
		return runChild(ctx, child{path: r.tools.FFprobe, launch: r.tools.launch(), args: chapterArgs(path, info.Container), stdout: out, limits: limits})
	})
	if err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	if !res.ok {
		return nil, unreadable(info.Container, path, res)
	}
	var told struct {
		Chapters []struct {
			Start media.Text        `json:"start_time"`
			End   media.Text        `json:"end_time"`
			Tags  map[string]string `json:"tags"`
		} `json:"chapters"`
	}
	if err := json.Unmarshal(out.Bytes(), &told); err != nil {
		return nil, fmt.Errorf("chapters: %w", err)
	}
	var all []Cue
	for i, c := range told.Chapters {
		at := func(t media.Text) time.Duration {
			const longest = 1e9 // seconds; prevents overflow
			return time.Duration(math.Round(min(max(0, t.Number()-begin), longest)*1000)) * time.Millisecond
		}
		all = append(all, Cue{From: at(c.Start), To: at(c.End), Text: cmp.Or(titleText(c.Tags["title"]), strconv.Itoa(i+1))})
	}
	slices.SortStableFunc(all, func(a, b Cue) int { return cmp.Compare(a.From, b.From) })
	next := time.Duration(info.Duration * float64(time.Second))
	for i, c := range slices.Backward(all) {
		if c.To <= c.From {
			all[i].To = next
		}
		next = c.From
	}
	return fillEndTimes(all), nil
}

func chapterArgs(path string, c media.Container) []string {
	args := []string{"-hide_banner", "-v", "error", "-max_alloc", strconv.Itoa(maxAlloc), "-threads", "1",
		"-print_format", "json=compact=1", "-show_entries", "chapter=start_time,end_time:chapter_tags=title"}
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}

// titleText converts a title to cue text, escaping all markup.
func titleText(title string) string {
	return vttEscaper.Replace(strings.Join(strings.Fields(title), " "))
}
