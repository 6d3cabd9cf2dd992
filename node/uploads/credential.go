package uploads

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"time"

	"malla/cluster/state"
)

// A Credential identifies the session or API token that sent an upload, so that it can be checked
// again after the request. It is no secret. The zero value is that of an upload from an older
// version, and always holds.
type Credential struct {
	User   state.UserID    `json:"user"`
	Token  state.TokenID   `json:"token,omitempty"`
	SignIn state.SessionID `json:"sign_in,omitempty"`
	Number uint64          `json:"number,omitempty"` // see [state.User].Session
	Key    string          `json:"key,omitempty"`    // [KeyID] of the key that signs sessions
	At     time.Time       `json:"at"`               // when it was accepted
}

// KeyID returns a public name for a secret key.
func KeyID(key []byte) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("key id"))
	return hex.EncodeToString(mac.Sum(nil)[:8])
}

// revoked reports whether the credential was ended on purpose, or that can no longer be ruled out.
// A session that only expired, or ended because its account was locked or deleted, is not revoked.
func (m *Manager) revoked(view *state.View, c Credential) bool {
	if c.User == "" {
		return false
	}
	if c.Token != "" {
		_, there := view.Token(c.Token)
		return !there
	}
	u, there := view.User(c.User)
	session, _ := view.Session(c.SignIn)
	return !there || u.Revoked(c.Number) || !session.EndedAt.IsZero() || m.cfg.Now().Sub(c.At) > state.OfflineCutOff ||
		!slices.ContainsFunc(m.cfg.Keys(), func(key []byte) bool { return KeyID(key) == c.Key })
}

func (c Credential) encode() string {
	text, _ := json.Marshal(c) // strings, numbers and a time always encode
	return string(text)
}

// senderRevoked is like revoked for the encoded credential that began a resumable upload.
func (m *Manager) senderRevoked(view *state.View, sender string) bool {
	var c Credential
	return sender != "" && (json.Unmarshal([]byte(sender), &c) != nil || m.revoked(view, c))
}

// interrupted reports whether a session's account was locked meanwhile.
func (c Credential) interrupted(view *state.View) bool {
	u, _ := view.User(c.User)
	return c.Token == "" && c.Number != u.Session
}

// Revoked reports whether the credential that [SenderOf] returned was revoked, or its account locked.
func (b *Backlog) Revoked(view *state.View, sender string) bool {
	var c Credential
	return sender != "" && (json.Unmarshal([]byte(sender), &c) != nil || b.m.revoked(view, c) || c.interrupted(view))
}

type credentialKey struct{}

// WithSender notes the credential of a change that may have to wait.
func WithSender(ctx context.Context, by Credential) context.Context {
	return context.WithValue(ctx, credentialKey{}, by)
}

// SenderOf returns the credential of [WithSender] in a form that can be stored, or "".
func SenderOf(ctx context.Context) string {
	if by, known := ctx.Value(credentialKey{}).(Credential); known {
		return by.encode()
	}
	return ""
}
