package openapi

import (
	"go/ast"
	"go/token"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
)

// A Schema is a JSON Schema.
type Schema = jsonschema.Schema

// Enum returns the schema of a string with one of the given values. Without values, any string is
// allowed.
func Enum[T ~string](values ...T) *jsonschema.Schema {
	s := &jsonschema.Schema{Type: "string"}
	for _, v := range values {
		if !slices.Contains(s.Enum, any(string(v))) {
			s.Enum = append(s.Enum, string(v))
		}
	}
	return s
}

// Choice returns an enum of integers if all values are integers, and one of strings otherwise.
func Choice(values []string) *jsonschema.Schema {
	words := Enum(values...)
	var numbers []any
	for _, v := range words.Enum {
		if n, err := strconv.Atoi(v.(string)); err == nil {
			numbers = append(numbers, n)
		}
	}
	if len(numbers) == 0 || len(numbers) < len(words.Enum) {
		return words
	}
	return &jsonschema.Schema{Type: "integer", Enum: numbers}
}

// Ref returns a reference to the schema with the given name.
func Ref(name string) *jsonschema.Schema {
	return &jsonschema.Schema{Ref: "#/components/schemas/" + name}
}

// narrow returns the schema of the field f, which is named "Type.Field" and has the schema p by its
// Go type. For a list, it narrows the elements.
func (w *wireTypes) narrow(p *jsonschema.Schema, name string, f reflect.StructField) *jsonschema.Schema {
	if p.Items != nil {
		p.Items = w.narrow(p.Items, name, f)
		return p
	}
	if s := w.fields[name]; s != nil {
		delete(w.unused, name)
		return s.CloneSchemas()
	}
	if choices := f.Tag.Get("choices"); choices != "" && p.Type != "boolean" {
		return Choice(strings.Split(choices, ","))
	}
	if values := slices.Concat(w.values[name], w.values[f.Type.Name()]); len(values) > 0 {
		return Enum(values...)
	}
	return p
}

// valuesOf matches the comment of a group of constants that are the values of a field.
var valuesOf = regexp.MustCompile(`^Values of (\w+\.\w+)`)

// addConstant adds a string constant to the values of its type, or of the field that the comment of
// its group names.
func (w *wireTypes) addConstant(v *ast.ValueSpec, group *ast.CommentGroup) {
	var of string
	if t, named := v.Type.(*ast.Ident); named {
		of = t.Name
	} else if match := valuesOf.FindStringSubmatch(commentText(group)); match != nil {
		of = match[1]
	}
	if of == "" || len(v.Values) != 1 {
		return
	}
	if text, ok := v.Values[0].(*ast.BasicLit); ok && text.Kind == token.STRING {
		value := strings.Trim(text.Value, `"`)
		w.values[of] = append(w.values[of], value)
		if v.Comment != nil {
			w.comments[of+" values"] += "; `" + value + "`: " + commentText(v.Comment)
		}
	}
}
