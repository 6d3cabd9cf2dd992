package transcode

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/filefilter"
)

// A Plan pairs sources with their destinations. It walks a folder twice instead of listing
// it, so that it needs only a few bytes for each file.
type Plan struct {
	source, destination string
	sourceInfo          fs.FileInfo
	intoFolder          bool // the destination is a folder for the results
	unpacks             bool // each result is a folder: see [Plan.planLadders]
	format              string
	extensions          []string // of media files
	records             *recordStore

	nested      fs.FileInfo // the destination, if it is a folder below the source
	ignoresCase bool        // the destination's disk does
	created     []string    // folders that prepare made, the deepest first
	linked      pathSet     // real paths of the sources that links lead to
}

// A filePair is a source and its destination.
type filePair struct {
	from, to string
	size     int64
	err      error // why it cannot be converted
}

// NewPlan checks the source and the destination, each a file or a folder.
func NewPlan(source, destination string) (*Plan, error) {
	info, err := os.Stat(source)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, exit.WithCode(exit.NotFound, fmt.Errorf("%s: no such file or folder on this machine; for files in your library, use malla convert", source))
	case err != nil:
		return nil, err
	case !info.IsDir() && !info.Mode().IsRegular():
		return nil, exit.Usage("%s is neither a file nor a folder: save it to a file first", source)
	case destination == "" || destination == "-":
		return nil, exit.Usage("the destination must be a file or a folder")
	}
	there, err := os.Stat(destination)
	if err == nil && info.IsDir() && !there.IsDir() {
		return nil, exit.Usage("%s is a file, but the source is a folder: choose a folder as the destination", destination)
	}
	isFolder := err == nil && there.IsDir()
	intoFolder := info.IsDir() || isFolder || os.IsPathSeparator(destination[len(destination)-1])
	return &Plan{source: source, destination: destination, sourceInfo: info, intoFolder: intoFolder, linked: pathSet{}}, nil
}

// IntoFolder reports whether the destination is a folder.
func (p *Plan) IntoFolder() bool { return p.intoFolder }

// prepare checks that the destination is writable, and counts the sources. Call tidy afterwards.
func (p *Plan) prepare(ctx context.Context) (count int, bytes int64, err error) {
	dir := p.destination
	if !p.intoFolder {
		dir = filepath.Dir(dir)
	}
	for at := filepath.Clean(dir); at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Lstat(at); errors.Is(err, fs.ErrNotExist) {
			p.created = append(p.created, at)
		}
	}
	if p.ignoresCase, err = probeFolder(dir); err != nil {
		return 0, 0, fmt.Errorf("cannot write to %s: %w", dir, local.WithoutPath(err))
	}
	if info, err := os.Stat(dir); err == nil && !os.SameFile(info, p.sourceInfo) && isInside(dir, p.sourceInfo) {
		p.nested = info
	}
	p.sources(ctx, func(f filefilter.File, _ string) { count, bytes = count+1, bytes+f.Size })
	return count, bytes, ctx.Err()
}

// tidy removes the folders that prepare made, if they stayed empty.
func (p *Plan) tidy() {
	for _, dir := range p.created {
		os.Remove(dir)
	}
}

// probeFolder creates a folder, writes to it, and reports whether its disk ignores the case of names.
func probeFolder(dir string) (ignoresCase bool, err error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return false, err
	}
	f, err := os.CreateTemp(dir, ".malla-*")
	if err != nil {
		return false, err
	}
	_, err = os.Lstat(filepath.Join(dir, strings.ToUpper(filepath.Base(f.Name()))))
	return err == nil, errors.Join(f.Close(), os.Remove(f.Name()))
}

// pairs calls take for each source, in the order of their names. It returns how many files and
// folders were left out, by reason.
func (p *Plan) pairs(ctx context.Context, take func(filePair)) map[string]int {
	taken, parents := pathSet{}, pathSet{}
	return p.sources(ctx, func(f filefilter.File, to string) {
		name := recordedPath(to)
		if p.ignoresCase {
			name = strings.ToLower(norm.NFC.String(name))
		}
		switch {
		case f.Err != nil:
		case taken.has(name):
			f.Err = fmt.Errorf("another source also becomes %s: rename one of them", to)
		case p.unpacks && (parents.has(name) || slices.ContainsFunc(parentsOf(name), taken.has)):
			f.Err = fmt.Errorf("%s and the ladder of another source would be inside each other: rename the film or the folder that has its name", to)
		default:
			taken.add(name)
			if p.unpacks {
				for _, dir := range parentsOf(name) {
					parents.add(dir)
				}
			}
		}
		take(filePair{f.Path, to, f.Size, f.Err})
	})
}

