package auth

import (
	"cmp"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
)

// NewShareToken generates the secret part of a public link: 192 random bits as 32 URL-safe
// characters.
func NewShareToken() string {
	b := make([]byte, 24)
	rand.Read(b) // never fails (crypto/rand)
	return base64.RawURLEncoding.EncodeToString(b)
}

var shareToken = regexp.MustCompile(`^[A-Za-z0-9_-]{32}$`)

// ShareIDOf returns the ID under which the state stores a link's token, and reports whether the token
// is well formed.
func ShareIDOf(token string) (state.ShareID, bool) {
	hash, ok := hashOf(token)
	return state.ShareID(hash), ok
}

// OneTimeTokenID is like [ShareIDOf], for an invitation or reset token.
func OneTimeTokenID(token string) (state.TicketID, bool) {
	hash, ok := hashOf(token)
	return state.TicketID(hash), ok
}

func hashOf(token string) (string, bool) {
	if !shareToken.MatchString(token) {
		return "", false
	}
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:]), true
}

// MaxLinkTime is the maximum lifetime of a signed link.
const MaxLinkTime = SessionTime

// LinkTime returns the lifetime of a signed link to an item of the given duration. A TV uses the
// link until playback ends, including pauses.
func LinkTime(seconds float64) time.Duration {
	length := time.Duration(min(seconds, MaxLinkTime.Seconds()) * float64(time.Second))
	return min(max(4*time.Hour, 2*length+time.Hour), MaxLinkTime)
}

// Links signs and verifies links to one item. They are for media elements on other origins, which
// can send neither a header nor our cookie. A link stops working when it expires, when the item is
// deleted, or when the session or token that requested it ends.
type Links struct {
	tokenKeys func() [][]byte
	now       func() time.Time
}

// NewLinks returns a Links that derives its keys from the token keys; see [NewSessions].
func NewLinks(tokenKeys func() [][]byte, now func() time.Time) *Links {
	return &Links{tokenKeys: tokenKeys, now: now}
}

const (
	linkExpiry    = "e" // Unix time in seconds
	linkReader    = "u" // user ID; defaults to the item's owner
	linkSignIn    = "i" // ID of the requesting session; absent below [state.RevokeLevel]
	linkToken     = "t" // ID of the requesting API token
	linkSignature = "s"
)

// HasSignature reports whether the query has a link signature, valid or not.
func HasSignature(q url.Values) bool { return q.Has(linkSignature) }

// LinkParams returns the query parameters that make up a signed link.
func LinkParams(q url.Values) url.Values {
	link := url.Values{}
	for _, name := range []string{linkExpiry, linkReader, linkSignIn, linkToken, linkSignature} {
		if q.Has(name) {
			link.Set(name, q.Get(name))
		}
	}
	return link
}

// Sign returns a query that grants access to the item for ttl, as long as reader may read it and
// has not ended all sessions.
func (l *Links) Sign(reader state.User, item state.MediaID, ttl time.Duration) (query string, expires time.Time) {
	return l.sign(reader, item, l.now().Add(min(ttl, MaxLinkTime)), url.Values{})
}

// SignFor is like [Links.Sign], but the link also stops working when the caller's session or token
// ends. Renewing a session does not end it.
func (l *Links) SignFor(c Caller, item state.MediaID, ttl time.Duration) (query string, expires time.Time) {
	expires = l.now().Add(min(ttl, MaxLinkTime))
	from, last := url.Values{linkSignIn: {string(c.Session.SignIn)}}, c.Session.Began.Add(SessionTime)
	if c.Session.Token != "" {
		from, last = url.Values{linkToken: {string(c.Session.Token)}}, c.Session.Expires
	}
	if !last.IsZero() && last.Before(expires) {
		expires = last
	}
	return l.sign(c.User, item, expires, from)
}

func (l *Links) sign(reader state.User, item state.MediaID, expires time.Time, q url.Values) (string, time.Time) {
	expires = expires.Truncate(time.Second)
	q.Set(linkExpiry, strconv.FormatInt(expires.Unix(), 10))
	q.Set(linkReader, string(reader.ID))
	q.Set(linkSignature, signature(l.tokenKeys()[0], reader, item, q))
	return q.Encode(), expires
}

