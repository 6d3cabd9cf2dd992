package state

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// UserID identifies a user permanently, even if the name changes.
type UserID string

// A Role determines what a user may do.
type Role string

const (
	Child  Role = "child"  // a viewer who sees only what is shared with them personally
	Viewer Role = "viewer" // plays, and has playlists and positions; cannot upload, edit or share
	Member Role = "user"   // has full control of their own library
	Admin  Role = "admin"
)

// PlaybackOnly reports whether the role allows only watching and listening.
func (r Role) PlaybackOnly() bool { return r == Viewer || r == Child }

// roleLevel returns the format level required by a command that assigns role r and otherwise
// requires level.
func roleLevel(r Role, level int) int {
	if r.PlaybackOnly() {
		return PlaceLevel
	}
	return level
}

// below reports whether r has fewer rights than other.
func (r Role) below(other Role) bool {
	order := []Role{Child, Viewer, Member, Admin}
	return slices.Index(order, r) < slices.Index(order, other)
}

// A User is an account.
type User struct {
	ID        UserID    `json:"id"`
	Name      string    `json:"name"`
	Password  string    `json:"password"` // PHC string of argon2id, never the password
	Role      Role      `json:"role"`
	Session   uint64    `json:"session"` // included in session tokens; raising it revokes them all
	CreatedAt time.Time `json:"created_at"`
	Limits    Limits    `json:"limits,omitzero"`   // overrides of the defaults; see [View.LimitsOf]
	MaxAge    *int      `json:"max_age,omitempty"` // only for a child: see [View.LibrariesByAge]

	Second SecondFactor `json:"second,omitzero"`

	LockedAt time.Time `json:"locked_at,omitzero"` // when an administrator locked the account
	Waiting  bool      `json:"waiting,omitempty"`  // awaiting an administrator's approval
	Goes     time.Time `json:"goes,omitzero"`      // if deleted: kept at least until this time

	// Since DurableLevel, for uploads that wait on an offline node.
	Suspended uint64 `json:"suspended,omitempty"` // sessions from this number on ended only because the account was locked or deleted
	Heir      UserID `json:"heir,omitempty"`      // if deleted: who got the library
}

// Revoked reports whether the sessions with that number were ended, other than by locking or
// deleting the account.
func (u *User) Revoked(number uint64) bool { return number < cmp.Or(u.Suspended, u.Session) }

// suspendSessions ends the sessions of an account that is being locked or deleted.
func (t *tx) suspendSessions(u *User) {
	if t.view().Level() >= DurableLevel {
		u.Suspended = cmp.Or(u.Suspended, u.Session)
	}
	u.Session = t.index
}

// Successor returns who has a user's library: the heir of a deleted account, or else the user.
func (v *View) Successor(id UserID) UserID {
	for u, _ := v.User(id); u.Heir != ""; u, _ = v.User(id) { // an heir was deleted later, so there is no cycle
		id = u.Heir
	}
	return id
}

var users = table[User]{Table: memdb.Table[User]{
	Name: "users",
	Indexes: memdb.Indexes[User]{
		"id":   memdb.Unique(func(u *User) string { return key(string(u.ID)) }),
		"name": memdb.Unique((*User).nameKey),
		"role": memdb.Sorted(func(u *User) string { return key(string(u.Role)) }),
		"goes": memdb.Sorted((*User).expiryKey),
	},
}}

const maxUserName = 32

var userName = regexp.MustCompile(`^[a-zA-Z0-9_.-]{3,32}$`)

// AddUser creates an account. It fails with Invalid for a bad name, and with Conflict if the name
// is taken, ignoring case.
type AddUser struct {
	ID       UserID    `json:"id"`
	Name     string    `json:"name"`
	Password string    `json:"password"` // PHC string
	At       time.Time `json:"at"`
}

func (c AddUser) apply(t *tx) (string, error) { return c.add(t, Member) }

