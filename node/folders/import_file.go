package folders

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"slices"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
)

// importFile imports a file that is new, modified or has moved within the folder.
func (l *scan) importFile(ctx context.Context, c *candidate) error {
	f, k := c.File, c.known
	if owner, ok := l.view.User(l.source.Owner); !ok || !owner.Active() {
		l.retryLater(f, "the account of "+owner.Name+" is locked")
		return nil
	}
	if l.items[f.In] == nil {
		if moved, err := l.followMove(ctx, f, k); moved && l.retagged[f.In].IsZero() || err != nil {
			return err
		}
		if err := l.adoptUnhashed(ctx, f.In, k); err != nil {
			return err
		}
	}
	to, err := l.followRecording(ctx, c)
	if err != nil {
		return err
	}
	id, err := l.store(ctx, f, k)
	if err != nil {
		return err
	}
	defer l.dropUpload(id)
	one := state.Arrival{
		Owner: l.source.Owner, Name: path.Base(f.In), Blob: k.blob, Path: to, Written: k.Written.UnixMilli(),
		Beside: f.Beside, Source: l.source.ID, In: f.In, Replaces: c.replaces,
	}
	if l.view.Level() >= state.DurableLevel {
		one.Recording, one.Extends = l.recordingOf(f.In, k), l.extended(f, k)
	}
	if !f.Loose {
		one.Album = "/" + one.Path
	}
	item, _, err := l.cfg.Arrive(ctx, one)
	refused := (*state.Error)(nil)
	switch {
	case err == nil:
		return l.followReplacement(ctx, c, item.ID)
	case errors.Is(err, state.ErrNotFound): // someone has already deleted it
	case errors.Is(err, blobs.ErrNotFound): // it has just changed
		l.tryAfter(settleTime, f.In)
	case !errors.As(err, &refused) || refused.Unsure || refused.Kind == state.NoLeader || refused.Kind == state.Busy:
		return err
	case refused.Kind == state.NotMedia, refused.Kind == state.Invalid:
		if err := l.abandonUnhashed(ctx, f.In); err != nil {
			return err
		}
		k.Refused = refused.Msg
		l.cache.write(f.In, k)
		l.refuseFile(f.In, k.Refused)
		l.log.Info("a file in a served folder was rejected", "file", f.In, "err", err)
	default:
		l.retryLater(f, refused.Msg)
	}
	return nil
}

// retryLater records that a file was rejected for a reason that may pass, and schedules a retry.
func (l *scan) retryLater(f filefilter.File, why string) {
	l.refuseFile(f.In, why)
	l.tryAfter(retryDelay, f.In)
}

// A vanishedFile is a file that is no longer at its recorded path, and may have moved.
type vanishedFile struct {
	item    *state.Media      // nil if it was deleted
	other   *state.SourceFile // set if the file has no item of its own
	trashed bool              // it was missing for so long that it was moved to the trash
}

// findVanished fills [scan.vanished].
func (l *scan) findVanished() {
	l.vanished = map[blobs.Ref][]vanishedFile{}
	add := func(sha blobs.Ref, s vanishedFile) { l.vanished[sha] = append(l.vanished[sha], s) }
	for _, m := range l.gone {
		add(m.Content.Blob.SHA256, vanishedFile{item: m})
	}
	for _, f := range l.left {
		add(f.SHA256, vanishedFile{other: f, item: l.itemOf(f)})
	}
	for _, m := range l.trashedMissing() {
		add(m.Content.Blob.SHA256, vanishedFile{item: m, trashed: true})
	}
}

// itemOf returns the item that a file shares with another served folder, or nil.
func (l *scan) itemOf(f *state.SourceFile) *state.Media {
	if m, ok := l.view.File(f.Item); ok && m.Content.Blob.SHA256 == f.SHA256 {
		return &m
	}
	return nil
}

// takeVanished removes and returns the next vanished file with the given hash.
func (l *scan) takeVanished(sha blobs.Ref) (s vanishedFile, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.vanished == nil {
		l.findVanished()
	}
	all := l.vanished[sha]
	if len(all) == 0 {
		return s, false
	}
	l.vanished[sha] = all[1:]
	return all[0], true
}

