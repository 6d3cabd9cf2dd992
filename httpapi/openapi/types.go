package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
)

// plainSchemas holds the schemas of types that have a special JSON encoding, or whose size
// generated clients must know.
var plainSchemas = map[reflect.Type]*jsonschema.Schema{
	reflect.TypeFor[time.Time]():       {Type: "string", Format: "date-time"},
	reflect.TypeFor[json.RawMessage](): {Type: "object", AdditionalProperties: &jsonschema.Schema{}},
	reflect.TypeFor[[]byte]():          {Type: "string", ContentEncoding: "base64"},
	reflect.TypeFor[File]():            {Type: "string", Format: "binary"},
	reflect.TypeFor[int64]():           {Type: "integer", Format: "int64"},
	reflect.TypeFor[uint64]():          {Type: "integer", Format: "int64", Minimum: new(0.0)},
}

// wireTypes holds the schemas of the request and response types.
type wireTypes struct {
	comments map[string]string                   // "Type" or "Type.Field", also followed by " values" -> source comment
	values   map[string][]string                 // "Type" or "Type.Field" -> its constants
	fields   map[string]*jsonschema.Schema       // see [Document]
	unused   map[string]*jsonschema.Schema       // the fields that no type has had so far
	known    map[reflect.Type]*jsonschema.Schema // schema or reference to use for a type
	all      map[string]*jsonschema.Schema       // component name -> full schema
}

// wireTypes builds the schemas of all request and response types and the types they contain.
// Responses allow additional properties; requests do not.
func (d *Document) wireTypes() (*wireTypes, error) {
	w := &wireTypes{
		comments: map[string]string{}, values: map[string][]string{}, fields: d.Fields, unused: maps.Clone(d.Fields),
		known: maps.Clone(plainSchemas), all: map[string]*jsonschema.Schema{},
	}
	maps.Copy(w.all, d.Schemas)
	err := w.readSources(d.Sources)
	if err != nil {
		return nil, err
	}
	for v, like := range d.Like {
		if w.known[reflect.TypeOf(v)], err = w.schemaFor(reflect.TypeOf(like)); err != nil {
			return nil, err
		}
	}
	named := w.collect(reflect.TypeOf(d.Refusal), nil)
	for _, o := range d.Operations {
		for _, body := range bodies(o.Gives) {
			named = w.collect(body.schemaType(), named)
		}
	}
	open := len(named)
	for _, o := range d.Operations {
		for _, body := range bodies(o.Takes) {
			named = w.collect(body.schemaType(), named)
		}
	}
	for i, t := range named {
		s, err := w.describe(t)
		switch {
		case err != nil:
			return nil, err
		case w.all[nameOf(t)] != nil:
			return nil, fmt.Errorf("two types are called %s", nameOf(t))
		case i < open:
			s.AdditionalProperties = nil
		}
		w.all[nameOf(t)] = s
	}
	if len(w.unused) > 0 {
		return nil, fmt.Errorf("no type has the fields %v", slices.Sorted(maps.Keys(w.unused)))
	}
	return w, nil
}

// nameOf returns the name of a type in the document.
func nameOf(t reflect.Type) string { return strings.ToUpper(t.Name()[:1]) + t.Name()[1:] }

// collect appends the named structs in t to found and registers references to them. Embedded structs
// are flattened.
func (w *wireTypes) collect(t reflect.Type, found []reflect.Type) []reflect.Type {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return w.collect(t.Elem(), found)
	case reflect.Struct:
		if w.known[t] != nil {
			return found
		}
		if t.Name() != "" {
			w.known[t] = Ref(nameOf(t))
			found = append(found, t)
		}
		for _, f := range reflect.VisibleFields(t) {
			if !f.Anonymous && f.Tag.Get("json") != "-" {
				found = w.collect(f.Type, found)
			}
		}
	}
	return found
}

