package state

import (
	"slices"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// MaxTokens is the maximum number of API tokens per user.
const MaxTokens = 100

// TokenID is the hash of an API token, in hex. Only the user has the token itself.
type TokenID string

// A TokenScope is a permission of an API token.
type TokenScope string

const (
	TokenRead       TokenScope = "read"       // browse and download
	TokenUpload     TokenScope = "upload"     // add files
	TokenConvert    TokenScope = "convert"    // convert files and manage conversions
	TokenLinks      TokenScope = "links"      // manage public links, as far as its other scopes reach; since [PreserveLevel]
	TokenWebhooks   TokenScope = "webhooks"   // manage the webhooks that it has added; since [PreserveLevel]
	TokenBackup     TokenScope = "backup"     // download backups and nothing else; for administrators
	TokenApps       TokenScope = "apps"       // read and play in apps, with a password derived from the token's ID; since [PlaceLevel]
	TokenFiles      TokenScope = "files"      // with TokenApps: also change files and folders
	TokenEverything TokenScope = "everything" // all that the user may do, except sign-in settings and backups
)

// The scopes that give access to the library, and those that pass it on to others.
var (
	libraryScopes    = []TokenScope{TokenRead, TokenUpload, TokenConvert, TokenEverything}
	publishingScopes = []TokenScope{TokenLinks, TokenWebhooks}
)

// backupLevel is the first format level with backup tokens.
const backupLevel = 7

// A Token is an API token, with which programs act as a user without a password.
type Token struct {
	ID        TokenID      `json:"id"`
	User      UserID       `json:"user"`
	Name      string       `json:"name"`
	Scopes    []TokenScope `json:"scopes"`
	CreatedAt time.Time    `json:"created_at"`
	ExpiresAt time.Time    `json:"expires_at,omitzero"` // zero means never
	UsedAt    time.Time    `json:"used_at,omitzero"`    // may lag by a few hours
	Level     int          `json:"level,omitempty"`     // format level of the mesh at its creation; 0 before [RevokeLevel]

	NoTrash bool `json:"no_trash,omitempty"` // files that this app deletes or overwrites skip the trash; since [DurableLevel]

	// For the login of a Jellyfin app; since [JellyfinLevel].
	Device string  `json:"device,omitempty"` // identifies the app on its device; a user has one login for each
	Parent TokenID `json:"parent,omitempty"` // the app password that it was made with, and ends with; empty after Quick Connect
}

// MayBackUp reports whether the token may download backups. Tokens with TokenEverything keep that right
// if they were created before backup tokens existed.
func (x *Token) MayBackUp() bool {
	return slices.Contains(x.Scopes, TokenBackup) || x.Level < backupLevel && slices.Contains(x.Scopes, TokenEverything)
}

func (x *Token) hasAny(scopes []TokenScope) bool {
	return slices.ContainsFunc(x.Scopes, func(s TokenScope) bool { return slices.Contains(scopes, s) })
}

// Active reports whether the token is unexpired at the given time.
func (x *Token) Active(now time.Time) bool { return x.ExpiresAt.IsZero() || now.Before(x.ExpiresAt) }

var tokens = table[Token]{Table: memdb.Table[Token]{
	Name: "tokens",
	Indexes: memdb.Indexes[Token]{
		"id":      memdb.Unique(func(x *Token) string { return key(string(x.ID)) }),
		"user":    memdb.Unique(func(x *Token) string { return key(string(x.User), strings.ToLower(x.Name)) }),
		"expires": memdb.Sorted((*Token).expiresKey),
	},
}}

func (x *Token) expiresKey() string {
	if x.ExpiresAt.IsZero() {
		return ""
	}
	return key(uint64(x.ExpiresAt.Unix()))
}

// AddToken creates an API token. Its name must be unique for the user, ignoring case.
type AddToken struct {
	Token
}

func (c AddToken) level() int {
	if c.hasAny(publishingScopes) {
		return PreserveLevel
	}
	if c.NoTrash {
		return DurableLevel
	}
	if c.Device != "" || c.Parent != "" {
		return JellyfinLevel
	}
	if slices.Contains(c.Scopes, TokenApps) {
		return PlaceLevel
	}
	if slices.Contains(c.Scopes, TokenBackup) {
		return backupLevel
	}
	return SessionLevel
}

func (c AddToken) apply(t *tx) (string, error) {
	if _, err := t.account(c.User); err != nil {
		return "", err
	}
	if err := c.check(); err != nil {
		return "", err
	}
	if tokens.Get(t.records, "user", key(string(c.User), strings.ToLower(c.Name))) != nil {
		return "", Errorf(Conflict, "you have a token called %q already: choose another name, or remove that one", c.Name)
	}
	if c.Parent != "" && tokens.Get(t.records, "id", key(string(c.Parent))) == nil {
		return "", Errorf(Denied, "this app password has been revoked: create a new one")
	}
	if c.Device != "" && tokens.Get(t.records, "id", key(string(c.ID))) != nil {
		return "", Errorf(Conflict, "the number of this login is in use: sign in again")
	}
	all := collect(tokens.Each(t.records, "user", key(string(c.User))))
	if i := slices.IndexFunc(all, func(x *Token) bool { return c.Device != "" && x.Device == c.Device }); i >= 0 {
		tokens.drop(t, all[i])
	} else if len(all) >= MaxTokens {
		return "", Errorf(Conflict, "you have reached the limit of %d tokens: remove some", MaxTokens)
	}
	x := c.Token
	if x.Level = 0; t.view().Level() >= RevokeLevel {
		x.Level = t.view().Level()
	}
	tokens.put(t, &x)
	return string(x.ID), nil
}

func (x *Token) check() error {
	if x.Name == "" || len(x.Name) > MaxNameLen || strings.ContainsRune(x.Name, 0) {
		return InvalidField("name", "must have 1 to %d bytes: say what the token is for", MaxNameLen)
	}
	if len(x.Scopes) == 0 {
		return InvalidField("scopes", "is empty: name at least one of read, upload, convert, links, webhooks, backup, everything")
	}
	known := slices.Concat(libraryScopes, publishingScopes, []TokenScope{TokenBackup, TokenApps, TokenFiles})
	for _, s := range x.Scopes {
		if !slices.Contains(known, s) {
			return InvalidField("scopes", "%q: want read, upload, convert, links, webhooks, backup or everything", s)
		}
	}
	// Such a token could do nothing. Worse, older versions take a token without any scope that they know for a sign-in.
	if x.hasAny(publishingScopes) && !x.hasAny(libraryScopes) {
		return InvalidField("scopes", "links and webhooks only pass on what the token may do itself: add read, upload or convert")
	}
	if !x.Active(x.CreatedAt) {
		return InvalidField("days", "must be at least 1, or 0 for a token that does not expire")
	}
	return nil
}

// RemoveToken revokes an API token on every node, and the logins and webhooks that end with it.
type RemoveToken struct {
	User UserID  `json:"user"`
	ID   TokenID `json:"id"`
}

func (RemoveToken) level() int { return SessionLevel }

func (c RemoveToken) apply(t *tx) (string, error) {
	x := tokens.Get(t.records, "id", key(string(c.ID)))
	if x == nil || x.User != c.User {
		return "", Errorf(NotFound, "you have no such token")
	}
	for _, one := range collect(tokens.Each(t.records, "user", key(string(c.User)))) {
		if one.ID == x.ID || one.Parent != "" && one.Parent == x.ID {
			t.dropToken(one)
		}
	}
	return string(x.ID), nil
}

// dropToken removes a token with its webhooks.
func (t *tx) dropToken(x *Token) {
	for _, w := range slices.Collect(t.view().WebhooksOf(x.User)) {
		if w.Token != "" && w.Token == x.ID {
			t.dropWebhook(w)
		}
	}
	tokens.drop(t, x)
}

// dropTokens revokes all of a user's tokens, and also the webhooks, which whoever had their access could have added.
func (t *tx) dropTokens(user UserID) {
	t.dropWebhooks(user)
	for _, x := range collect(tokens.Each(t.records, "user", key(string(user)))) {
		tokens.drop(t, x)
	}
}

// Token returns the API token with the given ID.
func (v *View) Token(id TokenID) (Token, bool) {
	return deref(tokens.Get(v.records, "id", key(string(id))))
}

// TokensOf yields a user's API tokens, sorted by name.
func (v *View) TokensOf(user UserID) func(yield func(*Token) bool) {
	return tokens.Each(v.records, "user", key(string(user)))
}
