package httpapi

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

	"malla/httpapi/dav"
	s3api "malla/httpapi/s3"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/julienschmidt/httprouter"

	"malla/httpapi/openapi"
)

// described is the document of the API, as programs read it.
type described struct {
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

	patterns *httprouter.Router
	mu       sync.Mutex                      // guards the field below
	resolved map[string]*jsonschema.Resolved // JSON of a schema -> what checks values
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

// theDocument is read once: all tests look at it.
var theDocument = sync.OnceValues(func() (*described, error) {
	page, err := new(API).describe()
	if err != nil {
		return nil, err
	}
	w := httptest.NewRecorder()
	page.ServeHTTP(w, httptest.NewRequest("GET", "/openapi.json", nil))
	d := &described{patterns: httprouter.New(), resolved: map[string]*jsonschema.Resolved{}}
	if err := json.Unmarshal(w.Body.Bytes(), d); err != nil {
		return nil, err
	}
	for _, rt := range routes() {
		d.patterns.Handle(rt.method, rt.path, func(w http.ResponseWriter, _ *http.Request, _ httprouter.Params) {
			w.Header().Set("Address", openapi.PathTemplate(rt.path))
		})
	}
	for _, s := range d.Components.Schemas {
		if s.Properties != nil {
			s.AdditionalProperties = &jsonschema.Schema{Not: &jsonschema.Schema{}} // answers of other versions may have more, ours not
		}
	}
	return d, nil
})

var schemaReference = regexp.MustCompile(`"#/components/schemas/([^"]+)"`)

// addReferenced adds the schemas that schema refers to, also through others. Resolving all of them for each
// route would take a quarter of the time of this package's tests.
func (d *described) addReferenced(defs map[string]*jsonschema.Schema, schema []byte) error {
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

// check says what is wrong with a value of that schema.
func (d *described) check(schema json.RawMessage, value []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	resolved := d.resolved[string(schema)]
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
		d.resolved[string(schema)] = resolved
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
func (p *reply) documented(r *http.Request, asked any) {
	if strings.HasPrefix(r.URL.Path, "/rest/") || strings.HasPrefix(r.URL.Path, "/jellyfin/") || strings.HasPrefix(r.URL.Path, dav.Prefix) || s3api.Serves(r.URL.Path) || r.URL.Path == "/" {
		return // another API, which has a document of its own
	}
	p.t.Helper()
	d, err := theDocument()
	if err != nil {
		p.t.Fatal(err)
	}
	handle, _, _ := d.patterns.Lookup(r.Method, r.URL.EscapedPath())
	if handle == nil || p.status >= 400 || p.status == http.StatusNotModified {
		return
	}
	w := httptest.NewRecorder()
	handle(w, nil, nil)
	o := d.Paths[w.Header().Get("Address")][strings.ToLower(r.Method)]
	wrong := func(what string, err any) {
		p.t.Helper()
		p.t.Errorf("%s: %s: %v. Change the doc of its route, or the Go type that it names", p.what, what, err)
	}
	for name, values := range r.URL.Query() {
		if !slices.ContainsFunc(o.Parameters, func(known parameter) bool { return known.Name == name && known.allows(values[0]) }) && !slices.Contains(unknownFilters, name+"="+values[0]) && !slices.Contains(inAddresses, name) {
			wrong("the document does not know", "?"+name+"="+values[0])
		}
	}
	if takes := o.RequestBody.Content["application/json"].Schema; asked != nil && takes != nil && r.Header.Get("Content-Type") == "" {
		if err := d.check(takes, withoutNull(asked)); err != nil {
			wrong("the document refuses what was taken", err)
		}
	}
	answer, there := o.Responses[strconv.Itoa(p.status)]
	if !there {
		wrong("the document has no status", p.status)
		return
	}
	kind, _, _ := mime.ParseMediaType(p.header.Get("Content-Type"))
	body, there := answer.Content[kind]
	if _, any := answer.Content["*/*"]; !there && !any && len(p.body) > 0 {
		wrong("the document has no answer of the type", kind)
	}
	if there && kind == "application/json" {
		if err := d.check(body.Schema, p.body); err != nil {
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

// TestOpenAPIHasEveryRoute also sees to it that the document is worth reading.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	d, err := theDocument()
	if err != nil {
		t.Fatal(err)
	}
	ids := map[string]string{}
	for _, rt := range routes() {
		name := rt.method + " " + rt.path
		if rt.doc.Text == "" {
			t.Errorf("%s has no doc: say what it does, takes and gives", name)
			continue
		}
		if ofDav(rt) || s3api.Serves(rt.path) || strings.HasPrefix(rt.path, "/jellyfin/") {
			continue
		}
		o := d.Paths[openapi.PathTemplate(rt.path)][strings.ToLower(rt.method)]
		if o.OperationID == "" || o.Summary == "" || ids[o.OperationID] != "" {
			t.Errorf("%s needs an ID of its own and a Text: %q is that of %s", name, o.OperationID, ids[o.OperationID])
		}
		ids[o.OperationID] = name
		for _, p := range o.Parameters {
			if p.Description == "" {
				t.Errorf("%s: nothing says what %s is: see pathParamTexts", name, p.Name)
			}
		}
	}
	for name, s := range d.Components.Schemas {
		if s.Description == "" && name != "Limits" { // of package state
			t.Errorf("nothing says what %s is: give the type a comment, and its file a place in the sources of openapi.go", name)
		}
	}
}
