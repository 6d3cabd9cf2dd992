package folders

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/originals"
)

// A file that a rule or malla shrink has replaced, or put back, keeps its item. The scan finds that out from the disk alone.

// A predecessor is an item whose file another encoding may have replaced.
type predecessor struct {
	item *state.Media
	in   string // its path in this folder
}

func known(p predecessor) *state.Predecessor {
	return &state.Predecessor{ServedVersion: state.ServedVersion{File: p.item.Version(), In: p.in}}
}

func presumed(p predecessor) *state.Predecessor {
	return &state.Predecessor{ServedVersion: known(p).ServedVersion, Presumed: true}
}

// matchReplaced sets the predecessors of the files that have been read. It returns those that can be imported now.
func (l *scan) matchReplaced(todo []*candidate) []*candidate {
	if l.view.Level() < state.PreserveLevel {
		return todo
	}
	arrived, moved := map[string][]*candidate{}, map[blobs.Ref]bool{}
	for _, c := range todo {
		if !c.Beside && l.retagged[c.In].IsZero() {
			arrived[path.Dir(c.In)] = append(arrived[path.Dir(c.In)], c)
		}
		if c.known != nil {
			moved[l.movedContent(c.In, c.known)] = true
		}
	}

	waits := map[*candidate]bool{}
	for dir, items := range l.itemsIn(arrived) {
		d := l.changesIn(dir, arrived[dir])
		for _, p := range items {
			for _, c := range d.byStem[stemOf(p.in)] {
				waits[c] = waits[c] || l.isBeside(p, c, d)
			}
		}
		items = slices.DeleteFunc(items, func(p predecessor) bool { return moved[p.item.Content.Blob.SHA256] || !l.hasLeft(p, d) })
		items = pair(items, d.recorded, known)
		items = pair(items, func(p predecessor) []*candidate { return d.namesakes(p, l.isUndone) }, known)
		pair(items, func(p predecessor) []*candidate { return d.namesakes(p, predecessor.hasDateOf) }, presumed)
	}
	return slices.DeleteFunc(todo, func(c *candidate) bool { return waits[c] })
}

// itemsIn returns the items that had a file in some subfolders, by subfolder.
func (l *scan) itemsIn(dirs map[string][]*candidate) map[string][]predecessor {
	all := map[string][]predecessor{}
	if len(dirs) == 0 {
		return all
	}
	add := func(m *state.Media, in string) {
		if dir := path.Dir(in); m != nil && m.IsOnlyServed() && dirs[dir] != nil {
			all[dir] = append(all[dir], predecessor{m, in})
		}
	}
	for m := range l.view.FilesFrom(l.source.ID) {
		if !m.Displaced {
			add(m, m.In)
		}
	}
	for f := range l.view.SourceFilesOf(l.source.ID) {
		if m := l.itemOf(f); m != nil && m.Source != l.source.ID {
			add(m, f.In)
		}
	}
	return all
}

// subfolderChanges are the new and changed media files of one subfolder, and the records of its replacements.
type subfolderChanges struct {
	byStem  map[string][]*candidate // path without extension -> files
	bySize  map[int64][]*candidate  // only those that have been read
	records func() []originals.Kept // reads them once
}

func (l *scan) changesIn(dir string, files []*candidate) subfolderChanges {
	d := subfolderChanges{byStem: map[string][]*candidate{}, bySize: map[int64][]*candidate{}}
	for _, c := range files {
		d.byStem[stemOf(c.In)] = append(d.byStem[stemOf(c.In)], c)
		if c.known != nil {
			d.bySize[c.known.Size] = append(d.bySize[c.known.Size], c)
		}
	}
	d.records = sync.OnceValue(func() []originals.Kept {
		kept, _, err := originals.List(l.at(dir))
		if err != nil {
			l.log.Warn("cannot list the originals of replaced files", "in", dir, "err", err)
		}
		return kept
	})
	return d
}

// isBeside reports whether this scan has caught the moment in which a film has two names, and schedules another if so.
func (l *scan) isBeside(p predecessor, c *candidate, d subfolderChanges) bool {
	_, listed := l.files[p.in]
	isGone := !listed && !l.hidden(p.in)
	if p.in == c.In || isGone || l.items[c.In] != nil || l.others[c.In] != nil {
		return false
	}
	if isBeingReplaced(path.Base(p.in), d.records()) {
		l.tryAfter(settleTime, c.In)
		return true
	}
	if _, err := os.Lstat(l.at(p.in)); errors.Is(err, fs.ErrNotExist) { // the moment has just ended
		l.tryAfter(time.Second, c.In)
		return true
	}
	return false
}

