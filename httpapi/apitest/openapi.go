package apitest

import (
	"encoding/json"
	"fmt"
	"maps"
	"mime"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"malla/httpapi"
)

// Document is the document of the API, as programs read it.
type Document struct {
	Paths map[string]map[string]struct {
		OperationID string `json:"operationId"`
		Summary     string
		Tags        []string
		Parameters  []parameter
		RequestBody struct{ Content map[string]media }
		Responses   map[string]struct{ Content map[string]media }
	}
	Components struct {
		Schemas map[string]*jsonschema.Schema
	}

	mu       sync.Mutex                      // guards the field below
	Resolved map[string]*jsonschema.Resolved // JSON of a schema -> what checks values
}

type parameter struct {
	Name, In, Description string
	Schema                jsonschema.Schema
}

// allows reports whether a generated client can send the value.
func (p parameter) allows(value string) bool {
	var err error
	switch p.Schema.Type {
	case "boolean":
		_, err = strconv.ParseBool(value)
	case "integer":
		_, err = strconv.ParseUint(strings.TrimPrefix(value, "-"), 10, 64)
	}
	return value == "" || err == nil && (p.Schema.Enum == nil || slices.Contains(p.Schema.Enum, any(value)))
}

type media struct {
	Schema   json.RawMessage
	Examples struct {
		Example struct{ Value json.RawMessage }
	}
}

// document is read once, because all tests use it.
var document struct {
	once   sync.Once
	parsed *Document
}

// OpenAPI returns the OpenAPI document of a node that accepts any format and any option.
func OpenAPI(t testing.TB) *Document {
	t.Helper()
	document.once.Do(func() {
		r := New(t, func(c *httpapi.Config) { c.Formats, c.Purposes = nil, nil })
		var err error
		if document.parsed, err = readDocument(r.API); err != nil {
			t.Error(err)
		}
	})
	if document.parsed == nil {
		t.Fatal("the OpenAPI document cannot be read")
	}
	return document.parsed
}

func readDocument(from http.Handler) (*Document, error) {
	w := httptest.NewRecorder()
	from.ServeHTTP(w, httptest.NewRequest("GET", "/openapi.json", nil))
	if w.Code != http.StatusOK {
		return nil, fmt.Errorf("GET /openapi.json: got %d %s, want 200", w.Code, w.Body)
	}
	d := &Document{Resolved: map[string]*jsonschema.Resolved{}}
	if err := json.Unmarshal(w.Body.Bytes(), d); err != nil {
		return nil, err
	}
	for _, s := range d.Components.Schemas {
		if s.Properties != nil {
			s.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}} // answers of other versions may have more, ours not
		}
	}
	return d, nil
}

// templateOf returns the path template of a request, or "" if the document has none. The last parameter
// of a template may contain slashes, so the longest one counts.
func (d *Document) templateOf(method, path string) (best string) {
	for template, methods := range d.Paths {
		if _, has := methods[method]; has && matches(template, path) && strings.Count(template, "/") > strings.Count(best, "/") {
			best = template
		}
	}
	return best
}

func matches(template, path string) bool {
	for {
		want, wantRest, wantsMore := strings.Cut(template, "/")
		got, gotRest, hasMore := strings.Cut(path, "/")
		isParam := strings.HasPrefix(want, "{")
		switch {
		case !wantsMore:
			return isParam || want == path
		case !hasMore || !isParam && want != got:
			return false
		}
		template, path = wantRest, gotRest
	}
}

var schemaReference = regexp.MustCompile(`"#/components/schemas/([^"]+)"`)

// addReferenced adds the schemas that schema refers to, also through others. Resolving all of them for each
// route would take a quarter of the time of this package's tests.
func (d *Document) addReferenced(defs map[string]*jsonschema.Schema, schema []byte) error {
	for _, match := range schemaReference.FindAllSubmatch(schema, -1) {
		name := string(match[1])
		if defs[name] != nil {
			continue
		}
		if defs[name] = d.Components.Schemas[name]; defs[name] == nil {
			return fmt.Errorf("the document has no schema %s", name)
		}
		text, err := json.Marshal(defs[name])
		if err != nil {
			return err
		}
		if err := d.addReferenced(defs, text); err != nil {
			return err
		}
	}
	return nil
}

