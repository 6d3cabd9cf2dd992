package nodes

import (
	"net/netip"
	"net/url"
	"strings"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

func (c call) createJoinCode() error {
	if c.NewJoinCode == nil {
		return state.Errorf(state.Conflict, "this server is not a node that others can join")
	}
	var ask api.JoinCodeRequest
	if c.R().ContentLength != 0 {
		if err := c.ReadJSON(&ask); err != nil {
			return err
		}
	}
	if c.Refresh() != nil { // for the addresses
		return state.Errorf(state.NoLeader, "join codes work only while most nodes are online: malla status shows which ones to start")
	}
	code, err := c.newCode(ask)
	if err != nil {
		return err
	}
	id, now := state.TicketID(code.Token.ID()), c.Env.Now().UTC()
	add := state.AddJoinCode{ID: id, By: c.UserID(), At: now, ConvertOnly: ask.ConvertOnly, For: time.Duration(ask.Hours) * time.Hour}
	if _, err := c.Propose(add); err != nil {
		return err
	}
	x, valid := c.View().JoinCode(id, now)
	if !valid {
		return state.ErrJoinCode
	}
	made := c.joinCodeOf(&x)
	made.Code, made.Addresses = code.Text(), code.URLs
	for _, addr := range code.Addresses {
		made.Addresses = append(made.Addresses, addr.String())
	}
	return c.SendJSON(made)
}

func (c call) newCode(ask api.JoinCodeRequest) (code joincode.Code, err error) {
	const longest = int(state.MaxConvertOnlyCodeTime / time.Hour)
	ask.URL = strings.TrimRight(strings.TrimSpace(ask.URL), "/")
	switch {
	case !ask.ConvertOnly && ask.URL != "":
		return code, state.InvalidField("url", "works only with convert_only: leave it out")
	case ask.Hours < 0 || ask.Hours > longest:
		return code, state.InvalidField("hours", "must be from 1 to %d", longest)
	case !ask.ConvertOnly:
		return c.NewJoinCode(), nil
	case ask.URL != "" && !joincode.ValidURL(ask.URL):
		return code, state.InvalidField("url", "must be like https://media.example.org or http://nas:8000, with at most %d characters", joincode.MaxURL)
	case c.NewHelperCode == nil:
		return code, state.Errorf(state.Conflict, "this server is not a node that others can join")
	}
	return c.NewHelperCode(c.R().Context(), ask.URL, c.usedURL())
}

// usedURL returns the URL at which the caller has reached this node, or "" if that only works on its machine. It may be the
// only one that leads into a container.
func (c call) usedURL() string {
	visitor := auth.VisitorOf(c.R())
	at := url.URL{Scheme: "http", Host: visitor.Host}
	if ip, _ := netip.ParseAddr(at.Hostname()); ip.IsLoopback() || strings.EqualFold(at.Hostname(), "localhost") {
		return ""
	}
	if visitor.Secure {
		at.Scheme = "https"
	}
	return at.String()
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
	return api.JoinCode{
		ID: string(x.ID), By: by.Name, Uses: x.Uses, ConvertOnly: x.ConvertOnly,
		CreatedAt: api.WireTime(x.CreatedAt), ExpiresAt: api.WireTime(x.ExpiresAt),
	}
}

func (c call) revokeJoinCode() error {
	return endpoint.Commit(c, state.RevokeJoinCode{ID: state.TicketID(c.Param("id"))})
}
