package folders

import (
	"context"
	"path"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// A file whose item was deleted is ignored for as long as it has the same hash. A provisional ref changes when the file
// is moved or touched, so the scan renews it.

// A likeness is what stays when an unhashed file is moved, or gets other permissions or times.
type likeness struct {
	size    int64
	sampled uint64
	edges   uint32
}

func (k *cacheEntry) likeness() likeness { return likeness{k.Size, k.Sampled, k.Edges} }

// ignoredFiles are the ignored files without a hash that have changed or left their path.
type ignoredFiles struct {
	alike  map[likeness][]ignoredFile
	listed map[likeness]bool // of the files of items that may have moved too
}

type ignoredFile struct {
	in      string
	ref     blobs.Ref
	written time.Time
}

// findIgnored must be called before the changed files are read, which replaces their entries.
func (l *scan) findIgnored(todo []*candidate, unsettled []string) ignoredFiles {
	files, items, changed := slices.Clone(l.left), slices.Clone(l.gone), slices.Clone(unsettled)
	for _, c := range todo {
		changed = append(changed, c.In)
	}
	for _, in := range changed {
		if m := l.items[in]; m != nil {
			items = append(items, m)
		} else if f := l.others[in]; f != nil {
			files = append(files, f)
		}
	}
	all := ignoredFiles{map[likeness][]ignoredFile{}, map[likeness]bool{}}
	for _, f := range files {
		if k := l.cache.Files[f.In]; k != nil && f.SHA256.IsProvisional() && k.Provisional() == f.SHA256 {
			all.alike[k.likeness()] = append(all.alike[k.likeness()], ignoredFile{f.In, f.SHA256, k.Written})
		}
	}
	for _, m := range items {
		if k := l.cache.Files[m.In]; k != nil && k.isRecordingOf(m) { // another file may have taken its path
			all.listed[k.likeness()] = true
		}
	}
	return all
}

// renewIgnored gives the ignored files the refs that they have now, so that they are found like hashed ones. It returns
// the candidates that still need an import.
func (l *scan) renewIgnored(ctx context.Context, ignored ignoredFiles, todo []*candidate) ([]*candidate, error) {
	stayed := func(f ignoredFile, c *candidate) bool { return f.in == c.In }
	moved := func(f ignoredFile, c *candidate) bool {
		if m := l.items[c.In]; m != nil && c.known.isRecordingOf(m) {
			return false
		}
		return !ignored.listed[c.known.likeness()] || path.Base(f.in) == path.Base(c.In) && f.written.Equal(c.known.Written)
	}
	var renewed []state.HashedFile
	unmatched := slices.Clone(todo)
	for _, matches := range []func(ignoredFile, *candidate) bool{stayed, moved} {
		unmatched = slices.DeleteFunc(unmatched, func(c *candidate) bool {
			like := c.known.likeness()
			i := slices.IndexFunc(ignored.alike[like], func(f ignoredFile) bool { return matches(f, c) })
			if i >= 0 {
				renewed = append(renewed, c.known.standingFor(ignored.alike[like][i].in, ignored.alike[like][i].ref))
				ignored.alike[like] = slices.Delete(ignored.alike[like], i, i+1)
			}
			return i >= 0
		})
	}
	if len(renewed) == 0 {
		return todo, nil
	}
	if err := l.commitHashes(ctx, renewed); err != nil {
		return nil, err
	}
	l.view = l.cfg.State.View()
	l.compare()
	return slices.DeleteFunc(todo, func(c *candidate) bool {
		f := l.others[c.In]
		return f != nil && f.SHA256 == c.known.blob.SHA256
	}), nil
}
