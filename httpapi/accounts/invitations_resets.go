package accounts

import (
	"cmp"
	"net/url"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

const (
	resetTime         = 24 * time.Hour     // lifetime of a password reset link
	firstPasswordTime = 7 * 24 * time.Hour // lifetime of an invitation and of a new account's password link
)

// oneTimeLink creates an invitation or reset token and returns its link. The token is in the URL
// fragment, which reaches no server or log.
func (c call) oneTimeLink(add state.AddTicket, purpose string, more url.Values) (api.Link, state.TicketID, error) {
	token := auth.NewShareToken()
	add.ID, _ = auth.OneTimeTokenID(token)
	add.By, add.At = c.UserID(), c.Env.Now().UTC()
	if _, err := c.Propose(add); err != nil {
		return api.Link{}, "", err
	}
	more.Set(purpose, token)
	return api.Link{URL: c.BaseURL() + "/#" + more.Encode(), ExpiresAt: api.WireTime(add.At.Add(add.For))}, add.ID, nil
}

// passwordLink creates a password reset link.
func (c call) passwordLink(u state.User, ttl time.Duration) (api.Link, error) {
	link, _, err := c.oneTimeLink(state.AddTicket{User: u.ID, For: ttl}, "reset", url.Values{"user": {u.Name}})
	return link, err
}

// hours returns n hours, or usual if n is 0.
func hours(n int, usual time.Duration) time.Duration {
	if n == 0 {
		return usual
	}
	return time.Duration(min(max(n, 0), 1e6)) * time.Hour
}

func (c call) resetAccount() error {
	u, err := c.account()
	if err != nil {
		return err
	}
	var ask api.LinkWish
	if c.R().ContentLength != 0 {
		if err := c.ReadJSON(&ask); err != nil {
			return err
		}
	}
	link, err := c.passwordLink(u, hours(ask.Hours, resetTime))
	if err != nil {
		return err
	}
	return c.SendJSON(link)
}

func (c call) resetPassword() error {
	var ask api.ResetPassword
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	id, err := c.checkOneTimeToken(ask.Token, false)
	if err != nil {
		return err
	}
	x, _ := c.View().Ticket(id, c.Env.Now())
	u, ok := c.View().User(x.User)
	if err := auth.CheckNewPassword("password", ask.Password, u.Name); err != nil {
		return err
	}
	hash, err := c.Passwords.Hash(c.R().Context(), ask.Password)
	if err != nil {
		return err
	}
	if ok {
		if err := c.checkTwoFactor(u, ask.Code, resetCodeAttempt(id)); err != nil {
			return err
		}
	}
	done, err := c.Propose(state.UsePasswordTicket{Ticket: id, Password: hash, EndTokens: c.endsTokens(ask.KeepTokens), At: c.Env.Now().UTC()})
	if err != nil {
		return err
	}
	return c.signInIfAllowed(state.UserID(done.ID))
}

// signInIfAllowed signs in a user who has just set a password, unless the account is locked or awaits
// approval.
func (c call) signInIfAllowed(id state.UserID) error {
	u, ok := c.View().User(id)
	if !ok {
		return state.Errorf(state.NotFound, "the account was deleted while it was being created")
	}
	if err := auth.CheckAccountUsable(u); err != nil {
		return err
	}
	return c.signIn(u)
}

// checkOneTimeToken checks an invitation or reset token and returns its ID.
func (c call) checkOneTimeToken(token string, invitation bool) (state.TicketID, error) {
	id, ok := auth.OneTimeTokenID(token)
	good, err := c.TrySecret(token, func() bool {
		x, there := c.View().Ticket(id, c.Env.Now())
		return ok && there && (x.User == "") == invitation
	})
	if err != nil {
		return "", err
	}
	if good {
		return id, nil
	}
	return "", state.Errorf(state.NotFound, "this link has already been used or has expired: ask for a new one")
}

func (c call) listInvitations() error {
	list := api.InvitationList{Invitations: []api.Invitation{}}
	for x := range c.View().Invitations(c.Env.Now()) {
		list.Invitations = append(list.Invitations, c.invitationOf(x))
	}
	return c.SendJSON(list)
}

func (c call) invitationOf(x *state.Ticket) api.Invitation {
	by, _ := c.View().User(x.By)
	return api.Invitation{
		ID: string(x.ID), Role: string(x.Role), Note: x.Note, By: by.Name, CreatedAt: api.WireTime(x.CreatedAt), ExpiresAt: api.WireTime(x.ExpiresAt),
		Library: x.Library, People: x.More + 1,
	}
}

func (c call) invite() error {
	ask := api.NewInvitation{Role: string(state.Member)}
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if by := c.Settings().Provider; c.signupMode() == state.SignupClosed && (by.Issuer == "" || by.Signup == state.SignupClosed) {
		return state.Errorf(state.Conflict, "sign-up is closed, even with an invitation: set signup to invite first")
	}
	add := state.AddTicket{
		Role:    state.Role(ask.Role),
		Note:    ask.Note,
		For:     hours(ask.Hours, firstPasswordTime),
		Library: ask.Library,
		More:    cmp.Or(ask.People, 1) - 1,
	}
	link, id, err := c.oneTimeLink(add, "invite", url.Values{})
	if err != nil {
		return err
	}
	x, _ := c.View().Ticket(id, c.Env.Now())
	made := c.invitationOf(&x)
	made.URL = link.URL
	return c.SendJSON(made)
}

func (c call) cancelInvitation() error {
	return endpoint.Commit(c, state.RemoveTicket{ID: state.TicketID(c.Param("id"))})
}
