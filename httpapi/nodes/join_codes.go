package nodes

import (
	"malla/cluster/state"
	"malla/httpapi/api"
)

func (c call) createJoinCode() error {
	if c.NewJoinCode == nil {
		return state.Errorf(state.Conflict, "this server is not a node that others can join")
	}
	if c.Refresh() != nil { // for the addresses
		return state.Errorf(state.NoLeader, "join codes work only while most nodes are online: malla status shows which ones to start")
	}
	code, now := c.NewJoinCode(), c.Env.Now().UTC()
	id := state.TicketID(code.Token.ID())
	if _, err := c.Propose(state.AddJoinCode{ID: id, By: c.UserID(), At: now}); err != nil {
		return err
	}
	x, valid := c.View().JoinCode(id, now)
	if !valid {
		return state.ErrJoinCode
	}
	made := c.joinCodeOf(&x)
	made.Code = code.Text()
	for _, addr := range code.Addresses {
		made.Addresses = append(made.Addresses, addr.String())
	}
	return c.SendJSON(made)
}

func (c call) listJoinCodes() error {
	c.CatchUp()
	list := api.JoinCodeList{Codes: []api.JoinCode{}}
	for x := range c.View().JoinCodes(c.Env.Now()) {
		list.Codes = append(list.Codes, c.joinCodeOf(x))
	}
	return c.SendJSON(list)
}

func (c call) joinCodeOf(x *state.Ticket) api.JoinCode {
	by, _ := c.View().User(x.By)
	return api.JoinCode{ID: string(x.ID), By: by.Name, Uses: x.Uses, CreatedAt: api.WireTime(x.CreatedAt), ExpiresAt: api.WireTime(x.ExpiresAt)}
}

func (c call) revokeJoinCode() error {
	if _, err := c.Propose(state.RevokeJoinCode{ID: state.TicketID(c.Param("id"))}); err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}
