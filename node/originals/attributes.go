package originals

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"malla/blobs/files"
)

// giveAttributes gives a file the owner, the extended attributes and the permissions of the source, as far as that is allowed.
func (s Source) giveAttributes(f *os.File) {
	copyExtended(f, s.Path) // they include access control lists
	copyOwner(f, s.Info)
	_ = f.Chmod(s.Info.Mode().Perm())
}

// giveDate gives a closed file the date of the source: a share may set it again when a file is closed.
func (s Source) giveDate(path string) error {
	if err := os.Chtimes(path, time.Now(), s.Info.ModTime()); files.IsDiskFailure(err) { // exFAT through FUSE needs both
		return err
	}
	return nil
}

// prepare gives a file the attributes and the date of the source, and makes it durable.
func (s Source) prepare(path string) error {
	f, err := files.OpenWritten(path)
	if err != nil {
		return err
	}
	defer f.Close()
	opened, err := f.Stat()
	if err != nil {
		return err
	}
	if named, err := os.Lstat(path); err != nil || !os.SameFile(opened, named) { // a link would give another file away
		return ErrChanged
	}

	if err := syncFile(f); err != nil {
		return err
	}
	if err := s.giveDate(path); err != nil { // while it is still ours
		return err
	}
	s.giveAttributes(f)
	return errors.Join(syncFile(f), f.Close(), s.giveDate(path))
}

// A Trial says what replacing a file would be like.
type Trial struct {
	Lost   []string // which of "owner", "group", "mode" and "date" a result would not get
	Copies bool     // no hard link can be made, so keeping the original under the same name needs space for a copy
}

// Kind returns a text that is the same for files that have the same [Trial].
func (s Source) Kind() string {
	uid, gid := ownerOf(s.Info)
	return fmt.Sprint(deviceOf(s.Path, s.Info), uid, gid, s.Info.Mode())
}

// Try makes and removes a file beside the source.
func (s Source) Try() (t Trial, err error) {
	f, err := files.CreateTemp(filepath.Dir(s.Path), ".malla-*.try")
	if err != nil {
		return t, err
	}
	path := f.Name()
	defer os.Remove(path)
	f.Close()
	mayBeProtected := s.Foresee().Lost != nil && files.Writable(s.Path) != nil // Linux refuses links to such a file of another user
	t.Copies = os.Link(path, path+"2") != nil || mayBeProtected
	os.Remove(path + "2")

	if err := s.prepare(path); err != nil {
		return t, err
	}
	got, err := os.Lstat(path)
	if err == nil {
		t.Lost = s.lostIn(got)
	}
	return t, err
}

func (s Source) lostIn(got fs.FileInfo) (lost []string) {
	uid, gid := ownerOf(s.Info)
	gotUID, gotGID := ownerOf(got)
	if uid != gotUID {
		lost = append(lost, "owner")
	}
	if gid != gotGID {
		lost = append(lost, "group")
	}
	if s.Info.Mode().Perm() != got.Mode().Perm() {
		lost = append(lost, "mode")
	}
	if got.ModTime().Sub(s.Info.ModTime()).Abs() > 2*time.Second { // the step of FAT
		lost = append(lost, "date")
	}
	return lost
}

// Foresee is like [Source.Try], but writes nothing. So it knows only that users cannot give files away.
func (s Source) Foresee() (t Trial) {
	if uid, _ := ownerOf(s.Info); os.Geteuid() > 0 && uid != os.Geteuid() {
		t.Lost = []string{"owner"}
	}
	return t
}