func (c AddUser) add(t *tx, role Role) (string, error) {
	if err := CheckUserName(c.Name); err != nil {
		return "", err
	}
	if c.ID == "" || c.Password == "" {
		return "", Errorf(Invalid, "a user needs an id and a password")
	}
	if users.Get(t.records, "name", key(strings.ToLower(c.Name))) != nil {
		return "", Errorf(Conflict, "the name %q is taken: choose another", c.Name)
	}
	users.put(t, &User{ID: c.ID, Name: c.Name, Password: c.Password, Role: role, Session: t.index, CreatedAt: c.At})
	return string(c.ID), nil
}

// CheckUserName returns an error if name is not a valid user name.
func CheckUserName(name string) error {
	if !userName.MatchString(name) {
		return InvalidField("username", "must be 3 to 32 letters, digits, dots, dashes or underscores")
	}
	return nil
}

// AddFirstAdmin creates the first administrator. It fails with Conflict if there already is one, so
// the one-time link works only once in the whole mesh.
type AddFirstAdmin struct {
	AddUser
}

func (c AddFirstAdmin) apply(t *tx) (string, error) {
	for range users.Each(t.records, "role", key(string(Admin))) {
		return "", Errorf(Conflict, "the mesh has an administrator already")
	}
	return c.add(t, Admin)
}

// EndSessions revokes all session tokens of a user, on every node.
type EndSessions struct {
	User UserID `json:"user"`
}

func (c EndSessions) apply(t *tx) (string, error) {
	old := users.Get(t.records, "id", key(string(c.User)))
	if old == nil {
		return "", Errorf(NotFound, "no such user")
	}
	u := *old
	u.Session, u.Suspended = t.index, 0
	users.put(t, &u)
	return string(u.ID), nil
}

// SetPassword changes a user's password, and revokes all their sessions and reset tokens. It fails
// with Stale if the current password is not Before.
type SetPassword struct {
	User      UserID `json:"user"`
	Before    string `json:"before"`               // PHC string
	Password  string `json:"password"`             // PHC string
	EndTokens bool   `json:"end_tokens,omitempty"` // also revoke API tokens; since [RevokeLevel]
}

func (c SetPassword) level() int { return passwordLevel(c.EndTokens, 4) }

// passwordLevel returns the format level required by a command that sets a password and otherwise
// requires level.
func passwordLevel(endTokens bool, level int) int {
	if endTokens {
		return RevokeLevel
	}
	return level
}

func (c SetPassword) apply(t *tx) (string, error) {
	old := users.Get(t.records, "id", key(string(c.User)))
	switch {
	case old == nil:
		return "", Errorf(NotFound, "no such user")
	case c.Password == "":
		return "", Errorf(Invalid, "a user needs a password")
	case old.Password != c.Before:
		return "", Errorf(Stale, "the password was changed a moment ago")
	}
	t.setPassword(old, c.Password, c.EndTokens)
	if t.view().Level() >= RevokeLevel {
		t.dropTickets(old.ID)
	}
	return string(old.ID), nil
}

func (t *tx) setPassword(old *User, password string, endTokens bool) {
	u := *old
	u.Password, u.Session, u.Suspended = password, t.index, 0
	users.put(t, &u)
	if endTokens {
		t.dropTokens(u.ID)
	}
}

// User returns the user with the given ID.
func (v *View) User(id UserID) (User, bool) {
	return deref(users.Get(v.records, "id", key(string(id))))
}

// Users yields all users, sorted by ID.
func (v *View) Users() func(yield func(*User) bool) { return users.Each(v.records, "id", "") }

// UserByName returns the user with the given name, ignoring case. It does not find deleted users.
func (v *View) UserByName(name string) (User, bool) {
	return deref(users.Get(v.records, "name", key(strings.ToLower(name))))
}

// HasAdmin reports whether the mesh has an administrator.
func (v *View) HasAdmin() bool {
	for range users.Each(v.records, "role", key(string(Admin))) {
		return true
	}
	return false
}

// deref returns a copy of a record, or false if rec is nil.
func deref[T any](rec *T) (T, bool) {
	if rec == nil {
		var zero T
		return zero, false
	}
	return *rec, true
}
