package cli

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// A respelledError is an error of the API in the words of the command line.
type respelledError struct {
	error
	text string
}

func (e respelledError) Error() string { return e.text }
func (e respelledError) Unwrap() error { return e.error }

var (
	// aboutOption matches the part of a line that blames a field of a conversion. File names come before it.
	aboutOption = regexp.MustCompile(`(?m)(^|: )(?:outputs\[0\]\.)?(options\.\w+|purpose|output_format): .*`)

	// optionMention matches what may be the name of an option. Only a context tells that of a plain word such as level.
	optionMention = regexp.MustCompile(`options\.\w+|\b[a-z]+(?:_[a-z]+)+\b|\bpurpose(?::| takes)|combined with \w+;|later than from| takes (?:\w+, )+\w+$`)
	plainWord     = regexp.MustCompile(`[\w.\[\]]+`)
)

// spellAsFlags changes the names of options in *err to those of their flags, such as options.size_mb to --size-mb.
func spellAsFlags(err *error, flags kong.Plugins) {
	if *err == nil {
		return
	}
	names := []string{"purpose"}
	for _, own := range flags {
		for field := range reflect.TypeOf(own).Elem().Fields() {
			names = append(names, strings.TrimPrefix(field.Name, fieldPrefix))
		}
	}
	text := aboutOption.ReplaceAllStringFunc((*err).Error(), func(line string) string {
		ofTrack := strings.Contains(line, "options.audio: ")
		return optionMention.ReplaceAllStringFunc(strings.Replace(line, "outputs[0].", "", 1), func(mention string) string {
			return plainWord.ReplaceAllStringFunc(mention, func(word string) string {
				switch name := strings.TrimPrefix(word, "options."); {
				case name == "output_format":
					return "format"
				case !slices.Contains(names, name), ofTrack && (name == "sample_rate" || name == "bit_depth"):
					return word
				default:
					return "--" + strings.ReplaceAll(name, "_", "-")
				}
			})
		})
	})
	if text != (*err).Error() {
		*err = respelledError{*err, strings.ReplaceAll(text, " with the --", " with --")}
	}
}
