package nodes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

func TestRotateSecret(t *testing.T) {
	r := apitest.New(t)
	mesh := r.Config.Mesh.(*apitest.Mesh)
	for _, name := range []string{"alpha", "beta", "attic"} {
		r.Log.Propose(t.Context(), state.RegisterNode{ID: state.NodeID("id-" + name), Name: name, Key: []byte("key"), At: time.Now()})
	}
	rotate := func(ask api.RotateRequest) *apitest.Reply {
		return r.Do(apitest.Request{Method: "POST", Path: "/cluster/secret/rotate", As: "root", Body: ask})
	}
	rotate(api.RotateRequest{}).Want(200)
	if mesh.KeepSessions != auth.SessionTime {
		t.Errorf("sessions go on for %v, want %v", mesh.KeepSessions, auth.SessionTime)
	}
	rotate(api.RotateRequest{Sessions: api.EndSessions, Without: []string{"attic", "id-beta"}}).Want(200)
	if mesh.KeepSessions != 0 || !slices.Equal(mesh.Without, []state.NodeID{"id-attic", "id-beta"}) {
		t.Errorf("kept for %v, without %v", mesh.KeepSessions, mesh.Without)
	}
	for field, ask := range map[string]api.RotateRequest{"without": {Without: []string{"nobody"}}, "sessions": {Sessions: "some"}} {
		if p := apitest.Read[api.Problem](rotate(ask).Want(400)); p.Field != field {
			t.Errorf("%+v: the problem names %q, want %q", ask, p.Field, field)
		}
	}

	r.Log.Propose(t.Context(), state.RemoveNode{ID: "id-attic", At: time.Now()})
	p := apitest.Read[api.Problem](rotate(api.RotateRequest{}).Want(400))
	if p.Field != "sessions" || !strings.Contains(p.Detail, "attic") {
		t.Errorf("a removed node knows the secret, and the problem is %+v, want Field \"sessions\" and \"attic\" in Detail", p)
	}
	rotate(api.RotateRequest{Sessions: api.KeepSessions}).Want(200)

	var without []state.NodeID // the rig's own nodes, which have no key
	for _, n := range r.Log.View().Nodes() {
		if len(n.Key) == 0 {
			without = append(without, n.ID)
		}
	}
	r.Log.Propose(t.Context(), state.BeginRotation{Current: "s0", Next: "s1", By: "id-alpha", Without: without, At: time.Now()})
	r.Log.Propose(t.Context(), state.AdvanceRotation{Epoch: 1, Node: "id-alpha", Phase: state.SecretPreparing})
	s := apitest.Read[api.SecretStatus](r.Do(apitest.Request{Method: "GET", Path: "/cluster/secret", As: "root"}).Want(200))
	want := []api.SecretNode{{Name: "alpha", Prepared: true, Switched: false, Excused: false}, {Name: "beta", Prepared: false, Switched: false, Excused: false}}
	s.Nodes = slices.DeleteFunc(s.Nodes, func(n api.SecretNode) bool { return n.Excused })
	if s.Phase != "preparing" || !slices.Equal(s.Nodes, want) || !slices.Equal(s.KnownTo, []string{"attic"}) {
		t.Errorf("status %+v", s)
	}
	if body := r.Do(apitest.Request{Method: "GET", Path: "/cluster/secret", As: "root"}).Body; strings.Contains(string(body), "s1") {
		t.Errorf("the status tells more than how far it is: %s", body)
	}
}
