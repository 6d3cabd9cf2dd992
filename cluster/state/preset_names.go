package state

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// maxPresetName is the longest name of a preset, in characters.
const maxPresetName = 40

// PresetKey returns the key of the preset with a name; "" for a blank name. Names have the same key if they differ only in
// case, in spacing, or in how their accents are encoded. The key is the name in lower case if every format level can store
// that, and otherwise a hash. Commands carry keys, and never compute them.
func PresetKey(name string) string {
	same := norm.NFC.String(cases.Fold().String(strings.ToLower(tidyPresetName(name))))
	if same == "" || presetName.MatchString(same) {
		return same
	}
	sum := sha256.Sum256([]byte(same))
	return hex.EncodeToString(sum[:16])
}

// ParsePresetName returns the fields Name and Title of a [Preset] that a user wants to save under a name. The name becomes a
// part of URLs, and of the paths of versions.
func ParsePresetName(name string) (key, title string, err error) {
	title = tidyPresetName(name)
	isUnsafe := func(r rune) bool { return r == '/' || r == '\\' || unicode.In(r, unicode.Cc, unicode.Bidi_Control) }
	isVisible := func(r rune) bool { return unicode.In(r, unicode.L, unicode.N, unicode.P, unicode.S) }
	if !strings.ContainsFunc(title, isVisible) || strings.ContainsFunc(title, isUnsafe) || title[0] == '.' || utf8.RuneCountInString(title) > maxPresetName {
		return "", "", InvalidField("name", "must have 1 to %d characters, without slashes or a dot at the start, such as Kids tablet", maxPresetName)
	}
	if key = PresetKey(title); key == title {
		title = ""
	}
	return key, title, nil
}

func tidyPresetName(name string) string {
	return norm.NFC.String(strings.Join(strings.Fields(name), " "))
}
