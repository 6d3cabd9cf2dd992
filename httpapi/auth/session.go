package auth

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"malla/cluster/state"
)

const (
	// SessionTime is the lifetime of a session token.
	SessionTime = 7 * 24 * time.Hour
	// PassTime is the lifetime of a pass; see [Sessions.Pass].
	PassTime = time.Hour
	// MaxTokenLen is the maximum length of a token, in bytes.
	MaxTokenLen = 8 << 10

	audience = "api"
	leeway   = 30 * time.Second
)

// A Session is the verified content of a token.
type Session struct {
	ID      string    // ID of the token, not of the user; "" without a token
	Began   time.Time // time of the sign-in or of the last cookie renewal
	Expires time.Time // zero means never
	Cookie  bool      // sent as a cookie, so writes need an origin check

	SignIn state.SessionID // shared by all tokens of one sign-in; empty for an API token
	Token  state.TokenID   // ID of the API token, if it is one
	Scope  Scope           // 0 for a user's session, which is unrestricted
}

// freshTime is how long after a sign-in the password is not asked for again. Scripts sign in to
// create a token, and single sign-on users may have no password.
const freshTime = 15 * time.Minute

// Fresh reports whether this token comes directly from a recent sign-in. A renewed cookie or a pass
// does not prove who is at the device.
func (s Session) Fresh(now time.Time) bool {
	return s.Token == "" && s.ID != "" && s.ID == string(s.SignIn) && now.Sub(s.Began) < freshTime
}

// Sessions issues and verifies session tokens: JSON Web Tokens (RFC 7519), signed only with
// HMAC-SHA256. The payload is not encrypted; its `sub` is the user name, which pages may show.
type Sessions struct {
	keys     func() [][]byte
	issuer   string
	now      func() time.Time
	parser   *jwt.Parser
	verified tokenCache
}

// NewSessions returns the Sessions of a mesh. keys is called on every use: the first key signs, and
// all are accepted. Each must have at least 32 bytes.
func NewSessions(keys func() [][]byte, meshID string, now func() time.Time) (*Sessions, error) {
	for _, key := range keys() {
		if len(key) < 32 {
			return nil, fmt.Errorf("token key has %d bytes: at least 32 are needed", len(key))
		}
	}
	s := &Sessions{keys: keys, issuer: "malla:" + meshID, now: now}
	s.parser = jwt.NewParser(
		jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()}),
		jwt.WithIssuer(s.issuer), jwt.WithAudience(audience),
		jwt.WithExpirationRequired(), jwt.WithNotBeforeRequired(), jwt.WithIssuedAt(),
		jwt.WithLeeway(leeway), jwt.WithTimeFunc(now), jwt.WithStrictDecoding(),
	)
	return s, nil
}

type claims struct {
	jwt.RegisteredClaims
	User    state.UserID    `json:"uid"`
	Session uint64          `json:"ses"`
	SignIn  state.SessionID `json:"sid,omitempty"` // if absent, as in older tokens, the token's own ID
}

// Issue returns a token for a new session, valid for [SessionTime].
func (s *Sessions) Issue(u state.User) (string, error) {
	return s.Renew(u, Session{})
}

// Renew returns a token that continues a session for a full [SessionTime].
func (s *Sessions) Renew(u state.User, session Session) (string, error) {
	now := s.now()
	return s.issue(u, session.SignIn, now, now.Add(SessionTime))
}

// Pass returns a token that a page may keep in memory, valid for [PassTime]. Passes cannot extend a
// session beyond [SessionTime].
func (s *Sessions) Pass(u state.User, session Session) (string, error) {
	ends := s.now().Add(PassTime)
	if last := session.Began.Add(SessionTime); last.Before(ends) {
		ends = last
	}
	return s.issue(u, session.SignIn, session.Began, ends)
}

