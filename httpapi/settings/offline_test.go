package settings_test

import (
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestSettingsShowOfflineModeDuringTheUpgrade(t *testing.T) {
	r := apitest.New(t)
	for _, n := range []string{"n1", "n2"} {
		r.Log.Must(t, state.RegisterNode{ID: state.NodeID(n), Name: n, Zone: n, Level: state.OfflineLevel, At: r.Clock.Now()})
	}
	r.Log.Must(t, state.RaiseLevel{To: state.OfflineLevel})
	for _, step := range []struct {
		change map[string]any
		want   bool
	}{
		{map[string]any{"cut_off": 86400}, true},
		{map[string]any{"copies": 2}, true},
		{map[string]any{"offline": false}, false},
		{map[string]any{"offline": true}, true},
	} {
		got := apitest.Read[api.MeshSettings](r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: step.change}).Want(200))
		if active := r.Log.View().OfflineMode(); got.Offline != step.want || active != step.want {
			t.Errorf("after %v: shown %t, active %t, want %t", step.change, got.Offline, active, step.want)
		}
		if !r.Log.View().MayHoldUploads("n2") {
			t.Errorf("after %v: a node can be forgotten with its uploads", step.change)
		}
	}
}
