package nodes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// rotateSecret starts rotating the mesh's secret; GET /cluster/secret shows the progress. During a
// rotation it only adds nodes to skip.
func (c call) rotateSecret() error {
	var ask api.RotateRequest
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	rotation := c.View().Rotation()
	keep := auth.SessionTime
	switch ask.Sessions {
	case api.EndSessions:
		keep = 0
	case api.KeepSessions:
	case "":
		if len(rotation.KnownTo) > 0 && rotation.Phase == state.SecretStable {
			return state.InvalidField("sessions",
				"these nodes were removed and know the current secret: %s. They can sign in as any user while the old sessions are valid, so choose %q (--end-sessions) to sign out all users, or %q (--keep-sessions) if you trust the owners of these nodes",
				strings.Join(rotation.KnownTo, ", "), api.EndSessions, api.KeepSessions)
		}
	default:
		return state.InvalidField("sessions", "must be %s or %s", api.KeepSessions, api.EndSessions)
	}
	var without []state.NodeID
	for _, named := range ask.Without {
		id, ok := nodeNamed(c.View(), named)
		if !ok {
			return state.InvalidField("without", "there is no node %q", named)
		}
		without = append(without, id)
	}
	if err := c.Mesh.RotateSecret(c.R().Context(), without, keep); err != nil {
		return err
	}
	c.Audit(state.SecretReplaced, "sessions "+cmp.Or(ask.Sessions, api.KeepSessions))
	c.Agreed(0) // switch to the latest view
	return c.SendJSON(secretStatus(c.View(), c.Env.Now()))
}

func nodeNamed(view *state.View, named string) (state.NodeID, bool) {
	for _, n := range view.Nodes() {
		if n.Name == named || string(n.ID) == named {
			return n.ID, true
		}
	}
	return "", false
}

func (c call) secretStatus() error { return c.SendJSON(secretStatus(c.View(), c.Env.Now())) }

func secretStatus(view *state.View, now time.Time) api.SecretStatus {
	r := view.Rotation()
	s := api.SecretStatus{
		Phase: string(r.Phase), Nodes: []api.SecretNode{}, Canceled: r.Canceled, KnownTo: r.KnownTo,
		Began: api.WireTime(r.BeganAt), Switched: api.WireTime(r.SwitchedAt), Ended: api.WireTime(r.EndedAt),
	}
	if r.Phase == state.SecretStable {
		s.Phase = "settled"
	}
	for _, old := range r.Sessions {
		if old.Until.After(now) && old.Until.After(s.Sessions) {
			s.Sessions = api.WireTime(old.Until)
		}
	}
	for _, n := range view.Nodes() {
		s.Nodes = append(s.Nodes, api.SecretNode{
			Name: n.Name, Prepared: slices.Contains(r.Prepared, n.ID), Switched: slices.Contains(r.Switched, n.ID), Excused: slices.Contains(r.Without, n.ID),
		})
	}
	return s
}
