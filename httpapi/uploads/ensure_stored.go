package uploads

import (
	"slices"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
)

// ensureStored makes sure that the mesh stores the blobs, then calls name to create items from them.
// Content that exists only in served folders is copied first, because a file there can change at
// any time, and the folder may have fewer copies than an upload needs. So is damaged content, which
// fails unless it can be read again.
func (c *call) ensureStored(all []blobs.Blob, name func() error) error {
	view := c.Env.View()
	all = slices.DeleteFunc(all, func(b blobs.Blob) bool {
		return !view.OnlyInFolders(b.Ref) && view.LostSince(&state.Media{Content: state.Content{Blob: b}}).IsZero()
	})
	return c.storeAll(all, name)
}

func (c *call) storeAll(all []blobs.Blob, name func() error) error {
	if len(all) == 0 {
		return name()
	}
	from, err := c.OpenBlob(c.R().Context(), all[0].Ref)
	if err != nil {
		return err
	}
	defer from.Close()
	return c.write(upload.NewID(), from, func(_ string, made blobs.Blob) error {
		if made != all[0] {
			return state.Errorf(state.Stale, "a file changed while it was being copied")
		}
		return c.storeAll(all[1:], name)
	})
}

// CopyFiles commits cmd for a request, after storing the files' content in the mesh.
func (s *Server) CopyFiles(r endpoint.Core, cmd state.CopyFiles) (done state.Result, err error) {
	c := &call{Core: r, Server: s}
	var all []blobs.Blob
	for _, one := range cmd.Files {
		m, ok := c.View().File(one.From)
		if !ok || !c.View().MayRead(cmd.Owner, &m) {
			continue // the command is rejected
		}
		if folder, _ := c.View().Source(m.Source); folder.Copies > 0 {
			if m, err = c.Hashed(m); err != nil {
				return done, err
			}
		}
		if !c.Env.View().InPlace(m.Content.Blob.Ref) { // otherwise the command is rejected
			all = append(all, m.Content.Blob)
		}
	}
	err = c.ensureStored(all, func() error {
		done, err = c.Propose(cmd)
		return err
	})
	return done, err
}
