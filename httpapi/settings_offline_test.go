package httpapi

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestSettingsShowOfflineModeDuringTheUpgrade(t *testing.T) {
	r := newRig(t)
	for _, n := range []string{"n1", "n2"} {
		r.log.must(t, state.RegisterNode{ID: state.NodeID(n), Name: n, Zone: n, Level: state.OfflineLevel, At: r.clock.Now()})
	}
	r.log.must(t, state.RaiseLevel{To: state.OfflineLevel})
	for _, step := range []struct {
		change map[string]any
		want   bool
	}{
		{map[string]any{"cut_off": 86400}, true},
		{map[string]any{"copies": 2}, true},
		{map[string]any{"offline": false}, false},
		{map[string]any{"offline": true}, true},
	} {
		got := read[api.MeshSettings](r.do(req{method: "PATCH", path: "/settings", as: "root", body: step.change}).want(200))
		if active := r.log.View().OfflineMode(); got.Offline != step.want || active != step.want {
			t.Errorf("after %v: shown %t, active %t, want %t", step.change, got.Offline, active, step.want)
		}
		if !r.log.View().MayHoldUploads("n2") {
			t.Errorf("after %v: a node can be forgotten with its uploads", step.change)
		}
	}
}
