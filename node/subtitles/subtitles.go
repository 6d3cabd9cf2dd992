// Package subtitles extracts text subtitles and closed captions from videos, and writes them as WebVTT or SubRip.
package subtitles

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/charset"
	"malla/node/media/matroska"
	"malla/node/media/subtitle"
)

// A Cue is a subtitle or chapter title with its time range. Text is WebVTT cue text, with no markup
// other than italics, bold and underline.
type Cue struct {
	From, To time.Duration // from the start of the video
	Text     string
	Place    subtitle.Place
}

// maxCaptions is the size limit of a subtitle track, in bytes.
const maxCaptions = 32 << 20

// A Source says which subtitles to read from where.
type Source struct {
	Dir     string   // for temporary files
	Input   []string // ffmpeg's arguments
	Names   []string // which the log must not contain
	Info    media.Info
	Tracks  []media.Stream
	Urgency ffmpeg.Urgency

	Paths []string // of the files whose concatenation is the video
	Texts []string // of the subtitle files in Info
}

// OwnText returns a track that FFmpeg cannot read from the video, in its [Format].
func (v Source) OwnText(ctx context.Context, track media.Stream) (string, error) {
	if n := track.Index - media.FirstFileTrack; track.IsFile() {
		if n >= len(v.Texts) {
			return "", errors.New("a subtitle file is missing")
		}
		return v.Texts[n], nil
	}
	f, err := ffmpeg.OpenMultiFile(ctx, v.Paths)
	if err != nil {
		return "", err
	}
	defer f.Close()
	blocks, err := matroska.WebVTTCues(f, f.Size, track.Index, maxCaptions)
	start := time.Duration(v.Info.StartTime() * float64(time.Second))
	for i, c := range blocks {
		blocks[i] = subtitle.Cue{From: max(0, c.From-start), To: max(0, c.To-start), Text: subtitle.FromWebVTT(c.Text),
			Place: subtitle.PlaceOf(string(c.Place), c.Text)}
	}
	return "WEBVTT\n" + WebVTT(CuesOf(blocks)), err
}

// Read reads the whole file without decoding video or audio, and returns the tracks by index.
// Further channels of closed captions have the indexes after that of [media.CaptionTrack].
func Read(ctx context.Context, r *ffmpeg.Runner, v Source) (_ map[int][]subtitle.Cue, err error) {
	defer r.FailOnPanic(&err)
	all := map[int][]subtitle.Cue{}
	for _, s := range v.Tracks {
		if s.IsOwnText() {
			text, err := v.OwnText(ctx, s)
			if err != nil {
				return nil, fmt.Errorf("read subtitles: %w", err)
			}
			all[s.Index] = parseSubtitles(text, Format(s))
		}
	}
	if v.Tracks = slices.DeleteFunc(slices.Clone(v.Tracks), media.Stream.IsOwnText); len(v.Tracks) == 0 {
		return all, nil
	}
	limits, closed := r.ReadLimits(v.Info.Size, v.Urgency), &subtitle.CaptionReader{}
	limits.FileBytes, limits.OpenFiles = maxCaptions, ffmpeg.MaxInputFiles+ffmpeg.MaxOpenFiles
	_, failed := r.Exec(ctx, ffmpeg.Command{Args: captionArgs(v), Dir: v.Dir, Paths: v.Names, Stdout: parserInput{r, closed}, Limits: limits})
	if told, ok := errors.AsType[*ffmpeg.Error](failed); failed != nil &&
		(!ok || told.Transient() || told.Kind == ffmpeg.TimeLimit || told.Kind == ffmpeg.BadOutput) {
		return nil, failed // a retry may read all of them
	}
	for _, s := range v.Tracks {
		if s == media.CaptionTrack {
			for n, channel := range closed.Channels() {
				all[s.Index+n] = channel
			}
			continue
		}
		path := filepath.Join(v.Dir, FileName(s))
		text, err := os.ReadFile(path)
		if err == nil {
			err = os.Remove(path)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("read subtitles: %w", err)
		}
		all[s.Index] = parseSubtitles(charset.ToUTF8(text, s.Language), Format(s))
	}
	if failed != nil &&
		!slices.ContainsFunc(v.Tracks, func(s media.Stream) bool { return len(all[s.Index]) > 0 }) {
		return nil, failed
	}
	return all, nil // partial subtitles of a damaged file are better than none
}

func FileName(s media.Stream) string { return "captions" + strconv.Itoa(s.Index) }

// Format returns the format in which a track is extracted. Those with positions stay as they are.
func Format(s media.Stream) string {
	if s.Codec == "ass" || s.Codec == "webvtt" {
		return s.Codec
	}
	return "srt"
}

