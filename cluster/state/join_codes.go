package state

import (
	"cmp"
	"iter"
	"time"
)

const (
	// JoinCodeTime is how long a join code is valid.
	JoinCodeTime = time.Hour
	// MaxConvertOnlyCodeTime is how long a convert-only code can be valid.
	MaxConvertOnlyCodeTime = 365 * 24 * time.Hour
	// MaxJoinCodes is the maximum number of valid join codes.
	MaxJoinCodes = 1000
)

// newNodes is the User of the tickets that are join codes. No account has this ID. Unlike other
// tickets, a join code works more than once.
const newNodes UserID = "new nodes"

// ErrJoinCode is the refusal of a join code that is not valid.
var ErrJoinCode = Errorf(NotFound, "the join code has expired, was revoked, or is unknown to this mesh")

// AddJoinCode creates a join code. It fails with Busy during a rotation of the secret.
type AddJoinCode struct {
	ID TicketID  `json:"id"`
	By UserID    `json:"by"`
	At time.Time `json:"at"`

	ConvertOnly bool          `json:"convert_only,omitempty"` // see [Ticket]
	For         time.Duration `json:"for,omitempty"`          // only with ConvertOnly; 0: JoinCodeTime
}

func (c AddJoinCode) level() int {
	if c.ConvertOnly || c.For != 0 {
		return FilmLevel
	}
	return DurableLevel
}

func (c AddJoinCode) apply(t *tx) (string, error) {
	switch view := t.view(); {
	case !view.mayIssueTickets(c.By):
		return "", Errorf(Denied, "only an administrator may do that")
	case c.For != 0 && !c.ConvertOnly:
		return "", InvalidField("hours", "works only with convert_only: a code that gives the secret is valid for an hour")
	case c.For < 0 || c.For > MaxConvertOnlyCodeTime:
		return "", InvalidField("hours", "must be from 1 to %d", int(MaxConvertOnlyCodeTime.Hours()))
	case view.Rotation().Phase != SecretStable:
		return "", errRotating
	case len(collect(view.JoinCodes(c.At))) >= MaxJoinCodes:
		return "", Errorf(Conflict, "there are %d join codes already: use one code for several nodes, or revoke some", MaxJoinCodes)
	}
	tickets.put(t, &Ticket{ID: c.ID, User: newNodes, By: c.By, CreatedAt: c.At, ExpiresAt: c.At.Add(cmp.Or(c.For, JoinCodeTime)), ConvertOnly: c.ConvertOnly})
	return string(c.ID), nil
}

// UseJoinCode counts a use of a join code. A node hands over the secret only after it succeeded.
type UseJoinCode struct {
	ID TicketID  `json:"id"`
	At time.Time `json:"at"`
}

func (UseJoinCode) level() int { return DurableLevel }

func (c UseJoinCode) apply(t *tx) (string, error) {
	x, valid := t.view().JoinCode(c.ID, c.At)
	if !valid || x.ConvertOnly {
		return "", ErrJoinCode
	}
	x.Uses++
	tickets.put(t, &x)
	return string(c.ID), nil
}

// RevokeJoinCode ends a join code. Nodes that have used it stay in the mesh.
type RevokeJoinCode struct {
	ID TicketID `json:"id"`
}

func (RevokeJoinCode) level() int { return DurableLevel }

func (c RevokeJoinCode) apply(t *tx) (string, error) {
	x := tickets.Get(t.records, "id", key(string(c.ID)))
	if x == nil || x.User != newNodes {
		return "", ErrJoinCode
	}
	tickets.drop(t, x)
	return string(c.ID), nil
}

// JoinCode returns the join code with the given ID, and whether it is valid.
func (v *View) JoinCode(id TicketID, now time.Time) (Ticket, bool) {
	x, valid := v.Ticket(id, now)
	return x, valid && x.User == newNodes
}

// JoinCodes yields the valid join codes, oldest first.
func (v *View) JoinCodes(now time.Time) iter.Seq[*Ticket] { return v.validTickets(newNodes, now) }
