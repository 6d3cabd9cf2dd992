package state

import (
	"cmp"
	"time"
)

// RevokeLevel is the first format level at which revoking access also revokes what depends on it:
// invitations and reset tokens end with their creator's rights, conversions with access to their
// input, and API tokens with the password.
const RevokeLevel = 7

// Shell is the user ID for changes made on a node's machine with the mesh secret instead of an
// account.
const Shell UserID = "shell"

// revokeTicketsBy revokes the invitations and reset tokens created by a user who has lost the right to
// create them.
func (t *tx) revokeTicketsBy(by UserID) {
	if t.view().Level() < RevokeLevel {
		return
	}
	for _, x := range collect(tickets.Each(t.records, "by", key(string(by)))) {
		tickets.drop(t, x)
	}
}

// mayIssueTickets reports whether a user may create invitations and reset tokens. The tokens of users who
// lost that right before RevokeLevel are still stored.
func (v *View) mayIssueTickets(by UserID) bool {
	if v.Level() < RevokeLevel || by == Shell {
		return true
	}
	u := users.Get(v.records, "id", key(string(by)))
	return u != nil && u.Active() && u.Role == Admin
}

// endJobs cancels the jobs of a user who may no longer run any. Nobody else could cancel them.
func (t *tx) endJobs(owner UserID, reason string, at time.Time) {
	t.endJobsIf(Canceled, withdrawn(reason), at, func(j *Job) bool { return j.Owner == owner })
}

// endUnsharedJobs fails the jobs that lost access to their input when g was removed.
func (t *tx) endUnsharedJobs(g *Grant, at time.Time) {
	t.endJobsIf(Failed, notShared, at, func(j *Job) bool {
		return j.Input.Owner == g.Owner && (g.To == "" || g.To == j.Owner) && !t.inputReadable(j, "")
	})
}

func (t *tx) endJobsIf(to JobState, why failure, at time.Time, match func(*Job) bool) {
	if t.view().Level() < RevokeLevel {
		return
	}
	for _, s := range []JobState{Queued, Running} {
		for _, j := range collect(jobs.Each(t.records, "state", key(string(s)))) {
			if match(j) {
				t.endJob(j, to, why, at)
			}
		}
	}
}

// lowerJobPriorities lowers the jobs of a former administrator to normal priority.
func (t *tx) lowerJobPriorities(owner UserID) error {
	if t.view().Level() < RevokeLevel {
		return nil
	}
	for _, s := range []JobState{Queued, Running} {
		for _, j := range collect(jobs.Each(t.records, "state", key(string(s)))) {
			if j.Owner != owner || j.Priority <= Normal {
				continue
			}
			if _, err := (SetPriority{ID: j.ID, Owner: owner, Priority: Normal}).apply(t); err != nil {
				return err
			}
		}
	}
	return nil
}

var errNotShared = Errorf(Conflict, "the file is not open to you any more: ask its owner")

// inputReadable reports whether the owner of a job may still read its input. It does not matter if the
// owner's own file was deleted, because the job references the content. album comes from
// [View.SharedAlbumRef].
func (t *tx) inputReadable(j *Job, album string) bool {
	if t.view().Level() < RevokeLevel {
		return true
	}
	if m := media.Get(t.records, "id", key(string(j.Input.Media))); m != nil {
		return m.Owner == j.Owner || t.isSharedWith(j.Owner, m, album)
	}
	owner := cmp.Or(j.Input.Owner, j.Owner)
	if x := trash.Get(t.records, "id", key(string(j.Input.Media))); x != nil {
		owner = x.Media.Owner // jobs from before RevokeLevel do not record the owner
	}
	return owner == j.Owner
}

// isSharedWith reports whether another user's item is shared with user. If album is empty, any shared
// album counts, because commands never compute an item's album themselves.
func (t *tx) isSharedWith(user UserID, m *Media, album string) bool {
	if t.view().isDeleted(m.Owner) {
		return false
	}
	for g := range t.view().grantsFor(user, m.Owner) {
		onAlbum := m.Content.Kind == "audio" && (album == "" || album == g.Ref) && (g.Album == nil || g.Album.Lists(m))
		if g.Scope != OneAlbum && t.view().covers(g, m) || g.Scope == OneAlbum && onAlbum {
			return true
		}
	}
	return false
}

// SharedAlbumRef returns the Album value for a command by user about another user's song, which may be
// shared through its album. The proposer computes it because versions may group albums differently,
// and all nodes must reach the same result.
func (v *View) SharedAlbumRef(user UserID, item MediaID) string {
	m := media.Get(v.records, "id", key(string(item)))
	if v.Level() < RevokeLevel || m == nil || m.Owner == user || m.Content.Kind != "audio" {
		return ""
	}
	if v.Level() < CatalogLevel {
		return m.AlbumKey().String()
	}
	for g := range v.grantsFor(user, m.Owner) {
		if g.Scope == OneAlbum && v.sharesSong(g, m) {
			return g.Ref
		}
	}
	return "none" // no album has this ID
}

// albumLevel returns the format level that a command with this Album value requires.
func albumLevel(album string) int {
	if album != "" {
		return RevokeLevel
	}
	return 1
}
