package uploads

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/uploads"
)

// importReceived imports a completely received blob, even if the client has disconnected.
func (c *call) importReceived(id string, blob blobs.Blob, file state.Arrival, arrive importFunc) (state.Media, error) {
	file.Blob, file.Guest = blob, file.Owner != c.UserID()
	back := c.ReleaseView()
	m, index, err := c.importBlob(context.WithoutCancel(c.R().Context()), id, file, arrive)
	back()
	if err == nil {
		c.Agreed(index)
	}
	return m, err
}

// An importFunc adds a stored blob to a library, like [Config.Arrive].
type importFunc func(context.Context, state.Arrival) (state.Media, uint64, error)

// importer returns the import function for a request that starts now. Path-based clients replace
// whatever is at the path when the upload finishes. But after such a client disconnects, only the
// file that was there at the start may be replaced: the client may have sent the file again, or a
// newer one.
func (c *call) importer(file state.Arrival) importFunc {
	if file.Put == nil || file.Put.Over != nil {
		return c.addToLibrary
	}
	there := func() blobs.Ref {
		m, _ := c.Env.View().FileAt(file.Owner, file.Path)
		return m.Content.Blob.SHA256
	}
	seen := there()
	return func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		for {
			put := *one.Put
			put.Over, one.Put = &seen, &put
			m, index, err := c.addToLibrary(ctx, one)
			now := there()
			if !errors.Is(err, state.ErrConflict) || now == seen || c.R().Context().Err() != nil {
				return m, index, err
			}
			seen = now
		}
	}
}

// importBlob imports a stored upload. If it is definitely rejected, its data is discarded. If the
// outcome is unknown, the data stays, and garbage collection removes it if nothing references it.
func (s *Server) importBlob(ctx context.Context, id string, one state.Arrival, arrive importFunc) (state.Media, uint64, error) {
	one.Upload = cmp.Or(one.Upload, id) // a multipart upload has its own id
	m, index, err := arrive(ctx, one)
	if err == nil {
		s.Imported()
		return m, index, nil
	}
	if isFinal(err) {
		s.manager.Discard(ctx, id) // checks for itself whether a record references the data
		s.manager.Release(ctx, one.Uploads...)
	}
	return m, index, err
}

// isFinal reports whether an upload was refused for good.
func isFinal(err error) bool {
	refused, is := errors.AsType[*state.Error](err)
	return is && slices.Contains([]state.Kind{state.Invalid, state.NotMedia, state.Denied, state.NotFound, state.Conflict, state.Full}, refused.Kind)
}

// addToLibrary adds an upload to its owner's library, replacing its space reservation.
func (s *Server) addToLibrary(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if s.Env.View().Level() < state.SettingsLevel {
		one.Uploads = nil
	}
	m, index, err := s.Arrive(ctx, one)
	if err != nil || !one.Place || m.Folder != "" {
		return m, index, err
	}
	ctx, cancel := context.WithTimeout(ctx, endpoint.ProposeTime)
	defer cancel()
	to := state.Placement{ID: m.ID, Path: library.DefaultPath(&m)}
	placed, _ := s.Proposer.Propose(ctx, state.PlaceFiles{Owner: m.Owner, Shelve: true, Files: []state.Placement{to}}) // otherwise the leader does it soon
	return m, max(index, placed.Index), nil
}

// defaultArrive is the default [Config.Arrive], which uses Library.Import. Import does not know about
// the reservation, so that is released first; otherwise the file would count twice.
func (s *Server) defaultArrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if one.Temporary {
		return state.Media{}, 0, state.Errorf(state.Invalid, "this server does not accept temporary files")
	}
	s.manager.Release(ctx, one.Uploads...)
	return s.Import(ctx, one.Owner, one.Name, one.Blob, one.Replace)
}

// NameUpload imports a completely received resumable upload into its owner's library.
func (s *Server) NameUpload(ctx context.Context, id string) error {
	_, _, err := s.importUpload(ctx, id)
	return err
}

// importUpload imports a completely received upload. It returns [upload.ErrBusy] if the import is
// already in progress.
func (s *Server) importUpload(ctx context.Context, id string) (upload.Named, uint64, error) {
	if _, busy := s.importing.LoadOrStore(id, struct{}{}); busy {
		return upload.Named{}, 0, upload.ErrBusy
	}
	defer s.importing.Delete(id)
	info, err := s.Store.Get(id)
	if errors.Is(err, upload.ErrNotFound) {
		err = upload.ErrMoved // it was here a moment ago
	}
	if err != nil {
		return upload.Named{}, 0, err
	}
	if info.Named != (upload.Named{}) {
		return info.Named, s.Env.View().Index(), nil // another request was faster
	}
	if info.Waits() {
		return upload.Named{}, 0, upload.ErrBusy // the backlog imports it
	}
	file, err := parseUploadMetadata(info.Meta)
	if err != nil {
		return upload.Named{}, 0, err
	}
	if file.Blob, err = s.manager.Finish(blobs.Temporary(ctx, file.Temporary), id); err != nil {
		return upload.Named{}, 0, err
	}
	file.Owner, file.Uploads, file.Replace = state.UserID(info.Owner), append([]string{id}, info.Parts...), info.Meta["replace"] == "true" &&
		!s.superseded(info.Info, file.Path)
	m, index, err := s.importBlob(ctx, id, file, s.addToLibrary)
	if err != nil {
		return upload.Named{}, 0, err
	}
	done := upload.Named{Media: string(m.ID), Name: m.Name}
	s.manager.SetNamed(ctx, id, done)
	return done, index, nil
}

// superseded reports whether a much newer file has taken the upload's name or path. That happens
// when a node imports an upload after being offline for days. Both files are kept then.
func (s *Server) superseded(i upload.Info, path string) bool {
	view, owner := s.Env.View(), state.UserID(i.Owner)
	there, ok := view.MediaByName(owner, uploadName(i.Meta))
	if path != "" {
		there, ok = view.FileAt(owner, path)
	}
	begun := s.Env.Now().Add(-time.Since(i.Created)) // the record uses this machine's clock, which may be wrong
	return ok && there.CreatedAt.After(begun.Add(time.Hour))
}

func (s *Server) newManager() *uploads.Manager {
	return uploads.New(uploads.Config{
		State: s.State, Proposer: s.Proposer, Store: s.Store, Import: s.NameUpload, Imports: s.checkCanImport, Fits: s.checkSpace,
		Arrive: func(ctx context.Context, one state.Arrival) (state.Media, error) {
			m, _, err := s.addToLibrary(ctx, one)
			if err == nil {
				s.Imported()
			}
			return m, err
		},
		Keys: s.Env.Keys, Ready: s.Mesh.Ready, Leads: s.Leads, Now: s.Env.Now, Logger: s.Env.Logger,
	})
}
