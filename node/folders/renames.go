package folders

import (
	"context"
	"crypto/sha256"
	"io"
	"maps"
	"slices"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
	"malla/node/media/mediafile"
)

// matchContent prepares the import of files that may have taken each other's names. It reads them
// all first, and separates items from their paths where the content has moved, so that
// [scan.followMove] finds them. unsettled are changed files that cannot be read yet. It returns the
// files that still need an import.
func (l *scan) matchContent(ctx context.Context, todo []*candidate, unsettled []string) ([]*candidate, error) {
	recorded := func(in string) bool { return l.items[in] != nil || l.others[in] != nil }
	mayHaveMoved := slices.ContainsFunc(unsettled, recorded) ||
		slices.ContainsFunc(todo, func(c *candidate) bool { return recorded(c.In) }) ||
		slices.ContainsFunc(l.gone, func(m *state.Media) bool { return m.MissingAt == 0 }) ||
		len(l.gone)+len(l.left) > 0 && len(todo) <= l.batch // long-missing files must not delay a large import
	if l.view.Level() < state.DurableLevel || len(todo) == 0 {
		return todo, nil
	}
	ignored := l.findIgnored(todo, unsettled)
	if !mayHaveMoved && len(ignored.alike) == 0 && !slices.ContainsFunc(slices.Concat(l.gone, l.trashedMissing()), (*state.Media).Unhashed) {
		return todo, nil
	}
	if err := l.followRuleFolders(ctx, todo); err != nil {
		return nil, err
	}
	todo, err := l.readAll(ctx, todo)
	if err == nil {
		todo, err = l.renewIgnored(ctx, ignored, todo)
	}
	if err != nil {
		return nil, err
	}
	var changed []*state.Media
	arrived := map[string]*cacheEntry{} // path -> content that is no version of what was there
	for _, c := range todo {
		m := l.items[c.In]
		if m != nil {
			changed = append(changed, m)
		}
		if m == nil && l.others[c.In] != nil {
			m = l.itemOf(l.others[c.In])
		}
		if m == nil || !c.known.isRecordingOf(m) {
			arrived[c.In] = c.known
		}
	}
	if err := l.markUncopied(ctx, changed); err != nil {
		return nil, err
	}
	return todo, l.releasePaths(ctx, arrived, slices.Concat(slices.Sorted(maps.Keys(arrived)), unsettled))
}

// releasePaths turns the records of overwritten paths into vanished files, if their content has
// arrived elsewhere or a moved file needs the path.
func (l *scan) releasePaths(ctx context.Context, arrived map[string]*cacheEntry, overwritten []string) error {
	items, others, left := slices.Clone(l.gone), slices.Clone(l.left), map[blobs.Ref]bool{}
	l.findVanished()
	for sha := range l.vanished {
		left[sha] = true
	}
	l.vanished = nil
	for _, in := range overwritten {
		if m := l.items[in]; m != nil {
			items, left[m.Content.Blob.SHA256] = append(items, m), true
		} else if f := l.others[in]; f != nil {
			others, left[f.SHA256] = append(others, f), true
		}
	}
	for _, f := range others {
		if m := l.itemOf(f); m != nil {
			items = append(items, m)
		}
	}
	l.retagged = retagged(items, arrived, left)
	movedUnhashed(l.retagged, slices.Concat(items, l.trashedMissing()), arrived, left)
	found := map[blobs.Ref]bool{}
	for in, k := range arrived {
		found[l.movedContent(in, k)] = true
	}
	for some := range slices.Chunk(overwritten, filesPerEntry) {
		cmd := state.DisplaceFiles{Source: l.source.ID, At: l.cfg.Now().UTC()}
		for _, in := range some {
			if f := l.others[in]; f != nil && found[f.SHA256] {
				l.left = append(l.left, f)
			}
			switch m := l.items[in]; {
			case m == nil:
			case found[m.Content.Blob.SHA256]:
				cmd.Moving = append(cmd.Moving, m.Version())
			case arrived[in] != nil && left[l.movedContent(in, arrived[in])]:
				cmd.Gone = append(cmd.Gone, m.Version())
			}
		}
		if len(cmd.Moving)+len(cmd.Gone) == 0 {
			continue
		}
		if _, err := l.cfg.Proposer.Propose(ctx, cmd); err != nil {
			return err
		}
		for _, f := range slices.Concat(cmd.Moving, cmd.Gone) {
			m, _ := l.view.File(f.ID)
			delete(l.items, l.pathOf(&m))
			m.MissingAt = cmd.At.UnixMilli()
			l.gone = append(l.gone, &m)
		}
	}
	return nil
}