func (s *Sessions) issue(u state.User, signIn state.SessionID, began, ends time.Time) (string, error) {
	id := make([]byte, 8)
	rand.Read(id) // never fails (crypto/rand)
	signIn = cmp.Or(signIn, state.SessionID(hex.EncodeToString(id)))
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims{
		RegisteredClaims: jwt.RegisteredClaims{
			Issuer: s.issuer, Audience: jwt.ClaimStrings{audience}, Subject: u.Name, ID: hex.EncodeToString(id),
			IssuedAt: jwt.NewNumericDate(began), NotBefore: jwt.NewNumericDate(began), ExpiresAt: jwt.NewNumericDate(ends),
		},
		User: u.ID, Session: u.Session, SignIn: signIn,
	}).SignedString(s.keys()[0])
	if err != nil {
		return "", fmt.Errorf("sign a token: %w", err)
	}
	return token, nil
}

// Check returns the user and session of a token, or [ErrSignIn] if it is invalid. The error is
// [ErrUnknown] if the token may be valid but the view does not have its session.
func (s *Sessions) Check(view *state.View, token string) (state.User, Session, error) {
	if token == "" || len(token) > MaxTokenLen {
		return state.User{}, Session{}, ErrSignIn
	}
	if id, ok := APITokenID(token); ok {
		return s.checkAPIToken(view, id)
	}
	if text, ok := strings.CutPrefix(token, shellPrefix); ok {
		return s.checkShellToken(text)
	}
	c, err := s.verify(token)
	if err != nil {
		return state.User{}, Session{}, ErrSignIn
	}
	if c.ID == "" || c.IssuedAt == nil {
		return state.User{}, Session{}, ErrSignIn
	}
	u, ok := view.User(c.User)
	if ok && c.Session < u.Session { // the number only rises, so no newer state accepts it
		return state.User{}, Session{}, ErrSignIn
	}
	if !ok || !u.Active() || u.Session != c.Session {
		return state.User{}, Session{}, ErrUnknown
	}
	session := Session{ID: c.ID, Began: c.IssuedAt.Time, Expires: c.ExpiresAt.Time, SignIn: cmp.Or(c.SignIn, state.SessionID(c.ID))}
	if ended(view, u, session) {
		return state.User{}, Session{}, ErrSignIn
	}
	return u, session, nil
}

// ended reports whether this particular session was revoked.
func ended(view *state.View, u state.User, session Session) bool {
	known, ok := view.Session(session.SignIn)
	return ok && known.User == u.ID && !known.EndedAt.IsZero()
}

// verify verifies a token's signature and expiry and returns its claims.
func (s *Sessions) verify(token string) (claims, error) {
	keys := s.keys()
	if c, ok := s.verified.get(token, keys); ok {
		if !s.now().Before(c.ExpiresAt.Add(leeway)) {
			return claims{}, jwt.ErrTokenExpired
		}
		return c, nil
	}
	var c claims
	if _, err := s.parser.ParseWithClaims(token, &c, func(t *jwt.Token) (any, error) { return keysFor(t, keys) }); err != nil {
		return claims{}, err
	}
	s.verified.put(token, keys, c)
	return c, nil
}

// keysFor returns all keys as candidates. Before any signature is computed, it rejects tokens with
// header fields that ours do not have (keys, critical extensions).
func keysFor(t *jwt.Token, keys [][]byte) (any, error) {
	for name := range t.Header {
		if name != "alg" && name != "typ" {
			return nil, fmt.Errorf("unexpected header %q", name)
		}
	}
	var set jwt.VerificationKeySet
	for _, key := range keys {
		set.Keys = append(set.Keys, key)
	}
	return set, nil
}

// Ended reports whether a session that was valid at the start of a request has since expired, been
// signed out or lost its user.
func (s *Sessions) Ended(view *state.View, u state.User, session Session) bool {
	if session.Token != "" {
		_, _, err := s.checkAPIToken(view, session.Token)
		return err != nil
	}
	if ended(view, u, session) {
		return true
	}
	now, ok := view.User(u.ID)
	return !ok || now.Session != u.Session || s.now().After(session.Expires.Add(leeway))
}

// Bearer returns the bearer token and reports whether there is an Authorization header at all. A
// request with a bad header does not fall back to the cookie.
func Bearer(r *http.Request) (token string, given bool) {
	h := r.Header.Get("Authorization")
	scheme, token, _ := strings.Cut(h, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return "", h != ""
	}
	return strings.TrimSpace(token), true
}
