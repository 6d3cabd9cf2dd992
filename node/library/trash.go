package library

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
)

// Delete moves an item to the trash for the duration keep, or deletes it permanently if keep is
// zero. It returns the item and the time until which it can be restored.
func (u User) Delete(ref string, keep time.Duration) (m state.Media, until time.Time, err error) {
	if m, err = u.Own(ref); err != nil {
		return m, until, err
	}
	now := u.Now().UTC()
	if keep > 0 {
		until = now.Add(keep)
	}
	_, err = u.Propose(state.RemoveMedia{ID: m.ID, Owner: u.ID, Keep: keep, At: now})
	return m, until, err
}

// Restore puts an item back into the library, where it may get another name.
func (u User) Restore(id state.MediaID) (state.Media, error) {
	back, err := u.Propose(state.RestoreMedia{ID: id, Owner: u.ID, Stem: u.stemInTrash(id)})
	if err != nil {
		return state.Media{}, err
	}
	m, ok := u.View().File(state.MediaID(back.ID))
	if !ok {
		return m, state.Errorf(state.NotFound, "the file was deleted while it was being restored")
	}
	return m, nil
}

// RestoreOriginal undoes the replacement of an upload. id is that of its original in the trash.
func (u User) RestoreOriginal(id state.MediaID) error {
	if u.View().Level() < state.PreserveLevel {
		_, err := u.Restore(id)
		return err
	}
	_, err := u.Propose(state.RestoreOriginal{ID: id, Owner: u.ID, Stem: u.stemInTrash(id)})
	return err
}

// stemInTrash returns the Stem for a command that restores an item from the user's trash; see
// [state.View.Stem].
func (u User) stemInTrash(id state.MediaID) string {
	x, ok := u.View().Trashed(id)
	if !ok || x.Media.Owner != u.ID {
		return "" // the command will be rejected
	}
	name := x.Media.Name
	return u.View().Stem(name, strings.TrimSuffix(name, u.Extension(name)))
}

// Purge permanently deletes an item from the trash.
func (u User) Purge(id state.MediaID) error {
	_, err := u.Propose(state.PurgeMedia{ID: id, Owner: u.ID})
	return err
}

// emptyBatch is the number of items deleted per log entry. Nodes apply nothing else in the
// meantime.
const emptyBatch = 1000

// EmptyTrash permanently deletes what the user moved to the trash up to the given log index, and
// returns the number of items. It leaves those for which [IsHeld] is true.
func (u User) EmptyTrash(index uint64) (int, error) {
	if u.hasHeld() {
		return u.emptyAroundHeld(index)
	}
	gone := 0
	for {
		done, err := u.Propose(state.EmptyTrash{Owner: u.ID, Index: index, Limit: emptyBatch})
		if err != nil {
			return gone, err
		}
		n, err := strconv.Atoi(done.ID)
		if err != nil {
			return gone, fmt.Errorf("empty the trash: the answer was %q: %w", done.ID, err)
		}
		if gone += n; n < emptyBatch {
			return gone, nil
		}
	}
}
