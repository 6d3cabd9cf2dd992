package cli

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
)

// fieldPrefix turns an option name into an exported field name, which the parser can set.
const fieldPrefix = "Option_"

// paramsOption has a flag that can be repeated, although it is a text.
const paramsOption = "encoder_params"

// optionFlags returns a flag for each conversion option. The flags accept any text; the mesh
// validates it. That of a list can be repeated.
func optionFlags(known api.Conversions) kong.Plugins {
	var fields []reflect.StructField
	for _, o := range known.Options {
		placeholder := "VALUE"
		if o.Type == "integer" {
			placeholder = "N"
		}
		kind, help := reflect.TypeFor[string](), optionHelp(o, known.Formats)
		switch {
		case o.Name == paramsOption:
			kind = reflect.TypeFor[[]string]()
		case o.Type == "list":
			kind, placeholder, help = reflect.TypeFor[[]string](), "TRACK", help+" Can be repeated."
		case o.Type == "switch":
			kind = reflect.TypeFor[*bool]()
		}
		tag := fmt.Sprintf(`name:%q placeholder:%q help:%q type:%q group:%q sep:"none"`,
			strings.ReplaceAll(o.Name, "_", "-"), placeholder, help, o.Type, o.Group)
		fields = append(fields, reflect.StructField{Name: fieldPrefix + o.Name, Type: kind, Tag: reflect.StructTag(tag)})
	}
	return kong.Plugins{reflect.New(reflect.StructOf(fields)).Interface()}
}

// optionHelp returns the help text of an option: its purpose, its values and the formats that
// support it.
func optionHelp(o api.OptionText, formats []api.Format) string {
	var takers, values []string
	films := true // supported by exactly the video formats
	for _, f := range formats {
		offered, taken := offeredValues(f, o.Name)
		if films = films && taken == (f.Kind == "video"); taken {
			takers = append(takers, f.Name)
		}
		for _, value := range offered {
			if meaning := o.Meaning[value]; meaning != "" {
				value += " (" + meaning + ")"
			}
			if !slices.Contains(values, value) {
				values = append(values, value)
			}
		}
	}
	var text []string
	if flag := strings.ReplaceAll(o.Name, "_", " "); !strings.EqualFold(o.Label, flag) {
		text = append(text, o.Label+".")
	}
	if o.Hint != "" {
		text = append(text, o.Hint+".")
	}
	if o.Type == "switch" || o.Type == "list" {
		values, o.Example = nil, ""
	}
	if len(values) > 0 {
		text = append(text, "Takes "+console.JoinWords(values, "or")+".")
	} else if o.Example != "" {
		text = append(text, "Example: "+o.Example+".")
	}
	switch {
	case films:
		text = append(text, "For video.")
	case len(takers) < len(formats):
		text = append(text, "For "+console.JoinWords(takers, "and")+".")
	}
	return strings.Join(text, " ")
}

// offeredValues returns the choices of an option with any codec of a format.
func offeredValues(f api.Format, name string) (values []string, taken bool) {
	add := func(options []api.FormatOption) {
		for _, o := range options {
			if o.Name == name {
				values, taken = append(values, o.Values...), true
			}
		}
	}
	add(f.Options)
	for _, codec := range f.Codecs {
		add(codec.Options)
	}
	return values, taken
}

// flagText returns the value of an option's flag, or "" if it is not set.
func flagText(name string, value any) string {
	switch value := value.(type) {
	case []string:
		if name == paramsOption {
			return strings.Join(value, ":")
		}
		return strings.Join(value, ";")
	case *bool:
		if value != nil {
			return strconv.FormatBool(*value)
		}
	case string:
		return value
	}
	return ""
}

// purposeFromPreset makes --preset phone mean --purpose phone. The option preset is the speed of the encoder.
func purposeFromPreset(flags kong.Plugins, known api.Conversions, purpose string) string {
	for _, own := range flags {
		preset := reflect.ValueOf(own).Elem().FieldByName(fieldPrefix + "preset")
		named := func(p api.Purpose) bool { return strings.EqualFold(p.Name, preset.String()) }
		if purpose == "" && preset.IsValid() && slices.ContainsFunc(known.Purposes, named) {
			purpose = preset.String()
			preset.SetString("")
		}
	}
	return purpose
}

// conversionOptions returns the given conversion options as a JSON object.
func conversionOptions(own kong.Plugins, others map[string]string) (json.RawMessage, error) {
	given := map[string]string{}
	for _, flags := range own {
		fields := reflect.ValueOf(flags).Elem()
		for i := range fields.NumField() {
			field := fields.Type().Field(i)
			value := flagText(strings.TrimPrefix(field.Name, fieldPrefix), fields.Field(i).Interface())
			if value == "" {
				continue
			}
			if _, err := strconv.Atoi(value); err != nil && field.Tag.Get("type") == "integer" {
				return nil, Usage("--%s %q: expected a whole number", field.Tag.Get("name"), value)
			}
			given[strings.TrimPrefix(field.Name, fieldPrefix)] = value
		}
	}
	for name, value := range others {
		if _, twice := given[name]; twice {
			return nil, Usage("%s is set twice: use either its own flag or --option", sanitize(name))
		}
		given[name] = value
	}
	return json.Marshal(given)
}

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
	optionMention = regexp.MustCompile(`options\.\w+|\b[a-z]+(?:_[a-z]+)+\b|\bpurpose(?::| takes)|combined with \w+;|later than from|with from and to|` +
		` (?:takes|use only) (?:\w+, )+\w+$`)
	plainWord = regexp.MustCompile(`[\w.\[\]]+`)
)

// spellAsFlags changes the names of options in *err to those of their flags, such as options.size_mb to --size-mb.
// presetFlag is the command's flag for a preset.
func spellAsFlags(err *error, flags kong.Plugins, presetFlag string) {
	if *err == nil {
		return
	}
	var names []string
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
				case name == "purpose":
					return presetFlag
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
