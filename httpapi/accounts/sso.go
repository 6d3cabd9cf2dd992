package accounts

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

// ProviderName returns the display name of the OpenID Connect provider, or "" if there is none.
func ProviderName(p state.Provider) string {
	if p.Issuer == "" || p.Name != "" {
		return p.Name
	}
	u, err := url.Parse(p.Issuer)
	if err != nil {
		return p.Issuer
	}
	return u.Hostname()
}

func (c call) signInByProvider() error {
	var ask api.Joining
	if c.R().ContentLength != 0 {
		if err := c.ReadJSON(&ask); err != nil {
			return err
		}
	}
	return c.beginProviderSignIn(auth.Attempt{Invitation: ask.Invitation})
}

// connectProvider connects the caller's account to the provider. It asks for the password, so that
// an unattended browser does not give permanent access.
func (c call) connectProvider() error {
	var ask api.ShownPassword
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if err := c.checkOwnPassword(ask.Password); err != nil {
		return err
	}
	return c.beginProviderSignIn(auth.Attempt{User: c.UserID()})
}

func (c call) disconnectProvider() error {
	return endpoint.Commit(c, state.Disconnect{User: c.UserID()})
}

// redirectURL returns the redirect URL that is registered with the provider.
func (c call) redirectURL() string { return c.BaseURL() + "/auth/provider/callback" }

// beginProviderSignIn responds with the URL of the provider's sign-in page and stores the attempt in a
// cookie.
func (c call) beginProviderSignIn(x auth.Attempt) error {
	with := c.Settings().Provider
	if with.Issuer == "" {
		return state.Errorf(state.NotFound, "single sign-on is not set up: an administrator can set it up with malla settings oidc-issuer")
	}
	if !c.redirectsToThisHost() {
		return state.Errorf(state.Conflict, "signing in with %s only works at %s: open that address", ProviderName(with), c.BaseURL())
	}
	if x.Invitation != "" {
		if _, err := c.checkOneTimeToken(x.Invitation, true); err != nil {
			return err
		}
	}
	x.Issuer = with.Issuer
	x, kept := c.attempts.Begin(x)
	page, err := c.providers.AuthURL(with, x, c.redirectURL())
	if err != nil {
		c.Env.Logger.Warn("single sign-on provider does not respond", "err", err)
		return api.StatusProblem(http.StatusBadGateway, "%s cannot be reached from this node: try again later, or sign in with a password", ProviderName(with))
	}
	c.Cookies.SetAttempt(c.W(), c.R(), kept)
	return c.SendJSON(api.ProviderPage{URL: page})
}

// redirectsToThisHost reports whether the provider redirects to the host that the page is on. On any
// other host the browser would not send the attempt's cookie.
func (c call) redirectsToThisHost() bool {
	back, err := url.Parse(c.BaseURL())
	if err != nil || !c.SameOrigin() {
		return false
	}
	return strings.EqualFold(c.R().Host, back.Host) || c.R().Header.Get("Origin") == back.Scheme+"://"+back.Host // a proxy may rewrite the Host header
}

// An ssoResult is the outcome of single sign-on, which the page shows to the user. It is empty on
// success.
type ssoResult string

const (
	ssoSignedIn    ssoResult = ""
	ssoConnected   ssoResult = "connected"
	ssoExpired     ssoResult = "expired"     // it took too long, or began in another browser
	ssoCanceled    ssoResult = "canceled"    // at the provider
	ssoUnreachable ssoResult = "unreachable" // the provider is down or its response is invalid
	ssoUnknown     ssoResult = "unknown"     // the user has no account and may not sign up
	ssoUninvited   ssoResult = "uninvited"   // the invitation is used or expired
	ssoWaiting     ssoResult = "waiting"     // for an administrator's approval
	ssoLocked      ssoResult = "locked"
	ssoTaken       ssoResult = "taken" // the identity is connected to another account
	ssoBusy        ssoResult = "busy"  // the mesh cannot commit the change now
)

// providerCallback handles the redirect back from the provider. It always redirects to the page, which
// shows the outcome.
func (c call) providerCallback() error {
	result, err := c.finishProviderSignIn()
	if err != nil {
		c.Env.Logger.Warn("single sign-on failed", "arrival", string(result), "err", err)
	}
	c.Cookies.SetAttempt(c.W(), c.R(), "")
	to := c.BaseURL() + "/"
	if result != ssoSignedIn {
		to += "#provider=" + string(result)
	}
	c.W().Header().Set("Cache-Control", "no-store")
	c.W().Header().Set("Location", to)
	c.W().WriteHeader(http.StatusSeeOther)
	return nil
}

