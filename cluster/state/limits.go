package state

import (
	"encoding/json"
	"errors"
	"strconv"
)

// A Limit is a quota for one resource. The zero value is unset: the mesh's default applies, and if
// that is unset too, there is no limit. In JSON it is a number, -1 for unlimited, or null for
// unset.
type Limit struct {
	set   bool
	value int64
}

// Unlimited allows any amount, regardless of the default.
var Unlimited = Limit{true, -1}

// AtMost returns a limit of n, which may be 0.
func AtMost(n int64) Limit { return Limit{true, max(0, n)} }

// Max returns the maximum, and whether there is one.
func (l Limit) Max() (n int64, limited bool) { return l.value, l.set && l.value >= 0 }

// or returns l, or other if l is unset.
func (l Limit) or(other Limit) Limit {
	if l.set {
		return l
	}
	return other
}

// MarshalJSON encodes the limit as a number or null.
func (l Limit) MarshalJSON() ([]byte, error) {
	if !l.set {
		return []byte("null"), nil
	}
	return strconv.AppendInt(nil, l.value, 10), nil
}

// UnmarshalJSON decodes the result of MarshalJSON.
func (l *Limit) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		*l = Limit{}
		return nil
	}
	var n int64
	if err := json.Unmarshal(text, &n); err != nil || n < -1 {
		return errors.New("a limit must be a number, -1 for unlimited, or null for the default")
	}
	*l = Limit{true, n}
	return nil
}

// Limits are the quotas of one user.
type Limits struct {
	Bytes    Limit `json:"bytes,omitzero"`    // files in the library and the trash, and uploads in progress
	Uploads  Limit `json:"uploads,omitzero"`  // in progress
	Jobs     Limit `json:"jobs,omitzero"`     // queued or running
	Shares   Limit `json:"shares,omitzero"`   // unexpired public links
	Requests Limit `json:"requests,omitzero"` // per minute and node
}

// Check returns an error if a limit is invalid.
func (l Limits) Check() error {
	if n, limited := l.Requests.Max(); limited && n == 0 {
		return InvalidField("limit_requests", "0 would block all requests: use a positive number, or null for no limit")
	}
	return nil
}

// SetLimits replaces a user's own limits. It fails with Stale if the current limits differ from
// Before. Anything that already exceeds the new limits stays.
type SetLimits struct {
	User   UserID `json:"user"`
	Before Limits `json:"before"`
	Limits Limits `json:"limits"`
}

func (SetLimits) level() int { return SettingsLevel }

func (c SetLimits) apply(t *tx) (string, error) {
	old := users.Get(t.records, "id", key(string(c.User)))
	if old == nil {
		return "", Errorf(NotFound, "no such user")
	}
	if old.Limits != c.Before {
		return "", Errorf(Stale, "somebody else has just changed these limits: review them and try again")
	}
	if err := c.Limits.Check(); err != nil {
		return "", err
	}
	u := *old
	u.Limits = c.Limits
	users.put(t, &u)
	return string(u.ID), nil
}

// LimitsOf returns the effective limits of a user: their own, or the mesh's defaults where those
// are unset.
func (v *View) LimitsOf(id UserID) Limits {
	u, _ := v.User(id)
	all, _ := v.Settings()
	return Limits{
		Bytes:    u.Limits.Bytes.or(all.Limits.Bytes),
		Uploads:  u.Limits.Uploads.or(all.Limits.Uploads),
		Jobs:     u.Limits.Jobs.or(all.Limits.Jobs),
		Shares:   u.Limits.Shares.or(all.Limits.Shares),
		Requests: u.Limits.Requests.or(all.Limits.Requests),
	}
}

// CheckQuota returns a Full error if more bytes would exceed the owner's quota.
func (v *View) CheckQuota(owner UserID, more int64) error {
	return (&tx{records: v.records}).checkByteQuota(owner, more)
}