// schemaFor returns the schema or reference for a value of type t.
func (w *wireTypes) schemaFor(t reflect.Type) (*jsonschema.Schema, error) {
	s, err := jsonschema.ForType(t, &jsonschema.ForOptions{TypeSchemas: w.known})
	if err == nil {
		removeNulls(s)
	}
	return s, err
}

// describe returns the schema of a struct, with its source comments as descriptions.
func (w *wireTypes) describe(t reflect.Type) (*jsonschema.Schema, error) {
	known := maps.Clone(w.known)
	delete(known, t)
	fields := reflect.VisibleFields(t)
	for _, f := range fields {
		if f.Anonymous {
			delete(known, f.Type)
		}
	}
	s, err := jsonschema.ForType(t, &jsonschema.ForOptions{TypeSchemas: known})
	if err != nil {
		return nil, err
	}
	removeNulls(s)
	s.Description = strings.Replace(w.comments[t.Name()], t.Name()+" ", nameOf(t)+" ", 1)
	for _, f := range fields {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		p := s.Properties[name]
		if p == nil {
			continue
		}
		of := t // the struct that declares the field: t or an embedded one
		for _, i := range f.Index[:len(f.Index)-1] {
			if of = of.Field(i).Type; of.Kind() == reflect.Pointer { // the fields of an embedded pointer are optional
				of = of.Elem()
				s.Required = slices.DeleteFunc(s.Required, func(r string) bool { return r == name })
			}
		}
		field := of.Name() + "." + f.Name
		p = w.narrow(p, field, f)
		s.Properties[name] = p
		p.Description = strings.TrimPrefix(f.Tag.Get("help")+w.comments[field]+w.comments[field+" values"]+w.comments[f.Type.Name()+" values"], "; ")
	}
	return s, nil
}

// removeNulls removes null where the API never writes it: lists are empty and missing values are omitted.
// Anonymous structs are parts of responses, so they allow additional properties.
func removeNulls(s *jsonschema.Schema) {
	if slices.Equal(s.Types, []string{"null", "array"}) {
		s.Type, s.Types = "array", nil
	}
	for name, p := range s.Properties {
		if i := slices.Index(p.Types, "null"); i >= 0 && len(p.Types) <= 2 && !slices.Contains(s.Required, name) {
			p.Type, p.Types = strings.Join(slices.Delete(slices.Clone(p.Types), i, i+1), ""), nil
		}
		if p.Properties != nil {
			p.AdditionalProperties = nil
		}
		removeNulls(p)
	}
	for _, inner := range []*jsonschema.Schema{s.Items, s.AdditionalProperties} {
		if inner != nil {
			removeNulls(inner)
		}
	}
}

// readSources reads the constants, and the comments of types and fields, from Go source files.
func (w *wireTypes) readSources(sources fs.FS) error {
	var files []string
	err := fs.WalkDir(sources, ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, file := range files {
		text, err := fs.ReadFile(sources, file)
		if err != nil {
			return err
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, part := range tree.Decls {
			d, _ := part.(*ast.GenDecl)
			for i := 0; d != nil && i < len(d.Specs); i++ {
				switch spec := d.Specs[i].(type) {
				case *ast.TypeSpec:
					addTypeComments(spec, d.Doc, w.comments)
				case *ast.ValueSpec:
					w.addConstant(spec, d.Doc)
				}
			}
		}
	}
	return nil
}

func commentText(c *ast.CommentGroup) string {
	return strings.NewReplacer("[", "", "]", "").Replace(strings.Join(strings.Fields(c.Text()), " "))
}

// addTypeComments adds the comments of a type and its fields. A field's comment is beside it, or else above it.
func addTypeComments(t *ast.TypeSpec, doc *ast.CommentGroup, words map[string]string) {
	words[t.Name.Name] = commentText(doc)
	of, ok := t.Type.(*ast.StructType)
	if !ok {
		return
	}
	for _, f := range of.Fields.List {
		for _, name := range f.Names {
			words[t.Name.Name+"."+name.Name] = commentText(cmp.Or(f.Comment, f.Doc))
		}
	}
}
