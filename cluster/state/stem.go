package state

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// stemLevel returns the format level that a command with this Stem value requires. Without a stem
// the extension starts at the last dot, which is wrong for "Vol. 2 - Intro".
func stemLevel(stem string) int {
	if stem != "" {
		return 3
	}
	return 1
}

// otherExtension matches likely extensions that malla does not know, as in "Song.m4p". It does not
// match in "Dr.Who" or "Symphony No.5".
var otherExtension = regexp.MustCompile(`^\.(?:\d?[a-z][a-z0-9]{0,4}|[A-Z]+\d[A-Z0-9]*)$`)

// Stem returns the Stem value for a command: the name without its extension. It returns "" if the
// extension starts at the last dot, or if the mesh's format level does not support stems.
func (v *View) Stem(name, stem string) string {
	if v.Level() < stemLevel(stem) || stem == stemOf(name, "") || stem == name && otherExtension.MatchString(path.Ext(name)) {
		return ""
	}
	return stem
}

// stemOf returns name without its extension, using stem if the command specified one.
func stemOf(name, stem string) string {
	if stem != "" && strings.HasPrefix(name, stem) {
		return stem
	}
	return strings.TrimSuffix(name, path.Ext(name))
}

// numbered turns "song.mp3" into "song (2).mp3", truncated to MaxNameLen.
func numbered(name, stem string, n int) string {
	stem = stemOf(name, stem)
	if stem == "" { // the name starts with a dot
		stem = name
	}
	tail := fmt.Sprintf(" (%d)%s", n, name[len(stem):])
	return truncateUTF8(stem, MaxNameLen-len(tail)) + tail
}

// numbered numbers a name whose stem is not specified. Since ArrivalLevel, "Vol. 2 - Intro" has no
// extension.
func (v *View) numbered(name string, n int) string {
	stem := ""
	if ext := path.Ext(name); v.Level() >= ArrivalLevel && (strings.ContainsRune(ext, ' ') || !strings.ContainsFunc(ext, unicode.IsLetter)) {
		stem = name
	}
	return numbered(name, stem, n)
}

// convertedName returns the name of a conversion's output: "song_converted.flac" for "song.mp3".
func convertedName(input Input, format string) string {
	tail := "_converted" + endingOf(format)
	return truncateUTF8(stemOf(input.Name, input.Stem), MaxNameLen-len(tail)) + tail
}

// truncateUTF8 truncates text to at most n bytes, at a character boundary.
func truncateUTF8(text string, n int) string {
	if len(text) <= n {
		return text
	}
	n = max(n, 0)
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n]
}
