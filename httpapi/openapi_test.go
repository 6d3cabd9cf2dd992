package httpapi_test

import (
	"strings"
	"testing"

	"malla/httpapi/apitest"
	"malla/httpapi/openapi"
)

// TestOpenAPIHasEveryRoute also sees to it that the document is worth reading.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	d := apitest.OpenAPI(t)
	ids := map[string]string{}
	all, foreign := apitest.New(t).API.Routes()
	for _, rt := range all {
		name := rt.Method + " " + rt.Path
		if rt.Doc.Text == "" {
			t.Errorf("%s has no doc: say what it does, takes and gives", name)
			continue
		}
		if foreign[name] {
			continue
		}
		o := d.Paths[openapi.PathTemplate(rt.Path)][strings.ToLower(rt.Method)]
		if o.OperationID == "" || o.Summary == "" || ids[o.OperationID] != "" {
			t.Errorf("%s needs an ID of its own and a Text: %q is that of %s", name, o.OperationID, ids[o.OperationID])
		}
		ids[o.OperationID] = name
		for _, p := range o.Parameters {
			if p.Description == "" {
				t.Errorf("%s: nothing says what %s is: add it to the PathParams of its group", name, p.Name)
			}
		}
	}
	for name, s := range d.Components.Schemas {
		if s.Description == "" && name != "Limits" { // of package state
			t.Errorf("nothing says what %s is: give the type a comment, and its file a place in the sources of openapi.go", name)
		}
	}
}

func TestOpenAPIDescribesFieldsByEitherComment(t *testing.T) {
	t.Parallel()
	fields := apitest.OpenAPI(t).Components.Schemas["Media"].Properties
	for field, want := range map[string]string{"type": "MIME type", "sha256": "empty for a cue track"} { // beside it, and above it
		if got := fields[field].Description; !strings.Contains(got, want) {
			t.Errorf("description of %s: got %q, want %q in it", field, got, want)
		}
	}
}
