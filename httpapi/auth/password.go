package auth

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"malla/cluster/cgroup"
	"malla/cluster/state"
)

// A password has from MinPassword to MaxPassword characters.
const (
	MinPassword = 8
	MaxPassword = 256
)

// A Cost holds the argon2id parameters (RFC 9106).
type Cost struct {
	Memory uint32 // KiB
	Passes uint32
	Lanes  uint8
}

// DefaultCost is the minimum that OWASP recommends: 19 MiB, two passes, about 35 ms.
var DefaultCost = Cost{Memory: 19456, Passes: 2, Lanes: 1}

const (
	saltLen = 16
	hashLen = 32
	// Limits for the parameters of a stored hash, so that a corrupt one cannot take the node down.
	maxMemory = 1 << 20
	maxPasses = 16
)

// Passwords hashes and checks passwords. It computes at most one hash per core at a time and bounds
// the queue, so that a flood of sign-ins cannot starve streaming and conversions. Client networks,
// taken from the context (see [Visitor.With]), are served round-robin.
type Passwords struct {
	cost    Cost
	queue   *queue
	correct *passwordCache // recent correct passwords
	wrong   *passwordCache // recent wrong passwords
	dummy   string         // checked for unknown users, so that timing does not reveal them
}

const maxWaiting = 32 // length of the hashing queue

// NewPasswords returns a hasher. A zero cost means [DefaultCost].
func NewPasswords(cost Cost) (*Passwords, error) {
	if cost == (Cost{}) {
		cost = DefaultCost
	}
	if cost.Memory < 8 || cost.Memory > maxMemory || cost.Passes < 1 || cost.Passes > maxPasses || cost.Lanes < 1 {
		return nil, fmt.Errorf("invalid password hash cost: %+v", cost)
	}
	p := &Passwords{cost: cost, queue: newQueue(cgroup.Processors(), maxWaiting), correct: newPasswordCache(), wrong: newPasswordCache()}
	p.dummy = p.encode(make([]byte, saltLen), make([]byte, hashLen))
	return p, nil
}

// CheckPassword returns an error for field if the password is too short or too long.
func CheckPassword(field, password string) error {
	switch n := utf8.RuneCountInString(password); {
	case n < MinPassword:
		return state.InvalidField(field, "must have at least %d characters", MinPassword)
	case n > MaxPassword:
		return state.InvalidField(field, "must have at most %d characters", MaxPassword)
	}
	return nil
}

// checkHashable is like [CheckPassword], and also refuses a password that lost characters on its way; see [spellings].
func checkHashable(field, password string) error {
	if strings.ContainsRune(password, utf8.RuneError) { // or an invalid byte
		return state.InvalidField(field, "has a character that was lost in another encoding: send the password in UTF-8")
	}
	return CheckPassword(field, password)
}

// Hash returns the PHC string of a password. It returns a Busy error if the queue is full, and an
// Invalid error if [CheckPassword] fails or the password has U+FFFD.
func (p *Passwords) Hash(ctx context.Context, password string) (string, error) {
	if err := checkHashable("password", password); err != nil {
		return "", err
	}
	if err := p.queue.acquire(ctx, networkIn(ctx)); err != nil {
		return "", err
	}
	defer p.queue.release()
	salt := make([]byte, saltLen)
	rand.Read(salt) // never fails (crypto/rand)
	return p.encode(salt, derive(password, salt, p.cost, hashLen)), nil
}

// RecentlyVerified reports, without hashing, whether [Passwords.Check] accepted the password within the last
// minute. Callers must rate-limit it; see [Throttle].
func (p *Passwords) RecentlyVerified(phc, password string) bool {
	return phc != "" && p.correct.has(phc, password)
}

// Check reports whether password matches the PHC string. An empty string stands for an unknown
// user: it never matches, and takes as long as a wrong password.
func (p *Passwords) Check(ctx context.Context, phc, password string) (bool, error) {
	text := Latin1ToUTF8(password)
	if CheckPassword("password", text) != nil {
		return false, nil // no account can have this password
	}
	known := phc != ""
	if !known {
		phc = p.dummy
	}
	cost, salt, want, err := decode(phc)
	if err != nil {
		return false, err
	}
	if p.RecentlyVerified(phc, password) {
		return true, nil
	}
	if err := p.queue.acquire(ctx, networkIn(ctx)); err != nil {
		return false, err
	}
	defer p.queue.release()
	if p.RecentlyVerified(phc, password) { // another request verified it while we waited
		return true, nil
	}
	matches := slices.ContainsFunc(spellings(text), func(one string) bool {
		return subtle.ConstantTimeCompare(derive(one, salt, cost, uint32(len(want))), want) == 1
	})
	if !known || !matches {
		return false, nil
	}
	p.correct.add(phc, password)
	return true, nil
}

// CheckAttempt is like [Passwords.Check], but hashes a wrong password that the same client repeats
// only once a minute. The cache is per client, so its timing reveals nothing to others.
func (p *Passwords) CheckAttempt(ctx context.Context, who, phc, password string) (bool, error) {
	guess := who + "\x00" + phc
	if p.wrong.has(guess, password) {
		return false, nil
	}
	right, err := p.Check(ctx, phc, password)
	if err == nil && !right {
		p.wrong.add(guess, password)
	}
	return right, err
}

// derive hashes the password in Unicode NFC, so that the same text matches on every device.
func derive(password string, salt []byte, c Cost, n uint32) []byte {
	return argon2.IDKey([]byte(norm.NFC.String(password)), salt, c.Passes, c.Memory, c.Lanes, n)
}

var phc64 = base64.RawStdEncoding.Strict()

// encode returns the PHC string (the format of the Password Hashing Competition).
func (p *Passwords) encode(salt, hash []byte) string {
	return fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=%d$%s$%s",
		argon2.Version, p.cost.Memory, p.cost.Passes, p.cost.Lanes, phc64.EncodeToString(salt), phc64.EncodeToString(hash))
}

var errBadHash = errors.New("stored password hash cannot be read")

// decode parses a PHC string.
func decode(phc string) (c Cost, salt, hash []byte, err error) {
	parts := strings.Split(phc, "$")
	if len(parts) != 6 || parts[0] != "" || parts[1] != "argon2id" || parts[2] != fmt.Sprintf("v=%d", argon2.Version) {
		return c, nil, nil, errBadHash
	}
	if n, err := fmt.Sscanf(parts[3], "m=%d,t=%d,p=%d", &c.Memory, &c.Passes, &c.Lanes); err != nil || n != 3 {
		return c, nil, nil, errBadHash
	}
	if c.Memory > maxMemory || c.Passes < 1 || c.Passes > maxPasses || c.Lanes < 1 {
		return c, nil, nil, errBadHash
	}
	if salt, err = phc64.DecodeString(parts[4]); err != nil || len(salt) < 8 {
		return c, nil, nil, errBadHash
	}
	if hash, err = phc64.DecodeString(parts[5]); err != nil || len(hash) < 16 || len(hash) > 64 {
		return c, nil, nil, errBadHash
	}
	return c, salt, hash, nil
}
