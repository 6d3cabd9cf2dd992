// Package filefilter walks a folder and decides which files belong in a library: media, sidecar
// files, and files that are skipped, with the reason. It goes by names and sizes, and reads no
// files except ignore files. It is used by commands that upload a folder, and by nodes that serve
// one.
package filefilter

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	ignore "github.com/sabhiram/go-gitignore"

	"malla/node/library/classify"
)

// A File is a file that belongs in the library.
type File struct {
	Path    string // path on this machine
	In      string // slash-separated path relative to the root
	Size    int64  // bytes
	Written time.Time
	Info    fs.FileInfo // full result of stat
	Link    bool        // it was reached through a link, so it may be anywhere
	Beside  bool        // it is a sidecar file: not media, or a video's audio track or theme
	Loose   bool        // its folder is not an album, because subfolders have media too
	Err     error       // why it cannot be read; for a folder, this means its contents are unknown
}

// ErrEmpty is the error of a media file that has no bytes.
var ErrEmpty = errors.New("is empty")

// Skipped maps reasons for skipping to the relative paths of the skipped files and folders. These
// exist, so their former contents may still exist too.
type Skipped map[string][]string

// Reasons for skipping a file or folder.
const (
	hidden     = "hidden"
	systemFile = "files of systems and other programs"
	unfinished = "not finished yet"
	Ignored    = "left out by an .ignore file"
	empty      = "empty"
	special    = "neither file nor folder"

	// These two are still imported, as sidecar files.
	Locked     = "copy-protected (DRM)"
	Unreadable = "videos, songs and discs in an unsupported format"

	Linked = "links to folders that are already included"
	Bare   = "empty folders" // a disk may not be mounted there
)

// IsReported reports whether users should hear about files skipped for the given reason.
func IsReported(why string) bool { return why != systemFile && why != Bare && why != Ignored }

// systemPatterns are patterns for the housekeeping files and folders of NAS devices, operating systems and
// media servers.
var systemPatterns = []string{
	"@eaDir", "#recycle", "#snapshot", "@Recycle", "@Recently-Snapshot", "$RECYCLE.BIN", "System Volume Information", "lost+found",
	"Thumbs.db", "desktop.ini", "extrathumbs", "*.trickplay", "*.bts", ".DS_Store", "._*", ".thumbnails", ".Trash*", ".Spotlight-V100", ".fseventsd",
	".TemporaryItems", ".AppleDouble", ".@__thumb", ".directory", ".stfolder", ".stversions", ".git", ".fuse_hidden*", ".nfs*",
	".malla-*",
}

// partialPatterns are patterns for files that are still being written.
var partialPatterns = []string{"*.part", "*.partial", "*.crdownload", "*.!qB", "*.tmp", "~$*"}

// ignoreFiles are the names of ignore files, which use .gitignore syntax. An empty one excludes the
// whole folder.
var ignoreFiles = []string{".ignore", ".ndignore", ".plexignore", ".nomedia"}

// File extensions.
var (
	videoExtensions       = strings.Fields("mkv mk3d mp4 m4v mov avi webm ts m2ts mts mpg mpeg wmv ogv flv vob")
	drmExtensions         = strings.Fields("m4p aax aaxc aa")
	unsupportedExtensions = strings.Fields("iso img nrg mdf tak shn ofr mid midi swf tivo pva") // unsupported media formats
)

// hiddenName matches hidden names such as .config, but not albums that merely start with dots, such
// as "...And Justice" or ".38 Special".
var hiddenName = regexp.MustCompile(`^\.[^. ][^ ]*$`)

// Walk walks root and calls take for each file that belongs in a library. Files with one of the
// extensions are media. An unreadable file or folder is passed to take with its error, and does not
// stop the walk. Links are followed, but only once to each folder, and only to folders that may
// allows.
func Walk(root string, extensions []string, may func(dir string) bool, take func(File)) Skipped {
	s := walker{extensions: extensions, allowed: may, take: take, skipped: Skipped{}}
	if real, err := filepath.EvalSymlinks(root); err == nil {
		s.roots = append(s.roots, real)
	}
	s.folder(root, "", nil, false)
	return s.skipped
}

type walker struct {
	extensions []string
	allowed    func(dir string) bool
	take       func(File)
	skipped    Skipped
	roots      []string // roots of the trees being walked, with links resolved
}

// shouldFollow reports whether to follow a link to a folder. It rejects cycles, duplicates and forbidden
// folders.
func (s *walker) shouldFollow(link string) bool {
	real, err := filepath.EvalSymlinks(link)
	if err != nil || !s.allowed(real) {
		return false
	}
	for _, dir := range s.roots {
		if below(dir, real) || below(real, dir) {
			return false
		}
	}
	s.roots = append(s.roots, real)
	return true
}

