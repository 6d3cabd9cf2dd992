package sidecar

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// MaxSheet is the maximum size of a cue sheet, in bytes.
const MaxSheet = 1 << 20

// maxTracks is the maximum number of tracks in a cue sheet.
const maxTracks = 300

// A Sheet is a parsed cue sheet, which says where the tracks of an album start within its files.
type Sheet struct {
	Tags  map[string]string // album tags, with FFmpeg's names
	Files []SheetFile
}

// A SheetFile is a file named in a cue sheet, with the tracks that start in it.
type SheetFile struct {
	Name  string // base name
	Songs []SheetTrack
}

// A SheetTrack is a track of a cue sheet.
type SheetTrack struct {
	At   int64             // start, in frames of 1/75 second
	Data bool              // a data track, which only marks the end of the previous track
	Tags map[string]string // track tags, without those of the album
}

// sheetTags maps a cue sheet keyword, with or without REM, to its album tag and its track tag.
var sheetTags = map[string][2]string{
	"TITLE": {"album", "title"}, "PERFORMER": {"album_artist", "artist"}, "SONGWRITER": {"composer", "composer"}, "COMPOSER": {"composer", "composer"},
	"GENRE": {"genre", "genre"}, "DATE": {"date", "date"}, "DISCNUMBER": {"disc", "disc"},
	"REPLAYGAIN_ALBUM_GAIN": {"replaygain_album_gain", ""}, "REPLAYGAIN_ALBUM_PEAK": {"replaygain_album_peak", ""},
	"REPLAYGAIN_TRACK_GAIN": {"", "replaygain_track_gain"}, "REPLAYGAIN_TRACK_PEAK": {"", "replaygain_track_peak"},
}

// ParseCueSheet parses a cue sheet in any charset. Its errors are meant for users and name the faulty line.
func ParseCueSheet(data []byte) (Sheet, error) {
	r := sheetReader{Sheet: Sheet{Tags: map[string]string{}}}
	line := 0
	for text := range strings.SplitSeq(decoded(data, ""), "\n") {
		line++
		if err := r.read(strings.TrimSpace(plainQuotes.Replace(text))); err != nil {
			return Sheet{}, fmt.Errorf("line %d: %w", line, err)
		}
	}
	if r.song != nil && !r.hasStart {
		return Sheet{}, r.lacksIndex()
	}
	if r.songs == 0 {
		return Sheet{}, errors.New("it lists no songs: no line begins with TRACK")
	}
	return r.Sheet, nil
}

// plainQuotes normalizes the tabs and typographic quotes of hand-edited sheets.
var plainQuotes = strings.NewReplacer("\t", " ", "“", `"`, "”", `"`, "„", `"`)

type sheetReader struct {
	Sheet
	song     *SheetTrack // the current track; nil while the lines describe the album
	hasStart bool        // the start of the current track is known
	songs    int
}

func (r *sheetReader) read(line string) error {
	word, rest, _ := strings.Cut(line, " ")
	word, rest = strings.ToUpper(word), strings.TrimSpace(rest)
	if word == "REM" {
		word, rest, _ = strings.Cut(rest, " ")
		if word = strings.ToUpper(word); word == "TITLE" || word == "PERFORMER" {
			return nil // an ordinary comment
		}
	}
	switch word {
	case "FILE":
		r.Files = append(r.Files, SheetFile{Name: fileOfSheet(rest)})
		return nil
	case "TRACK":
		return r.track(rest)
	case "INDEX":
		return r.index(rest)
	}
	if names, known := sheetTags[word]; known {
		tags, name := r.Tags, names[0]
		if r.song != nil {
			tags, name = r.song.Tags, names[1]
		}
		if value := tagValue(unquoted(rest)); name != "" && value != "" && tags[name] == "" {
			tags[name] = value
		}
	}
	return nil
}

func (r *sheetReader) lacksIndex() error {
	return fmt.Errorf("song %s has no INDEX 01 line to mark its start", r.song.Tags["track"])
}

func (r *sheetReader) track(rest string) error {
	if r.song != nil && !r.hasStart {
		return r.lacksIndex()
	}
	number, kind, _ := strings.Cut(rest, " ")
	n, err := strconv.Atoi(number)
	switch r.songs++; {
	case r.songs > maxTracks:
		return fmt.Errorf("there are more than %d songs", maxTracks)
	case err != nil || n < 0 || n > 9999:
		return fmt.Errorf("%q is not a valid track number", truncate(number))
	}
	r.song, r.hasStart = &SheetTrack{
		Data: kind != "" && !strings.EqualFold(strings.TrimSpace(kind), "AUDIO"),
		Tags: map[string]string{"track": strconv.Itoa(n)},
	}, false
	return nil
}

// index parses an INDEX line. A track starts at its first index other than 00, which is the pregap,
// and belongs to the file most recently named at that point.
func (r *sheetReader) index(rest string) error {
	number, at, _ := strings.Cut(rest, " ")
	n, err := strconv.Atoi(number)
	if err != nil {
		return fmt.Errorf("%q is not a valid index number", truncate(number))
	}
	if r.song == nil || r.hasStart || n == 0 {
		return nil
	}
	if len(r.Files) == 0 {
		return errors.New("a FILE line with the name of the audio file must come first")
	}
	if r.song.At, err = frames(strings.TrimSpace(at)); err != nil {
		return err
	}
	f := &r.Files[len(r.Files)-1]
	if last := len(f.Songs) - 1; last >= 0 && f.Songs[last].At >= r.song.At {
		return fmt.Errorf("song %s begins before song %s has ended", r.song.Tags["track"], f.Songs[last].Tags["track"])
	}
	f.Songs, r.hasStart = append(f.Songs, *r.song), true // later lines still reach the copy, which shares the tag map
	return nil
}

var frameTime = regexp.MustCompile(`^(\d{1,4}):([0-5]?\d):([0-7]?\d)$`)

// frames converts minutes:seconds:frames to frames of 1/75 second.
func frames(text string) (int64, error) {
	const second, minute = 75, 60 * 75
	parts := frameTime.FindStringSubmatch(text)
	if parts == nil {
		return 0, fmt.Errorf("%q is not a valid time: it must be minutes:seconds:frames, such as 03:25:40", truncate(text))
	}
	var n [3]int64
	for i := range n {
		n[i], _ = strconv.ParseInt(parts[i+1], 10, 64) // the pattern allows only digits
	}
	if n[2] >= second {
		return 0, fmt.Errorf("%q is not a valid time: a second has %d frames", truncate(text), second)
	}
	return n[0]*minute + n[1]*second + n[2], nil
}

// fileOfSheet returns the base name from the arguments of a FILE line, without the file type.
func fileOfSheet(text string) string {
	if !strings.HasPrefix(text, `"`) {
		text = strings.TrimSpace(text[:cmp.Or(max(strings.LastIndexByte(text, ' '), 0), len(text))])
	}
	name := tagValue(unquoted(text))
	return name[strings.LastIndexAny(name, `/\`)+1:]
}

// unquoted returns the text between the first and the last quotation mark, since titles may contain
// some.
func unquoted(text string) string {
	if end := strings.LastIndexByte(text, '"'); strings.HasPrefix(text, `"`) && end > 0 {
		return text[1:end]
	}
	return text
}

// tagValue makes text fit for a tag: it replaces control characters and limits the length.
func tagValue(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
	if len(text) > maxValue {
		text = strings.ToValidUTF8(text[:maxValue], "")
	}
	return strings.TrimSpace(text)
}

// truncate truncates text for use in an error message.
func truncate(text string) string {
	const most = 40 // bytes
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "…"
	}
	return text
}
