package state

import (
	"cmp"
	"time"

	"malla/cluster/memdb"
)

// TicketID is the hash of an invitation or reset token, in hex. Only the link contains the token
// itself.
type TicketID string

// MaxTicketTime is the longest lifetime of an invitation or reset token.
const MaxTicketTime = 30 * 24 * time.Hour

// InvitationLevel is the first format level with invitations that share a library or are for several people.
const InvitationLevel = 9

// MaxInvited is the number of accounts that one invitation may create.
const MaxInvited = 100

// A Ticket is a token that is used up: a password reset token if User is set, and otherwise an
// invitation to create an account. It becomes invalid when its creator is no longer an
// administrator. Join codes are tickets too; see [AddJoinCode].
type Ticket struct {
	ID        TicketID  `json:"id"`
	User      UserID    `json:"user,omitempty"` // empty for an invitation
	Role      Role      `json:"role,omitempty"` // of the invited user
	Note      string    `json:"note,omitempty"` // who it is meant for
	By        UserID    `json:"by"`             // its creator: an administrator, or [Shell]
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`
	Uses      int       `json:"uses,omitempty"` // of a join code

	ConvertOnly bool `json:"convert_only,omitempty"` // the join code admits only helpers, and never gives the secret; since [FilmLevel]

	// For an invitation, since [InvitationLevel].
	Library bool `json:"library,omitempty"` // the new user gets access to the creator's whole library
	More    int  `json:"more,omitempty"`    // how many accounts it may create after the next one
}

var tickets = table[Ticket]{Table: memdb.Table[Ticket]{
	Name: "tickets",
	Indexes: memdb.Indexes[Ticket]{
		"id":      memdb.Unique(func(x *Ticket) string { return key(string(x.ID)) }),
		"user":    memdb.Sorted(func(x *Ticket) string { return key(string(x.User), uint64(x.CreatedAt.UnixNano())) }),
		"expires": memdb.Sorted(func(x *Ticket) string { return key(uint64(x.ExpiresAt.Unix())) }),
		"by":      memdb.Sorted(func(x *Ticket) string { return key(string(x.By)) }),
	},
}}

// AddTicket creates an invitation or reset token. A reset token replaces the user's earlier ones.
type AddTicket struct {
	ID   TicketID      `json:"id"`
	User UserID        `json:"user,omitempty"`
	Role Role          `json:"role,omitempty"`
	Note string        `json:"note,omitempty"`
	By   UserID        `json:"by"`
	For  time.Duration `json:"for"`
	At   time.Time     `json:"at"`

	Library bool `json:"library,omitempty"` // see [Ticket]
	More    int  `json:"more,omitempty"`
}

func (c AddTicket) level() int {
	if c.Library || c.More != 0 {
		return InvitationLevel
	}
	return roleLevel(c.Role, accountsLevel)
}

func (c AddTicket) apply(t *tx) (string, error) {
	if c.For < time.Minute || c.For > MaxTicketTime {
		return "", InvalidField("hours", "must be from 1 to %d", int(MaxTicketTime.Hours()))
	}
	if len(c.Note) > MaxNameLen {
		return "", InvalidField("note", "is too long")
	}
	if !t.view().mayIssueTickets(c.By) {
		return "", Errorf(Denied, "only an administrator may do that")
	}
	if c.User == "" {
		if err := cmp.Or(t.checkRole(c.Role), c.checkInvitation()); err != nil {
			return "", err
		}
	} else {
		if _, err := t.account(c.User); err != nil {
			return "", err
		}
		t.dropTickets(c.User)
	}
	tickets.put(t, &Ticket{
		ID:        c.ID,
		User:      c.User,
		Role:      c.Role,
		Note:      c.Note,
		By:        c.By,
		CreatedAt: c.At,
		ExpiresAt: c.At.Add(c.For),
		Library:   c.Library,
		More:      c.More,
	})
	return string(c.ID), nil
}

func (c AddTicket) checkInvitation() error {
	switch {
	case c.More < 0 || c.More >= MaxInvited:
		return InvalidField("people", "must be from 1 to %d", MaxInvited)
	case c.More > 0 && c.Role == Admin:
		return InvalidField("people", "must be 1 for an administrator: create a link for each")
	case c.Library && c.By == Shell:
		return InvalidField("library", "needs an account whose library is shared: sign in as an administrator")
	case c.Library && c.Role == Child:
		return InvalidField("library", "would show a child everything: leave it out, and set an age limit later")
	}
	return nil
}

// useInvitation counts an invitation as used by a new user, and shares its creator's library if it includes that.
func (t *tx) useInvitation(x *Ticket, user UserID, at time.Time) error {
	if rest := *x; x.More > 0 {
		rest.More--
		tickets.put(t, &rest)
	} else {
		tickets.drop(t, x)
	}
	if !x.Library {
		return nil
	}
	_, err := AddGrant{Grant{Owner: x.By, To: user, Scope: WholeLibrary, CreatedAt: at, Invited: true}}.apply(t)
	return err
}

// dropInvitedGrants ends a user's access to the libraries that came with their invitation. Nobody has chosen those for a child.
func (t *tx) dropInvitedGrants(user UserID) {
	for _, g := range collect(grants.Each(t.records, "to", key(string(user)))) {
		if g.Invited {
			grants.drop(t, g)
		}
	}
}

func (t *tx) dropTickets(user UserID) {
	for _, x := range collect(tickets.Each(t.records, "user", key(string(user)))) {
		tickets.drop(t, x)
	}
}

// RemoveTicket revokes an unused invitation or reset token.
type RemoveTicket struct {
	ID TicketID `json:"id"`
}

func (RemoveTicket) level() int { return accountsLevel }

func (c RemoveTicket) apply(t *tx) (string, error) {
	x := tickets.Get(t.records, "id", key(string(c.ID)))
	if x == nil {
		return "", Errorf(NotFound, "there is no such invitation: it was used, or has expired")
	}
	tickets.drop(t, x)
	return string(c.ID), nil
}

var errNoTicket = Errorf(NotFound, "this link was used already, or it has expired: ask for a new one")

// ticket returns the valid invitation, or reset token, with the given ID.
func (t *tx) ticket(id TicketID, invitation bool, at time.Time) (*Ticket, error) {
	x := tickets.Get(t.records, "id", key(string(id)))
	if x == nil || (x.User == "") != invitation || !at.Before(x.ExpiresAt) || !t.view().mayIssueTickets(x.By) {
		return nil, errNoTicket
	}
	return x, nil
}

// UsePasswordTicket sets a new password with a reset token, and ends the user's sessions.
type UsePasswordTicket struct {
	Ticket    TicketID  `json:"ticket"`
	Password  string    `json:"password"`             // PHC string
	EndTokens bool      `json:"end_tokens,omitempty"` // also revoke API tokens; since [RevokeLevel]
	At        time.Time `json:"at"`
}

func (c UsePasswordTicket) level() int { return passwordLevel(c.EndTokens, accountsLevel) }

func (c UsePasswordTicket) apply(t *tx) (string, error) {
	if c.Password == "" {
		return "", Errorf(Invalid, "a user needs a password")
	}
	x, err := t.ticket(c.Ticket, false, c.At)
	if err != nil {
		return "", err
	}
	old, err := t.account(x.User)
	if err != nil {
		return "", err
	}
	t.setPassword(old, c.Password, c.EndTokens)
	t.dropTickets(old.ID)
	return string(old.ID), nil
}

// UseInvitation creates an account with an invitation.
type UseInvitation struct {
	AddUser
	Ticket TicketID `json:"ticket"`
}

func (UseInvitation) level() int { return accountsLevel }

func (c UseInvitation) apply(t *tx) (string, error) {
	x, err := t.ticket(c.Ticket, true, c.At)
	if err != nil {
		return "", err
	}
	id, err := c.add(t, x.Role)
	if err != nil {
		return "", err
	}
	return id, t.useInvitation(x, UserID(id), c.At)
}

// Ticket returns the invitation or reset token with the given ID, if it is valid.
func (v *View) Ticket(id TicketID, now time.Time) (Ticket, bool) {
	x, ok := deref(tickets.Get(v.records, "id", key(string(id))))
	return x, ok && now.Before(x.ExpiresAt) && v.mayIssueTickets(x.By)
}

// Tickets yields all invitations and reset tokens, including expired ones.
func (v *View) Tickets() func(yield func(*Ticket) bool) { return tickets.Each(v.records, "id", "") }

// Invitations yields the valid, unused invitations.
func (v *View) Invitations(now time.Time) func(yield func(*Ticket) bool) {
	return v.validTickets("", now)
}

func (v *View) validTickets(user UserID, now time.Time) func(yield func(*Ticket) bool) {
	return func(yield func(*Ticket) bool) {
		for x := range tickets.Each(v.records, "user", key(string(user))) {
			if now.Before(x.ExpiresAt) && v.mayIssueTickets(x.By) && !yield(x) {
				return
			}
		}
	}
}
