package uploads

import (
	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
)

// Hashed implements [endpoint.Uploads].
func (c *call) Hashed(m state.Media) (state.Media, error) {
	if !m.Unhashed() {
		return m, nil
	}
	ref := m.Content.Blob.Ref
	if _, err := c.Propose(state.WantHashes{Refs: []blobs.Ref{ref}}); err != nil {
		return m, err
	}
	view := c.Env.Await(c.R().Context(), endpoint.HashWait, func(v *state.View) bool {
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
	for m := range c.View().ItemsWithContent(blob.Ref) {
		now, err := c.Hashed(*m)
		return now.Content.Blob, err
	}
	return blob, state.Errorf(state.Busy, "this file has just been read from its folder: try again")
}
