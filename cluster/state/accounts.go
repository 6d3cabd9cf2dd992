package state

import (
	"cmp"
	"strings"
	"time"

	"malla/cluster/memdb"
)

// accountsLevel is the first format level at which administrators manage accounts.
const accountsLevel = 5

// Active reports whether the account can be used: it is not locked, awaiting approval or deleted.
func (u *User) Active() bool { return u.LockedAt.IsZero() && !u.Waiting && u.Goes.IsZero() }

// nameKey returns the user's key in the name index. Deleted users have none, so their names are
// free.
func (u *User) nameKey() string {
	if !u.Goes.IsZero() {
		return ""
	}
	return key(strings.ToLower(u.Name))
}

// expiryKey returns the key that orders deleted users by the end of their retention period.
func (u *User) expiryKey() string {
	if u.Goes.IsZero() {
		return ""
	}
	return key(uint64(u.Goes.Unix()))
}

// MakeUser creates an account with a given role. Without a password, nobody can sign in until one
// is set with a reset link.
type MakeUser struct {
	ID       UserID    `json:"id"`
	Name     string    `json:"name"`
	Password string    `json:"password,omitempty"` // PHC string
	Role     Role      `json:"role"`
	Waiting  bool      `json:"waiting,omitempty"` // needs an administrator's approval
	At       time.Time `json:"at"`
}

func (c MakeUser) level() int { return roleLevel(c.Role, accountsLevel) }

func (c MakeUser) apply(t *tx) (string, error) {
	if c.ID == "" {
		return "", Errorf(Invalid, "a user needs an id")
	}
	if err := t.checkRole(c.Role); err != nil {
		return "", err
	}
	if err := t.checkNewUserName(c.Name); err != nil {
		return "", err
	}
	users.put(t, &User{ID: c.ID, Name: c.Name, Password: c.Password, Role: c.Role, Waiting: c.Waiting, Session: t.index, CreatedAt: c.At})
	return string(c.ID), nil
}

func (t *tx) checkRole(r Role) error {
	switch {
	case r == Member || r == Admin:
		return nil
	case t.view().Level() < PlaceLevel: // older nodes know no other roles
		return InvalidField("role", "must be %s or %s", Member, Admin)
	case !r.PlaybackOnly():
		return InvalidField("role", "must be %s, %s, %s or %s", Member, Admin, Viewer, Child)
	}
	return nil
}

// checkNewUserName returns an error if name is invalid or taken.
func (t *tx) checkNewUserName(name string) error {
	if err := CheckUserName(name); err != nil {
		return err
	}
	if users.Get(t.records, "name", key(strings.ToLower(name))) != nil {
		return Errorf(Conflict, "the name %q is taken: choose another", name)
	}
	return nil
}

// ChangeUser changes the properties of an account that administrators control. Nil fields are left
// unchanged. Locking an account immediately and permanently ends its sessions, signed links, API
// tokens, queued and running conversions, and the invitations and reset tokens it created. A
// demoted user must sign in again. It fails with Conflict if no administrator would be left.
type ChangeUser struct {
	User    UserID    `json:"user"`
	Role    *Role     `json:"role,omitempty"`
	Locked  *bool     `json:"locked,omitempty"`
	Waiting *bool     `json:"waiting,omitempty"`
	NoCode  bool      `json:"no_code,omitempty"` // turn off two-factor authentication, for a lost device
	MaxAge  *int      `json:"max_age,omitempty"` // age limit of a child, or [NoAgeLimit]; since AgeLevel
	At      time.Time `json:"at"`
}

func (c ChangeUser) level() int {
	if c.MaxAge != nil {
		return AgeLevel
	}
	if c.Role != nil {
		return roleLevel(*c.Role, accountsLevel)
	}
	return accountsLevel
}

