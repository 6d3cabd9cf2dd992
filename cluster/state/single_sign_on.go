package state

import (
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"

	"malla/cluster/memdb"
)

// A Provider configures single sign-on with OpenID Connect.
type Provider struct {
	Issuer     string `json:"issuer,omitempty"` // URL; empty disables single sign-on
	Client     string `json:"client,omitempty"` // client ID
	Secret     string `json:"secret,omitempty"` // client secret; empty if there is none
	Name       string `json:"name,omitempty"`   // display name
	AdminClaim string `json:"admin_claim,omitempty"`
	AdminValue string `json:"admin_value,omitempty"` // users with this value in AdminClaim are administrators
	Signup     Signup `json:"signup,omitempty"`      // which of the provider's users may create an account
}

// Check returns an error for the first invalid setting.
func (p Provider) Check() error {
	if p.Issuer != "" && !SafeURL(p.Issuer) {
		return InvalidField("oidc_issuer", "%q: want the provider's issuer URL, https://…; http:// is allowed only for a provider on this machine", p.Issuer)
	}
	if p.Issuer != "" && p.Client == "" {
		return InvalidField("oidc_client", "is missing: the provider gives it to you when you register malla")
	}
	for field, text := range map[string]string{
		"oidc_issuer": p.Issuer,
		"oidc_client": p.Client,
		"oidc_secret": p.Secret,
		"oidc_name":   p.Name,
		"oidc_admin":  p.AdminClaim + p.AdminValue,
	} {
		if len(text) > 500 {
			return InvalidField(field, "is too long")
		}
	}
	if (p.AdminClaim == "") != (p.AdminValue == "") {
		return InvalidField("oidc_admin", "want CLAIM=VALUE, as in groups=admins, or nothing")
	}
	switch p.Signup {
	case "", SignupOpen, SignupApproval, SignupInvite, SignupClosed:
		return nil
	}
	return InvalidField("oidc_signup", "%q: want open, approval, invite or closed", p.Signup)
}

// SafeURL reports whether traffic to the URL is safe from eavesdropping and tampering: it uses
// HTTPS or a loopback address.
func SafeURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.User != nil || u.Fragment != "" {
		return false
	}
	ip := net.ParseIP(u.Hostname())
	return u.Scheme == "https" || u.Scheme == "http" && (u.Hostname() == "localhost" || ip != nil && ip.IsLoopback())
}

// An Identity links an account at a single sign-on provider to a user.
type Identity struct {
	Issuer  string    `json:"issuer"`
	Subject string    `json:"subject"` // never reassigned by the provider, unlike names and email addresses
	User    UserID    `json:"user"`
	Admin   bool      `json:"admin,omitempty"` // the provider granted the administrator role and can revoke it
	At      time.Time `json:"at"`
}

var identities = table[Identity]{Table: memdb.Table[Identity]{
	Name: "identities",
	Indexes: memdb.Indexes[Identity]{
		"id":   memdb.Unique(func(x *Identity) string { return key(x.Issuer, x.Subject) }),
		"user": memdb.Sorted(func(x *Identity) string { return key(string(x.User), x.Issuer) }),
	},
}}

// Connect links an identity to a user. It fails with Conflict if the identity is already linked, or
// if the user has another one at the same provider.
type Connect struct {
	Identity
}

func (Connect) level() int { return SettingsLevel }

func (c Connect) apply(t *tx) (string, error) {
	if _, err := t.account(c.User); err != nil {
		return "", err
	}
	return t.connect(c.Identity)
}

func (t *tx) connect(x Identity) (string, error) {
	if x.Issuer == "" || x.Subject == "" {
		return "", Errorf(Invalid, "an identity needs an issuer and a subject")
	}
	if len(x.Subject) > 255 || strings.ContainsFunc(x.Subject, unicode.IsControl) { // OpenID Connect Core 1.0, section 2
		return "", Errorf(Invalid, "the single sign-on provider sent an invalid subject (user id)")
	}
	if old := identities.Get(t.records, "id", key(x.Issuer, x.Subject)); old != nil {
		if _, err := t.account(old.User); err == nil {
			return "", Errorf(Conflict, "that single sign-on account is already connected to a user")
		}
		identities.drop(t, old) // of a deleted user
	}
	for range identities.Each(t.records, "user", key(string(x.User), x.Issuer)) {
		return "", Errorf(Conflict, "you are already connected to another account at this provider: disconnect it first")
	}
	identities.put(t, &x)
	return string(x.User), nil
}

