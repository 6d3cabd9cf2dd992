package folders

import (
	"errors"
	"path"
	"path/filepath"

	"malla/cluster/state"
	"malla/node/originals"
)

var errNotBeside = errors.New("its original is not beside it. If the file was moved or changed, look in .malla-originals in the folder where it was replaced")

// KeptOriginal returns the path of the original that a served file of this node has replaced. Its error is a clause for users.
func (f *Folders) KeptOriginal(id state.MediaID) (string, error) {
	k, err := f.keptFor(id)
	if err != nil {
		return "", err
	}
	if !k.Original.IsAt(k.Path()) {
		return "", originals.ErrOtherFile
	}
	return k.Path(), nil
}

// Undo puts back the original of a served file of this node, as malla shrink --undo does. It reads all of the original first.
// The item follows with the next scan. Its error is a clause for users.
func (f *Folders) Undo(id state.MediaID) error {
	view := f.cfg.State.View()
	m, _ := view.File(id)
	s, _ := view.Source(m.Source)
	if !s.AllowsReplace || s.Owner != m.Owner {
		return errNotAllowed
	}
	k, err := f.keptFor(id)
	if err != nil {
		return err
	}

	restored, err := k.Undo()
	if restored != "" {
		f.Changed(filepath.Join(s.Dir, filepath.FromSlash(path.Dir(m.In)), filepath.Base(restored)))
	}
	return explained(err)
}

// keptFor returns the replacement whose result is the file of an item.
func (f *Folders) keptFor(id state.MediaID) (originals.Kept, error) {
	view := f.cfg.State.View()
	m, _ := view.File(id)
	final, _ := view.Final(&m)
	if final.Replaced == nil {
		return originals.Kept{}, originals.ErrGone
	}
	s, _ := view.Source(m.Source)
	if err := f.checkConnected(&s); err != nil {
		return originals.Kept{}, err
	}
	dir, err := f.writableDir(&s, path.Dir(m.In))
	if err != nil {
		return originals.Kept{}, err
	}

	all, _, err := originals.List(dir)
	for _, k := range all {
		if k.Original.Size == final.Replaced.Size && k.FindResult() == filepath.Join(dir, path.Base(m.In)) {
			return k, nil
		}
	}
	if err != nil {
		return originals.Kept{}, explained(err)
	}
	return originals.Kept{}, errNotBeside
}