// below reports whether at is dir or is below it.
func below(dir, at string) bool {
	in, err := filepath.Rel(dir, at)
	return err == nil && in != ".." && !strings.HasPrefix(in, ".."+string(filepath.Separator))
}

func (s *walker) skip(why, in string) { s.skipped[why] = append(s.skipped[why], in) }

// rules are the patterns of one ignore file, which apply below its folder.
type rules struct {
	*ignore.GitIgnore
	below string
}

// folder walks dir. It reports whether there are media in or below it, and whether they include
// videos.
func (s *walker) folder(dir, in string, left []rules, linked bool) (media, films bool) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		s.take(File{Path: dir, In: in, Err: withoutPath(err)})
		return false, false
	}
	if len(entries) == 0 {
		s.skip(Bare, in)
	}
	for _, name := range ignoreFiles {
		if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == name }) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || len(strings.TrimSpace(string(text))) == 0 || name == ".nomedia" {
			s.skip(Ignored, in)
			return false, false
		}
		left = append(slices.Clip(left), rules{ignore.CompileIgnoreLines(strings.Split(string(text), "\n")...), in})
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		why := s.skipReason(e.Name(), path.Join(in, e.Name()), left)
		if why != "" {
			s.skip(why, path.Join(in, e.Name()))
		}
		return why != ""
	})
	loose := false
	names := filmsOf(entries)
	films = len(names) > 0
	var files []func()
	for _, e := range entries {
		at, in, ofLink := filepath.Join(dir, e.Name()), path.Join(in, e.Name()), linked || e.Type()&fs.ModeSymlink != 0
		isFolder := e.IsDir()
		if e.Type()&fs.ModeSymlink != 0 {
			info, err := os.Stat(at)
			if isFolder = err == nil && info.IsDir(); isFolder && (linked || !s.shouldFollow(at)) {
				s.skip(Linked, in)
				continue
			}
		}
		if !isFolder { // files go last, because their role depends on the subfolders
			files = append(files, func() { media = s.file(at, in, names, films, loose, ofLink) || media })
			continue
		}
		below, filmsBelow := s.folder(at, in, left, ofLink)
		media, films, loose = media || below, films || filmsBelow, loose || below && !classify.IsDisc(e.Name())
	}
	for _, take := range files {
		take()
	}
	return media, films
}

// file handles a file that is not excluded by name, and reports whether it is media.
func (s *walker) file(at, in string, names []string, films, loose, linked bool) bool {
	info, err := os.Stat(at) // follows a link to a file
	f := File{Path: at, In: in, Err: withoutPath(err), Loose: loose, Link: linked}
	ending := extension(at)
	track := classify.IsAudio(in) && slices.ContainsFunc(names, func(film string) bool { return classify.IsTrack(film, path.Base(in)) })
	f.Beside = !slices.Contains(s.extensions, ending) && !classify.IsVideoCD(filepath.ToSlash(at)) || track || classify.IsTheme(in, films)
	switch {
	case slices.Contains(drmExtensions, ending):
		f.Beside = true
		s.skip(Locked, in)
	case f.Beside && slices.Contains(unsupportedExtensions, ending):
		s.skip(Unreadable, in)
	}
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		s.skip(special, in)
		return false
	case info.Size() == 0 && f.Beside:
		s.skip(empty, in)
		return false
	case info.Size() == 0:
		f.Err = ErrEmpty
	default:
		f.Size, f.Written, f.Info = info.Size(), info.ModTime(), info
	}
	s.take(f)
	return !f.Beside
}

// skipReason returns the reason for skipping a name, or "".
func (s *walker) skipReason(name, in string, left []rules) string {
	matches := func(patterns []string) bool {
		return slices.ContainsFunc(patterns, func(p string) bool {
			ok, _ := path.Match(strings.ToLower(p), strings.ToLower(name))
			return ok
		})
	}
	switch {
	case matches(systemPatterns):
		return systemFile
	case hiddenName.MatchString(name):
		return hidden
	case matches(partialPatterns):
		return unfinished
	}
	for _, r := range left {
		if r.MatchesPath(strings.TrimPrefix(strings.TrimPrefix(in, r.below), "/")) {
			return Ignored
		}
	}
	return ""
}

// filmsOf returns the names of the videos in a folder.
func filmsOf(entries []fs.DirEntry) (names []string) {
	for _, e := range entries {
		if slices.Contains(videoExtensions, extension(e.Name())) {
			names = append(names, e.Name())
		}
	}
	return names
}

func extension(name string) string { return strings.ToLower(strings.TrimPrefix(path.Ext(name), ".")) }

// withoutPath strips the path from an error, because it is shown separately.
func withoutPath(err error) error {
	if of := (*fs.PathError)(nil); errors.As(err, &of) {
		return of.Err
	}
	return err
}
