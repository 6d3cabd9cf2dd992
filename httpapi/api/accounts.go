package api

import (
	"encoding/json"
	"time"

	"malla/cluster/state"
)

// A Token is the response to a sign-in.
type Token struct {
	OK          bool   `json:"ok"`
	AccessToken string `json:"access_token"`
	TokenType   string `json:"token_type"`        // bearer
	Waiting     bool   `json:"waiting,omitempty"` // the account was created, but gets no token until an administrator approves it
}

// Me describes the signed-in user.
type Me struct {
	Username string `json:"username"`
	Role     string `json:"role"`                    // user, admin, viewer or child
	Whose    string `json:"whose,omitempty"`         // all: the web page shows all visible files by default, not only the user's own
	Second   bool   `json:"second_factor,omitempty"` // two-factor authentication is on

	Connected  bool `json:"connected,omitempty"`   // the account is linked to the single sign-on provider
	NoPassword bool `json:"no_password,omitempty"` // the account has no password and uses single sign-on only
}

// Credentials are a username and a password.
type Credentials struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

// Newcomer is a request to sign up.
type Newcomer struct {
	Username   string `json:"username"`
	Password   string `json:"password"`
	Invitation string `json:"invitation,omitempty"` // token from the invitation link, if any
}

// NewPassword changes the caller's password.
type NewPassword struct {
	Password string `json:"password"` // the current password
	New      string `json:"new_password"`

	KeepTokens bool `json:"keep_tokens,omitempty"` // keep API tokens valid; by default they are revoked
}

// NewApp is a request to create an app password.
type NewApp struct {
	Name     string `json:"name"`               // name of the app or device
	Files    bool   `json:"files,omitempty"`    // allow the app to change files and folders, not only to play and read
	NoTrash  bool   `json:"no_trash,omitempty"` // files that the app deletes or overwrites skip the trash and cannot be restored; needs files
	Password string `json:"password,omitempty"` // the caller's password; not needed right after a sign-in
}

// QuickConnect signs in the Jellyfin app that shows a code.
type QuickConnect struct {
	Code     string `json:"code"`               // the six digits that the app shows
	Password string `json:"password,omitempty"` // the caller's password; not needed right after a sign-in
}

// App holds the credentials to enter in an app. The password is returned only once. App passwords
// are listed and revoked like API tokens.
type App struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Username string `json:"username"`
	Password string `json:"app_password"`
	Key      string `json:"api_key"` // replaces username and password in apps that support API keys
}

// Deed is an entry of the audit log: who did what, when, from where and to whom.
type Deed struct {
	Kind  string    `json:"kind"` // the action, such as role_changed or sign_in_failed
	At    time.Time `json:"at"`
	User  string    `json:"user,omitempty"`  // name of the acting user; omitted if nobody was signed in or the account was erased
	From  string    `json:"from,omitempty"`  // IP address or network
	To    string    `json:"to,omitempty"`    // name of the affected user
	What  string    `json:"what,omitempty"`  // short details
	Count int       `json:"count,omitempty"` // number of occurrences, for aggregated entries
}

// DeedList is a page of the audit log, newest first.
type DeedList struct {
	Deeds []Deed `json:"deeds"`
	Next  string `json:"next,omitempty"` // cursor of the next page
}

// AuditQuery filters the audit log. The zero value selects all entries.
type AuditQuery struct {
	User  string    // the acting or the affected user
	Kind  string    // see [Deed]
	Since time.Time // zero: from the beginning
	Limit int       // maximum number of entries; 0: all
}

// Account is a user as administrators see them.
type Account struct {
	ID         string       `json:"id"`
	Username   string       `json:"username"`
	Role       string       `json:"role"`              // user, admin, viewer or child
	House      bool         `json:"house,omitempty"`   // every user of the mesh can see this user's library
	MaxAge     *int         `json:"max_age,omitempty"` // for a child: sees the videos of family libraries that are rated for this age or less
	Locked     bool         `json:"locked,omitempty"`
	Waiting    bool         `json:"waiting,omitempty"`     // signed up, but not approved yet
	NoPassword bool         `json:"no_password,omitempty"` // the user has not set a password yet and does not use single sign-on
	Second     bool         `json:"second_factor,omitempty"`
	Files      int          `json:"files"`
	Usage      Usage        `json:"usage"`
	Limits     state.Limits `json:"limits"` // limits for this user; null: the default, -1: unlimited
	CreatedAt  time.Time    `json:"created_at"`
	GoesAt     time.Time    `json:"goes_at,omitzero"` // the account is deleted and can be restored until this time
}

// AccountList is a page of accounts, sorted by name.
type AccountList struct {
	Users []Account `json:"users"`
	Next  string    `json:"next,omitempty"` // cursor of the next page
}

// NewAccount is a request to create an account. Without a password, the response has a link where
// the user sets one.
type NewAccount struct {
	Username string `json:"username"`
	Password string `json:"password,omitempty"`
	Role     string `json:"role,omitempty"` // user, admin, viewer or child; empty: user
}

// AccountChange updates an account. Omitted fields are unchanged.
type AccountChange struct {
	Role    *string `json:"role,omitempty"`
	House   *bool   `json:"house,omitempty"` // true shows the user's library to every user of the mesh
	Locked  *bool   `json:"locked,omitempty"`
	Waiting *bool   `json:"waiting,omitempty"` // false approves the account
	MaxAge  *int    `json:"max_age,omitempty"` // 0 to 18: a child sees the videos of family libraries that are rated for this age or less; -1 ends that

	SecondFactor *bool `json:"second_factor,omitempty"` // false turns off two-factor authentication, for a user who lost their device
	// limits for this user: bytes, uploads, jobs, shares, requests; null: the default, -1: unlimited
	Limits json.RawMessage `json:"limits,omitempty"`
}