// parentsOf returns the folders above a path.
func parentsOf(path string) (all []string) {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		all = append(all, filepath.Dir(path))
	}
	return all
}

// alreadyConverted, followed by the format, is a reason to leave a file out.
const alreadyConverted = "already "

// sources calls take with each source and its destination.
func (p *Plan) sources(ctx context.Context, take func(f filefilter.File, to string)) (leftOut map[string]int) {
	leftOut = map[string]int{}
	if !p.sourceInfo.IsDir() {
		take(filefilter.File{Path: p.source, Size: p.sourceInfo.Size()}, p.destinationOf(filepath.Base(p.source)))
		return leftOut
	}
	results, _ := os.Stat(p.destination)
	all := sync.OnceValue(func() pathSet {
		paths := pathSet{}
		p.walk(ctx, func(f filefilter.File) { paths.add(recordedPath(f.Path)) })
		return paths
	})
	skipped := p.walk(ctx, func(f filefilter.File) {
		if f.Link {
			p.linked.add(strings.ToLower(realPath(f.Path)))
		}
		switch to := p.destinationOf(filepath.FromSlash(f.In)); {
		case isInLadder(f.Path):
			leftOut["part of a ladder"]++
		case f.Beside && !slices.Contains(p.extensions, local.Extension(f.Path)):
			leftOut["not audio or video"]++
		case os.SameFile(results, p.sourceInfo) && local.Extension(f.Path) == p.format:
			leftOut[alreadyConverted+p.format]++
		case p.records.duplicates(ctx, f.Path, all):
			leftOut["converted from another source"]++
		default:
			take(f, to)
		}
	})
	for why, names := range skipped {
		if filefilter.IsReported(why) || why == filefilter.Ignored {
			leftOut[why] = len(names)
		}
	}
	return leftOut
}

// walk is [filefilter.Walk] for the source folder, without a destination that lies below it.
func (p *Plan) walk(ctx context.Context, take func(filefilter.File)) map[string][]string {
	results, _ := os.Stat(p.destination)
	follow := func(dir string) bool { return isInside(p.source, results) || !isInside(dir, results) }
	return filefilter.Walk(p.source, p.extensions, follow, func(f filefilter.File) {
		if ctx.Err() == nil && (p.nested == nil || !isInside(filepath.Dir(f.Path), p.nested)) {
			take(f)
		}
	})
}

// destinationOf returns the destination for a path relative to the source.
func (p *Plan) destinationOf(in string) string {
	if !p.intoFolder {
		return p.destination
	}
	stem := strings.TrimSuffix(in, filepath.Ext(in))
	if p.unpacks {
		return filepath.Join(p.destination, stem)
	}
	return filepath.Join(p.destination, stem+"."+p.format)
}

// isSource reports whether an existing file is the source, lies in the source folder, or is linked from there.
func (p *Plan) isSource(path string) bool {
	resultsAmongSources := p.sourceInfo.IsDir() && isInside(p.destination, p.sourceInfo)
	inSource := isInside(path, p.sourceInfo) || isInside(filepath.Dir(path), p.sourceInfo)
	return resultsAmongSources || inSource || p.linked.has(strings.ToLower(realPath(path)))
}

// isInside reports whether path is the file or folder top, or lies below it, however it is spelled.
func isInside(path string, top fs.FileInfo) bool {
	for at := realPath(path); ; at = filepath.Dir(at) {
		if info, err := os.Stat(at); err == nil && os.SameFile(info, top) {
			return true
		}
		if at == filepath.Dir(at) {
			return false
		}
	}
}

// realPath returns an absolute path without links, as far as it exists.
func realPath(path string) string {
	if here, err := os.Getwd(); err == nil && !filepath.IsAbs(path) {
		path = here + string(filepath.Separator) + path // Join would apply .. before the links
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	path = filepath.Clean(path)
	if path == filepath.Dir(path) {
		return path
	}
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// A pathSet holds the hashes of paths.
type pathSet map[uint64]struct{}

var pathSeed = maphash.MakeSeed()

func (s pathSet) add(path string) { s[maphash.String(pathSeed, path)] = struct{}{} }

func (s pathSet) has(path string) bool {
	_, ok := s[maphash.String(pathSeed, path)]
	return ok
}
