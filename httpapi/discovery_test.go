package httpapi

import (
	"testing"

	"malla/httpapi/api"
)

func TestPrometheusFindsTheNodes(t *testing.T) {
	r := newRig(t)
	r.mesh.set(
		api.NodeStatus{Name: "b", URL: "http://10.0.0.2:8000", State: "dead"},
		api.NodeStatus{Name: "a", URL: "https://a.example.org", State: "alive", Zone: "cellar"},
		api.NodeStatus{Name: "b-replaced", URL: "http://10.0.0.2:8000", State: "dead", Waits: api.WaitsReplaced},
	)
	got := string(r.do(req{method: "GET", path: "/sd"}).want(200).body)
	want := `[{"targets":["a.example.org"],"labels":{"__scheme__":"https","node":"a","zone":"cellar"}},` +
		`{"targets":["10.0.0.2:8000"],"labels":{"__scheme__":"http","node":"b"}}]` + "\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}
