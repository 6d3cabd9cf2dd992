package state

import (
	"cmp"
	"math"
	"strconv"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A Trashed is a deleted item that its owner can still restore. It is in no library, nobody can
// open it, and its name is free. Its content is kept, and so are its links, which do not work
// meanwhile.
//
// The command that deleted it fixes its expiry time, not a setting. So all nodes agree on the time,
// and it never changes afterwards. Only [HoldTrashed] suspends it.
type Trashed struct {
	Media Media     `json:"media"`
	At    time.Time `json:"at"`
	Goes  time.Time `json:"goes"`  // kept at least until this time
	Index uint64    `json:"index"` // log index of the deletion

	Successor MediaID `json:"successor,omitempty"` // the version that has taken the place of a video; since CatalogLevel

	// VersionFrom is the served folder that had this old version of a file, unless it was also
	// uploaded. Since DurableLevel.
	VersionFrom SourceID `json:"version_from,omitempty"`

	Held bool `json:"held,omitempty"` // it does not expire; since FilmLevel

	RuleFile *RuleFile `json:"rule_file,omitempty"` // of a version that has gone with its original; since FilmLevel
}

// quotaUsage is like [Media.quotaUsage]. Old versions of served files do not count either.
func (x *Trashed) quotaUsage() (owner string, bytes int64) {
	if owner, bytes = x.Media.quotaUsage(); x.VersionFrom != "" {
		bytes = 0
	}
	return owner, bytes
}

var trash = table[Trashed]{
	Table: memdb.Table[Trashed]{
		Name: "trash",
		Indexes: memdb.Indexes[Trashed]{
			"id":       memdb.Unique(func(x *Trashed) string { return key(string(x.Media.ID)) }),
			"owner":    memdb.Sorted(func(x *Trashed) string { return key(string(x.Media.Owner), x.Index) }),
			"work":     memdb.Sorted(func(x *Trashed) string { return x.Media.Listing.Work.indexKey() }),
			"namesake": memdb.Sorted(func(x *Trashed) string { return x.Media.namesakeKey() }),
			"goes": memdb.Sorted(func(x *Trashed) string {
				if x.Held {
					return ""
				}
				return key(uint64(x.Goes.Unix()))
			}),
		},
		Sums: map[string]func(*Trashed) (string, int64){
			"bytes": (*Trashed).quotaUsage,
		},
	},
	blobsOf: func(x *Trashed) blobRefs { return x.Media.referencedBlobs() },
}

// MaxTrashKeep is the longest retention period of the trash.
const MaxTrashKeep = 10 * 365 * 24 * time.Hour

// RemoveMedia removes an item from its library. If Keep is set, the item stays in the trash until
// the first Sweep after that period. Otherwise it is deleted at once, with its links. Jobs that
// read it continue, because they reference the content and not the item.
type RemoveMedia struct {
	ID    MediaID       `json:"id"`
	Owner UserID        `json:"owner"`
	Keep  time.Duration `json:"keep,omitempty"`
	At    time.Time     `json:"at,omitzero"`
}

func (c RemoveMedia) apply(t *tx) (string, error) {
	m, err := t.fileOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	if m.Content.Blob.Size == 0 && t.view().Level() >= ArrivalLevel {
		c.Keep = 0 // there is nothing to keep
	}
	t.remove(m, c.Keep, c.At)
	return string(m.ID), nil
}

// remove removes an existing file, as RemoveMedia does. Removing a file removes its cue tracks, and
// removing the last cue track removes the file.
func (t *tx) remove(m *Media, keep time.Duration, at time.Time) {
	for _, song := range t.cueTracksOf(m) {
		t.removeOne(song, keep, at)
	}
	t.releaseCueSheet(m)
	t.removeOne(m, keep, at)
	if m.Within == nil {
		return
	}
	if whole := media.Get(t.records, "id", key(string(m.Within.Media))); whole != nil && len(t.cueTracksOf(whole)) == 0 {
		t.removeOne(whole, keep, at)
	}
}

func (t *tx) removeOne(m *Media, keep time.Duration, at time.Time) {
	if t.leaveRules(m, keep, at) {
		keep = 0
	}
	t.ignoreSourceFile(m)
	t.keepRatingsOf(m)
	t.leaveFolder(m, m.Folder, t.index+1)
	t.passSharesToVersion(m)
	t.passToVersion(m)
	gone := &Removal{Owner: m.Owner, Media: m.ID, Name: m.Name, At: t.index}
	if keep > 0 {
		gone.Goes = at.Add(min(keep, MaxTrashKeep))
		kept := *m
		t.view().rememberNeighbours(&kept)
		t.detachFromFolder(&kept)
		x := &Trashed{Media: kept, At: at, Goes: gone.Goes, Index: t.index}
		if versions := t.view().recordedVersions(m); len(versions) > 0 {
			x.Successor = versions[0].ID
		}
		trash.put(t, x)
	} else {
		t.noteSuccession(m, "")
		t.dropShares(m.ID)
		t.dropGrants(OneItem, string(m.ID))
		t.dropPositions(m.ID)
		t.dropLookupLink(m.ID)
		t.dropFileCheck(m.ID)
		t.forgetRuleFiles(m.ID)
		t.dropRatings(m)
		t.forgetCueTracks(m)
	}
	tableOf(m).drop(t, m)
	t.releaseWork(m.Listing.Work)
	removals.put(t, gone)
}

func (t *tx) dropShares(id MediaID) {
	for _, s := range collect(shares.Each(t.records, "media", key(string(id)))) {
		shares.drop(t, s)
	}
}

func (t *tx) trashedOf(owner UserID, id MediaID) (*Trashed, error) {
	x := trash.Get(t.records, "id", key(string(id)))
	if x == nil || x.Media.Owner != owner {
		return nil, Errorf(NotFound, "there is no such file in the trash")
	}
	return x, nil
}

// RestoreMedia moves an item from the trash back to the library, with its ID and its unexpired
// links. If its name has been taken, even by the same content, it gets a number as in AddMedia.
// An original that a rule has replaced returns to its item. The result is the ID in the library.
type RestoreMedia struct {
	ID    MediaID `json:"id"`
	Owner UserID  `json:"owner"`
	Stem  string  `json:"stem,omitempty"` // of its name, from [View.Stem]
}

func (c RestoreMedia) level() int { return stemLevel(c.Stem) }

func (c RestoreMedia) apply(t *tx) (string, error) {
	x, err := t.trashedOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	x = new(*x)
	if m := t.undoReplacement(x); m != nil {
		return string(m.ID), nil
	}
	if err := t.restoreParent(x); err != nil {
		return "", err
	}
	if err := t.restore(x, c.Stem); err != nil {
		return "", err
	}
	for _, song := range t.trashedCueTracks(&x.Media) {
		if err := t.restore(song, ""); err != nil {
			return "", err
		}
	}
	t.resetCueSheet(x.Media.ID)
	return string(x.Media.ID), t.restoreVersions(x)
}

// restore moves one item from the trash back to the library.
func (t *tx) restore(x *Trashed, stem string) error {
	m := x.Media
	m.Modified = t.index
	t.relinkSourceFile(&m, x.At)
	if m.In != "" && m.MissingAt != 0 && t.view().Level() >= DurableLevel && t.itemAt(m.Source, m.In) != nil {
		m.Displaced = true
	}
	if name := m.Name; m.Content.Kind != Sidecar {
		if name != x.Media.Name {
			stem = ""
		}
		t.assignName(&m, name, func(n int) string { return numbered(name, stem, n) })
	}
	if m.Path != "" && t.view().Level() >= PlaceLevel {
		if err := t.place(&m, m.Path, true); err != nil {
			return err
		}
	}
	trash.drop(t, x)
	tableOf(&m).put(t, &m)
	t.takeEditsBack(&m)
	t.setSuperseded(m.ID, nil)
	t.takeSharesBack(&m)
	return nil
}

// PurgeMedia permanently deletes an item in the trash.
type PurgeMedia struct {
	ID    MediaID `json:"id"`
	Owner UserID  `json:"owner"`
}

func (c PurgeMedia) apply(t *tx) (string, error) {
	x, err := t.trashedOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	t.purge(x)
	return string(c.ID), nil
}

// EmptyTrash permanently deletes at most Limit items from the owner's trash, oldest first. It
// deletes only items trashed up to log index Index, so concurrent deletions stay in the trash. Its
// result is the number of items deleted; fewer than Limit means that none are left. A Limit of 0,
// as in old log entries, deletes all.
type EmptyTrash struct {
	Owner UserID `json:"owner"`
	Index uint64 `json:"index"`
	Limit int    `json:"limit,omitempty"`
}

func (c EmptyTrash) apply(t *tx) (string, error) {
	limit := cmp.Or(c.Limit, math.MaxInt)
	old := first(limit, trash.Each(t.records, "owner", key(string(c.Owner))), func(x *Trashed) bool { return x.Index <= c.Index })
	for _, x := range old {
		t.purge(x)
	}
	return strconv.Itoa(len(old)), nil
}

// purge permanently deletes an item in the trash, with its cue tracks, links and grants.
func (t *tx) purge(x *Trashed) {
	for _, song := range t.trashedCueTracks(&x.Media) {
		t.purge(song)
	}
	if trash.Get(t.records, "id", key(string(x.Media.ID))) == nil {
		return // already purged with its parent file
	}
	t.noteSuccession(&x.Media, x.Successor)
	t.dropShares(x.Media.ID)
	t.dropGrants(OneItem, string(x.Media.ID))
	t.dropPositions(x.Media.ID)
	t.dropLookupLink(x.Media.ID)
	t.dropFileCheck(x.Media.ID)
	t.forgetRuleFiles(x.Media.ID)
	t.dropRatings(&x.Media)
	t.forgetCueTracks(&x.Media)
	trash.drop(t, x)
	t.releaseWork(x.Media.Listing.Work)
	removals.put(t, &Removal{Owner: x.Media.Owner, Media: x.Media.ID, Name: x.Media.Name, At: t.index, Purged: true})
}

// A Removal is a tombstone for a removed item. It is kept for a while for clients that follow
// changes.
type Removal struct {
	Owner  UserID    `json:"owner"`
	Media  MediaID   `json:"media"`
	Name   string    `json:"name"`
	At     uint64    `json:"at"`               // log index
	Goes   time.Time `json:"goes,omitzero"`    // if it moved to the trash: when it expires there
	Purged bool      `json:"purged,omitempty"` // it was deleted from the trash
}

// keepRemovals is for how many log entries a Removal is kept.
const keepRemovals = 100_000

var removals = table[Removal]{Table: memdb.Table[Removal]{
	Name: "removals",
	Indexes: memdb.Indexes[Removal]{
		"id":    memdb.Unique(func(r *Removal) string { return key(r.At, string(r.Media)) }),
		"owner": memdb.Sorted(func(r *Removal) string { return key(string(r.Owner), r.At) }),
	},
}}

// RemovalsSince yields the removals from the owner's library or trash after index. Removals older
// than keepRemovals log entries may be missing.
func (v *View) RemovalsSince(owner UserID, index uint64) func(yield func(*Removal) bool) {
	return removals.From(v.records, "owner", key(string(owner)), key(string(owner), index+1))
}

// Trashed returns the item with the given ID from any user's trash.
func (v *View) Trashed(id MediaID) (Trashed, bool) {
	return deref(trash.Get(v.records, "id", key(string(id))))
}

// TrashOf yields the items in the owner's trash, most recently deleted first.
func (v *View) TrashOf(owner UserID) func(yield func(*Trashed) bool) {
	return trash.EachBackward(v.records, "owner", key(string(owner)))
}

// expired reports whether the item's retention period has ended.
func (x *Trashed) expired(now time.Time) bool { return !x.Goes.After(now) }

// trashedBlobs yields the blobs that items in the trash reference.
func (v *View) trashedBlobs(yield func(blobs.Blob, blobs.Copies) bool) bool {
	for x := range trash.Each(v.records, "id", "") {
		if !v.records.yieldBlobs(&x.Media, yield) {
			return false
		}
	}
	return true
}
