package nodes_test

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestPrometheusFindsTheNodes(t *testing.T) {
	r := apitest.New(t)
	r.Mesh.Set(
		api.NodeStatus{Name: "b", URL: "http://10.0.0.2:8000", State: "dead"},
		api.NodeStatus{Name: "a", URL: "https://a.example.org", State: "alive", Zone: "cellar"},
		api.NodeStatus{Name: "b-replaced", URL: "http://10.0.0.2:8000", State: "dead", Waits: api.WaitsReplaced},
	)
	got := string(r.Do(apitest.Request{Method: "GET", Path: "/sd"}).Want(200).Body)
	want := `[{"targets":["a.example.org"],"labels":{"__scheme__":"https","node":"a","zone":"cellar"}},` +
		`{"targets":["10.0.0.2:8000"],"labels":{"__scheme__":"http","node":"b"}}]` + "\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}
