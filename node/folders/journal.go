package folders

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"malla/blobs"
)

// File name extensions of a scan cache.
const (
	journalExt = ".scan"
	wholeExt   = ".json" // one JSON object, as versions up to format level 8 read and write it
)

// A journal is the file of a [scanCache]: a line of JSON for each change. The last line about a path
// counts, and unreadable lines are ignored. It is rewritten when most lines are outdated. Its methods
// are safe for concurrent use.
type journal struct {
	path string
	dir  string // the served folder

	mu       sync.Mutex // guards the fields below
	size     int64      // of the complete lines
	lines    int
	unsynced bool
	outdated bool // it lacks changes, and must be rewritten
}

// A line has either Dir, or In. Without an entry it says that the file is gone.
type line struct {
	Dir   string     `json:"dir,omitempty"`
	In    []byte     `json:"in,omitempty"` // names need not be UTF-8
	Entry *savedFile `json:"entry,omitempty"`
}

type savedFile struct {
	cacheEntry
	Provisional blobs.Ref `json:"provisional,omitzero"`
	Manifest    []byte    `json:"manifest,omitempty"`
}

type lineSpan struct{ from, length int64 }

// entry returns the entry and its manifest, or nil if it is invalid.
func (s *savedFile) entry(j *journal) (*cacheEntry, *blobs.Manifest) {
	k := s.cacheEntry
	k.journal = j
	if s.Manifest == nil && s.Provisional.IsProvisional() {
		k.blob = blobs.Blob{Ref: s.Provisional, Size: k.Size, SHA256: s.Provisional}
		return &k, nil
	}
	m, err := blobs.DecodeManifest(s.Manifest)
	if err != nil || m.Size != k.Size {
		return nil, nil
	}
	if k.blob = m.Blob(); s.Provisional.IsProvisional() {
		k.first = new(s.Provisional)
	}
	return &k, &m
}

func (j *journal) wholePath() string { return strings.TrimSuffix(j.path, journalExt) + wholeExt }

// read calls each for the changes in order. k is nil for a file that is gone.
func (j *journal) read(each func(in string, k *cacheEntry, m *blobs.Manifest)) error {
	f, err := os.Open(j.path)
	if errors.Is(err, fs.ErrNotExist) {
		return j.readWhole(each)
	} else if err != nil {
		j.outdated = true
		return err
	}
	defer f.Close()
	if own, err := f.Stat(); err == nil {
		if whole, err := os.Stat(j.wholePath()); err == nil && whole.ModTime().After(own.ModTime()) { // after a downgrade
			return j.readWhole(each)
		}
	}
	for in := bufio.NewReaderSize(f, 256<<10); ; {
		text, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			j.outdated = true
			return err
		}
		at := lineSpan{j.size, int64(len(text))}
		j.size, j.lines = at.from+at.length, j.lines+1
		var l line
		switch {
		case json.Unmarshal(text, &l) != nil:
		case len(l.In) == 0:
			j.dir = cmp.Or(j.dir, l.Dir)
		case j.dir == "":
		case l.Entry == nil:
			each(string(l.In), nil, nil)
		default:
			k, m := l.Entry.entry(j)
			if k != nil {
				k.at = at
			}
			each(string(l.In), k, m)
		}
	}
}

