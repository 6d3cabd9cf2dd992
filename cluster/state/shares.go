package state

import (
	"time"

	"malla/cluster/memdb"
)

// ShareID is the hash of a link's token, in hex. Only the link itself contains the token, so the
// state, snapshots and backups do not give access.
type ShareID string

// MaxShareTime is the longest lifetime of a link created by [AddShare].
const MaxShareTime = 7 * 24 * time.Hour

// A Share is a public link to one item, or to what Scope specifies.
type Share struct {
	ID        ShareID   `json:"id"`
	Owner     UserID    `json:"owner"`
	Media     MediaID   `json:"media"`
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"` // zero means never; only since LinkLevel

	// The following fields exist since LinkLevel.

	Scope Scope        `json:"scope,omitempty"` // empty for a link to Media alone
	Ref   string       `json:"ref,omitempty"`   // ID of the album or playlist
	Items []MediaID    `json:"items,omitempty"` // for SomeItems
	Album *SharedAlbum `json:"album,omitempty"` // for OneAlbum; since CatalogLevel
	First MediaID      `json:"first,omitempty"` // see [Grant.First]
	Terms
	Used   int           `json:"used,omitempty"`   // number of counted visitors, or of uploads to an inbox
	UsedAt time.Time     `json:"used_at,omitzero"` // time of last use
	Visits []Visit       `json:"visits,omitempty"` // recent visitors, if there is a download limit
	Got    int64         `json:"got,omitempty"`    // bytes received by an inbox
	Coming []InboxUpload `json:"coming,omitempty"` // uploads to the inbox in progress
}

var shares = table[Share]{Table: memdb.Table[Share]{
	Name: "shares",
	Indexes: memdb.Indexes[Share]{
		"id": memdb.Unique(func(s *Share) string { return key(string(s.ID)) }),
		"media": memdb.Sorted(func(s *Share) string {
			if s.Media == "" {
				return ""
			}
			return key(string(s.Media), uint64(s.CreatedAt.UnixNano()))
		}),
		"first": memdb.Sorted(func(s *Share) string { return s.First.indexKey() }),
		"owner": memdb.Sorted(func(s *Share) string { return key(string(s.Owner), uint64(s.CreatedAt.UnixNano())) }),
		"expires": memdb.Sorted(func(s *Share) string {
			if s.ExpiresAt.IsZero() {
				return ""
			}
			return key(uint64(s.ExpiresAt.Unix()))
		}),
	},
	Counts: map[string]func(*Share) string{
		"owner": func(s *Share) string { return key(string(s.Owner)) },
	},
}}

// AddShare creates a public link to the owner's item, valid for between one minute and
// MaxShareTime.
type AddShare struct {
	ID    ShareID       `json:"id"`
	Owner UserID        `json:"owner"`
	Media MediaID       `json:"media"`
	For   time.Duration `json:"for"`
	At    time.Time     `json:"at"`
}

func (c AddShare) apply(t *tx) (string, error) {
	if _, err := t.mediaOf(c.Owner, c.Media); err != nil {
		return "", err
	}
	if c.For < time.Minute || c.For > MaxShareTime {
		return "", InvalidField("minutes", "must be from 1 to %d", int(MaxShareTime.Minutes()))
	}
	if err := t.checkLinkQuota(c.Owner, c.At); err != nil {
		return "", err
	}
	shares.put(t, &Share{ID: c.ID, Owner: c.Owner, Media: c.Media, CreatedAt: c.At, ExpiresAt: c.At.Add(c.For)})
	return string(c.ID), nil
}

// RemoveShare revokes a link immediately.
type RemoveShare struct {
	ID    ShareID `json:"id"`
	Owner UserID  `json:"owner"`
}

func (c RemoveShare) apply(t *tx) (string, error) {
	s := shares.Get(t.records, "id", key(string(c.ID)))
	if s == nil || s.Owner != c.Owner {
		return "", Errorf(NotFound, "no such share")
	}
	shares.drop(t, s)
	return string(s.ID), nil
}

// SharesOf yields the owner's links, including expired ones.
func (v *View) SharesOf(owner UserID) func(yield func(*Share) bool) {
	return shares.Each(v.records, "owner", key(string(owner)))
}
