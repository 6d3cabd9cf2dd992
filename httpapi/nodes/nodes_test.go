package nodes_test

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestDrainSaysWhyNot(t *testing.T) {
	r := apitest.New(t)
	r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", At: time.Now()})
	r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n2", Name: "worker_b", At: time.Now()})
	r.Do(apitest.Request{Method: "POST", Path: "/nodes/nobody/drain", As: "root"}).Want(404)
	r.Do(apitest.Request{Method: "POST", Path: "/nodes/n2/drain", As: "root"}).Want(409)
	r.Do(apitest.Request{Method: "POST", Path: "/nodes/n1/drain", As: "root"}).Want(200)
	if n, _ := r.Log.View().Node("n1"); n.DrainingAt.IsZero() {
		t.Error("it is not agreed on")
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/n1/drain", As: "root"}).Want(200)
	if n, _ := r.Log.View().Node("n1"); !n.DrainingAt.IsZero() {
		t.Error("it was not taken back")
	}
}

func TestForgettingANode(t *testing.T) {
	r := apitest.New(t)
	r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n1", Name: "worker_a", At: time.Now()})
	r.Log.Propose(r.T.Context(), state.RegisterNode{ID: "n2", Name: "worker_b", At: time.Now()})
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/nobody", As: "root"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/worker_b", As: "root"}).Want(409)
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/worker_b?force=perhaps", As: "root"}).Want(400)
	if len(r.Mesh.Forgotten) > 0 {
		t.Errorf("it forgot %v, want none", r.Mesh.Forgotten)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/worker_b?force=true", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/nodes/n1", As: "root"}).Want(200)
	if fmt.Sprint(r.Mesh.Forgotten) != "[n2 n1]" {
		t.Errorf("it forgot %v", r.Mesh.Forgotten)
	}
}

func TestNodesTellUsersLessThanAdministrators(t *testing.T) {
	r := apitest.New(t)
	for as, detailed := range map[string]bool{"ana": false, "root": true} {
		list := apitest.Read[struct{ Nodes []api.NodeStatus }](r.Do(apitest.Request{Method: "GET", Path: "/nodes", As: as}).Want(200)).Nodes
		if len(list) != 2 || list[0].Name != "worker_a" || !list[0].Self || list[1].Self ||
			list[0].URL == "" || list[0].Role != "leader" || (list[0].CPU != 0) != detailed {
			t.Errorf("%s sees %+v", as, list)
		}
	}
}
