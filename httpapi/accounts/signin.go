package accounts

import (
	"crypto/rand"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

// checkCredentials trims the user name and validates the credentials of a new account.
func checkCredentials(k *api.Credentials) error {
	k.Username = strings.TrimSpace(k.Username)
	if err := state.CheckUserName(k.Username); err != nil {
		return err
	}
	return auth.CheckNewPassword("password", k.Password, k.Username)
}

// signup creates an account if the sign-up setting allows it.
func (c call) signup() error {
	mode := c.signupMode()
	if mode == state.SignupClosed {
		return state.Errorf(state.Denied, "sign-up is closed: ask an administrator for an account")
	}
	var who api.Newcomer
	if err := c.ReadJSON(&who); err != nil {
		return err
	}
	k := api.Credentials{Username: who.Username, Password: who.Password}
	if err := checkCredentials(&k); err != nil {
		return err
	}
	if mode == state.SignupInvite && who.Invitation == "" {
		return state.Errorf(state.Denied, "you need an invitation to sign up: ask an administrator for one")
	}
	if wait := c.signups.Begin(c.Network()); wait > 0 { // counts every sign-up, not just failures
		return endpoint.TooManyAttempts(wait, "")
	}
	var ticket state.TicketID
	if who.Invitation != "" {
		var err error
		if ticket, err = c.checkOneTimeToken(who.Invitation, true); err != nil {
			return err
		}
	}
	add, err := c.newUser(k)
	switch {
	case err != nil:
		return err
	case ticket != "":
		return c.addUser(state.UseInvitation{AddUser: add, Ticket: ticket}, add.ID)
	case mode == state.SignupApproval:
		if _, err := c.Propose(state.MakeUser{ID: add.ID, Name: add.Name, Password: add.Password, Role: state.Member, Waiting: true, At: add.At}); err != nil {
			return err
		}
		return c.SendJSON(api.Token{OK: true, Waiting: true})
	}
	return c.addUser(add, add.ID)
}

// signupMode returns who may create an account.
func (c call) signupMode() state.Signup { return c.Settings().Signup }

// setup creates the first administrator. It requires the one-time token that the node printed.
func (c call) setup() error {
	var body api.Founder
	if err := c.ReadJSON(&body); err != nil {
		return err
	}
	if c.View().HasAdmin() {
		return state.Errorf(state.Conflict, "the mesh already has an administrator")
	}
	good, err := c.TrySecret(body.Token, func() bool {
		return c.SetupToken != nil && auth.ConstantTimeEqual(body.Token, c.SetupToken())
	})
	if err != nil {
		return err
	}
	if !good {
		return state.Errorf(state.Denied, "this setup link is not valid: use the one that the node printed")
	}
	k := api.Credentials{Username: body.Username, Password: body.Password}
	if err := checkCredentials(&k); err != nil {
		return err
	}
	add, err := c.newUser(k)
	if err != nil {
		return err
	}
	return c.addUser(state.AddFirstAdmin{AddUser: add}, add.ID)
}

func (c call) newUser(k api.Credentials) (state.AddUser, error) {
	hash, err := c.Passwords.Hash(c.R().Context(), k.Password)
	if err != nil {
		return state.AddUser{}, err
	}
	return state.AddUser{ID: state.UserID(rand.Text()), Name: k.Username, Password: hash, At: c.Env.Now().UTC()}, nil
}

// addUser commits a new user and signs them in.
func (c call) addUser(cmd state.Command, id state.UserID) error {
	if _, err := c.Propose(cmd); err != nil {
		return err
	}
	u, ok := c.View().User(id)
	if !ok {
		return state.Errorf(state.NotFound, "the account was deleted while it was being created")
	}
	return c.signIn(u)
}

// errWrongPassword does not reveal whether the name or the password was wrong.
var errWrongPassword = state.Errorf(state.Invalid, "wrong user name or password")

func (c call) login() error {
	k, code, err := c.loginForm()
	if err != nil {
		return err
	}
	name := strings.TrimSpace(k.Username)
	u, _ := c.View().UserByName(name) // an unknown user has an empty password hash
	g := c.passwordAttempt(u.ID, name)
	right, err := c.TryPassword(g, u.Password, k.Password, func() (bool, error) {
		right, err := c.Passwords.CheckAttempt(c.R().Context(), g.Who, u.Password, k.Password)
		if err == nil && !right {
			u, right, err = c.recheckPassword(u, name, k.Password)
		}
		return right, err
	})
	if err != nil {
		return err
	}
	if !right {
		c.failedSignIn(u, "password")
		return errWrongPassword
	}
	if err := auth.CheckAccountUsable(u); err != nil {
		return err
	}
	if err := c.checkTwoFactor(u, code, c.codeAttempt(u)); err != nil {
		return err
	}
	c.SignedIn()
	return c.signIn(u)
}

// recheckPassword checks a password against the latest state, because the account may just have been
// created on another node. It refreshes for every wrong password, so that timing does not reveal
// which names exist.
func (c call) recheckPassword(u state.User, name, password string) (state.User, bool, error) {
	if c.Refresh() != nil {
		return u, false, nil // rely on the local state
	}
	now, _ := c.View().UserByName(name)
	if now.Password == u.Password {
		return u, false, nil
	}
	right, err := c.Passwords.Check(c.R().Context(), now.Password, password)
	return now, right, err
}

// loginForm reads the name, the password and the optional two-factor code from JSON or from a form,
// as in the OAuth2 password grant.
func (c call) loginForm() (k api.Credentials, code string, err error) {
	kind, params, _ := mime.ParseMediaType(c.R().Header.Get("Content-Type"))
	var form url.Values
	switch kind {
	case "application/x-www-form-urlencoded":
		body, err := c.ReadBody(api.MaxJSON)
		if err != nil {
			return k, "", err
		}
		if form, err = url.ParseQuery(string(body)); err != nil {
			return k, "", state.Errorf(state.Invalid, "the form cannot be read")
		}
	case "multipart/form-data":
		body, err := c.ReadBody(api.MaxJSON)
		if err != nil {
			return k, "", err
		}
		if form, err = parseMultipart(string(body), params["boundary"]); err != nil {
			return k, "", err
		}
	default:
		ask, err := c.loginJSON()
		if err != nil {
			return k, "", err
		}
		form = url.Values{"username": {ask.Username}, "password": {ask.Password}, "code": {ask.Code}}
	}
	for _, field := range []string{"username", "password"} {
		if form.Get(field) == "" {
			return k, "", state.InvalidField(field, "is missing")
		}
	}
	return api.Credentials{Username: form.Get("username"), Password: form.Get("password")}, form.Get("code"), nil
}

// loginJSON reads a sign-in from JSON. Unlike other requests it may be in Latin-1 without saying so, because scripts
// that created their account that way must still sign in.
func (c call) loginJSON() (ask api.SignIn, err error) {
	body, err := c.ReadBody(api.MaxJSON)
	if err != nil {
		return ask, err
	}
	text, err := endpoint.JSONToUTF8(body, c.R().Header)
	if err != nil {
		text = []byte(auth.Latin1ToUTF8(string(body)))
	}
	err = endpoint.ReadObject(text, &ask)
	return ask, err
}

// parseMultipart parses a multipart form that is already in memory.
func parseMultipart(body, boundary string) (url.Values, error) {
	bad := state.Errorf(state.Invalid, "the form cannot be read")
	if boundary == "" {
		return nil, bad
	}
	form := url.Values{}
	parts := multipart.NewReader(strings.NewReader(body), boundary)
	for range 16 {
		part, err := parts.NextPart()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, bad
		}
		value, err := io.ReadAll(part)
		if err != nil {
			return nil, bad
		}
		form.Add(part.FormName(), string(value))
	}
	return form, nil
}