// finishProviderSignIn completes the attempt in the browser's cookie. The error is only for the log.
func (c call) finishProviderSignIn() (ssoResult, error) {
	with := c.Settings().Provider
	x, good := c.attempts.Read(c.Cookies.Attempt(c.R()), c.Query("state"))
	switch {
	case !good || x.Issuer != with.Issuer || with.Issuer == "":
		return ssoExpired, nil
	case x.User != "" && x.User != c.UserID():
		return ssoExpired, nil // another user has signed in since
	case c.Query("code") == "" && (c.Query("error") == "" || c.Query("error") == "access_denied"):
		return ssoCanceled, nil
	case c.Query("code") == "":
		return ssoUnreachable,
			fmt.Errorf("the provider returned an error: %q, %q", state.Shorten(c.Query("error")), state.Shorten(c.Query("error_description")))
	}
	who, err := c.providers.Identify(c.R().Context(), with, x, c.redirectURL(), c.Query("code"))
	if err != nil {
		return ssoUnreachable, err
	}
	if x.User != "" {
		_, err := c.Propose(state.Connect{Identity: state.Identity{Issuer: with.Issuer, Subject: who.Subject, User: x.User, At: c.Env.Now().UTC()}})
		if errors.Is(err, state.ErrConflict) {
			return ssoTaken, nil
		}
		return resultOrBusy(ssoConnected, err)
	}
	id, there := c.identity(with.Issuer, who.Subject)
	if before, _ := c.View().User(id.User); !there || x.Invitation != "" && !before.Goes.IsZero() {
		if result, err := c.signUpByProvider(with, x, who); result != ssoSignedIn {
			return result, err
		}
		id, _ = c.View().Identity(with.Issuer, who.Subject)
	}
	return c.signInAs(id, with, who)
}

// identity looks up a provider identity. It refreshes the state on a miss, because the identity may
// just have been connected on another node.
func (c call) identity(issuer, subject string) (state.Identity, bool) {
	if id, there := c.View().Identity(issuer, subject); there {
		return id, true
	}
	_ = c.Refresh() // on failure, use the local state
	return c.View().Identity(issuer, subject)
}

// signUpByProvider creates an account on the first sign-in, if the sign-up setting allows it.
func (c call) signUpByProvider(with state.Provider, x auth.Attempt, who auth.ProviderUser) (ssoResult, error) {
	mode := cmp.Or(with.Signup, state.SignupInvite)
	if mode == state.SignupClosed || mode == state.SignupInvite && x.Invitation == "" {
		return ssoUnknown, nil
	}
	add := state.JoinBy{
		MakeUser: state.MakeUser{ID: state.UserID(rand.Text()), Name: who.Name, Role: state.Member, At: c.Env.Now().UTC()},
		Identity: state.Identity{Issuer: with.Issuer, Subject: who.Subject, Admin: who.Admin},
	}
	if who.Admin {
		add.Role = state.Admin
	}
	add.Ticket, _ = auth.OneTimeTokenID(x.Invitation)
	add.Waiting = mode == state.SignupApproval && add.Ticket == "" && !who.Admin
	_, err := c.Propose(add)
	switch {
	case errors.Is(err, state.ErrNotFound):
		return ssoUninvited, nil
	case errors.Is(err, state.ErrConflict): // another window created the account first
		c.Agreed(0)
		return ssoSignedIn, nil
	}
	return resultOrBusy(ssoSignedIn, err)
}

// signInAs starts a normal session. Two-factor authentication is left to the provider.
func (c call) signInAs(id state.Identity, with state.Provider, who auth.ProviderUser) (ssoResult, error) {
	u, there := c.View().User(id.User)
	switch {
	case there && u.Waiting:
		return ssoWaiting, nil
	case !there || !u.Active():
		return ssoLocked, nil
	}
	if with.AdminClaim != "" && id.ClaimChangesRole(u, who.Admin) {
		_, err := c.Propose(state.FollowClaim{Issuer: id.Issuer, Subject: id.Subject, Admin: who.Admin, At: c.Env.Now().UTC()})
		if errors.Is(err, state.ErrConflict) {
			c.Env.Logger.Warn("the single sign-on provider no longer lists the last administrator as one: make another user an administrator", "user", u.Name)
		} else if err != nil {
			return resultOrBusy(ssoBusy, err)
		}
		u, _ = c.View().User(u.ID)
	}
	token, err := c.Sessions.Issue(u)
	if err != nil {
		return ssoBusy, err
	}
	c.SignedIn()
	c.setSessionCookies(u, token)
	return ssoSignedIn, nil
}

// resultOrBusy returns well if err is nil, and [ssoBusy] otherwise.
func resultOrBusy(well ssoResult, err error) (ssoResult, error) {
	if err != nil {
		return ssoBusy, err
	}
	return well, nil
}