func (c ChangeUser) apply(t *tx) (string, error) {
	old, err := t.account(c.User)
	if err != nil {
		return "", err
	}
	u := *old
	if c.Role != nil {
		if err := t.checkRole(*c.Role); err != nil {
			return "", err
		}
		u.Role = *c.Role
	}
	if err := t.changeMaxAge(&u, c.MaxAge); err != nil {
		return "", err
	}
	if c.Locked != nil && *c.Locked == u.LockedAt.IsZero() {
		u.LockedAt = time.Time{}
		if *c.Locked {
			u.LockedAt = c.At
		}
	}
	if c.Waiting != nil {
		u.Waiting = *c.Waiting
	}
	if c.NoCode {
		u.Second = SecondFactor{}
	}
	if !u.Active() || u.Role != Admin {
		if err := t.checkNotLastAdmin(old); err != nil {
			return "", err
		}
	}
	demoted := u.Role.below(old.Role)
	if old.Active() && !u.Active() || demoted { // revoke access that was obtained with more rights
		if t.suspendSessions(&u); demoted {
			u.Suspended = 0
		}
		t.dropTokens(u.ID)
		t.dropTickets(u.ID)
		t.revokeTicketsBy(u.ID)
	}
	users.put(t, &u)
	if u.Role == Child {
		t.dropInvitedGrants(u.ID)
	}
	if (old.Role == Child) != (u.Role == Child) {
		t.markSharingChanged()
	}
	if old.Active() && !u.Active() {
		t.endJobs(u.ID, "the account was locked", c.At)
	} else if demoted && u.Role.PlaybackOnly() {
		t.endJobs(u.ID, "the account is for watching and listening now", c.At)
	}
	if demoted {
		return string(u.ID), t.lowerJobPriorities(u.ID)
	}
	return string(u.ID), nil
}

// account returns the user with the given ID, unless the user is deleted.
func (t *tx) account(id UserID) (*User, error) {
	u := users.Get(t.records, "id", key(string(id)))
	if u == nil || !u.Goes.IsZero() {
		return nil, Errorf(NotFound, "no such user")
	}
	return u, nil
}

// checkNotLastAdmin returns an error if u is the last administrator who can sign in.
func (t *tx) checkNotLastAdmin(u *User) error {
	if u.Role != Admin || !u.Active() {
		return nil
	}
	for other := range users.Each(t.records, "role", key(string(Admin))) {
		if other.ID != u.ID && other.Active() && other.Password != "" {
			return nil
		}
	}
	return Errorf(Conflict, "%s is the last administrator: make another user an administrator first", u.Name)
}

// RemoveUser deletes an account. The account and its library are kept for Keep and can be restored.
// Meanwhile they are hidden and the name is free. It revokes the same things as locking does.
// Afterwards [Sweep] removes the account step by step.
type RemoveUser struct {
	User   UserID        `json:"user"`
	Keep   time.Duration `json:"keep,omitempty"`
	Unlock bool          `json:"unlock,omitempty"` // it was locked only while its library was transferred
	Heir   UserID        `json:"heir,omitempty"`   // who got that library; since DurableLevel
	At     time.Time     `json:"at"`
}

func (c RemoveUser) level() int {
	if c.Heir != "" {
		return DurableLevel
	}
	return accountsLevel
}

func (c RemoveUser) apply(t *tx) (string, error) {
	old, err := t.account(c.User)
	if err != nil {
		return "", err
	}
	if err := t.checkNotLastAdmin(old); err != nil {
		return "", err
	}
	u := *old
	u.Goes = c.At.Add(min(c.Keep, MaxTrashKeep))
	t.suspendSessions(&u)
	if _, err := t.account(c.Heir); err == nil && c.Heir != u.ID {
		u.Heir = c.Heir
	}
	if c.Unlock {
		u.LockedAt = time.Time{}
	}
	users.put(t, &u)
	t.markSharingChanged()
	if t.view().Level() >= RevokeLevel {
		t.dropTokens(u.ID)
		t.dropTickets(u.ID)
	}
	t.revokeTicketsBy(u.ID)
	t.endJobs(u.ID, "the account was deleted", c.At)
	return string(u.ID), nil
}

// RestoreUser restores a deleted account with all its data. If Name is set, it also renames it.
type RestoreUser struct {
	User UserID `json:"user"`
	Name string `json:"name,omitempty"`
}

func (RestoreUser) level() int { return accountsLevel }

func (c RestoreUser) apply(t *tx) (string, error) {
	old := users.Get(t.records, "id", key(string(c.User)))
	if old == nil || old.Goes.IsZero() {
		return "", Errorf(NotFound, "no such deleted user")
	}
	u := *old
	u.Name, u.Goes, u.Heir = cmp.Or(c.Name, u.Name), time.Time{}, ""
	if err := t.checkNewUserName(u.Name); err != nil {
		return "", err
	}
	users.put(t, &u)
	t.markSharingChanged()
	return string(u.ID), nil
}

