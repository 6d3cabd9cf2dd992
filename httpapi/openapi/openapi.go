// Package openapi generates an OpenAPI 3.1 document from a route table, the Go types of requests
// and responses, and the comments in the source of those types.
package openapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
)

// A Document describes an API.
//
// A field is an enum if it has the tag `choices:"a,b"`, or if Sources has constants of its type, or a
// group of constants whose comment starts with "Values of Type.Field".
type Document struct {
	Title, Version string
	Text           string      // Markdown, like all texts
	License        string      // SPDX identifier
	Groups         []Group     // in display order
	Operations     []Operation // in display order

	Keys    map[string]SecurityScheme // security schemes, by name
	With    []Parameter               // added to every GET
	Headers map[string]string         // name -> description of the headers of every successful response
	Refusal any                       // a value of the type of error responses
	Like    map[any]any               // a value of a type -> a value of the type that it is encoded as
	Sources fs.FS                     // Go files whose comments describe the types

	Fields  map[string]*jsonschema.Schema // "Type.Field" -> replaces the schema of the field, or of its elements
	Schemas map[string]*jsonschema.Schema // name -> a schema without a Go type, for [Ref]
}

// A Group is an OpenAPI tag: a set of related operations.
type Group struct{ Name, Text string }

// A SecurityScheme is a security scheme.
type SecurityScheme struct {
	In   string // "header" for a bearer token, "cookie" or "query"
	Name string // of the cookie or query parameter
	Text string
}

// An Operation describes a route.
type Operation struct {
	Method string
	Path   string // with parameters as :name, or *name at the end
	Group  string
	Keys   []string // accepted security schemes; "" allows anonymous access, and an empty list means credentials are ignored

	ID   string // operationId, the method name in generated clients
	Text string // summary
	More string // description

	With  []Parameter
	Takes any // request body: an example value, a Body or a []Body; nil for none
	Gives any // response body, like Takes, but only its type is used

	Answer json.RawMessage // example JSON response

	Accepted any      // like Gives, for an operation that can also answer 202
	Status   int      // status on success; 0 means 200
	Headers  []string // response headers on success
	Ranges   bool     // supports range requests
}

// A Body is a request or response body with an explicit media type.
type Body struct {
	Kind    string // MIME type
	Value   any    // example value, which gives the type; nil means binary
	Example any    // replaces Value as the example
}

// File is binary content, such as a file in a form.
type File []byte

// bodies converts the Takes or Gives of an operation to a list of bodies.
func bodies(of any) []Body {
	switch b := of.(type) {
	case nil:
		return nil
	case Body:
		return []Body{b}
	case []Body:
		return b
	}
	return []Body{{Kind: "application/json", Value: of}}
}

// schemaType returns the type that the body's schema describes.
func (b Body) schemaType() reflect.Type {
	if b.Value == nil {
		return reflect.TypeFor[File]()
	}
	return reflect.TypeOf(b.Value)
}

// A Parameter is a path, query or header parameter.
type Parameter struct {
	Name     string             `json:"name"`
	In       string             `json:"in"`
	Text     string             `json:"description"`
	Required bool               `json:"required,omitempty"`
	Schema   *jsonschema.Schema `json:"schema"`
}

// Query returns a query parameter with the type of value. A []string lists the allowed values.
func Query(name, text string, value any) Parameter {
	schema := &jsonschema.Schema{Type: "string"}
	switch v := value.(type) {
	case int:
		schema.Type = "integer"
	case bool:
		schema.Type = "boolean"
	case []string:
		schema = Enum(v...)
	}
	return Parameter{Name: name, In: "query", Text: text, Schema: schema}
}

// Required marks p as required.
func Required(p Parameter) Parameter {
	p.Required = true
	return p
}

// Repeated marks p as repeatable.
func Repeated(p Parameter) Parameter {
	p.Schema = &jsonschema.Schema{Type: "array", Items: p.Schema}
	return p
}

// Header returns a request header parameter. If there are values, it allows only those.
func Header(name, text string, values ...string) Parameter {
	return Parameter{Name: name, In: "header", Text: text, Schema: Enum(values...)}
}

// PathParam returns a path parameter.
func PathParam(name, text string) Parameter {
	return Parameter{Name: name, In: "path", Text: text, Required: true, Schema: &jsonschema.Schema{Type: "string"}}
}

// object is a JSON object in the document.
type object = map[string]any

