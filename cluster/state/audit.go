package state

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"malla/cluster/memdb"
	"malla/cluster/quickjson"
)

// AuditLevel is the first format level with an audit log.
const AuditLevel = 7

const (
	// AuditRetention is how long an entry stays in the audit log.
	AuditRetention = 90 * 24 * time.Hour
	// MaxAuditEntries is the maximum number of audit entries of one kind. The limit is per kind so that
	// nobody can push an entry out with many of another kind.
	MaxAuditEntries = 2_000
	// MaxAuditBatch is the maximum number of audit entries that one command adds.
	MaxAuditBatch = 50

	maxFrom = 80  // bytes
	maxWhat = 500 // bytes
)

// An AuditAction is the action that an audit entry records.
type AuditAction string

// Kinds of audit entries.
const (
	SignInFailed      AuditAction = "sign_in_failed" // Count times within a few minutes
	PasswordChanged   AuditAction = "password_changed"
	TwoFactorChanged  AuditAction = "second_factor_changed"
	ProviderChanged   AuditAction = "provider_changed"   // the single sign-on identity of an account
	ResetLinkCreated  AuditAction = "password_link_made" // a password reset link
	InvitationCreated AuditAction = "invitation_made"
	InvitationRevoked AuditAction = "invitation_ended"
	AccountCreated    AuditAction = "account_made"
	AccountApproved   AuditAction = "account_let_in"
	AccountLocked     AuditAction = "account_locked"
	AccountUnlocked   AuditAction = "account_unlocked"
	AccountDeleted    AuditAction = "account_deleted"
	AccountRestored   AuditAction = "account_restored"
	AccountErased     AuditAction = "account_erased"
	RoleChanged       AuditAction = "role_changed"
	LimitsChanged     AuditAction = "limits_changed"
	TokenCreated      AuditAction = "token_made"
	TokenRevoked      AuditAction = "token_ended"
	SharingStarted    AuditAction = "opened" // shared with other users
	SharingStopped    AuditAction = "closed"
	LinkCreated       AuditAction = "link_made"
	LinkChanged       AuditAction = "link_changed"
	LinkRevoked       AuditAction = "link_ended"
	SettingsChanged   AuditAction = "settings_changed"
	NodeRemoved       AuditAction = "node_removed"
	JoinCodeCreated   AuditAction = "join_code_created"
	JoinCodeUsed      AuditAction = "join_code_used"
	JoinCodeRevoked   AuditAction = "join_code_revoked"
	SecretReplaced    AuditAction = "secret_replaced"
	BackupDownloaded  AuditAction = "backup_taken"
	WebhookCreated    AuditAction = "webhook_created"
	WebhookDeleted    AuditAction = "webhook_deleted"
	SourceAdded       AuditAction = "folder_added" // a served folder
	SourceRemoved     AuditAction = "folder_removed"
)

// AuditActions lists all kinds of audit entries.
var AuditActions = []AuditAction{
	SignInFailed, PasswordChanged, TwoFactorChanged, ProviderChanged, ResetLinkCreated, InvitationCreated, InvitationRevoked,
	AccountCreated, AccountApproved, AccountLocked, AccountUnlocked, AccountDeleted, AccountRestored, AccountErased, RoleChanged, LimitsChanged,
	TokenCreated, TokenRevoked, SharingStarted, SharingStopped, LinkCreated, LinkChanged, LinkRevoked,
	SettingsChanged, NodeRemoved, JoinCodeCreated, JoinCodeUsed, JoinCodeRevoked, SecretReplaced, BackupDownloaded, SourceAdded, SourceRemoved,
	WebhookCreated, WebhookDeleted,
}

// An AuditEntry is an entry of the audit log: who did what, when, from where and to whom. Commands and
// snapshots call these entries "deeds".
type AuditEntry struct {
	Index uint64      `json:"index,omitempty"` // of the Raft log entry that added it
	Nth   uint64      `json:"nth,omitempty"`   // position within that log entry
	Kind  AuditAction `json:"kind"`
	At    time.Time   `json:"at"`
	From  string      `json:"from,omitempty"`  // client network
	By    UserID      `json:"by,omitempty"`    // empty if not signed in
	To    UserID      `json:"to,omitempty"`    // empty for nobody or everyone
	What  string      `json:"what,omitempty"`  // brief details; never the name of a person or a file
	Count int         `json:"count,omitempty"` // number of occurrences, if more than one

	// User names at the time. They stay when an account is deleted, and are removed when it is
	// erased.
	ByName string `json:"by_name,omitempty"`
	ToName string `json:"to_name,omitempty"`
}

func (d *AuditEntry) time() uint64 { return uint64(max(0, d.At.UnixNano())) }

var auditLog = table[AuditEntry]{Table: memdb.Table[AuditEntry]{
	Name: "deeds",
	Indexes: memdb.Indexes[AuditEntry]{
		"id":   memdb.Unique(func(d *AuditEntry) string { return key(d.Index, d.Nth) }),
		"at":   memdb.Sorted(func(d *AuditEntry) string { return key(d.time()) }),
		"kind": memdb.Sorted(func(d *AuditEntry) string { return key(string(d.Kind), d.time()) }),
	},
	Counts: map[string]func(*AuditEntry) string{
		"kind": func(d *AuditEntry) string { return key(string(d.Kind)) },
	},
}}

// Recorded is a command together with its audit entries. If the command is refused, the entries are
// not added.
type Recorded struct {
	Deeds   []AuditEntry
	Command Command
}

