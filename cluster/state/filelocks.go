package state

import (
	"iter"
	"strings"
	"time"

	"malla/cluster/memdb"
)

const (
	// MaxLockTime is the longest time that a lock lasts without being refreshed.
	MaxLockTime = time.Hour

	maxFileLocks = 1000 // per user
	maxLockText  = 4 << 10
)

// A FileLock is a WebDAV lock (RFC 4918, section 6): only clients that present its token can change
// the file or folder. It is replicated and expires by itself, so it survives the node that the
// client talked to. This costs two log entries for each file that a file manager copies.
type FileLock struct {
	Token  string        `json:"token"`
	Owner  UserID        `json:"owner"`            // of the library
	Path   string        `json:"path,omitempty"`   // in NFC, like the paths it is compared with
	Deep   bool          `json:"deep,omitempty"`   // covers everything in the folder
	Shared bool          `json:"shared,omitempty"` // other shared locks are allowed
	By     string        `json:"by,omitempty"`     // the client's XML description of the lock owner
	Lasts  time.Duration `json:"lasts"`
	Ends   time.Time     `json:"ends"`
}

var fileLocks = table[FileLock]{Table: memdb.Table[FileLock]{
	Name: "file_locks",
	Indexes: memdb.Indexes[FileLock]{
		"id":   memdb.Unique(func(x *FileLock) string { return key(string(x.Owner), x.Token) }),
		"ends": memdb.Sorted(func(x *FileLock) string { return key(uint64(x.Ends.UnixNano())) }),
	},
}}

// Covers reports whether the lock applies to the file or folder at path.
func (x *FileLock) Covers(path string) bool {
	return path == x.Path || x.Deep && Under(path, x.Path)
}

// Excludes reports whether the two locks conflict.
func (x *FileLock) Excludes(other *FileLock) bool {
	return !(x.Shared && other.Shared) && (x.Covers(other.Path) || other.Covers(x.Path))
}

// Under reports whether path is folder or is inside it.
func Under(path, folder string) bool {
	return path == folder || folder == "" || strings.HasPrefix(path, folder+"/")
}

// LockFile creates a lock, or refreshes the one with the same token. It fails with Conflict if
// another lock excludes it.
type LockFile struct {
	FileLock
	At time.Time `json:"at"`
}

func (LockFile) level() int { return ArrivalLevel }

func (c LockFile) apply(t *tx) (string, error) {
	if _, err := t.account(c.Owner); err != nil {
		return "", err
	}
	if c.Token == "" || len(c.Token) > MaxNameLen || len(c.By) > maxLockText || c.Lasts <= 0 {
		return "", Errorf(Invalid, "a lock needs a token and a time")
	}
	if c.Path != "" {
		if err := CheckPath(c.Path); err != nil {
			return "", err
		}
	}
	others := 0
	for x := range t.view().FileLocks(c.Owner, c.At) {
		if x.Token == c.Token {
			continue
		}
		if x.Excludes(&c.FileLock) {
			return "", Errorf(Conflict, "another program has locked this item: try again later")
		}
		others++
	}
	if others >= maxFileLocks {
		return "", Errorf(Busy, "%d files are locked already: unlock some, or wait", others)
	}
	x := c.FileLock
	x.Lasts = min(x.Lasts, MaxLockTime)
	x.Ends = c.At.Add(x.Lasts)
	fileLocks.put(t, &x)
	return x.Token, nil
}

// UnlockFiles removes locks. It ignores unknown tokens.
type UnlockFiles struct {
	Owner  UserID   `json:"owner"`
	Tokens []string `json:"tokens"`
}

func (UnlockFiles) level() int { return ArrivalLevel }

func (c UnlockFiles) apply(t *tx) (string, error) {
	for _, token := range c.Tokens {
		if x := fileLocks.Get(t.records, "id", key(string(c.Owner), token)); x != nil {
			fileLocks.drop(t, x)
		}
	}
	return "", nil
}

// FileLocks yields the unexpired locks in a user's library.
func (v *View) FileLocks(owner UserID, now time.Time) iter.Seq[*FileLock] {
	return func(yield func(*FileLock) bool) {
		for x := range fileLocks.Each(v.records, "id", key(string(owner))) {
			if x.Ends.After(now) && !yield(x) {
				return
			}
		}
	}
}
