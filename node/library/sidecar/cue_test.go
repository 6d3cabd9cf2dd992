package sidecar

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"
)

const ripped = `REM GENRE "Jazz"
REM DATE 1959
REM DISCNUMBER 2
REM COMMENT "ExactAudioCopy v1.3"
CATALOG 0886972492421
PERFORMER "The Quartet"
TITLE "Late at 12" Speed"
FILE "D:\Rips\Late.wav" WAVE
  TRACK 01 AUDIO
    TITLE "Opening"
    PERFORMER "The Quartet; A Guest"
    ISRC USSM15900113
    INDEX 01 00:00:33
  TRACK 02 AUDIO
    FLAGS DCP
    INDEX 00 03:10:00
    INDEX 01 03:12:74
    INDEX 02 05:00:00
  TRACK 03 MODE1/2352
    INDEX 01 10:00:00
`

func read(t *testing.T, data []byte) Sheet {
	t.Helper()
	s, err := ParseCueSheet(data)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestCueSheetListsSongs(t *testing.T) {
	for name, data := range map[string][]byte{
		"plain":               []byte(ripped),
		"of Windows":          []byte("\ufeff" + strings.ReplaceAll(ripped, "\n", "\r\n")),
		"of an old Mac":       []byte(strings.ReplaceAll(ripped, "\n", "\r")),
		"in lower case":       []byte(strings.NewReplacer("TRACK", "track", "INDEX", "Index", "REM", "rem", "FILE", "file").Replace(ripped)),
		"without a last end":  []byte(strings.TrimSpace(ripped)),
		"with tabs":           []byte(strings.NewReplacer("    ", "\t\t", "TRACK ", "TRACK\t", "INDEX 01 ", "INDEX\t01\t", "TITLE ", "TITLE\t", "DATE ", "DATE\t").Replace(ripped)),
		"of a word processor": []byte(strings.NewReplacer(" \"", " “", "\"\n", "”\n", "\" WAVE", "” WAVE").Replace(ripped)),
	} {
		s := read(t, data)
		want := map[string]string{"genre": "Jazz", "date": "1959", "disc": "2", "album_artist": "The Quartet", "album": `Late at 12" Speed`}
		if !maps.Equal(s.Tags, want) {
			t.Errorf("%s: the album has %v, want %v", name, s.Tags, want)
		}
		if len(s.Files) != 1 || s.Files[0].Name != "Late.wav" || len(s.Files[0].Songs) != 3 {
			t.Fatalf("%s: it has %+v", name, s.Files)
		}
		songs := s.Files[0].Songs
		if songs[0].At != 33 || songs[1].At != (3*60+12)*75+74 || songs[1].Data || !songs[2].Data {
			t.Errorf("%s: songs are at %+v", name, songs)
		}
		if !maps.Equal(songs[0].Tags, map[string]string{"track": "1", "title": "Opening", "artist": "The Quartet; A Guest"}) || !maps.Equal(songs[1].Tags, map[string]string{"track": "2"}) {
			t.Errorf("%s: songs are %v and %v", name, songs[0].Tags, songs[1].Tags)
		}
	}
}

func TestCueSongIsInTheFileWhereItBegins(t *testing.T) {
	s := read(t, []byte("FILE a.wav WAVE\nTRACK 1 AUDIO\nINDEX 01 00:00:00\nTRACK 2 AUDIO\nINDEX 00 04:00:00\nFILE \"b side.wav\" WAVE\nINDEX 01 00:00:00\nTRACK 3 AUDIO\nINDEX 01 02:00:00"))
	var found []string
	for _, f := range s.Files {
		for _, song := range f.Songs {
			found = append(found, f.Name+" "+song.Tags["track"])
		}
	}
	if want := []string{"a.wav 1", "b side.wav 2", "b side.wav 3"}; !slices.Equal(found, want) {
		t.Errorf("found %q, want %q", found, want)
	}
}

func TestSheetsInOldLetters(t *testing.T) {
	for title, encode := range map[string]func(string) (string, error){
		"Café élan déjà vu":   charmap.Windows1252.NewEncoder().String,
		"Für Elise":           charmap.Windows1252.NewEncoder().String,
		"Подмосковные вечера": charmap.Windows1251.NewEncoder().String,
		"上を向いて歩こう":            japanese.ShiftJIS.NewEncoder().String,
		"Ünïcode 夜":           unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String,
	} {
		data, err := encode("TITLE \"" + title + "\"\r\nFILE \"x.wav\" WAVE\r\nTRACK 01 AUDIO\r\nINDEX 01 00:00:00\r\n")
		if err != nil {
			t.Fatal(err)
		}
		if got := read(t, []byte(data)).Tags["album"]; got != title {
			t.Errorf("%q is read as %q", title, got)
		}
	}
}

func TestCueSheetThatIsBrokenSaysWhy(t *testing.T) {
	const begin = "FILE x.wav WAVE\nTRACK 01 AUDIO\n"
	for text, want := range map[string]string{
		"":                                      "it lists no songs",
		"just a note":                           "it lists no songs",
		begin:                                   "song 1 has no INDEX 01 line",
		begin + "TRACK 02 AUDIO\n":              "line 3: song 1 has no INDEX 01 line",
		begin + "INDEX 01 1:2":                  `line 3: "1:2" is not a valid time`,
		begin + "INDEX 01 00:61:00":             "is not a valid time",
		begin + "INDEX 01 00:00:75":             "a second has 75 frames",
		begin + "INDEX x 00:00:00":              "not a valid index number",
		"TRACK one AUDIO":                       `"one" is not a valid track number`,
		"TRACK 01 AUDIO\nINDEX 01 00:00:00":     "line 2: a FILE line with the name of the audio file must come first",
		strings.Repeat("TRACK 1\nINDEX 0\n", 2): "has no INDEX 01 line",
		begin + "INDEX 01 02:00:00\nTRACK 2 AUDIO\nINDEX 01 01:00:00": "line 5: song 2 begins before song 1 has ended",
	} {
		if _, err := ParseCueSheet([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func FuzzCue(f *testing.F) {
	f.Add([]byte(ripped))
	f.Add([]byte("\ufeffFILE \"\" WAVE\rTRACK 1\rINDEX 1 0:0:0"))
	f.Add([]byte("\x82\xa0REM \xe9\""))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := ParseCueSheet(data)
		if err != nil {
			if !utf8.ValidString(err.Error()) || len(err.Error()) > 500 {
				t.Errorf("the error is %q", err)
			}
			return
		}
		all := []map[string]string{s.Tags}
		for _, file := range s.Files {
			if strings.ContainsAny(file.Name, `/\`) {
				t.Errorf("%q leads out of the folder", file.Name)
			}
			at := int64(-1)
			for _, song := range file.Songs {
				if song.At <= at || song.Tags["track"] == "" {
					t.Errorf("%+v comes behind %d", song, at)
				}
				at = song.At
				all = append(all, song.Tags)
			}
		}
		for _, tags := range all {
			for name, value := range tags {
				if value == "" || len(value) > maxValue || !utf8.ValidString(value) || strings.ContainsAny(value, "\n\x00") {
					t.Errorf("%s is %q", name, value)
				}
			}
		}
	})
}