type recordedWire struct {
	Deeds []AuditEntry    `json:"deeds"`
	Name  string          `json:"cmd"`
	Body  json.RawMessage `json:"body"`
}

// MarshalJSON encodes the audit entries and the inner command with its name.
func (c Recorded) MarshalJSON() ([]byte, error) {
	body, err := json.Marshal(c.Command)
	if err != nil {
		return nil, err
	}
	return json.Marshal(recordedWire{c.Deeds, commandName(c.Command), body})
}

// UnmarshalJSON decodes the result of MarshalJSON.
func (c *Recorded) UnmarshalJSON(text []byte) error {
	var wire recordedWire
	if err := quickjson.Unmarshal(text, &wire); err != nil {
		return err
	}
	decoder := decoders[wire.Name]
	if decoder == nil {
		return fmt.Errorf("unknown command %q", wire.Name)
	}
	c.Deeds = wire.Deeds
	var err error
	c.Command, err = decoder(wire.Body)
	return err
}

// DecodeQuickly implements [quickjson.Decoder]. It does not validate the text first, because decoding does.
func (c *Recorded) DecodeQuickly(from *quickjson.Cursor) bool {
	return c.UnmarshalJSON(from.Value()) == nil
}

func (c Recorded) level() int { return max(AuditLevel, levelOf(c.Command)) }

func (c Recorded) request() string { return RequestOf(c.Command) }

func (c Recorded) apply(t *tx) (string, error) {
	before := t.withUserNames(c.Deeds) // the command may remove or add a name
	id, err := c.Command.apply(t)
	if err != nil {
		return "", err
	}
	t.addAuditEntries(t.withUserNames(before))
	return id, nil
}

// NoteDeeds adds audit entries that belong to no other command.
type NoteDeeds struct {
	Deeds []AuditEntry `json:"deeds"`
}

func (NoteDeeds) level() int { return AuditLevel }

func (c NoteDeeds) apply(t *tx) (string, error) {
	t.addAuditEntries(t.withUserNames(c.Deeds))
	return "", nil
}

// withUserNames returns a copy of the entries with missing user names filled in.
func (t *tx) withUserNames(some []AuditEntry) []AuditEntry {
	all := make([]AuditEntry, min(len(some), MaxAuditBatch))
	for i, d := range some[:len(all)] {
		d.ByName, d.ToName = cmp.Or(d.ByName, t.nameOf(d.By, d.At)), cmp.Or(d.ToName, t.nameOf(d.To, d.At))
		if d.Kind == AccountErased {
			d.ToName = ""
		}
		all[i] = d
	}
	return all
}

// nameOf returns the name of a user, or "" if the user was erased.
func (t *tx) nameOf(id UserID, at time.Time) string {
	u := users.Get(t.records, "id", key(string(id)))
	if u == nil || !u.Goes.IsZero() && !u.Goes.After(at) {
		return ""
	}
	return u.Name
}

// addAuditEntries adds entries to the audit log. If there are too many of a kind, it removes the oldest.
func (t *tx) addAuditEntries(some []AuditEntry) {
	var nth uint64
	for d := range auditLog.Each(t.records, "id", key(t.index)) {
		nth = d.Nth + 1 // continue after earlier commands of the same log entry
	}
	for _, d := range some {
		d.Index, d.Nth, d.From, d.What = t.index, nth, truncateUTF8(d.From, maxFrom), truncateUTF8(d.What, maxWhat)
		d.Kind = AuditAction(truncateUTF8(string(d.Kind), maxFrom))
		auditLog.put(t, &d)
		nth++
		for auditLog.Count(t.records, "kind", key(string(d.Kind))) > MaxAuditEntries {
			auditLog.drop(t, auditLog.Get(t.records, "kind", key(string(d.Kind))))
		}
	}
}

// anonymizeAuditLog removes the name and the networks of an erased user from the audit log.
func (t *tx) anonymizeAuditLog(id UserID) {
	for _, old := range collect(auditLog.Each(t.records, "id", "")) {
		d := *old
		if d.By == id {
			d.ByName, d.From = "", ""
		}
		if d.To == id {
			d.ToName = ""
		}
		if d != *old {
			auditLog.put(t, &d)
		}
	}
}

// expiredAuditEntries returns at most limit expired audit entries.
func (r *records) expiredAuditEntries(limit int, now time.Time) []*AuditEntry {
	return first(limit, auditLog.Each(r, "at", ""), func(d *AuditEntry) bool { return d.At.Add(AuditRetention).Before(now) })
}

// AuditLog yields the audit log, newest first, starting after the cursor after. An empty cursor starts
// at the newest entry.
func (v *View) AuditLog(after string) iter.Seq[WithCursor[*AuditEntry]] {
	return func(yield func(WithCursor[*AuditEntry]) bool) {
		auditLog.WalkBack(v.records, memdb.Range[AuditEntry]{Index: "at"}, after, func(at string, d *AuditEntry) bool {
			return yield(WithCursor[*AuditEntry]{at, d})
		})
	}
}

// AuditEntriesOf yields the audit entries of one kind, oldest first.
func (v *View) AuditEntriesOf(kind AuditAction) iter.Seq[*AuditEntry] {
	return auditLog.Each(v.records, "kind", key(string(kind)))
}

// Deed is another name for [AuditEntry], for programs that implement httpapi.Notes with it.
type Deed = AuditEntry