// markSharingChanged records that users may now see different shared items. See [View.MediaChanged].
func (t *tx) markSharingChanged() { grants.MarkChanged(t.records, t.index) }

// GiveLibrary transfers items and playlists, at most Limit of each, and their public links to
// another user. Its result is empty when nothing is left. Grants are not transferred, because
// sharing is the new owner's decision.
type GiveLibrary struct {
	From  UserID `json:"from"`
	To    UserID `json:"to"`
	Limit int    `json:"limit"`
}

func (GiveLibrary) level() int { return accountsLevel }

func (c GiveLibrary) apply(t *tx) (string, error) {
	if c.From == c.To {
		return "", InvalidField("to", "must be a different user")
	}
	for _, id := range []UserID{c.From, c.To} {
		if _, err := t.account(id); err != nil {
			return "", err
		}
	}
	t.noteRulePaths(c.From)
	for _, old := range first(c.Limit, t.view().AllOf(c.From), always[Media]) {
		m := *old
		t.detachFromFolder(&m)
		m.Owner, m.Modified = c.To, t.index
		t.assignName(&m, m.Name, func(n int) string { return t.view().numbered(old.Name, n) })
		if err := t.restoreFolder(&m, old); err != nil {
			return "", err
		}
		t.inherit(&m, old)
		media.put(t, &m)
		t.giveRuleFiles(&m)
		t.moveRatings(old, &m)
		for _, old := range collect(shares.Each(t.records, "media", key(string(m.ID)))) {
			s := *old
			s.Owner = c.To
			shares.put(t, &s)
		}
	}
	for _, old := range first(c.Limit, sidecars.Each(t.records, "place", placesOf(c.From)), always[Media]) {
		m := *old
		t.detachFromFolder(&m)
		m.Owner, m.Modified = c.To, t.index
		if err := t.restoreFolder(&m, old); err != nil {
			return "", err
		}
		sidecars.put(t, &m)
	}
	for _, old := range first(c.Limit, playlists.Each(t.records, "owner", key(string(c.From))), always[Playlist]) {
		p := *old
		p.Owner = c.To
		playlists.put(t, &p)
	}
	for range t.view().AllOf(c.From) {
		return "more", nil
	}
	for range sidecars.Each(t.records, "place", placesOf(c.From)) {
		return "more", nil
	}
	dropWithPrefix(t, c.Limit, &folders, "name", placesOf(c.From))
	for _, old := range first(c.Limit, works.Each(t.records, "owner", key(numberOf(c.From))), always[Work]) {
		w := *old
		w.Owner = c.To
		works.put(t, &w)
	}
	for range works.Each(t.records, "owner", key(numberOf(c.From))) {
		return "more", nil
	}
	if t.giveKeptRatings(c.From, c.To, c.Limit) {
		return "more", nil
	}
	for _, old := range collect(sources.Each(t.records, "owner", key(string(c.From)))) {
		s := *old
		s.Owner, s.AllowsReplace = c.To, false // that was for the rules of its owner
		sources.put(t, &s)
	}
	for range folders.Each(t.records, "name", placesOf(c.From)) {
		return "more", nil
	}
	for range playlists.Each(t.records, "owner", key(string(c.From))) {
		return "more", nil
	}
	t.giveRules(c.From, c.To)
	for _, old := range first(c.Limit, shares.Each(t.records, "owner", key(string(c.From))), always[Share]) { // links to more than one item
		s := *old
		s.Owner = c.To
		if album, ok := ParseAlbumKey(s.Ref); ok && s.Scope == OneAlbum && s.Album == nil {
			album.Owner = c.To
			s.Ref = album.String()
		}
		shares.put(t, &s)
	}
	for range shares.Each(t.records, "owner", key(string(c.From))) {
		return "more", nil
	}
	return "", nil
}

func always[T any](*T) bool { return true }

// expiredUser returns a deleted user whose retention period is over, or nil.
func (r *records) expiredUser(now time.Time) *User {
	for u := range users.Each(r, "goes", "") {
		if !u.Goes.After(now) {
			return u
		}
		break // the others expire later
	}
	return nil
}

