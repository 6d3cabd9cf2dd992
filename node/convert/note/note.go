// Package note has everything that a conversion can tell users about its result. Programs and
// translations rely on a note's code and arguments, never on its English text.
package note

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Note says what a conversion lost, changed or copied.
type Note struct {
	Code string
	Args map[string]string // name -> value; the only text from a file is known codecs, and well-formed languages and tag names
	Lost bool              // the result lacks or has changed something of the original, or that could not be ruled out
	Text string            // in English
}

// A Kind defines a note. Its code and the names of its arguments are stored and part of the API, so they never change.
type Kind struct {
	code string
	lost bool
	flaw bool
	text string // {name} is an argument, {track} is a [Track], and {count:font} becomes "1 font was" or "2 fonts were"
}

// kinds has all kinds by their codes.
var kinds = map[string]Kind{}

func define(k Kind) Kind {
	kinds[k.code] = k
	return k
}

func loss(code, text string) Kind { return define(Kind{code: code, lost: true, text: text}) }
func flaw(code, text string) Kind {
	return define(Kind{code: code, lost: true, flaw: true, text: text})
}
func fact(code, text string) Kind { return define(Kind{code: code, text: text}) }

// IsFlaw reports whether the note with this code says that the result is incomplete or damaged, usually because its
// input is. Other losses follow from the chosen format and options.
func IsFlaw(code string) bool { return kinds[code].flaw }

var placeholder = regexp.MustCompile(`\{(\w+)(?::([^}]+))?\}`)

// With returns the note with a value for each argument, in the order of its text.
func (k Kind) With(values ...string) Note {
	n := Note{Code: k.code, Lost: k.lost}
	for i, m := range placeholder.FindAllStringSubmatch(k.text, len(values)) {
		if n.Args == nil {
			n.Args = map[string]string{}
		}
		n.Args[m[1]] = values[i]
	}
	n.Text = placeholder.ReplaceAllStringFunc(k.text, func(found string) string {
		name, noun, counts := strings.Cut(strings.Trim(found, "{}"), ":")
		switch value := n.Args[name]; {
		case name == "track":
			return TrackName(value)
		case counts && value == "1":
			return "1 " + noun + " was"
		case counts:
			return value + " " + noun + "s were"
		default:
			return value
		}
	})
	return n
}

// Track returns the argument for the track at position i among the output's tracks of a type: "audio" if it is
// the only one, and otherwise "audio:1", "audio:2" and so on.
func Track(kind string, i, of int) string {
	if of == 1 {
		return kind
	}
	return kind + ":" + strconv.Itoa(i+1)
}

// TrackName returns the English for a [Track], at the start of a sentence.
func TrackName(track string) string {
	kind, number, several := strings.Cut(track, ":")
	if !several {
		return "The " + kind + " track"
	}
	return fmt.Sprintf("%s track %s", strings.ToUpper(kind[:1])+kind[1:], number)
}

// Decimal returns the argument for a number with so many decimals.
func Decimal(n float64, decimals int) string { return strconv.FormatFloat(n, 'f', decimals, 64) }

// Add appends the notes that the list does not have yet.
func Add(list []Note, more ...Note) []Note {
	for _, n := range more {
		if !slices.ContainsFunc(list, func(other Note) bool { return other.Text == n.Text }) {
			list = append(list, n)
		}
	}
	return list
}

// Texts returns the English texts of notes.
func Texts(notes []Note) (texts []string) {
	for _, n := range notes {
		texts = append(texts, n.Text)
	}
	return texts
}