// followMove links an existing item to a file that has moved within the folder or is back after a long
// time. The item moves in the library too, unless a user has moved it there.
func (l *scan) followMove(ctx context.Context, f filefilter.File, k *cacheEntry) (moved bool, err error) {
	s, ok := l.takeVanished(l.movedContent(f.In, k))
	if !ok {
		return false, nil
	}
	if s.trashed {
		if _, err := l.cfg.Proposer.Propose(ctx, state.RestoreMedia{ID: s.item.ID, Owner: l.source.Owner}); errors.Is(err, state.ErrNotFound) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	if s.item != nil {
		to, from := state.Placement{ID: s.item.ID, Written: k.Written.UnixMilli()}, s.item.In
		if s.other != nil {
			from = s.other.In
		} else {
			to.In = f.In
		}
		if at, was := l.view.PathOf(s.item), path.Join(l.source.As, from); at == was || isNumbered(at, was) {
			to.Path = path.Join(l.source.As, f.In)
		}
		err := l.place(ctx, []state.Placement{to})
		if errors.Is(err, state.ErrConflict) { // the path is taken
			to.Path = ""
			err = l.place(ctx, []state.Placement{to})
		}
		if errors.Is(err, state.ErrNotFound) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	if s.other != nil {
		note := state.NoteFiles{Source: l.source.ID, Files: []state.SourceFile{{In: f.In, SHA256: s.other.SHA256, Item: s.other.Item}}}
		if _, taken := l.files[s.other.In]; !taken {
			note.Gone = []string{s.other.In}
		}
		_, err := l.cfg.Proposer.Propose(ctx, note)
		return err == nil, err
	}
	if s.item.MissingAt != 0 && l.retagged[f.In].IsZero() {
		l.markReappeared(s.item.ID)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.moved[s.item.ID] = true
	return true, nil
}

// place commits the new locations of items.
func (l *scan) place(ctx context.Context, all []state.Placement) error {
	for some := range slices.Chunk(all, filesPerEntry) {
		if _, err := l.cfg.Proposer.Propose(ctx, state.PlaceFiles{Owner: l.source.Owner, Files: some}); err != nil {
			return err
		}
	}
	return nil
}

// migrate commits which files were deleted from the library before [state.ArrivalLevel], which only
// the scan cache knows. If the mesh was recovered from an older state, the cache is ahead of it and
// is not trusted.
func (l *scan) migrate(ctx context.Context) error {
	_, older := l.view.Recovery()
	var deleted []state.SourceFile
	some := false
	for in, k := range l.cache.Files {
		item, there := l.view.File(k.ID)
		if k.ID != "" && !k.Missing && !older && (!there || item.Source != l.source.ID && item.Content.Blob != k.blob) {
			deleted = append(deleted, state.SourceFile{In: in, SHA256: k.blob.SHA256, Item: k.ID})
		}
		some = some || k.ID != ""
	}
	if !some {
		return nil
	}
	for some := range slices.Chunk(deleted, filesPerEntry) {
		if _, err := l.cfg.Proposer.Propose(ctx, state.NoteFiles{Source: l.source.ID, Files: some}); err != nil {
			return err
		}
	}
	for in, k := range l.cache.Files {
		k.ID, k.Missing = "", false
		l.cache.write(in, k)
	}
	l.view = l.cfg.State.View()
	l.compare()
	return l.save()
}

// store replicates the new version of a file whose item was also uploaded, before the item switches
// to that version. The bytes are held until the returned id is released, and after that if an item
// references them. For all other files it returns "".
func (l *scan) store(ctx context.Context, f filefilter.File, k *cacheEntry) (id string, err error) {
	item := l.items[f.In]
	if m, ok := l.cfg.State.View().ItemOfFile(l.source.ID, f.In); ok { // it may have just moved here
		item = &m
	}
	if item == nil || item.Source != "" && !item.Stored {
		return "", nil
	}
	file, err := inplace.Open(f.Path, l.private)
	if err != nil {
		return "", err
	}
	defer file.Close()
	id = rand.Text()
	blob, err := l.cfg.Uploads.Write(ctx, id, file, blobs.MaxBlobSize)
	if err == nil && blob != k.blob {
		err = inplace.ErrChanging
	}
	if err != nil {
		l.dropUpload(id)
		return "", fmt.Errorf("copy a file that was also uploaded: %w", err)
	}
	return id, nil
}

// dropUpload releases an id returned by store.
func (l *scan) dropUpload(id string) {
	if id == "" {
		return
	}
	if err := l.cfg.Uploads.Forget(id); err != nil {
		l.log.Warn("cannot clean up after copying a file", "upload", id, "err", err)
	}
}
