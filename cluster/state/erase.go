package state

import "time"

// eraseLevel is the first format level at which deleted accounts can be erased early.
const eraseLevel = 7

// EraseUser permanently removes a deleted account before its retention period ends. It removes at
// most Limit records of each kind, and its result is empty when nothing is left. If the caller does
// not repeat it, [Sweep] finishes the work.
type EraseUser struct {
	User  UserID    `json:"user"`
	Limit int       `json:"limit"`
	At    time.Time `json:"at"`
}

func (EraseUser) level() int { return eraseLevel }

func (c EraseUser) apply(t *tx) (string, error) {
	old := users.Get(t.records, "id", key(string(c.User)))
	if old == nil || old.Goes.IsZero() {
		return "", Errorf(NotFound, "no such deleted user")
	}
	u := *old
	t.anonymizeAuditLog(u.ID)
	if u.Goes.After(c.At) {
		u.Goes = c.At
		users.put(t, &u)
	}
	t.eraseUserData(&u, c.Limit, c.At)
	if users.Get(t.records, "id", key(string(c.User))) != nil {
		return "more", nil
	}
	return "", nil
}
