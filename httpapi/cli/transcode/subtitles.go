package transcode

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/library/sidecar"
)

// A subtitleFinder lists the subtitle files that go with each source.
type subtitleFinder struct {
	extensions []string // of media files

	mu    sync.Mutex          // guards the field below
	names map[string][]string // of the files in the folders that were listed last
}

// checkSubtitles checks the options for subtitle files.
func checkSubtitles(opts Options, plan *Plan) error {
	video := slices.ContainsFunc(opts.Conversions.Formats, func(f api.Format) bool { return f.Name == plan.format && f.Kind == "video" })
	switch {
	case !video && (opts.SubtitleFiles != nil || opts.ExternalSubtitles):
		return exit.Usage("%s cannot have subtitles: choose a video format, or leave out --subtitle-file and --external-subtitles", plan.format)
	case opts.SubtitleFiles != nil && plan.sourceInfo.IsDir():
		return exit.Usage("--subtitle-file is for one film: for a folder, use --external-subtitles")
	}
	if _, err := readSubtitleFiles(opts.SubtitleFiles); err != nil {
		return exit.Usage("--subtitle-file: %v", err)
	}
	return nil
}

// list returns the names in a folder, which many films may share.
func (s *subtitleFinder) list(dir string) []string {
	const remembered = 16
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.names[dir]; !ok {
		if s.names == nil || len(s.names) == remembered {
			s.names = map[string][]string{}
		}
		entries, _ := os.ReadDir(dir)
		s.names[dir] = []string{}
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), ".") {
				s.names[dir] = append(s.names[dir], e.Name())
			}
		}
	}
	return s.names[dir]
}

// sequel matches what follows the name of a film in that of its sequel: Film II.srt, or Film.2.1979.srt.
var sequel = regexp.MustCompile(`^( (\d+|[IVX]+)\b|[._](\d|[IVX]+)[._](19|20)\d\d\b)`)

// beside returns the subtitle files that are named after a film, also in the usual subfolders. images are those that are not text.
func (s *subtitleFinder) beside(film string) (texts, images []string) {
	dir, name := filepath.Split(film)
	siblings := s.list(dir + ".")
	films := slices.DeleteFunc(slices.Clone(siblings), func(n string) bool { return !slices.Contains(s.extensions, local.Extension(n)) })
	stem := func(n string) string { return strings.TrimSuffix(n, filepath.Ext(n)) }
	take := func(folder string, apart bool) {
		all := s.list(folder)
		for _, n := range all {
			asText := stem(n) + ".srt"
			closer := func(other string) bool { // Film 2.srt is not for Film.mkv if there is Film 2.mkv
				_, ok := sidecar.TrackOf(other, asText, false)
				return ok && len(stem(other)) > len(stem(name))
			}
			start := len(stem(name))
			isSequel := len(n) > start && strings.EqualFold(n[:start], stem(name)) && sequel.MatchString(n[start:])
			_, mine := sidecar.TrackOf(name, asText, apart)
			_, isText := sidecar.TrackOf(name, n, apart)
			ext := local.Extension(n)
			isSubtitle := isText || ext == "sup"
			if isSequel || !mine || !isSubtitle {
				continue
			}
			if slices.ContainsFunc(films, closer) {
				continue
			}

			isIndex := func(other string) bool { return strings.EqualFold(other, stem(n)+".idx") }
			if ext == "sup" || (ext == "sub" && slices.ContainsFunc(all, isIndex)) {
				images = append(images, filepath.Join(folder, n))
			} else {
				texts = append(texts, filepath.Join(folder, n))
			}
		}
	}
	take(dir+".", false)
	for _, folder := range siblings {
		if !slices.Contains(sidecar.SubtitleFolders, strings.ToLower(folder)) {
			continue
		}
		take(dir+folder, len(films) == 1)
		for _, own := range s.list(dir + folder) {
			if strings.EqualFold(own, stem(name)) {
				take(filepath.Join(dir+folder, own), true)
			}
		}
	}
	return texts, images
}

// readSubtitles returns the subtitle files for the source, and its recipe, which changes with them.
func (f *conversion) readSubtitles() (files []api.SubtitleFile, recipe string, err error) {
	paths := slices.Clone(f.opts.SubtitleFiles)
	if f.opts.ExternalSubtitles {
		texts, images := f.finder.beside(f.from)
		for _, path := range texts {
			if slices.ContainsFunc(paths, func(chosen string) bool { return realPath(chosen) == realPath(path) }) {
				continue
			}
			if isBlank(path) {
				f.report.noticeOnce(path + " is left out: it is empty.")
			} else {
				paths = append(paths, path)
			}
		}
		for _, path := range images {
			f.report.noticeOnce(path + " is left out: it has images, and malla reads only text from subtitle files.")
		}
	}

	f.subtitlePaths = paths
	files, err = readSubtitleFiles(paths)
	if len(files) == 0 {
		return nil, f.recipe, err
	}
	texts := []string{f.recipe}
	for _, file := range files {
		texts = append(texts, file.Name, fmt.Sprint(sha256.Sum256(file.Data)))
	}
	return files, local.ShortHash(texts...), nil
}

// isBlank reports whether a file has at most a byte order mark and a few blank lines, as extractors write for a track without text.
func isBlank(path string) bool {
	if info, err := os.Stat(path); err != nil || info.Size() > 16 {
		return false
	}
	data, err := os.ReadFile(path)
	return err == nil && strings.Trim(strings.ToValidUTF8(string(data), ""), "\ufeff\x00 \r\n") == ""
}

func readSubtitleFiles(paths []string) (files []api.SubtitleFile, err error) {
	room := int64(api.MaxSubtitleBytes)
	for _, path := range paths {
		f, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, local.WithoutPath(err))
		}
		data, err := io.ReadAll(io.LimitReader(f, room+1))
		f.Close()
		if err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", path, local.WithoutPath(err))
		}
		room -= int64(len(data))
		if room < 0 {
			return nil, fmt.Errorf("%s is too large: the subtitle files of a film must be text of at most %s in all", path, console.Size(api.MaxSubtitleBytes))
		}
		files = append(files, api.SubtitleFile{Name: filepath.Base(path), Data: data})
	}
	return files, nil
}