// eraseUserData removes at most limit records of each kind that belong to a deleted user. When none are
// left, it removes the account.
func (t *tx) eraseUserData(u *User, limit int, at time.Time) {
	before := t.writes
	for _, j := range first(limit, jobs.Each(t.records, "owner", key(numberOf(u.ID))), always[Job]) {
		if !j.Ended() {
			t.endJob(j, Canceled, canceledByUser, at) // its workers stop, and the next call removes it
			continue
		}
		for _, k := range collect(tasks.Each(t.records, "job", key(string(j.ID)))) {
			tasks.drop(t, k)
		}
		jobs.drop(t, j)
	}
	for _, m := range first(limit, t.view().AllOf(u.ID), always[Media]) {
		t.dropShares(m.ID)
		t.dropPositions(m.ID)
		t.dropLookupLink(m.ID)
		t.dropFileCheck(m.ID)
		t.forgetRuleFiles(m.ID)
		t.dropRatings(m)
		media.drop(t, m)
	}
	for _, x := range first(limit, trash.Each(t.records, "owner", key(string(u.ID))), always[Trashed]) {
		t.purge(x)
	}
	for _, w := range first(limit, works.Each(t.records, "owner", key(numberOf(u.ID))), always[Work]) {
		t.dropRatingsOf(w.ID)
		works.drop(t, w)
	}
	dropWithPrefix(t, limit, &sidecars, "place", placesOf(u.ID))
	dropWithPrefix(t, limit, &folders, "name", placesOf(u.ID))
	for _, s := range first(limit, sources.Each(t.records, "owner", key(string(u.ID))), always[Source]) {
		if t.dropFiles(s.ID, limit) < limit {
			sources.drop(t, s)
		}
	}
	dropSome(t, limit, &keptRatings, "folder", u.ID)
	dropSome(t, limit, &tempFiles, "owner", u.ID)
	dropSome(t, limit, &fileLocks, "id", u.ID)
	dropSome(t, limit, &playlists, "owner", u.ID)
	dropSome(t, limit, &shares, "owner", u.ID)
	dropSome(t, limit, &positions, "id", u.ID)
	dropSome(t, limit, &ratings, "id", u.ID)
	dropSome(t, limit, &playQueues, "id", u.ID)
	dropSome(t, limit, &preferences, "id", u.ID)
	dropSome(t, limit, &presets, "id", u.ID)
	dropSome(t, limit, &keyedJobs, "id", u.ID)
	t.eraseRules(u.ID, limit)
	t.dropWebhooks(u.ID)
	dropSome(t, limit, &pins, "user", u.ID)
	dropSome(t, limit, &grants, "id", u.ID)
	dropSome(t, limit, &grants, "to", u.ID)
	dropSome(t, limit, &sessions, "user", u.ID)
	dropSome(t, limit, &tokens, "user", u.ID)
	dropSome(t, limit, &tickets, "user", u.ID)
	dropSome(t, limit, &identities, "user", u.ID)
	if t.writes == before {
		users.drop(t, u)
	}
}

// dropSome removes at most limit of the user's records from a table.
func dropSome[T any](t *tx, limit int, tb *table[T], index string, user UserID) {
	dropWithPrefix(t, limit, tb, index, key(string(user)))
}

// dropWithPrefix removes at most limit records whose keys start with prefix.
func dropWithPrefix[T any](t *tx, limit int, tb *table[T], index, prefix string) {
	for _, rec := range first(limit, tb.Each(t.records, index, prefix), always[T]) {
		tb.drop(t, rec)
	}
}

// isDeleted reports whether owner was deleted, which hides all their data from others.
func (v *View) isDeleted(owner UserID) bool {
	u := users.Get(v.records, "id", key(string(owner)))
	return u == nil || !u.Goes.IsZero()
}

// linksDisabled reports whether the owner's public links are disabled at present.
func (v *View) linksDisabled(owner UserID) bool {
	u := users.Get(v.records, "id", key(string(owner)))
	return u == nil || !u.Active() || u.Role.PlaybackOnly()
}

// Accounts yields the accounts whose names sort after the given one, ignoring case. An empty name
// starts at the beginning.
func (v *View) Accounts(after string) func(yield func(*User) bool) {
	if after == "" {
		return users.Each(v.records, "name", "")
	}
	return users.From(v.records, "name", "", memdb.PrefixEnd(key(strings.ToLower(after))))
}

// CountAccounts returns the number of accounts, excluding deleted ones.
func (v *View) CountAccounts() int {
	return users.IndexLen(v.records, "name")
}

// DeletedUsers yields deleted users, in the order in which they will be erased.
func (v *View) DeletedUsers() func(yield func(*User) bool) { return users.Each(v.records, "goes", "") }