// isBeingReplaced reports whether somebody is replacing a file or putting its original back, or was interrupted in that.
func isBeingReplaced(name string, kept []originals.Kept) bool {
	return slices.ContainsFunc(kept, func(k originals.Kept) bool {
		return (string(k.Original.Name) == name || string(k.Result.Name) == name) && k.IsClaimed()
	})
}

// hasLeft reports whether the file of an item is gone, or another recording has its path.
func (l *scan) hasLeft(p predecessor, d subfolderChanges) bool {
	if _, listed := l.files[p.in]; !listed {
		return !l.hidden(p.in)
	}
	return slices.ContainsFunc(d.byStem[stemOf(p.in)], func(c *candidate) bool {
		return c.In == p.in && c.known != nil && !c.known.isRecordingOf(p.item)
	})
}

// pair gives files their predecessors, where a file and an item match only each other. It returns the other items.
func pair(items []predecessor, matches func(predecessor) []*candidate, as func(predecessor) *state.Predecessor) (unmatched []predecessor) {
	successors, rivals := make([][]*candidate, len(items)), map[*candidate]int{}
	for i, p := range items {
		successors[i] = matches(p)
		for _, c := range successors[i] {
			rivals[c]++
		}
	}
	for i, p := range items {
		if found := successors[i]; len(found) == 1 && rivals[found[0]] == 1 && found[0].replaces == nil {
			found[0].replaces = as(p)
		} else {
			unmatched = append(unmatched, p)
		}
	}
	return unmatched
}

// recorded returns the files that have replaced that of an item, as records say. They may have been renamed since.
func (d subfolderChanges) recorded(p predecessor) (found []*candidate) {
	name, size := originals.Name(path.Base(p.in)), p.item.Size()
	for _, k := range d.records() {
		if k.Original.Size != size || k.Original.Name != name {
			continue
		}
		for _, c := range d.bySize[k.Result.Size] {
			if !slices.Contains(found, c) && k.Result.IsAt(c.Path) {
				found = append(found, c)
			}
		}
	}
	if namesakes := d.namesakes(p, func(_ predecessor, c *candidate) bool { return slices.Contains(found, c) }); len(namesakes) > 0 {
		return namesakes // copies of a film have equal results
	}
	return found
}

// namesakes returns the files with the stem of an item that have been read, and pass a test.
func (d subfolderChanges) namesakes(p predecessor, passes func(predecessor, *candidate) bool) []*candidate {
	return slices.DeleteFunc(slices.Clone(d.byStem[stemOf(p.in)]), func(c *candidate) bool { return c.known == nil || !passes(p, c) })
}

// isUndone reports whether a file is the original that the item had before it was replaced. Undoing leaves no record.
func (l *scan) isUndone(p predecessor, c *candidate) bool {
	final, _ := l.view.Final(p.item)
	was := final.Replaced
	if was == nil || was.Size != c.known.Size {
		return false
	}
	return was.Ref.IsProvisional() || c.known.unhashed() || was.SHA256 == c.known.blob.SHA256
}

// hasDateOf reports whether a file of another size has the item's date, as a result without a record does. Tag editors do
// the same to songs, so those need another extension.
func (p predecessor) hasDateOf(c *candidate) bool {
	was, now := p.item.Written, c.known.Written.UnixMilli()
	sameDate := was == now || was == now-now%1000 || now == was-was%1000 // some shares have only seconds
	mayBeRetagged := p.in == c.In && p.item.Content.Kind != "video"
	return sameDate && c.known.Size != p.item.Size() && !mayBeRetagged
}

// followReplacement is called when a file has got an item. If that is its predecessor, it is not missing, and follows a new name.
func (l *scan) followReplacement(ctx context.Context, c *candidate, item state.MediaID) error {
	if c.replaces == nil || c.replaces.File.ID != item {
		return nil
	}
	l.mu.Lock()
	l.moved[item] = true
	l.mu.Unlock()

	old, _ := l.view.File(item)
	if stemOf(c.replaces.In) == stemOf(c.In) || l.view.PathOf(&old) != path.Join(l.source.As, c.replaces.In) {
		return nil
	}
	err := l.place(ctx, []state.Placement{{ID: item, Path: path.Join(l.source.As, c.In)}})
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNotFound) || errors.Is(err, state.ErrInvalid) {
		return nil // it keeps its name
	}
	return err
}