// captionArgs returns the arguments that extract the tracks. Invalid UTF-8 is passed through;
// otherwise FFmpeg would drop the whole cue.
func captionArgs(v Source) []string {
	args := slices.Concat(ffmpeg.QuietArgs("error", 1), []string{"-threads", "1", "-sub_charenc_mode", "ignore", "-fflags", "+genpts"},
		ffmpeg.DiscontinuityArgs(v.Info), v.Input)
	for _, s := range v.Tracks {
		if s == media.CaptionTrack {
			args = append(args, closedCaptionArgs(v.Info)...)
			continue
		}
		format, encoder := Format(s), "copy"
		if format == "srt" {
			encoder = format
		}
		args = append(args, "-map", ffmpeg.StreamSpec(s), "-c:s:0", encoder, "-dn", "-map_metadata", "-1",
			"-map_chapters", "-1", "-f", format, "file:"+FileName(s))
	}
	return args
}

// closedCaptionArgs returns the outputs that feed a [subtitle.CaptionReader].
func closedCaptionArgs(info media.Info) []string {
	film, _ := info.Video()
	args := []string{
		"-map", ffmpeg.StreamSpec(film), "-c", "copy", "-map_metadata", "-1", "-mpegts_copyts", "1", "-avoid_negative_ts", "disabled",
		"-f", "mpegts", "pipe:1",
	}
	if sound, ok := info.Audio(); ok { // in a broadcast, time starts with the first track that is used
		args = append(args, "-map", "0:"+strconv.Itoa(sound.Index), "-c", "copy", "-f", "null", "-")
	}
	return args
}

var (
	cueHead           = regexp.MustCompile(`(?m)^(?:[^\r\n]+\r?\n)??(?:(\d+):)?(\d\d):(\d\d)[,.](\d{3}) --> (?:(\d+):)?(\d\d):(\d\d)[,.](\d{3})[^\n]*\n`)
	unsupportedMarkup = regexp.MustCompile(`</?font[^<>]*>|\{\\[^{}]*\}`)                                          // markup that WebVTT lacks
	drawing           = regexp.MustCompile(`(?:^|>)m(?: -?\d+(?:\.\d+)?){2}(?: (?:[mnlbspc]|-?\d+(?:\.\d+)?))* ?`) // ASS drawing commands
	styles            = regexp.MustCompile(`&lt;(/?[ibu])&gt;`)
	escapedEntity     = regexp.MustCompile(`&amp;#?\w+;`)

	// FFmpeg writes the usual fields of ASS, whatever this line says.
	eventFormat = regexp.MustCompile(`(?im)^Format:.*\btext\b.*`)
)

// parseSubtitles parses a [Format] as FFmpeg writes it.
func parseSubtitles(text, format string) (all []subtitle.Cue) {
	if format == "ass" {
		return subtitle.ParseASS(eventFormat.ReplaceAllString(text, ""))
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
		if format == "webvtt" {
			body = subtitle.FromWebVTT(strings.TrimSpace(body))
		}
		all = append(all, subtitle.Cue{From: clockTime(n[1:5]), To: clockTime(n[5:]), Text: body, Place: subtitle.PlaceOf(settings, body)})
	}
	return all
}

// CuesOf returns the subtitles that have text as cues, in order.
func CuesOf(track []subtitle.Cue) (all []Cue) {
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
	return FillEndTimes(all)
}

// vttEscaper escapes text for WebVTT.
var vttEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\r", "\n", "\x00", "")

// duplicateWindow is how many preceding cues are checked for a duplicate. ASS draws shadows and colours as
// separate cues with the same text.
const duplicateWindow = 8

func clockTime(n []int) time.Duration {
	return time.Duration(((n[0]*60+n[1])*60+n[2])*1000+n[3]) * time.Millisecond
}

// FillEndTimes gives an end time to cues that have none. The cues must be sorted.
func FillEndTimes(all []Cue) []Cue {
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
		line = strings.TrimSpace(line)
		if line != "" { // an empty line would end the cue
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// TitleText converts a title to cue text, escaping all markup.
func TitleText(title string) string {
	return vttEscaper.Replace(strings.Join(strings.Fields(title), " "))
}

// A parserInput guards a parser of a child's output, which runs in a goroutine of its own.
type parserInput struct {
	runner *ffmpeg.Runner
	parser io.Writer
}

func (p parserInput) Write(b []byte) (n int, err error) {
	defer p.runner.FailOnPanic(&err)
	return p.parser.Write(b)
}
