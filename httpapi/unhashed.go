package httpapi

import (
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// hashWait is how long a request waits for the hash of a served file. It is hashed first even if the request gives up.
const hashWait = time.Minute

// Hashed implements [endpoint.Uploads].
func (c *call) Hashed(m state.Media) (state.Media, error) {
	if !m.Unhashed() {
		return m, nil
	}
	ref := m.Content.Blob.Ref
	if _, err := c.Propose(state.WantHashes{Refs: []blobs.Ref{ref}}); err != nil {
		return m, err
	}
	view := c.api.env.Await(c.r.Context(), hashWait, func(v *state.View) bool {
		now, _ := v.File(m.ID)
		return !v.AwaitsHash(&now) || !now.Had(ref)
	})
	switch now, ok := view.File(m.ID); {
	case !ok || !now.Had(ref):
		return m, state.Errorf(state.Stale, "the file was removed or has changed")
	case !now.Unhashed():
		return now, nil
	case !view.AwaitsHash(&now):
		return m, view.CheckAvailable(&now)
	}
	return m, state.Errorf(state.Busy, "this file is still being read from its folder: try again in a few minutes")
}

// hashedBlob is like Hashed for the blob of a file.
func (c *call) hashedBlob(blob blobs.Blob) (blobs.Blob, error) {
	if !blob.Ref.IsProvisional() {
		return blob, nil
	}
	for m := range c.view.ItemsWithContent(blob.Ref) {
		now, err := c.Hashed(*m)
		return now.Content.Blob, err
	}
	return blob, state.Errorf(state.Busy, "this file has just been read from its folder: try again")
}

// hashBeforeRemoval waits for the hashes of a folder with copies, because only hashed files can stay in the library
// without their folder. It does not wait for files that cannot be read.
func (c *call) hashBeforeRemoval(id state.SourceID) error {
	for end := time.Now().Add(hashWait); ; {
		view := c.api.cfg.State.View()
		s, _ := view.Source(id)
		if s.Copies == 0 {
			return nil
		}
		waiting := slices.DeleteFunc(view.UnhashedFiles(&s), func(m *state.Media) bool { return !view.AwaitsHash(m) })
		if len(waiting) == 0 {
			return nil
		}
		if u, err := c.uncopied(id); err != nil || u.Why != "" { // asking has them hashed first
			return err
		}
		if time.Now().After(end) || c.r.Context().Err() != nil {
			return state.Errorf(state.Conflict, "files of this folder have not been read yet (%d), and would leave the library: wait until they are copied, or set its copies to 0 first", len(waiting))
		}
		c.api.env.Await(c.r.Context(), time.Second, func(v *state.View) bool {
			return !slices.ContainsFunc(waiting, func(m *state.Media) bool {
				now, ok := v.File(m.ID)
				return !ok || now.Unhashed() // one in the trash costs the whole second
			})
		})
	}
}
