package httpapi_test

import (
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/apitest"
	"malla/httpapi/openapi"
	s3api "malla/httpapi/s3"
)

// TestOpenAPIHasEveryRoute also sees to it that the document is worth reading.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	d := apitest.OpenAPI(t)
	ids := map[string]string{}
	for _, rt := range httpapi.AllRoutes() {
		name := rt.Method + " " + rt.Path
		if rt.Doc.Text == "" {
			t.Errorf("%s has no doc: say what it does, takes and gives", name)
			continue
		}
		if ofDav(rt) || s3api.Serves(rt.Path) || strings.HasPrefix(rt.Path, "/jellyfin/") {
			continue
		}
		o := d.Paths[openapi.PathTemplate(rt.Path)][strings.ToLower(rt.Method)]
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
