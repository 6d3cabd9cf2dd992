package shrink

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"malla/httpapi/cli/local"
	"malla/node/filefilter"
	"malla/node/library/classify"
	"malla/node/originals"
)

// A listing is what the names in a folder tell.
type listing struct {
	films     []string
	unread    map[string]error // folders, and films that are empty
	withKept  []string         // folders that have originals
	leftovers []string         // temporary files and folders of malla

	indexed   map[string]bool // folders with the index of a stream
	subtitled map[string]bool // folders with subtitle files
}

// list finds the films. It follows no link, because that may lead out of what the user has named.
func (s *Shrinker) list(ctx context.Context) listing {
	l := listing{unread: map[string]error{}, withKept: []string{s.dir()}, indexed: map[string]bool{}, subtitled: map[string]bool{}}
	if !s.isFolder {
		entries, _ := os.ReadDir(s.dir())
		for _, e := range entries {
			l.noteNeighbour(filepath.Join(s.dir(), e.Name()))
		}
		l.films = []string{s.root}
		return l
	}

	skipped := filefilter.Walk(s.root, s.opts.Conversions.Extensions, func(string) bool { return false }, func(f filefilter.File) {
		switch isFilm := !f.Beside && !classify.IsAudio(f.In); {
		case ctx.Err() != nil:
		case f.Err != nil && isFilm && !f.Link:
			l.unread[f.Path] = f.Err
		case isFilm:
			l.films = append(l.films, f.Path)
		default:
			l.noteNeighbour(f.Path)
		}
	})
	for _, paths := range skipped {
		for _, in := range paths {
			l.noteNeighbour(filepath.Join(s.root, filepath.FromSlash(in)))
		}
	}
	for _, in := range skipped[filefilter.Ignored] { // its films may have been shrunk before
		_ = filepath.WalkDir(filepath.Join(s.root, filepath.FromSlash(in)), func(path string, e fs.DirEntry, err error) error {
			if err == nil && e.Name() == originals.Folder {
				l.noteNeighbour(path)
			}
			return ctx.Err()
		})
	}
	slices.Sort(l.withKept)
	l.withKept = slices.Compact(l.withKept)
	return l
}

// noteNeighbour takes note of a file or a folder that is no film.
func (l *listing) noteNeighbour(path string) {
	dir, name := filepath.Dir(path), filepath.Base(path)
	switch ext := local.Extension(name); {
	case name == originals.Folder:
		l.withKept = append(l.withKept, dir)
	case leftoverName.MatchString(name):
		l.leftovers = append(l.leftovers, path)
	case ext == "m3u8" || ext == "mpd" || ext == "ifo":
		l.indexed[dir] = true
	case slices.Contains([]string{"srt", "ass", "ssa", "sub", "vtt", "nfo"}, ext):
		l.subtitled[dir] = true
	}
}

// isPart reports whether other files refer to a film by its name or its bytes.
func (l *listing) isPart(path string) bool {
	isPiece := slices.Contains([]string{"ts", "m2ts", "vob", "m4s"}, local.Extension(path))
	isRecording := strings.HasSuffix(filepath.Dir(path), ".rec") // of VDR
	return originals.IsOnDisc(path) || (isPiece && (l.indexed[filepath.Dir(path)] || isRecording))
}