// JSON returns the document as JSON.
func (d *Document) JSON() ([]byte, error) {
	types, err := d.wireTypes()
	if err != nil {
		return nil, err
	}
	refusal, err := types.schemaFor(reflect.TypeOf(d.Refusal))
	if err != nil {
		return nil, err
	}
	addresses := &orderedPaths{at: map[string]object{}}
	for _, o := range d.Operations {
		operation, err := d.operation(o, types)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", o.Method, o.Path, err)
		}
		addresses.set(PathTemplate(o.Path), strings.ToLower(o.Method), operation)
	}
	tags, keys, headers := []object{}, object{}, object{}
	for _, g := range d.Groups {
		tags = append(tags, object{"name": g.Name, "description": g.Text})
	}
	for name, k := range d.Keys {
		if keys[name] = (object{"type": "apiKey", "in": k.In, "name": k.Name, "description": k.Text}); k.In == "header" {
			keys[name] = object{"type": "http", "scheme": "bearer", "description": k.Text}
		}
	}
	for name, text := range d.Headers {
		headers[name] = object{"description": text, "schema": object{"type": "string"}}
	}
	return json.Marshal(object{
		"openapi": "3.1.1",
		"info":    object{"title": d.Title, "version": d.Version, "description": d.Text, "license": object{"name": d.License, "identifier": d.License}},
		"servers": []object{{"url": "/"}},
		"tags":    tags,
		"paths":   addresses,
		"components": object{"schemas": types.all, "securitySchemes": keys, "headers": headers, "responses": object{"refusal": object{
			"description": "Error, with details",
			"headers":     object{"Retry-After": object{"description": "Seconds, with 429 and 503", "schema": object{"type": "integer"}}},
			"content":     object{"application/problem+json": object{"schema": refusal}},
		}}},
	})
}

// operation returns the OpenAPI operation object for o.
func (d *Document) operation(o Operation, types *wireTypes) (object, error) {
	with := append([]Parameter{}, o.With...)
	if o.Method == http.MethodGet {
		with = append(with, d.With...)
	}
	opens := []object{}
	for _, name := range o.Keys {
		if name == "" {
			opens = append(opens, object{})
		} else {
			opens = append(opens, object{name: []string{}})
		}
	}
	headers := object{}
	for name := range d.Headers {
		headers[name] = object{"$ref": "#/components/headers/" + name}
	}
	for _, name := range o.Headers {
		headers[name] = object{"schema": object{"type": "string"}}
	}
	good := object{"description": "Done", "headers": headers}
	if gives, err := types.content(o.Gives); err != nil {
		return nil, err
	} else if len(gives) > 0 {
		if json, there := gives["application/json"].(object); there && o.Answer != nil {
			json["examples"] = example(o.Answer)
		}
		good["content"] = gives
	}
	refused := object{"$ref": "#/components/responses/refusal"}
	answers := object{fmt.Sprint(max(o.Status, http.StatusOK)): good, "4XX": refused, "5XX": refused} // not "default", which generators treat as a success
	if o.Accepted != nil {
		later, err := types.content(o.Accepted)
		if err != nil {
			return nil, err
		}
		answers[fmt.Sprint(http.StatusAccepted)] = object{"description": "Not done yet: only this node has it", "content": later}
	}
	if o.Ranges {
		part := maps.Clone(good)
		part["description"] = "The requested `Range`"
		answers[fmt.Sprint(http.StatusPartialContent)] = part
	}
	operation := object{
		"operationId": o.ID,
		"summary":     o.Text,
		"description": o.More,
		"tags":        []string{o.Group},
		"parameters":  with,
		"security":    opens,
		"responses":   answers,
	}
	if takes, err := types.content(o.Takes); err != nil {
		return nil, err
	} else if len(takes) > 0 {
		for _, body := range bodies(o.Takes) {
			value := body.Example
			if value == nil {
				value = body.Value
			}
			if value != nil && !strings.HasPrefix(body.Kind, "multipart/") {
				takes[body.Kind].(object)["examples"] = example(value)
			}
		}
		operation["requestBody"] = object{"required": true, "content": takes}
	}
	return operation, nil
}

// example returns an examples object with a single entry.
func example(value any) object { return object{"example": object{"value": value}} }

// content returns the schemas of a body by media type.
func (w *wireTypes) content(of any) (object, error) {
	all := object{}
	for _, body := range bodies(of) {
		schema, err := w.schemaFor(body.schemaType())
		if err != nil {
			return nil, err
		}
		all[body.Kind] = object{"schema": schema}
	}
	return all, nil
}

var pathParam = regexp.MustCompile(`[:*](\w+)`)

// PathTemplate converts a route pattern to an OpenAPI path, such as /jobs/{id}.
func PathTemplate(path string) string { return pathParam.ReplaceAllString(path, "{$1}") }

// orderedPaths maps paths to their operations and keeps insertion order.
type orderedPaths struct {
	order []string
	at    map[string]object
}

func (a *orderedPaths) set(address, method string, operation object) {
	if a.at[address] == nil {
		a.order, a.at[address] = append(a.order, address), object{}
	}
	a.at[address][method] = operation
}

// MarshalJSON implements [json.Marshaler].
func (a *orderedPaths) MarshalJSON() ([]byte, error) {
	text := bytes.NewBufferString("{")
	for i, address := range a.order {
		part, err := json.Marshal(a.at[address])
		if err != nil {
			return nil, err
		}
		if i > 0 {
			text.WriteByte(',')
		}
		fmt.Fprintf(text, "%q:%s", address, part)
	}
	text.WriteByte('}')
	return text.Bytes(), nil
}