// Disconnect unlinks all identities of a user. It fails with Conflict if the user has no password.
type Disconnect struct {
	User UserID `json:"user"`
}

func (Disconnect) level() int { return SettingsLevel }

func (c Disconnect) apply(t *tx) (string, error) {
	u, err := t.account(c.User)
	if err != nil {
		return "", err
	}
	if u.Password == "" {
		return "", Errorf(Conflict, "you have no password to sign in with: ask an administrator for a link to set one")
	}
	for _, x := range collect(identities.Each(t.records, "user", key(string(c.User)))) {
		identities.drop(t, x)
	}
	return string(u.ID), nil
}

// JoinBy creates an account at the first single sign-on, with the role of the invitation if there
// is one. If the requested name is taken, a number is appended.
type JoinBy struct {
	MakeUser
	Identity Identity `json:"identity"`
	Ticket   TicketID `json:"ticket,omitempty"`
}

func (JoinBy) level() int { return SettingsLevel }

func (c JoinBy) apply(t *tx) (string, error) {
	var x *Ticket
	if c.Ticket != "" {
		var err error
		if x, err = t.ticket(c.Ticket, true, c.MakeUser.At); err != nil {
			return "", err
		}
		if x.Role == Admin {
			c.Role, c.Identity.Admin = Admin, false // the provider cannot revoke a role from an invitation
		} else if x.Role.PlaybackOnly() && c.Role != Admin {
			c.Role = x.Role
		}
	}
	wish := c.MakeUser.Name
	for n := 2; users.Get(t.records, "name", key(strings.ToLower(c.MakeUser.Name))) != nil; n++ {
		number := strconv.Itoa(n)
		c.MakeUser.Name = wish[:min(len(wish), maxUserName-len(number))] + number
	}
	c.Identity.User, c.Identity.At = c.ID, c.MakeUser.At
	if _, err := c.MakeUser.apply(t); err != nil {
		return "", err
	}
	if x != nil {
		if err := t.useInvitation(x, c.ID, c.MakeUser.At); err != nil {
			return "", err
		}
	}
	return t.connect(c.Identity)
}

// FollowClaim updates a user's role from the provider's claim. It never demotes an administrator
// who did not get the role from the provider.
type FollowClaim struct {
	Issuer  string    `json:"issuer"`
	Subject string    `json:"subject"`
	Admin   bool      `json:"admin"`
	At      time.Time `json:"at"`
}

func (FollowClaim) level() int { return SettingsLevel }

func (c FollowClaim) apply(t *tx) (string, error) {
	old := identities.Get(t.records, "id", key(c.Issuer, c.Subject))
	if old == nil {
		return "", Errorf(NotFound, "that single sign-on account is not connected to a user")
	}
	u, err := t.account(old.User)
	if err != nil {
		return "", err
	}
	if !old.follows(u, c.Admin) {
		return string(u.ID), nil
	}
	role := Member
	if c.Admin {
		role = Admin
	}
	x := *old
	x.Admin = c.Admin
	identities.put(t, &x)
	return ChangeUser{User: u.ID, Role: &role, At: c.At}.apply(t)
}

// follows reports whether the provider's claim changes the user's role.
func (x *Identity) follows(u *User, admin bool) bool {
	return admin && u.Role != Admin || !admin && x.Admin
}

// ClaimChangesRole reports whether a [FollowClaim] would change anything.
func (x Identity) ClaimChangesRole(u User, admin bool) bool { return x.follows(&u, admin) }

// Identity returns the identity with the given issuer and subject.
func (v *View) Identity(issuer, subject string) (Identity, bool) {
	return deref(identities.Get(v.records, "id", key(issuer, subject)))
}

// Connected reports whether user has an identity at issuer. An empty issuer matches any.
func (v *View) Connected(user UserID, issuer string) bool {
	for x := range identities.Each(v.records, "user", key(string(user))) {
		if issuer == "" || x.Issuer == issuer {
			return true
		}
	}
	return false
}
