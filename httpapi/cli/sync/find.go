package sync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi/cli/console"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
	"malla/node/filefilter"
)

// A localFile is a local file to upload.
type localFile struct {
	path        string
	libraryPath string // its path in the library if found in a folder; empty if named directly
	size        int64  // bytes
	err         error  // why it cannot be uploaded

	modTime time.Time
	sidecar bool // a sidecar file, not media
	loose   bool // its folder is not an album
}

// mediaExtensions lists the files to upload from folders if the server is too old to provide the
// list. A file named directly is always tried, and the node inspects its content.
var mediaExtensions = []string{
	"mp3", "flac", "wav", "wave", "bwf", "aac", "ogg", "oga", "opus", "spx", "m4a", "m4b", "m4r", "mka", "weba", "wma", "aif", "aiff", "aifc",
	"mp4", "m4v", "avi", "divx", "mkv", "mk3d", "webm", "mov", "qt", "mpg", "mpeg", "mpe", "m2p", "vob", "mod", "ts", "mts", "m2ts", "m2t", "tod",
	"flv", "f4v", "wmv", "asf", "ogv", "3gp", "3g2",
}

// uploadExtensions returns the extensions of the files to upload from folders.
func (p *uploader) uploadExtensions(ctx context.Context) []string {
	if reads, err := p.client.Extensions(ctx); err == nil && len(reads) > 0 {
		return reads
	}
	return mediaExtensions
}

// A search collects the files to upload.
type search struct {
	extensions []string // of media files
	files      []localFile
	skipped    filefilter.Skipped // files skipped in folders
	unread     unread
	seen       map[string]bool
}

// unread maps paths that exist but were not read to the reason. It holds both library paths and
// local paths with forward slashes. Files below these paths may still exist.
type unread map[string]string

// closest returns the closest unread path at or above at, and the reason. Both are empty if there is
// none, in which case a file that was not found is really gone.
func (u unread) closest(at string) (dir, why string) {
	for at = path.Clean(at); u[at] == ""; at = path.Dir(at) {
		if at == path.Dir(at) {
			return "", ""
		}
	}
	return at, u[at]
}

// find collects the files to upload: those named in paths, and the media and sidecar files in
// folders. A folder is stored under the library path as, or else under its own name. Unreadable
// files are listed with their error and do not stop the search.
func find(paths, extensions []string, as string) *search {
	s := &search{extensions: extensions, seen: map[string]bool{}, skipped: filefilter.Skipped{}, unread: unread{}}
	for _, root := range paths {
		info, err := os.Stat(root)
		switch {
		case err != nil:
			s.add(localFile{path: root, err: err})
		case info.IsDir():
			s.folder(root, as)
		case !info.Mode().IsRegular():
			s.add(localFile{path: root, err: errors.New("is neither a file nor a folder")})
		case info.Size() == 0:
			s.add(localFile{path: root, err: errors.New("is empty")})
		default:
			s.add(localFile{path: root, size: info.Size(), modTime: info.ModTime()})
		}
	}
	return s
}

func (s *search) add(f localFile) {
	key := f.path
	if whole, err := filepath.Abs(f.path); err == nil {
		key = whole
	}
	if s.seen[key] {
		return
	}
	s.seen[key] = true
	f.err = local.WithoutPath(f.err) // the path is printed separately
	s.files = append(s.files, f)
}

// folder adds the files in a folder that belong in a library.
func (s *search) folder(root, as string) {
	leave := func(in, why string) {
		f := localFile{path: filepath.Join(root, in), libraryPath: fileref.PathKey(libraryFolder(root, as) + "/" + in)}
		s.unread[path.Clean(f.libraryPath)], s.unread[filepath.ToSlash(local.Key(f.path))] = why, why
	}
	skipped := filefilter.Walk(root, s.extensions, func(string) bool { return true }, func(f filefilter.File) {
		if f.Err != nil {
			leave(f.In, f.Err.Error())
		}
		s.add(localFile{
			path:        f.Path,
			libraryPath: libraryFolder(root, as) + "/" + f.In,
			size:        f.Size,
			modTime:     f.Written,
			sidecar:     f.Beside,
			loose:       f.Loose,
			err:         f.Err,
		})
	})
	for why, left := range skipped {
		s.skipped[why] = append(s.skipped[why], left...)
		for _, in := range left {
			leave(in, why)
		}
	}
}

// libraryFolder returns the library path of an uploaded folder; "" is the top level.
func libraryFolder(root, as string) string {
	if as != "" {
		return strings.Trim(as, "/")
	}
	whole, err := filepath.Abs(root)
	if err != nil {
		return ""
	}
	return strings.Trim(filepath.ToSlash(filepath.Base(whole)), "/")
}

// maxNamesPerLine is how many skipped files are listed on one line per reason. If there are more and the
// reason is important, each gets its own line.
const maxNamesPerLine = 5

// printSkipped lists the files that are not uploaded or not playable, by reason.
func (s *search) printSkipped(w io.Writer) {
	delete(s.skipped, filefilter.Bare)
	for _, why := range slices.Sorted(maps.Keys(s.skipped)) {
		left := s.skipped[why]
		names := screen.Printable(strings.Join(left[:min(len(left), maxNamesPerLine)], ", "))
		switch {
		case len(left) <= maxNamesPerLine:
		case filefilter.IsReported(why):
			var lines strings.Builder
			for _, name := range left {
				lines.WriteString("\n  " + screen.Printable(name))
			}
			names = lines.String()
		default:
			names += ", …"
		}

		what := "Skipped"
		if why == filefilter.Locked || why == filefilter.Unreadable {
			what = "Stored, but not playable"
		}
		fmt.Fprintf(w, "%s: %s (%s): %s\n", what, console.Files(len(left)), why, names)
	}
	if len(s.files) == 0 {
		fmt.Fprintln(w, "There is nothing to upload.")
	}
}

// removeTakeouts removes the takeout files of the folders from the search, and returns them by the library path of their folder.
func (s *search) removeTakeouts(folders []string, as string) map[string]*takeout {
	takeouts := map[string]*takeout{}
	for _, dir := range folders {
		file := filepath.Join(dir, takeoutFile)
		if all := readTakeout(file); all != nil {
			takeouts[fileref.PathKey(libraryFolder(dir, as))] = all
			s.files = slices.DeleteFunc(s.files, func(f localFile) bool { return f.path == file })
		}
	}
	return takeouts
}