// Check says what is wrong with a value of that schema.
func (d *Document) Check(schema json.RawMessage, value []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	resolved := d.Resolved[string(schema)]
	if resolved == nil {
		whole := &jsonschema.Schema{}
		if err := json.Unmarshal(schema, whole); err != nil {
			return err
		}
		whole.Defs = map[string]*jsonschema.Schema{}
		if err := d.addReferenced(whole.Defs, schema); err != nil {
			return err
		}
		text, err := json.Marshal(whole)
		if err != nil {
			return err
		}
		whole = &jsonschema.Schema{}
		if err := json.Unmarshal([]byte(strings.ReplaceAll(string(text), "#/components/schemas/", "#/$defs/")), whole); err != nil {
			return err
		}
		if resolved, err = whole.Resolve(nil); err != nil {
			return err
		}
		d.Resolved[string(schema)] = resolved
	}
	var v any
	if err := json.Unmarshal(value, &v); err != nil {
		return err
	}
	return resolved.Validate(v)
}

// inAddresses are words of the query that answers have in their addresses, where nobody
// makes them up, and one that a test adds.
var inAddresses = []string{"e", "u", "s", "i", "t", "v", "visit", "bound", "junk"}

// unknownFilters are sent by tests which check that they match nothing.
var unknownFilters = []string{"status=xyz", "kind=none"}

// documented holds what was asked and what was answered to the document. Every request of
// a rig comes here.
func (p *Reply) documented(r *http.Request, asked any) {
	if strings.HasPrefix(r.URL.Path, "/rest/") {
		return // the document only points to that of Subsonic
	}
	p.T.Helper()
	d, method := OpenAPI(p.T), strings.ToLower(r.Method)
	template := d.templateOf(method, r.URL.EscapedPath())
	redirected := strings.HasSuffix(r.URL.Path, "/") && p.Header.Get("Location") == strings.TrimSuffix(r.URL.Path, "/") // by the router
	if template == "" || redirected || p.Status >= 400 || p.Status == http.StatusNotModified {
		return
	}
	o := d.Paths[template][method]
	wrong := func(what string, err any) {
		p.T.Helper()
		p.T.Errorf("%s: %s: %v. Change the doc of its route, or the Go type that it names", p.What, what, err)
	}
	for name, values := range r.URL.Query() {
		if !slices.ContainsFunc(o.Parameters, func(known parameter) bool { return known.Name == name && known.allows(values[0]) }) &&
			!slices.Contains(unknownFilters, name+"="+values[0]) && !slices.Contains(inAddresses, name) {
			wrong("the document does not know", "?"+name+"="+values[0])
		}
	}
	if takes := o.RequestBody.Content["application/json"].Schema; asked != nil && takes != nil && r.Header.Get("Content-Type") == "" {
		if err := d.Check(takes, withoutNull(asked)); err != nil {
			wrong("the document refuses what was taken", err)
		}
	}
	answer, there := o.Responses[strconv.Itoa(p.Status)]
	if !there {
		wrong("the document has no status", p.Status)
		return
	}
	kind, _, _ := mime.ParseMediaType(p.Header.Get("Content-Type"))
	body, there := answer.Content[kind]
	if _, any := answer.Content["*/*"]; !there && !any && len(p.Body) > 0 {
		wrong("the document has no answer of the type", kind)
	}
	if there && kind == "application/json" {
		if err := d.Check(body.Schema, p.Body); err != nil {
			wrong("the document has another answer", err)
		}
	}
}

// withoutNull is the body of a request. Null is taken for what is left out there.
func withoutNull(asked any) []byte {
	text, ok := asked.(string)
	if !ok {
		all, _ := json.Marshal(asked)
		text = string(all)
	}
	var fields map[string]any
	json.Unmarshal([]byte(text), &fields)
	maps.DeleteFunc(fields, func(_ string, v any) bool { return v == nil })
	all, _ := json.Marshal(fields)
	return all
}
