// Package accounts signs people in, and lets them and administrators manage accounts, sessions,
// tokens and invitations. Package auth has the rules and the cryptography.
package accounts

import (
	"encoding/json"
	"net/http"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// A Server serves the account routes. All exported fields except SetupToken must be set.
type Server struct {
	Env          endpoint.Env
	Sessions     *auth.Sessions
	Cookies      *auth.Cookies
	Browsers     *auth.Browsers
	Passwords    *auth.Passwords
	SetupToken   func() string                                   // returns the token that creates the first administrator; nil disables setup
	SignedIn     func()                                          // counts a sign-in
	FailedSignIn func(from string, to state.UserID, what string) // for the audit log

	attempts  *auth.Attempts
	providers *auth.Providers
	signups   *auth.Throttle // limits sign-ups per client network
}

// Routes returns the routes for the caller's own account and those for administrators.
func (s *Server) Routes() []endpoint.Group {
	s.attempts, s.providers, s.signups = auth.NewAttempts(s.Env.Keys, s.Env.Now), auth.NewProviders(s.Env.Now), auth.NewThrottle(100, s.Env.Now)
	return []endpoint.Group{s.ownRoutes(), s.adminRoutes()}
}

func (s *Server) ownRoutes() endpoint.Group {
	return endpoint.Group{Name: "Accounts", PathParams: pathParams, Routes: []endpoint.Route{
		{
			Method: "POST",
			Path:   "/auth/signup",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.signup),
			Doc: doc{
				ID:   "signup",
				Text: "Create an account",
				More: "The setting `signup` decides who can sign up. `invitation` is the token from an invitation link. " +
					"If an administrator has to approve the account, the response has `waiting` and no token.",
				Takes: api.Newcomer{Username: "carl", Password: "correct horse"},
				Gives: api.Token{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/login",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.login),
			Doc: doc{
				ID:   "login",
				Text: "Sign in",
				More: "Send JSON or a form. With two-factor authentication, also send `code`. " +
					"If it is missing, the error names it in `field`.",
				Takes: []openapi.Body{
					{Kind: "application/json", Value: api.SignIn{Username: "ana", Password: "correct horse"}},
					{Kind: "application/x-www-form-urlencoded", Value: api.SignIn{Username: "ana", Password: "correct horse"}},
				},
				Gives: api.Token{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/setup",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.setup),
			Doc: doc{
				ID:    "setup",
				Text:  "Create the first administrator",
				More:  "`token` is in the link that a new node prints.",
				Takes: api.Founder{Token: "one-time-setup-token", Username: "root", Password: "correct horse"},
				Gives: api.Token{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/logout",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.logout),
			Doc: doc{
				ID:   "logout",
				Text: "Sign out of all sessions",
			},
		},
		{
			Method: "PUT",
			Path:   "/auth/password",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.changePassword),
			Doc: doc{
				ID:    "changePassword",
				Text:  "Change your password",
				More:  "Signs out all other sessions. Also revokes your API tokens, unless `keep_tokens` is `true`.",
				Takes: api.NewPassword{Password: "correct horse", New: "battery staple"},
				Gives: api.Token{},
			},
		},
		{
			Method: "GET",
			Path:   "/auth/me",
			Right:  auth.User,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.me),
			Doc: doc{
				ID:   "getMe",
				Text: "Get your account",
				More: "`whose` is `all` if a page should also show other people's files by default: see \"Family library\" in " +
					"`docs/reference/access.md`. The response also says whether two-factor authentication is on, whether single " +
					"sign-on is connected, and whether you have a password.",
				Gives: api.Me{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/pass",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.pass),
			Doc: doc{
				ID:    "makePass",
				Text:  "Get a one-hour token",
				More:  "The web page uses it to switch to another node.",
				Gives: api.Token{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/reset",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.resetPassword),
			Doc: doc{
				ID:   "resetPassword",
				Text: "Reset a password with a link",
				More: "`token` is in the link. With two-factor authentication, also send `code`. Signs out all sessions. " +
					"Also revokes your API tokens, unless `keep_tokens` is `true`.",
				Takes: api.ResetPassword{Token: "kQ0-1mZ8xw3vYtB5nR7uPq2sLf9dHj4c", Password: "battery staple"},
				Gives: api.Token{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/provider",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.signInByProvider),
			Doc: doc{
				ID:    "signInByProvider",
				Text:  "Sign in with single sign-on",
				More:  "For web pages: the response sets a cookie, and the browser continues at `url`.",
				Takes: api.Joining{},
				Gives: api.ProviderPage{},
			},
		},
		{
			Method: "PUT",
			Path:   "/auth/provider",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.connectProvider),
			Doc: doc{
				ID:    "connectProvider",
				Text:  "Connect your account to single sign-on",
				More:  "The browser continues at `url`.",
				Takes: api.ShownPassword{Password: "correct horse"},
				Gives: api.ProviderPage{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/auth/provider",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.disconnectProvider),
			Doc: doc{
				ID:   "disconnectProvider",
				Text: "Disconnect single sign-on",
				More: "Fails if you have no password.",
			},
		},
		{
			Method: "GET",
			Path:   "/auth/provider/callback",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.providerCallback),
			Doc: doc{
				ID:   "returnFromProvider",
				Text: "Finish single sign-on (callback)",
				More: "Redirects to the web page, either signed in or with an error.",
				With: with{
					openapi.Query("state", "The value that malla sent to the provider", ""),
					openapi.Query("code", "Authorization code", ""),
					openapi.Query("error", "Error code, if sign-in failed", ""),
					openapi.Query("error_description", "Description of the error", ""),
				},
				Status:  http.StatusSeeOther,
				Headers: []string{"Location"},
				Gives:   []openapi.Body{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/second-factor",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.beginTwoFactor),
			Doc: doc{
				ID:    "beginSecondFactor",
				Text:  "Get a secret for an authenticator app",
				More:  "This does not turn on two-factor authentication yet.",
				Gives: api.SecondFactor{},
			},
		},
		{
			Method: "PUT",
			Path:   "/auth/second-factor",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.setTwoFactor),
			Doc: doc{
				ID:    "setSecondFactor",
				Text:  "Turn two-factor authentication on or off",
				More:  "To turn it on, send the `secret` and a `code` from the app. To turn it off, send neither.",
				Takes: api.NewSecondFactor{Password: "correct horse"},
				Gives: api.RecoveryCodes{},
			},
		},
		{
			Method: "GET",
			Path:   "/auth/sessions",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.listSessions),
			Doc: doc{
				ID:    "listSessions",
				Text:  "List your sessions",
				Gives: api.SessionList{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/auth/sessions",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.endOtherSessions),
			Doc: doc{
				ID:    "endOtherSessions",
				Text:  "Sign out of all other sessions",
				More:  "This session continues with the token in the response.",
				Gives: api.Token{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/auth/sessions/:id",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.endSession),
			Doc: doc{
				ID:   "endSession",
				Text: "Sign out of a session",
			},
		},
		{
			Method: "GET",
			Path:   "/auth/tokens",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.listTokens),
			Doc: doc{
				ID:    "listTokens",
				Text:  "List your API tokens",
				Gives: api.TokenList{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/tokens",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.addToken),
			Doc: doc{
				ID:   "addToken",
				Text: "Create an API token",
				More: "The `token` is shown only in this response. It expires after `days`: 365 by default, 0 for never. " +
					"Send your `password`, unless you signed in within the last 15 minutes.",
				Takes: api.NewScriptToken{Name: "camera", Scopes: []string{"upload"}, Days: 90, Password: "correct horse"},
				Gives: api.ScriptToken{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/apps",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.addApp),
			Doc: doc{
				ID:   "addApp",
				Text: "Create an app password",
				More: "The `app_password` is shown only in this response. `GET /auth/tokens` lists the app, and `DELETE " +
					"/auth/tokens/{id}` revokes its password. Send your `password`, unless you signed in within the last 15 minutes. " +
					"See `docs/apps.md` in the manual.",
				Takes: api.NewApp{Name: "phone", Password: "correct horse"},
				Gives: api.App{},
			},
		},
		{
			Method: "POST",
			Path:   "/auth/quick-connect",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.quickConnect),
			Doc: doc{
				ID:   "quickConnect",
				Text: "Sign in a Jellyfin app with its Quick Connect code",
				More: "`GET /auth/tokens` lists the app, and `DELETE /auth/tokens/{id}` signs it out. " +
					"Send your `password`, unless you signed in within the last 15 minutes.",
				Takes: api.QuickConnect{Code: "123456", Password: "correct horse"},
				Gives: api.ScriptToken{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/auth/tokens/:id",
			Right:  auth.User,
			Scope:  auth.Person,
			Handle: s.handle(call.removeToken),
			Doc: doc{
				ID:   "removeToken",
				Text: "Revoke an API token",
			},
		},
		{
			Method: "GET",
			Path:   "/usage",
			Right:  auth.User,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.showUsage),
			Doc: doc{
				ID:    "getUsage",
				Text:  "Get your usage of `bytes`, `uploads`, `jobs` and `shares`",
				More:  "Each with its `limit` and what is `left`.",
				Gives: api.Usage{},
			},
		},
	}}
}

func (s *Server) adminRoutes() endpoint.Group {
	return endpoint.Group{Name: "Users", Routes: []endpoint.Route{
		{
			Method: "GET",
			Path:   "/users",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.listUsers),
			Doc: doc{
				ID:   "listUsers",
				Text: "List all accounts by name",
				With: with{
					openapi.Query("q", "Part of the name", ""),
					openapi.Query("state", "Only accounts that are `locked`, `waiting` or `deleted`", []string{"locked", "waiting", "deleted"}),
					endpoint.LimitParam,
					endpoint.CursorParam,
				},
				Gives: api.AccountList{},
			},
		},
		{
			Method: "POST",
			Path:   "/users",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.addAccount),
			Doc: doc{
				ID:   "addUser",
				Text: "Create an account for another person",
				More: "`role` is `user`, `admin`, `viewer` or `child`. Without a `password`, the response has a `url` where " +
					"the user chooses one.",
				Takes: api.NewAccount{Username: "carl", Role: "user"},
				Gives: api.MadeAccount{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/users/:id",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.changeAccount),
			Doc: doc{
				ID:   "changeUser",
				Text: "Change an account",
				More: "`role` is `user`, `admin`, `viewer` or `child`. `house`: `true` shares this user's library with " +
					"everyone, as the family library. `waiting`: `false` approves the account. " +
					"`second_factor`: `false` turns off two-factor authentication for a user who lost access to it. " +
					"`limits` has `bytes`, `uploads`, `jobs`, `shares` and `requests`: `null` for the default limit, `-1` for no limit.",
				Takes: api.AccountChange{Role: new("user"), Limits: json.RawMessage(`{"jobs":10}`)},
				Gives: api.Account{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/users/:id",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.removeAccount),
			Doc: doc{
				ID:    "removeUser",
				Text:  "Delete an account",
				More:  "You can restore it until `goes_at`.",
				With:  with{openapi.Query("to", "Name of the user who gets the library", "")},
				Gives: api.Account{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/users/:id/trash",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.emptyTrash),
			Doc: doc{
				ID:    "emptyTrashOfUser",
				Text:  "Permanently empty a user's trash",
				More:  "The user can use the freed storage immediately.",
				Gives: api.Emptied{},
			},
		},
		{
			Method: "POST",
			Path:   "/users/:id/reset",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.resetAccount),
			Doc: doc{
				ID:    "resetUser",
				Text:  "Create a password reset link",
				More:  "The link expires after `hours`: 24 by default.",
				Takes: api.LinkWish{Hours: 24},
				Gives: api.Link{},
			},
		},
		{
			Method: "POST",
			Path:   "/users/:id/restore",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.restoreAccount),
			Doc: doc{
				ID:    "restoreUser",
				Text:  "Restore a deleted account",
				More:  "Send another `username` if the old one is taken.",
				Takes: api.RestoreAccount{Username: "anna"},
				Gives: api.Account{},
			},
		},
		{
			Method: "POST",
			Path:   "/users/:id/erase",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.eraseAccount),
			Doc: doc{
				ID:   "eraseUser",
				Text: "Permanently erase a deleted account now",
				More: "Also erases everything that belonged to it.",
			},
		},
		{
			Method: "GET",
			Path:   "/audit",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.listAudit),
			Doc: doc{
				ID:   "listAudit",
				Text: "Get the audit log of the last 90 days, newest first",
				More: "Each entry has `kind`, `at`, `user`, `from`, `to`, `what` and `count`.",
				With: with{
					openapi.Query("user", "Name of the user who acted or was affected", ""),
					openapi.Query("kind", "Only entries of this `kind`", auditActions()),
					openapi.Query("since", "Only entries since this time", ""),
					endpoint.LimitParam,
					endpoint.CursorParam,
				},
				Gives: api.DeedList{},
			},
		},
		{
			Method: "GET",
			Path:   "/invitations",
			Right:  auth.Admin,
			Scope:  auth.All | auth.Shell,
			Handle: s.handle(call.listInvitations),
			Doc: doc{
				ID:    "listInvitations",
				Text:  "List unused invitations",
				Gives: api.InvitationList{},
			},
		},
		{
			Method: "POST",
			Path:   "/invitations",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.invite),
			Doc: doc{
				ID:    "invite",
				Text:  "Create an invitation",
				More:  "The invitation expires after `hours`: a week by default. The `url` is shown only in this response.",
				Takes: api.NewInvitation{Role: "user", Note: "for Carl", Hours: 24},
				Gives: api.Invitation{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/invitations/:id",
			Right:  auth.Admin,
			Scope:  auth.Person | auth.Shell,
			Handle: s.handle(call.cancelInvitation),
			Doc: doc{
				ID:   "removeInvitation",
				Text: "Cancel an invitation",
			},
		},
	}}
}

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s}) }
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"sessions":    "Id of a session, or `current`",
	"tokens":      "Name or id of a token",
	"users":       "Name or id of a user",
	"invitations": "Id of an invitation",
}