// readWhole is like read for the file with [wholeExt].
func (j *journal) readWhole(each func(in string, k *cacheEntry, m *blobs.Manifest)) error {
	var whole struct {
		Dir   string                `json:"dir"`
		Files map[string]*savedFile `json:"files"`
	}
	data, err := os.ReadFile(j.wholePath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if j.outdated = true; err == nil {
		err = json.Unmarshal(data, &whole)
	}
	j.dir = cmp.Or(j.dir, whole.Dir)
	for in, s := range whole.Files {
		if s == nil {
			continue
		}
		if k, m := s.entry(j); m != nil {
			if len(m.Chunks) > 1 {
				k.list = m
			}
			each(in, k, m)
		}
	}
	return err
}

// readManifest reads the manifest of an entry from its line. The caller holds the lock.
func (j *journal) readManifest(k *cacheEntry) (blobs.Manifest, error) {
	f, err := os.Open(j.path)
	if err != nil {
		return blobs.Manifest{}, err
	}
	defer f.Close()
	var l line
	if err := json.NewDecoder(io.NewSectionReader(f, k.at.from, k.at.length)).Decode(&l); err != nil {
		return blobs.Manifest{}, fmt.Errorf("read %s: %w", j.path, err)
	}
	if l.Entry == nil || blobs.RefOf(l.Entry.Manifest) != k.blob.Ref {
		return blobs.Manifest{}, fmt.Errorf("read %s: %w", j.path, blobs.ErrBadManifest)
	}
	return blobs.DecodeManifest(l.Entry.Manifest)
}

// encode returns the line for an entry, which may be nil. An entry whose manifest has become unreadable
// counts as gone. The caller holds the lock.
func encode(in string, k *cacheEntry) []byte {
	l := line{In: []byte(in)}
	if k != nil {
		if m, err := k.manifest(); err == nil {
			l.Entry = &savedFile{*k, k.Provisional(), m.Encode()}
		} else if k.unhashed() {
			l.Entry = &savedFile{*k, k.Provisional(), nil}
		}
	}
	return l.encode()
}

func (l line) encode() []byte {
	text, _ := json.Marshal(l) // it fails for a time beyond the year 9999; the file is then read again after a restart
	return append(text, '\n')
}

// write appends an entry, or nil for a file that is gone. If that fails, sync tries again and reports it.
func (j *journal) write(in string, k *cacheEntry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if k != nil && k.journal == nil {
		k.journal = j
	}
	var head []byte
	if j.size == 0 {
		head = line{Dir: j.dir}.encode()
	}
	text := encode(in, k)
	if j.outdated || j.append(append(head, text...)) != nil {
		j.outdated = true
		return
	}
	at := lineSpan{j.size + int64(len(head)), int64(len(text))}
	j.size, j.lines, j.unsynced = at.from+at.length, j.lines+1, true
	if k != nil {
		k.at, k.list = at, nil
	}
}

func (j *journal) append(text []byte) error {
	flags := os.O_WRONLY
	if j.size == 0 {
		if err := os.MkdirAll(filepath.Dir(j.path), 0o700); err != nil {
			return err
		}
		flags |= os.O_CREATE | os.O_TRUNC
	}
	f, err := os.OpenFile(j.path, flags, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(text, j.size) // over a torn last line
	return errors.Join(err, f.Close())
}

// sync makes the entries durable. final says that no downgrade can need the file with [wholeExt].
func (j *journal) sync(all map[string]*cacheEntry, final bool) (err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	const spare = 1000 // lines
	if j.unsynced && !j.outdated {
		j.outdated = syncFile(j.path) != nil
	}
	if j.outdated || j.lines > 3*len(all)+spare {
		if err := j.rewrite(all); err != nil {
			return fmt.Errorf("save the scan cache: %w", err)
		}
	}
	if j.unsynced, j.outdated = false, false; final {
		os.Remove(j.wholePath()) // if it stays, it is older and is ignored
	}
	return nil
}

func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// rewrite replaces the file with one that has a line for each entry. The caller holds the lock.
func (j *journal) rewrite(all map[string]*cacheEntry) error {
	if err := os.MkdirAll(filepath.Dir(j.path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(j.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	out, spans := bufio.NewWriterSize(f, 256<<10), make(map[*cacheEntry]lineSpan, len(all))
	n, _ := out.Write(line{Dir: j.dir}.encode()) // Flush returns the error
	size := int64(n)
	for in, k := range all {
		n, _ := out.Write(encode(in, k))
		spans[k], size = lineSpan{size, int64(n)}, size+int64(n)
	}
	if err := errors.Join(out.Flush(), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), j.path); err != nil {
		return err
	}
	for k, at := range spans {
		k.at, k.list = at, nil
	}
	j.size, j.lines = size, len(all)
	return nil
}

// remove deletes the cache's files. On failure, the next start removes them.
func (j *journal) remove() {
	os.Remove(j.wholePath())
	os.Remove(j.path)
}