// logout ends all sessions of the user, on every node and device.
func (c call) logout() error {
	c.Cookies.Clear(c.W(), c.R())
	return endpoint.Commit(c, state.EndSessions{User: c.UserID()})
}

// changePassword sets a new password and ends all sessions. The caller continues with the token in
// the response.
func (c call) changePassword() error {
	var ask api.NewPassword
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	u := c.Caller().User
	if err := auth.CheckNewPassword("new_password", ask.New, u.Name); err != nil {
		return err
	}
	if err := c.checkOwnPassword(ask.Password); err != nil {
		return err
	}
	hash, err := c.Passwords.Hash(c.R().Context(), ask.New)
	if err != nil {
		return err
	}
	if _, err := c.Propose(state.SetPassword{User: u.ID, Before: u.Password, Password: hash, EndTokens: c.endsTokens(ask.KeepTokens)}); err != nil {
		return err
	}
	u, _ = c.View().User(u.ID)
	return c.signIn(u)
}

func (c call) me() error {
	u := c.Caller().User
	return c.SendJSON(api.Me{
		Username: u.Name, Role: string(u.Role), Whose: string(c.Library().DefaultScope()), Second: u.Second.On(),
		Connected: c.View().Connected(u.ID, c.Settings().Provider.Issuer), NoPassword: u.Password == "",
	})
}

// pass responds with a short-lived token. The page cannot read its cookie, and uses this token to
// fail over to another node.
func (c call) pass() error {
	token, err := c.Sessions.Pass(c.Caller().User, c.Caller().Session)
	if err != nil {
		return err
	}
	return c.SendJSON(api.Token{OK: true, AccessToken: token, TokenType: "bearer"})
}

// signIn responds with a new session token. It also sets the cookie, except for cross-origin
// requests: another site must not sign users in without their knowledge.
func (c call) signIn(u state.User) error {
	token, err := c.Sessions.Issue(u)
	if err != nil {
		return err
	}
	return c.sendSession(u, token)
}

// sendSession is like [call.signIn], but uses an existing token.
func (c call) sendSession(u state.User, token string) error {
	if c.SameOrigin() {
		c.setSessionCookies(u, token)
	}
	return c.SendJSON(api.Token{OK: true, AccessToken: token, TokenType: "bearer"})
}

// setSessionCookies sets the session cookie and marks the browser as known.
func (c call) setSessionCookies(u state.User, token string) {
	c.Cookies.Set(c.W(), c.R(), token)
	c.Cookies.SetMark(c.W(), c.R(), c.Browsers.Mark(u.ID))
}

// passwordAttempt returns the throttle keys for a password attempt. A browser in which the user has signed
// in before has its own key, so that others cannot slow it down.
func (c call) passwordAttempt(user state.UserID, name string) endpoint.Guess {
	if browser := c.Browsers.Known(user, c.Cookies.Mark(c.R())); browser != "" {
		return endpoint.Guess{Guess: auth.Guess{Who: browser}}
	}
	return endpoint.Guess{Guess: auth.Guess{Who: c.Network() + " " + state.Shorten(strings.ToLower(name)), Where: c.Network()}}
}

// failedSignIn records a wrong password or two-factor code.
func (c call) failedSignIn(to state.User, what string) {
	c.FailedSignIn(c.Network(), to.ID, what)
}