// RestoreAccount is a request to restore a deleted account.
type RestoreAccount struct {
	Username string `json:"username,omitempty"` // new name; empty: keep the old one
}

// ProviderPage is the page of the single sign-on provider that the browser must open.
type ProviderPage struct {
	URL string `json:"url"`
}

// SecondFactor is the secret to enter in an authenticator app.
type SecondFactor struct {
	Secret string `json:"secret"`
	URL    string `json:"url"` // otpauth: URL for a QR code
}

// NewSecondFactor turns on two-factor authentication. The code proves that the authenticator app
// has the secret. A request without a secret turns it off.
type NewSecondFactor struct {
	Password string `json:"password"`
	Secret   string `json:"secret,omitempty"`
	Code     string `json:"code,omitempty"`
}

// RecoveryCodes can each be used once instead of a code from the authenticator app.
type RecoveryCodes struct {
	Codes []string `json:"recovery_codes"`
}

// SignedIn is a session of a user.
type SignedIn struct {
	ID      string    `json:"id"`
	Client  string    `json:"client"`            // browser or app and operating system, as reported by the client
	From    string    `json:"from"`              // IP address or network
	Current bool      `json:"current,omitempty"` // the session that made this request
	BeganAt time.Time `json:"began_at"`
	SeenAt  time.Time `json:"seen_at"` // last use, accurate to a few hours
}

// SessionList lists the caller's sessions.
type SessionList struct {
	Sessions []SignedIn `json:"sessions"`
}

// Link is a single-use link. It is returned only once, because the mesh stores only its hash.
type Link struct {
	URL       string    `json:"url"`
	ExpiresAt time.Time `json:"expires_at"`
}

// LinkWish sets how long a link is valid.
type LinkWish struct {
	Hours int `json:"hours,omitempty"` // 0: one day
}

// Invitation is a link that lets somebody create an account.
type Invitation struct {
	ID        string    `json:"id"`
	Role      string    `json:"role"`           // role of the new account: user, admin, viewer or child
	Note      string    `json:"note,omitempty"` // who the invitation is for
	By        string    `json:"by,omitempty"`   // name of the user who created it
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`
	URL       string    `json:"url,omitempty"` // returned only when the invitation is created

	Library bool `json:"library,omitempty"` // it includes access to its creator's library
	People  int  `json:"people,omitzero"`   // how many accounts it can still create
}

// NewInvitation is a request to create an invitation.
type NewInvitation struct {
	Role  string `json:"role,omitempty"`  // empty: user
	Note  string `json:"note,omitempty"`  // who the invitation is for
	Hours int    `json:"hours,omitempty"` // how long it is valid; 0: one week

	Library bool `json:"library,omitempty"` // share your whole library with those who accept it; not for a child
	People  int  `json:"people,omitzero"`   // how many accounts it can create, at most 100; 0: one
}

// ResetPassword sets a new password with the token from a reset link.
type ResetPassword struct {
	Token    string `json:"token"`
	Password string `json:"password"`
	Code     string `json:"code,omitempty"` // two-factor code, if the account needs one

	KeepTokens bool `json:"keep_tokens,omitempty"` // keep API tokens valid; by default they are revoked
}

// InvitationList lists the unused invitations.
type InvitationList struct {
	Invitations []Invitation `json:"invitations"`
}

// ScriptToken is an API token. It lets a program act as its user without a password.
type ScriptToken struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Scopes    []string  `json:"scopes"` // read, upload, convert, links, webhooks, backup, everything
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at,omitzero"` // omitted if the token never expires
	UsedAt    time.Time `json:"used_at,omitzero"`    // last use, accurate to a few hours
	Token     string    `json:"token,omitempty"`     // returned only when the token is created
	NoTrash   bool      `json:"no_trash,omitempty"`  // files that this app deletes or overwrites skip the trash
}

// NewScriptToken is a request to create an API token.
type NewScriptToken struct {
	Name   string   `json:"name"`
	Scopes []string `json:"scopes"`
	Days   int      `json:"days,omitempty"` // days until it expires; 0: never; omitted: one year

	Password string `json:"password,omitempty"` // the caller's password; not needed right after a sign-in
}

// TokenList lists the caller's API tokens.
type TokenList struct {
	Tokens []ScriptToken `json:"tokens"`
}

// Held is a user's usage and limit of one resource.
type Held struct {
	Used  int64  `json:"used"`
	Limit *int64 `json:"limit"` // null: unlimited
	Left  *int64 `json:"left"`  // null: unlimited
}

// Usage is a user's usage of all limited resources.
type Usage struct {
	Bytes    Held   `json:"bytes"`    // files, trash, uploads in progress and expected conversion output; every file counts with its full size
	Trash    int64  `json:"trash"`    // bytes that emptying the trash would free
	Uploads  Held   `json:"uploads"`  // uploads in progress
	Jobs     Held   `json:"jobs"`     // waiting and running conversions
	Shares   Held   `json:"shares"`   // public links that have not expired
	Requests *int64 `json:"requests"` // requests allowed per minute and node; null: unlimited
}

// MadeAccount is a newly created account. It includes a link if the user still has to set a
// password.
type MadeAccount struct {
	Account
	*Link
}

// RecipientList lists the users that the caller can choose from when sharing.
type RecipientList struct {
	Users      []string `json:"users"`          // names, at most 200
	More       bool     `json:"more,omitempty"` // there are more
	SignupOpen bool     `json:"signup_open"`    // strangers can create an account, and then see what is shared with everyone
}
