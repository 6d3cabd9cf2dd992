package cli

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
)

// fieldPrefix turns an option name into an exported field name, which the parser can set.
const fieldPrefix = "Option_"

// optionFlags returns a flag for each conversion option. The flags accept any text; the mesh
// validates it.
func optionFlags(known api.Conversions) kong.Plugins {
	var fields []reflect.StructField
	for _, o := range known.Options {
		placeholder := "VALUE"
		if o.Type == "integer" {
			placeholder = "N"
		}
		tag := fmt.Sprintf("name:%q placeholder:%q help:%q type:%q", strings.ReplaceAll(o.Name, "_", "-"), placeholder, optionHelp(o, known.Formats), o.Type)
		fields = append(fields, reflect.StructField{Name: fieldPrefix + o.Name, Type: reflect.TypeFor[string](), Tag: reflect.StructTag(tag)})
	}
	return kong.Plugins{reflect.New(reflect.StructOf(fields)).Interface()}
}

// optionHelp returns the help text of an option: its purpose, its values and the formats that
// support it.
func optionHelp(o api.OptionText, formats []api.Format) string {
	var takers, values []string
	films := true // supported by exactly the video formats
	for _, f := range formats {
		i := slices.IndexFunc(f.Options, func(of api.FormatOption) bool { return of.Name == o.Name })
		films = films && (i >= 0) == (f.Kind == "video")
		if i < 0 {
			continue
		}
		takers = append(takers, f.Name)
		for _, value := range f.Options[i].Values {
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
	if len(values) > 0 {
		text = append(text, "Takes "+joinWords(values, "or")+".")
	} else if o.Example != "" {
		text = append(text, "Example: "+o.Example+".")
	}
	switch {
	case films:
		text = append(text, "For video.")
	case len(takers) < len(formats):
		text = append(text, "For "+joinWords(takers, "and")+".")
	}
	return strings.Join(text, " ")
}

// joinWords joins words as in "a, b and c", with last as the conjunction.
func joinWords(words []string, last string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " " + last + " " + words[len(words)-1]
}

// conversionOptions returns the given conversion options as a JSON object.
func conversionOptions(own kong.Plugins, others map[string]string) (json.RawMessage, error) {
	given := map[string]string{}
	for _, flags := range own {
		fields := reflect.ValueOf(flags).Elem()
		for i := range fields.NumField() {
			field := fields.Type().Field(i)
			value := fields.Field(i).String()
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
