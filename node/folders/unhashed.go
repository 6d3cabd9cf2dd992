package folders

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/filefilter"
	"malla/node/media/mediafile"
)

// A new file is listed from its headers and a few samples, and the [hasher] reads it later. The scan
// itself hashes only small files, and those that may turn out to be a file that the library has hashed.

// defaultHashAtOnce is the size up to which hashing a file costs no more than sampling it.
const defaultHashAtOnce = 512 << 10

// lookalikes describes the hashed files that a new one may be a copy of, or may have been moved from.
type lookalikes struct {
	any        bool // the size of one is unknown
	sizes      map[int64]bool
	recordings map[uint64]bool // of those that have left their path
	extensions map[string]bool // of the same files
}

func extensionOf(in string) string { return strings.ToLower(path.Ext(in)) }

// findLookalikes fills [scan.lookalikes]. changed are the paths that may have other content now.
func (l *scan) findLookalikes(changed []string) {
	all := lookalikes{sizes: map[int64]bool{}, recordings: map[uint64]bool{}, extensions: map[string]bool{}}
	add := func(in string, blob blobs.Blob, recording uint64) {
		if !blob.Ref.IsProvisional() {
			all.sizes[blob.Size], all.recordings[recording], all.extensions[extensionOf(in)] = true, true, true
		}
	}
	items, others := slices.Concat(l.gone, l.trashedMissing()), slices.Clone(l.left)
	for _, in := range changed {
		if m := l.items[in]; m != nil {
			items = append(items, m)
		} else if f := l.others[in]; f != nil {
			others = append(others, f)
		}
	}
	for _, m := range items {
		add(m.In, m.Content.Blob, m.Recording)
	}
	for _, f := range others {
		if k := l.cache.Files[f.In]; k != nil && k.blob.SHA256 == f.SHA256 {
			add(f.In, k.blob, k.Recording)
		} else if !f.SHA256.IsProvisional() {
			all.any = true
		}
	}
	for m := range l.view.MediaOf(l.source.Owner) { // see [state.AddMedia] for the items that a served file is merged with
		if !m.Unhashed() && (m.Shelved || m.Folder == "" || m.Source != "" && m.Source != l.source.ID) {
			all.sizes[m.Content.Blob.Size] = true
		}
	}
	l.lookalikes = all
}

// trashedMissing returns the folder's items that were missing for so long that they went to the trash.
func (l *scan) trashedMissing() (all []*state.Media) {
	for x := range l.view.TrashOf(l.source.Owner) {
		if x.Media.Source == l.source.ID && x.Media.MissingAt != 0 {
			all = append(all, &x.Media)
		}
	}
	return all
}

// isLong reports whether a file is worth listing before it is hashed.
func (l *scan) isLong(f filefilter.File) bool {
	return !f.Beside && f.Size > l.cfg.HashAtOnce && f.Size <= blobs.MaxBlobSize && l.view.Level() >= state.UnhashedLevel
}

// mayWait reports whether a file's hash can wait, as far as its path and size tell.
func (l *scan) mayWait(f filefilter.File) bool {
	item, other, old := l.items[f.In], l.others[f.In], l.cache.Files[f.In]
	switch {
	case !l.isLong(f), l.lookalikes.any, l.lookalikes.sizes[f.Size]:
		return false
	case old != nil && !old.unhashed() && old.Refused == "":
		return false
	case item != nil:
		return item.Unhashed()
	case other != nil:
		return other.SHA256.IsProvisional()
	}
	there, taken := l.view.FileAt(l.source.Owner, path.Join(l.source.As, f.In))
	return !taken || there.Source == l.source.ID && there.Unhashed()
}

// sample returns the entry of a file that is not hashed. exact reports that the hash will not change its
// Recording.
func (r *scanner) sample(f filefilter.File) (k *cacheEntry, exact bool, err error) {
	file, err := inplace.Open(f.Path, r.private)
	if err != nil {
		return nil, false, err
	}
	defer file.Close()
	k = &cacheEntry{Stamp: inplace.StampOf(f.Info)}
	k.blob = blobs.Provisional(fmt.Appendf(nil, "%s\x00%s\x00%d %d %d", r.source.ID, f.In, k.Size, k.Written.UnixNano(), k.Changed.UnixNano()), k.Size)
	if k.Sampled, exact, err = mediafile.SampleRecording(file, k.Size, mediafile.FileVersion{Written: k.Written.UnixMilli(), Path: f.In}); err != nil {
		return nil, false, err
	}
	if k.Edges, err = edges(file, k.Size); err != nil {
		return nil, false, err
	}
	if info, err := file.Stat(); err != nil || !k.Same(inplace.StampOf(info)) {
		return nil, false, inplace.ErrChanging
	}
	k.Recording = k.Sampled
	return k, exact, nil
}

// edges returns a checksum of the first and the last bytes of a file.
func edges(f io.ReaderAt, size int64) (sum uint32, err error) {
	b := make([]byte, min(size, 16<<10))
	for _, at := range []int64{0, size - int64(len(b))} {
		if n, err := f.ReadAt(b, at); n < len(b) && err == io.EOF {
			return 0, inplace.ErrChanging
		} else if n < len(b) {
			return 0, err
		}
		sum = crc32.Update(sum, crc32.IEEETable, b)
	}
	return sum, nil
}

