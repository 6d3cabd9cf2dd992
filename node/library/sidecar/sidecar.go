// Package sidecar parses the files that accompany media files: subtitles, lyrics, cue sheets and
// .nfo files. It does not access the file system.
package sidecar

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"
)

// A Track holds what the name of a sidecar file says about its content.
type Track struct {
	Language string // BCP 47; empty if unknown
	Title    string // the rest of the name
	Forced   bool   // covers only foreign-language dialogue
	Hearing  bool   // for the hearing impaired
	Default  bool
}

// Extensions of subtitle files and of lyrics files.
var (
	subtitles = []string{".srt", ".vtt", ".ass", ".ssa", ".sub", ".smi"}
	lyrics    = []string{".lrc", ".txt"}
)

// SubtitleFolders lists the usual names of subfolders with subtitles, in lower case.
var SubtitleFolders = []string{"subs", "subtitles", "sub", "vobsubs"}

// TrackOf parses a name such as Film.en.forced.srt and reports whether the file has subtitles for
// film, such as Film.mkv. Both are base names. If apart is set, the file is in a subtitles folder
// and may omit the film's name: 2_English.srt.
func TrackOf(film, name string, apart bool) (t Track, ok bool) {
	if !slices.Contains(subtitles, strings.ToLower(path.Ext(name))) {
		return t, false
	}
	rest, mine := nameSuffix(film, name)
	if !mine && !apart {
		return t, false
	}
	t.read(rest)
	return t, true
}

// TrackFromSuffix parses the part of name that follows the film's name, whatever the extension.
func TrackFromSuffix(film, name string) (t Track) {
	rest, _ := nameSuffix(film, name)
	t.read(rest)
	return t
}

// LyricsOf parses a name such as Song.ja.lrc and reports whether the file has lyrics for song, such
// as Song.mp3.
func LyricsOf(song, name string) (t Track, ok bool) {
	if !slices.Contains(lyrics, strings.ToLower(path.Ext(name))) {
		return t, false
	}
	rest, mine := nameSuffix(song, name)
	if !mine {
		return t, false
	}
	t.read(rest)
	return t, t.Title == "" && (t.Language != "" || strings.Trim(rest, "._- ") == "")
}

// nameSuffix returns the part of name between the media file's name, with or without its extension, and
// name's own extension. If name does not start that way, it returns the whole stem and false.
func nameSuffix(media, name string) (rest string, mine bool) {
	stem := strings.TrimSuffix(name, path.Ext(name))
	for _, begin := range []string{media, strings.TrimSuffix(media, path.Ext(media))} {
		if len(stem) < len(begin) || !strings.EqualFold(stem[:len(begin)], begin) {
			continue
		}
		if rest = stem[len(begin):]; rest == "" || strings.ContainsAny(rest[:1], "._- ") {
			return rest, true
		}
	}
	return stem, false
}

var (
	between = regexp.MustCompile(`[._ -]+`)
	region  = regexp.MustCompile(`(^|[^a-zA-Z])([a-z]{2,3})_([A-Z]{2}|Han[st])($|[^a-zA-Z])`) // pt_BR
)

// read fills t from the words of text, last word first.
func (t *Track) read(text string) {
	text = region.ReplaceAllString(text, "$1$2-$3$4")
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("._ ()[]", r) })
	for len(words) > 0 {
		last := words[len(words)-1]
		switch strings.ToLower(last) {
		case "forced", "foreign":
			t.Forced = true
		case "sdh", "cc":
			t.Hearing = true
		case "default":
			t.Default = true
		case "hi": // Hindi, unless it follows a language
			if len(words) > 1 && languageOf(words[len(words)-2]) != "" {
				t.Hearing = true
				break
			}
			fallthrough
		default:
			tag := languageOf(last)
			if tag == "" || t.Language != "" {
				t.Title = strings.Trim(between.ReplaceAllString(strings.TrimLeft(strings.Join(words, " "), "0123456789 "), " "), " ")
				return
			}
			t.Language = tag
		}
		words = words[:len(words)-1]
	}
}

// languageNames maps lower-case language names, English and native, to their tags.
var languageNames = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	for _, tag := range display.Supported.Tags() {
		if base, _ := tag.Base(); tag.String() == base.String() {
			all[strings.ToLower(display.English.Languages().Name(tag))] = tag.String()
			all[strings.ToLower(display.Self.Name(tag))] = tag.String()
		}
	}
	return all
})

// releaseLanguages maps the lower-case language codes used in release names to tags. Some shadow the real
// tags of languages that hardly any film has.
var releaseLanguages = map[string]string{
	"chs": "zh-Hans", "sc": "zh-Hans", "cn": "zh-Hans", "gb": "zh-Hans", "简体": "zh-Hans", "简中": "zh-Hans",
	"cht": "zh-Hant", "tc": "zh-Hant", "tw": "zh-Hant", "big5": "zh-Hant", "繁體": "zh-Hant", "繁体": "zh-Hant", "繁中": "zh-Hant",
	"pob": "pt-BR", "ptbr": "pt-BR", "pb": "pt-BR", "jp": "ja", "kr": "ko", "cz": "cs", "ua": "uk", "gr": "el", "dk": "da",
}

// languageOf returns the tag for a word such as en, eng, pt-BR or English, or "" if it is not a
// language.
func languageOf(word string) string {
	lower := strings.ToLower(word)
	if tag := cmp.Or(releaseLanguages[lower], languageNames()[lower]); tag != "" {
		return tag
	}
	if len(word) < 2 || len(word) > 8 || len(word) > 3 && !strings.Contains(word, "-") {
		return ""
	}
	tag, err := language.Parse(word)
	if err != nil {
		return ""
	}
	return tag.String()
}
