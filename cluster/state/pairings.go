package state

import (
	"time"

	"malla/cluster/memdb"
)

// JellyfinLevel is the first format level with the Jellyfin setting, device logins and pairings.
const JellyfinLevel = 8

// PairingTime is how long a pairing code is valid.
const PairingTime = 10 * time.Minute

// Anyone can start a pairing, so their number is limited. This also keeps a mistyped code from
// matching a stranger's device.
const (
	maxPairings           = 200
	maxPairingsPerNetwork = 10
)

// A Pairing is a device that shows a code and waits for a user to enter it. Jellyfin calls this
// Quick Connect.
type Pairing struct {
	Code      string    `json:"code"`
	Secret    string    `json:"secret"`  // hash of the secret with which the device asks for the result
	Network   string    `json:"network"` // keyed hash of the device's network
	Login     Token     `json:"login"`   // the token that approval creates, without its user
	Approved  bool      `json:"approved,omitempty"`
	ExpiresAt time.Time `json:"expires_at"`
}

var pairings = table[Pairing]{Table: memdb.Table[Pairing]{
	Name: "pairings",
	Indexes: memdb.Indexes[Pairing]{
		"id":      memdb.Unique(func(p *Pairing) string { return key(p.Code) }),
		"secret":  memdb.Unique(func(p *Pairing) string { return key(p.Secret) }),
		"expires": memdb.Sorted(func(p *Pairing) string { return key(uint64(p.ExpiresAt.UnixNano())) }),
	},
}}

// BeginPairing registers a device's code. It fails with Conflict if the code is in use.
type BeginPairing struct {
	Pairing Pairing   `json:"pairing"`
	At      time.Time `json:"at"`
}

func (c BeginPairing) level() int { return max(JellyfinLevel, AddToken{c.Pairing.Login}.level()) }

func (c BeginPairing) apply(t *tx) (string, error) {
	p := c.Pairing
	if err := t.view().CheckPairingLimit(p.Network, c.At); err != nil {
		return "", err
	}
	if pairings.Get(t.records, "id", key(p.Code)) != nil || pairings.Get(t.records, "secret", key(p.Secret)) != nil {
		return "", Errorf(Conflict, "this code is in use: try again")
	}
	p.Approved, p.ExpiresAt = false, c.At.Add(PairingTime)
	pairings.put(t, &p)
	return p.Code, nil
}

// CheckPairingLimit returns a Busy error if a network may not start another pairing.
func (v *View) CheckPairingLimit(network string, now time.Time) error {
	all, own := 0, 0
	for p := range pairings.Each(v.records, "id", "") {
		if p.ExpiresAt.Before(now) {
			continue
		}
		if all++; p.Network == network {
			own++
		}
	}
	if all >= maxPairings || own >= maxPairingsPerNetwork {
		return Errorf(Busy, "too many Quick Connect codes are waiting: try again in ten minutes, or sign in with an app password")
	}
	return nil
}

// ApprovePairing signs the device with the given code in as a user. It returns the ID of the new
// token.
type ApprovePairing struct {
	Code string    `json:"code"`
	User UserID    `json:"user"`
	At   time.Time `json:"at"`
}

func (ApprovePairing) level() int { return JellyfinLevel }

// ErrNoPairing is the error for a code that no device is waiting with.
var ErrNoPairing = InvalidField("code", "is wrong or has expired: enter the six digits that the app shows now")

func (c ApprovePairing) apply(t *tx) (string, error) {
	if !t.view().AwaitsApproval(c.Code, c.At) {
		return "", ErrNoPairing
	}
	p := *pairings.Get(t.records, "id", key(c.Code))
	login := p.Login
	login.User, login.CreatedAt = c.User, c.At
	id, err := AddToken{login}.apply(t)
	if err != nil {
		return "", err
	}
	p.Approved = true
	pairings.put(t, &p)
	return id, nil
}

// EndPairing removes a pairing once the device has its token, so that the secret works only once.
type EndPairing struct {
	Secret string `json:"secret"`
}

func (EndPairing) level() int { return JellyfinLevel }

func (c EndPairing) apply(t *tx) (string, error) {
	p := pairings.Get(t.records, "secret", key(c.Secret))
	if p == nil {
		return "", Errorf(NotFound, "this Quick Connect code has been used: get a new one")
	}
	pairings.drop(t, p)
	return p.Code, nil
}

// AwaitsApproval reports whether a device is waiting for somebody to enter the code.
func (v *View) AwaitsApproval(code string, now time.Time) bool {
	p := pairings.Get(v.records, "id", key(code))
	return p != nil && !p.Approved && now.Before(p.ExpiresAt)
}

// Pairing returns the unexpired pairing whose secret has the given hash.
func (v *View) Pairing(secret string, now time.Time) (Pairing, bool) {
	p, ok := deref(pairings.Get(v.records, "secret", key(secret)))
	return p, ok && now.Before(p.ExpiresAt)
}