// examine sets the entry of a new or modified file.
func (l *scan) examine(ctx context.Context, c *candidate) error {
	var sampled *cacheEntry
	exact := false
	if !c.Beside && l.view.Level() >= state.UnhashedLevel {
		var err error
		if sampled, exact, err = l.sample(c.File); err != nil {
			return err
		}
		moved := l.lookalikes.recordings[sampled.Sampled] || !exact && l.lookalikes.extensions[extensionOf(c.In)]
		if c.mayWait && !moved {
			c.known = sampled
			return nil
		}
	}
	m, as, err := l.read(ctx, c.Path)
	if err != nil {
		return err
	}
	c.known = hashedEntry(as, m)
	if sampled != nil && sampled.Same(as) {
		if c.known.Sampled, c.known.Edges = sampled.Sampled, sampled.Edges; exact {
			c.known.Recording = sampled.Sampled
		}
	}
	c.known.Recording = l.recordingOf(c.In, c.known)
	return nil
}

// movedUnhashed finds the files of unhashed items that have left their paths, and adds them to moved, as
// [retagged] does. Without hashes, samples have to tell. Among several files with one recording, the
// size and time must be equal too, and the same name comes first.
func movedUnhashed(moved map[string]blobs.Ref, items []*state.Media, arrived map[string]*cacheEntry, left map[blobs.Ref]bool) {
	paths, before, found := map[uint64][]string{}, map[uint64][]*state.Media{}, map[blobs.Ref]bool{}
	for _, in := range slices.Sorted(maps.Keys(arrived)) {
		k := arrived[in]
		if found[k.blob.SHA256] = true; moved[in].IsZero() && !left[k.blob.SHA256] {
			paths[k.Sampled] = append(paths[k.Sampled], in)
		}
	}
	for _, m := range items {
		if m.Unhashed() && m.Recording != 0 && m.Within == nil && !found[m.Content.Blob.SHA256] {
			before[m.Recording] = append(before[m.Recording], m)
		}
	}
	for recording, was := range before {
		now := paths[recording]
		only := len(was) == 1 && len(now) == 1
		for _, byName := range []bool{true, false} {
			was = slices.DeleteFunc(was, func(m *state.Media) bool {
				i := slices.IndexFunc(now, func(in string) bool {
					k := arrived[in]
					return only || k.Size == m.Content.Blob.Size && k.Written.UnixMilli() == m.Written && (!byName || path.Base(in) == path.Base(m.In))
				})
				if i >= 0 {
					moved[now[i]] = m.Content.Blob.SHA256
					now = slices.Delete(now, i, i+1)
				}
				return i >= 0
			})
		}
	}
}

// standingFor returns the result that gives the blob of k to an unhashed file that was alike.
func (k *cacheEntry) standingFor(in string, provisional blobs.Ref) state.HashedFile {
	return state.HashedFile{In: in, Provisional: provisional, Blob: k.blob, Recording: k.Recording, Alike: true}
}

// adoptUnhashed gives the hash of a new file to the item at its library path, if a file that was alike is missing from
// another folder. The import then merges the two. A file that is only offline may come back with other bytes.
func (l *scan) adoptUnhashed(ctx context.Context, in string, k *cacheEntry) error {
	view := l.cfg.State.View()
	m, _ := view.FileAt(l.source.Owner, path.Join(l.source.As, in))
	if !m.Unhashed() || k.unhashed() || m.Source == l.source.ID || m.MissingAt == 0 || m.Content.Blob.Size != k.Size || !k.isRecordingOf(&m) {
		return nil
	}
	_, err := l.cfg.Proposer.Propose(ctx, state.SetHashes{Source: m.Source, Files: []state.HashedFile{k.standingFor(m.In, m.Content.Blob.Ref)}})
	return err
}

// abandonUnhashed marks the unhashed item at a path as missing, because its file is no longer media.
func (l *scan) abandonUnhashed(ctx context.Context, in string) error {
	m, ok := l.cfg.State.View().ItemOfFile(l.source.ID, in)
	if !ok || !m.Unhashed() {
		return nil
	}
	_, err := l.cfg.Proposer.Propose(ctx, state.DisplaceFiles{Source: l.source.ID, Gone: []state.FileVersion{m.Version()}, At: l.cfg.Now().UTC()})
	return err
}

// continuesUnhashed reports whether a file is the recording of an unhashed item, or that with more data appended.
func (l *scan) continuesUnhashed(f filefilter.File, k *cacheEntry, m *state.Media) bool {
	if k.isRecordingOf(m) || m.Content.Blob.Size >= k.Size {
		return k.isRecordingOf(m)
	}
	file, err := inplace.Open(f.Path, l.private)
	if err != nil {
		return false
	}
	defer file.Close()
	hash, exact, err := mediafile.SampleRecording(io.NewSectionReader(file, 0, m.Content.Blob.Size), m.Content.Blob.Size, mediafile.FileVersion{})
	return err == nil && exact && hash == m.Recording
}