// Verify returns the item if the query is a valid link to it. Otherwise it returns a Denied error
// that reveals nothing about the item.
func (l *Links) Verify(view *state.View, item state.MediaID, q url.Values) (state.Media, error) {
	m, ok := view.Media(item)
	reader := cmp.Or(state.UserID(q.Get(linkReader)), m.Owner)
	if !ok || !view.MayRead(reader, &m) || !l.signedBy(view, reader, item, q) {
		return state.Media{}, errBadLink
	}
	return m, nil
}

// Reader is like [Links.Verify] for a link to something other than an item. subject stands for that in [Links.SignFor].
// It returns who signed the link. The caller checks what they may read.
func (l *Links) Reader(view *state.View, subject state.MediaID, q url.Values) (state.UserID, error) {
	if reader := state.UserID(q.Get(linkReader)); l.signedBy(view, reader, subject, q) {
		return reader, nil
	}
	return "", errBadLink
}

var errBadLink = state.Errorf(state.Denied, "this link is invalid or has expired: ask for a new one")

// signedBy reports whether the query is a link of that user which still works.
func (l *Links) signedBy(view *state.View, user state.UserID, item state.MediaID, q url.Values) bool {
	expires, err := strconv.ParseInt(q.Get(linkExpiry), 10, 64)
	reader, ok := view.User(user)
	if err != nil || l.now().Unix() > expires || !ok || !reader.Active() || l.revoked(view, reader, q) {
		return false
	}
	return slices.ContainsFunc(l.tokenKeys(), func(key []byte) bool { return ConstantTimeEqual(q.Get(linkSignature), signature(key, reader, item, q)) })
}

// revoked reports whether the session or token that requested the link has ended.
func (l *Links) revoked(view *state.View, reader state.User, q url.Values) bool {
	if id := state.TokenID(q.Get(linkToken)); id != "" {
		x, there := view.Token(id)
		return !there || x.User != reader.ID || !x.Active(l.now())
	}
	return ended(view, reader, Session{SignIn: state.SessionID(q.Get(linkSignIn))})
}

func signature(tokenKey []byte, reader state.User, item state.MediaID, q url.Values) string {
	text := fmt.Sprintf("%s\n%d\n%s\n%s", reader.ID, reader.Session, item, q.Get(linkExpiry))
	if id := q.Get(linkToken); id != "" { // an API token outlives a sign-out
		text = fmt.Sprintf("%s\ntoken %s\n%s\n%s", reader.ID, id, item, q.Get(linkExpiry))
	} else if id := q.Get(linkSignIn); id != "" {
		text += "\n" + id
	}
	return sign(tokenKey, "media links", text)
}

// Proof returns the value that a visitor's browser stores after entering the password of a public
// link. Changing the password invalidates it.
func (l *Links) Proof(link *state.Share, visit string) string {
	return proof(l.tokenKeys()[0], link, visit)
}

// CheckProof reports whether shown is the [Links.Proof] for the visit.
func (l *Links) CheckProof(link *state.Share, visit, shown string) bool {
	return slices.ContainsFunc(l.tokenKeys(), func(key []byte) bool { return ConstantTimeEqual(shown, proof(key, link, visit)) })
}

func proof(tokenKey []byte, link *state.Share, visit string) string {
	return sign(tokenKey, "link passwords", fmt.Sprintf("%s\n%s\n%s", link.ID, link.Password, visit))
}

// NetworkPseudonym returns a pseudonym for a visitor's network, so that networks can be told apart without
// storing them.
func (l *Links) NetworkPseudonym(link *state.Share, network string) string {
	return networkPseudonym(l.tokenKeys()[0], link, network)
}

// sign returns a signature of text that is valid only for the given purpose.
func sign(tokenKey []byte, purpose, text string) string {
	key, err := hkdf.Key(sha256.New, tokenKey, nil, "malla/v1 "+purpose, sha256.Size)
	if err != nil {
		panic(fmt.Sprintf("derive the key of %s: %v", purpose, err)) // only for a key of over 8160 bytes
	}
	mac := hmac.New(sha256.New, key)
	io.WriteString(mac, text)
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// ConstantTimeEqual compares two secrets in constant time.
func ConstantTimeEqual(a, b string) bool {
	x, y := sha256.Sum256([]byte(a)), sha256.Sum256([]byte(b))
	return subtle.ConstantTimeCompare(x[:], y[:]) == 1
}
