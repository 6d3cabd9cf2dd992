package accounts

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

const (
	maxTokenDays     = 3650
	defaultTokenDays = 365
)

func (c call) listTokens() error {
	list := api.TokenList{Tokens: []api.ScriptToken{}}
	for x := range c.View().TokensOf(c.UserID()) {
		if !x.Active(c.Env.Now()) {
			continue
		}
		wire := apiToken(x)
		if c.Caller().User.Role == state.Admin && x.MayBackUp() && !slices.Contains(wire.Scopes, string(state.TokenBackup)) {
			wire.Scopes = append(wire.Scopes, string(state.TokenBackup)) // implied, though not requested when the token was created
		}
		list.Tokens = append(list.Tokens, wire)
	}
	return c.SendJSON(list)
}

func apiToken(x *state.Token) api.ScriptToken {
	wire := api.ScriptToken{
		ID:        string(x.ID),
		Name:      x.Name,
		CreatedAt: api.WireTime(x.CreatedAt),
		ExpiresAt: api.WireTime(x.ExpiresAt),
		UsedAt:    api.WireTime(x.UsedAt),
		NoTrash:   x.NoTrash,
	}
	for _, s := range x.Scopes {
		wire.Scopes = append(wire.Scopes, string(s))
	}
	return wire
}

func (c call) addToken() error {
	ask := api.NewScriptToken{Days: defaultTokenDays}
	if c.R().UserAgent() == api.UserAgent {
		ask.Days = 0 // older versions of the CLI omit a zero and apply their own default
	}
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.Days < 0 || ask.Days > maxTokenDays {
		return state.InvalidField("days", "must be 1 to %d, or 0 for a token that does not expire", maxTokenDays)
	}
	if slices.Contains(ask.Scopes, string(state.TokenBackup)) && auth.Authorize(c.Caller(), auth.Admin) != nil {
		return state.InvalidField("scopes", "only administrators can make backups: remove the scope backup")
	}
	if slices.Contains(ask.Scopes, string(state.TokenApps)) || slices.Contains(ask.Scopes, string(state.TokenFiles)) {
		return state.InvalidField("scopes", "apps use app passwords: see POST /auth/apps")
	}
	if err := c.reauthenticate(ask.Password); err != nil {
		return err
	}
	token := auth.NewAPIToken()
	id, _ := auth.APITokenID(token)
	now := c.Env.Now().UTC()
	x := state.Token{ID: id, User: c.UserID(), Name: strings.TrimSpace(ask.Name), CreatedAt: now}
	for _, s := range slices.Compact(slices.Sorted(slices.Values(ask.Scopes))) {
		x.Scopes = append(x.Scopes, state.TokenScope(s))
	}
	if ask.Days > 0 {
		x.ExpiresAt = now.AddDate(0, 0, ask.Days)
	}
	if _, err := c.Propose(state.AddToken{Token: x}); err != nil {
		return err
	}
	made := apiToken(&x)
	made.Token = token
	return c.SendJSON(made)
}

// reauthenticate requires the caller's password unless they have just signed in, so that an
// unattended browser does not give lasting access.
func (c call) reauthenticate(password string) error {
	switch {
	case password != "":
		return c.checkOwnPassword(password)
	case c.Caller().Session.Fresh(c.Env.Now()):
		return nil
	case c.Caller().User.Password == "":
		return state.Errorf(state.Denied, "this needs a recent sign-in: sign out, sign in, and try again within a few minutes")
	}
	return state.InvalidField("password", "is missing: send it, or sign in again and retry within a few minutes")
}

// endsTokens reports whether a password change also revokes the user's API tokens. Below
// [state.RevokeLevel] it never does.
func (c call) endsTokens(keep bool) bool { return !keep && c.View().Level() >= state.RevokeLevel }

// removeToken revokes a token, given by name or ID.
func (c call) removeToken() error {
	ref, stale := c.Param("id"), c.Refresh()
	for x := range c.View().TokensOf(c.UserID()) {
		if string(x.ID) == ref || strings.EqualFold(x.Name, ref) {
			return endpoint.Commit(c, state.RemoveToken{User: c.UserID(), ID: x.ID})
		}
	}
	if stale != nil {
		return stale
	}
	return state.Errorf(state.NotFound, "you have no token called %q", state.Shorten(ref))
}

func (c call) addApp() error {
	var ask api.NewApp
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.NoTrash && !ask.Files {
		return state.InvalidField("no_trash", "needs write access: also set files, or leave it out")
	}
	if err := c.reauthenticate(ask.Password); err != nil {
		return err
	}
	x := state.Token{
		ID:        state.TokenID(strings.ToLower(rand.Text())),
		User:      c.UserID(),
		Name:      strings.TrimSpace(ask.Name),
		Scopes:    []state.TokenScope{state.TokenApps},
		NoTrash:   ask.NoTrash,
		CreatedAt: c.Env.Now().UTC(),
	}
	if ask.Files {
		x.Scopes = append(x.Scopes, state.TokenFiles)
	}
	if _, err := c.Propose(state.AddToken{Token: x}); err != nil {
		return err
	}
	key := c.Env.Keys()[0]
	return c.SendJSON(api.App{
		ID:       string(x.ID),
		Name:     x.Name,
		Username: c.Caller().User.Name,
		Password: auth.AppPassword(key, x.ID),
		Key:      auth.AppKey(key, x.ID),
	})
}

// quickConnect signs in the app that shows the given code.
func (c call) quickConnect() error {
	var ask api.QuickConnect
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if err := c.reauthenticate(ask.Password); err != nil {
		return err
	}
	if err := c.Refresh(); err != nil { // the app may have got its code from another node
		return err
	}
	code, now := strings.Join(strings.Fields(ask.Code), ""), c.Env.Now().UTC()
	guess := endpoint.Guess{Guess: auth.Guess{Who: "Quick Connect of " + string(c.UserID())}}
	right, err := c.Try(guess, func() bool { return false }, func() (bool, error) { return c.View().AwaitsApproval(code, now), nil })
	if !right {
		return cmp.Or[error](err, state.ErrNoPairing)
	}
	done, err := c.Propose(state.ApprovePairing{Code: code, User: c.UserID(), At: now})
	if err != nil {
		return err
	}
	login, _ := c.View().Token(state.TokenID(done.ID))
	return c.SendJSON(apiToken(&login))
}