// retagged finds files that were renamed and retagged at once, and maps their paths to the SHA-256
// that their items have. left is the content that has left its path. Identical files come first, and
// a recording that several items or files have matches none.
func retagged(items []*state.Media, arrived map[string]*cacheEntry, left map[blobs.Ref]bool) map[string]blobs.Ref {
	paths, before, found := map[uint64][]string{}, map[uint64][]blobs.Ref{}, map[blobs.Ref]bool{}
	for in, k := range arrived {
		if found[k.blob.SHA256] = true; !left[k.blob.SHA256] {
			paths[k.Recording] = append(paths[k.Recording], in)
		}
	}
	for _, m := range items {
		if m.Recording != 0 && !m.Unhashed() && !found[m.Content.Blob.SHA256] {
			before[m.Recording] = append(before[m.Recording], m.Content.Blob.SHA256)
		}
	}
	all := map[string]blobs.Ref{}
	for recording, was := range before {
		if now := paths[recording]; len(was) == 1 && len(now) == 1 {
			all[now[0]] = was[0]
		}
	}
	return all
}

// movedContent returns the SHA-256 that the item of a file has, if the file was moved.
func (l *scan) movedContent(in string, k *cacheEntry) blobs.Ref {
	if sha, ok := l.retagged[in]; ok {
		return sha
	}
	return k.blob.SHA256
}

// noteRecordings commits the recording hashes of unchanged items that have none. It is too late for
// that once a file has changed.
func (l *scan) noteRecordings(ctx context.Context) error {
	for some := range slices.Chunk(l.unsampled, filesPerEntry) {
		cmd := state.NoteRecordings{Source: l.source.ID}
		for _, in := range some {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if hash := l.recordingOf(in, l.cache.Files[in]); hash != 0 {
				cmd.Files = append(cmd.Files, state.FileRecording{File: l.items[in].Version(), Recording: hash})
			}
		}
		if _, err := l.cfg.Proposer.Propose(ctx, cmd); err != nil {
			return err
		}
	}
	return nil
}

// recordingOf returns the [mediafile.RecordingHash] of a file. It returns 0 for a sidecar file, and for
// one that is unreadable or has changed since k was made.
func (l *scan) recordingOf(in string, k *cacheEntry) uint64 {
	if k.Recording != 0 || l.files[in].Beside {
		return k.Recording
	}
	f, err := inplace.Open(l.files[in].Path, l.private)
	if err != nil {
		return 0
	}
	defer f.Close()
	hash, err := mediafile.RecordingHash(f, k.blob.Size)
	if err != nil {
		return 0
	}
	if info, err := f.Stat(); err != nil || !k.Same(inplace.StampOf(info)) {
		return 0
	}
	return hash
}

// extended returns the SHA-256 that the item of a recording has, if data was only appended to the file
// since, as after a pause in a download. Otherwise it returns zero.
func (l *scan) extended(f filefilter.File, k *cacheEntry) blobs.Ref {
	m, ok := l.cfg.State.View().ItemOfFile(l.source.ID, f.In)
	old := m.Content.Blob
	if ok && m.Unhashed() && l.continuesUnhashed(f, k, &m) {
		return old.SHA256
	}
	if !ok || f.Beside || m.Unhashed() || old.Size >= k.blob.Size || m.Recording == k.Recording {
		return blobs.Ref{}
	}
	file, err := inplace.Open(f.Path, l.private)
	if err != nil {
		return blobs.Ref{}
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.CopyN(sum, file, old.Size); err != nil || blobs.Ref(sum.Sum(nil)) != old.SHA256 {
		return blobs.Ref{}
	}
	return old.SHA256
}
