package folders

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"unicode/utf8"

	"malla/cluster/state"
)

// Limits for browsing one directory.
const (
	maxBrowsed    = 20_000 // entries that are read
	maxSubfolders = 2000   // that are returned
)

// A Directory is a folder on this node's machine, as a folder browser shows it.
type Directory struct {
	Path    string   // empty for the list of usual places
	Parent  string   // empty at the top
	Folders []string // full paths, sorted by name
	Media   int      // number of media files directly in it
	More    bool     // some subfolders are left out: there are too many, or their names cannot be sent
	Refusal string   // why it cannot be served, although some of its subfolders can
}

// Browse lists the subfolders of dir, without hidden ones and those of the system. If dir is empty, it lists the places where
// media usually is. Errors are of the type *state.Error.
func (f *Folders) Browse(dir string) (Directory, error) {
	if dir == "" {
		return Directory{Folders: slices.DeleteFunc(usualPlaces(), func(at string) bool { return !f.mayBrowse(at) })}, nil
	}
	if !filepath.IsAbs(dir) {
		return Directory{}, state.InvalidField("path", "%q is not a full path: start at the top, as in /mnt/nas/films", state.Shorten(dir))
	}
	d := Directory{Path: filepath.Clean(dir)}
	if parent := filepath.Dir(d.Path); parent != d.Path {
		d.Parent = parent
	}
	if f.isPrivate(d.Path) {
		return Directory{}, state.InvalidField("path", "%s belongs to the system or to malla itself: choose a folder with media", d.Path)
	}
	entries, err := readSome(d.Path)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return Directory{}, state.InvalidField("path", "malla may not read %s: give the user that runs malla access to it", d.Path)
	case err != nil:
		return Directory{}, state.InvalidField("path", "there is no folder %s on this machine: check the spelling, and that its disk is mounted", d.Path)
	}
	if err := f.checkDir(d.Path); err != nil {
		d.Refusal = err.Error()
	}
	f.list(&d, entries)
	return d, nil
}

func readSome(dir string) ([]fs.DirEntry, error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() { // opening a named pipe would block
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	open, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	defer open.Close()
	entries, err := open.ReadDir(maxBrowsed)
	if err == io.EOF {
		err = nil
	}
	return entries, err
}

// list adds the entries of a directory to d.
func (f *Folders) list(d *Directory, entries []fs.DirEntry) {
	keys := map[string]string{} // path -> sort key
	for _, e := range entries {
		at := filepath.Join(d.Path, e.Name())
		switch {
		case strings.HasPrefix(e.Name(), "."):
		case slices.Contains(f.cfg.Extensions, strings.TrimPrefix(extensionOf(e.Name()), ".")) && !e.IsDir():
			d.Media++
		case !e.IsDir() && e.Type()&fs.ModeSymlink == 0:
		case len(d.Folders) == maxSubfolders, !utf8.ValidString(at), strings.TrimSpace(at) != at: // the API cannot name these
			d.More = true
		case f.mayBrowse(at):
			d.Folders, keys[at] = append(d.Folders, at), state.NaturalKey(e.Name())
		}
	}
	d.More = d.More || len(entries) == maxBrowsed
	slices.SortFunc(d.Folders, func(a, b string) int { return strings.Compare(keys[a]+a, keys[b]+b) })
}

func (f *Folders) mayBrowse(at string) bool { return isFolder(at) && !f.isPrivate(at) }

// isFolder follows links.
func isFolder(at string) bool {
	info, err := os.Stat(at)
	return err == nil && info.IsDir()
}

func (f *Folders) isPrivate(at string) bool {
	real, err := filepath.EvalSymlinks(at)
	return f.private(at) || err == nil && f.private(real)
}

// usualPlaces returns the folders in which people keep or mount their media, and the top of the file system. They may not exist.
func usualPlaces() (all []string) {
	if home, err := os.UserHomeDir(); err == nil {
		all = append(all, filepath.Join(home, "Videos"), filepath.Join(home, "Movies"), filepath.Join(home, "Music"), home)
	}
	if runtime.GOOS == "windows" {
		for drive := 'C'; drive <= 'Z'; drive++ {
			all = append(all, string(drive)+`:\`)
		}
		return all
	}
	for _, at := range []string{"/mnt", "/media", removable, "/Volumes", "/srv", "/volume1"} {
		if entries, _ := os.ReadDir(at); len(entries) > 0 && !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return append(slices.DeleteFunc(all, func(at string) bool { return at == "/" }), "/")
}
