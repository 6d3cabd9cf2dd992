package folders

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/node/originals"
)

// Reasons why a file is not replaced, like those of package originals.
var (
	ErrOnDisc     = errors.New("it is part of a disc, which players would no longer recognise")
	ErrBehindLink = errors.New("it is reached through a link to another folder")
	ErrOtherGroup = errors.New("malla is not in its group, so others could not read the result")
	ErrReadOnly   = errors.New("malla may not write to its folder")
	errMissing    = errors.New("it is missing from its folder")
	errAway       = errors.New("the disk of its folder is disconnected")
	ErrDiskFull   = errors.New("the disk of its folder is full")
	errNotAllowed = errors.New("its folder does not allow replacing")
)

// lasting are the reasons that do not pass by themselves.
var lasting = []error{
	ErrOnDisc, ErrBehindLink, ErrOtherGroup, ErrReadOnly,
	originals.ErrBeingWritten, originals.ErrHardLinks, originals.ErrNotRegular, originals.ErrNameTaken,
}

func isOneOf(all []error, err error) bool {
	return slices.ContainsFunc(all, func(one error) bool { return errors.Is(err, one) })
}

// CheckWritable returns why this node cannot replace files in a folder that it serves, or nil. It makes and removes a hidden file.
func (f *Folders) CheckWritable(id state.SourceID) error {
	s, _ := f.cfg.State.View().Source(id)
	if err := f.checkConnected(&s); err != nil {
		return errors.New("its disk is disconnected: connect it first")
	}
	probe, err := files.CreateTemp(s.Dir, ".malla-*.try")
	if err == nil {
		err = errors.Join(probe.Close(), os.Remove(probe.Name()))
	}
	if err != nil {
		return fmt.Errorf("malla cannot write there (%s): mount the folder writable, and give the user that runs malla write access", plain(err))
	}
	return nil
}

// Objection returns why a result in a format could not replace the file of an item, as a clause, or "". An error may pass.
func (f *Folders) Objection(id state.MediaID, format string) (string, error) {
	view := f.cfg.State.View()
	m := view.Item(id)
	if m == nil || !view.MayReplaceInFolder(m) {
		return "", errNotAllowed
	}
	s, _ := view.Source(m.Source)
	_, err := f.lookAt(&s, m, format)
	switch {
	case isOneOf(lasting, err):
		return err.Error(), nil
	case errors.Is(err, ErrDiskFull): // the result waits, and its rule says why
		return "", nil
	}
	return "", err
}

// checkConnected returns an error unless this node serves a folder, and has the disk of the last scan there.
func (f *Folders) checkConnected(s *state.Source) error {
	if s.Node != f.cfg.Node || !s.AwayAt.IsZero() || f.checkDir(s.Dir) != nil {
		return errAway
	}
	if device, err := deviceOf(s.Dir); err != nil || (s.Device != "" && s.Device != device) {
		return errAway
	}
	return nil
}

// writableDir returns the path of a subfolder without links. It fails if one could lead out of the served folder.
func (f *Folders) writableDir(s *state.Source, in string) (string, error) {
	top, err := filepath.EvalSymlinks(s.Dir)
	if err != nil {
		return "", errAway
	}
	dir := filepath.Join(top, filepath.FromSlash(in))
	switch real, err := filepath.EvalSymlinks(dir); {
	case err != nil:
		return "", explained(err)
	case real != dir || !inside(dir, top) || f.private(dir):
		return "", ErrBehindLink
	}
	return dir, nil
}

// lookAt returns the file of an item, or why a result in a format cannot take its place. The folder must allow replacing.
func (f *Folders) lookAt(s *state.Source, m *state.Media, format string) (originals.Source, error) {
	if err := f.checkConnected(s); err != nil {
		return originals.Source{}, err
	}
	dir, err := f.writableDir(s, path.Dir(m.In))
	if err != nil {
		return originals.Source{}, err
	}
	at := filepath.Join(dir, path.Base(m.In))
	if originals.IsOnDisc(at) {
		return originals.Source{}, ErrOnDisc
	}

	_ = originals.Recover(dir) // what it leaves of this file is still claimed
	if kept, _, _ := originals.List(dir); isBeingReplaced(path.Base(m.In), kept) {
		return originals.Source{}, originals.ErrBusy
	}
	file, err := originals.Look(at)
	if err == nil && file.Info.Size() != m.Size() {
		err = originals.ErrChanged
	}
	if err != nil {
		return file, explained(err)
	}
	return file, explained(cmp.Or(file.Check(), checkPlace(file, m.ResultName(format))))
}

// checkPlace returns why a result with a name could not be put beside a file, or nil.
func checkPlace(file originals.Source, name string) error {
	to := filepath.Join(filepath.Dir(file.Path), name)
	if _, err := os.Lstat(to); to != file.Path && err == nil {
		return originals.ErrNameTaken
	}
	trial, err := file.Try()
	if isPublic := file.Info.Mode()&0o004 != 0; err == nil && !isPublic && slices.Contains(trial.Lost, "group") {
		return ErrOtherGroup
	}
	return err
}

// explained returns an error of the disk as a reason for users, without a path.
func explained(err error) error {
	_, ofPath := errors.AsType[*fs.PathError](err)
	_, ofLink := errors.AsType[*os.LinkError](err)
	switch {
	case files.IsDiskFull(err):
		return ErrDiskFull
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return ErrReadOnly
	case errors.Is(err, fs.ErrNotExist):
		return errMissing
	case ofPath || ofLink:
		for errors.Unwrap(err) != nil {
			err = errors.Unwrap(err)
		}
		return fmt.Errorf("its disk reports an error (%s)", plain(err))
	}
	return err
}
