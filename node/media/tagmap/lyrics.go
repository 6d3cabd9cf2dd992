package tagmap

import "strings"

// LyricsTag is the name of the lyrics tag.
const LyricsTag = "lyrics"

const (
	MaxLyrics      = 256 << 10 // bytes per text
	MaxLyricsTexts = 8         // texts per file: several languages, or synced and unsynced
)

// A Lyrics collects the lyrics of a file from all its tags.
type Lyrics struct{ Texts []string }

// lyricsNames holds the names of tags with lyrics, in lower case without spaces. FFmpeg writes a
// TXXX frame named USLT.
var lyricsNames = map[string]bool{LyricsTag: true, "unsyncedlyrics": true, "syncedlyrics": true, "uslt": true, "wm/lyrics": true}

// Add stores a tag's value if the tag holds lyrics. FFmpeg appends the language to the name.
func (l *Lyrics) Add(name, value string) {
	name = strings.ToLower(strings.ReplaceAll(name, " ", ""))
	if !lyricsNames[name] && !strings.HasPrefix(name, LyricsTag+"-") || strings.TrimSpace(value) == "" || len(l.Texts) == MaxLyricsTexts {
		return
	}
	l.Texts = append(l.Texts, value)
}
