package cli

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// A transcodeRecord says from what, and how, a file was made.
type transcodeRecord struct {
	Name   string `json:"name"`   // hash of the file's path
	Recipe string `json:"recipe"` // hash of the format and the options
	Source digest `json:"source"`
	Output digest `json:"output"` // without Changed, which renaming and mounting alter

	Made int64 `json:"made,omitempty"` // Unix nanoseconds; if 0, that is the time of Output

	FullAudio bool `json:"full_audio,omitempty"` // see [transcodeFile.hasFullAudio]

	Reviewed reviewMark `json:"reviewed,omitempty"`

	flawReport
	Checked bool           `json:"checked,omitempty"` // a mesh that finds damage has made it, so the flaws are complete
	Refused *strictRefusal `json:"refused,omitempty"` // a later result that did not get this name

	// From is the [recordedPath] of the source, which need not be UTF-8. It is set only if a folder was
	// converted: a single result may be a clip or an edit in its own right.
	From []byte `json:"from,omitempty"`
}

func (r transcodeRecord) made() int64 { return cmp.Or(r.Made, r.Output.Written) }

// transcodeRecords remembers finished files, so that they are skipped and never mistaken for
// somebody else's. They are kept next to the config, which leaves the destination clean. Each
// line of their files is a record, and the last for a name counts.
type transcodeRecords struct {
	dir string     // empty if there is no place for them
	mu  sync.Mutex // serializes appends
}

// digestOf returns a short hash of the texts.
func digestOf(texts ...string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(strings.Join(texts, "\x00"))))
}

// recordedPath returns a path without links to folders. The file itself may be a link.
func recordedPath(path string) string {
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// place returns the file that has the record of a destination, and its name there. Records are
// spread by hash, so that a search reads little of them, whatever the shape of the folders.
func (r *transcodeRecords) place(destination string) (file, name string) {
	name = digestOf(recordedPath(destination))
	return filepath.Join(r.dir, name[:3]+".jsonl"), name
}

// find returns the record of a destination, or a zero one.
func (r *transcodeRecords) find(destination string) (found transcodeRecord) {
	if r.dir == "" {
		return found
	}
	file, name := r.place(destination)
	f, err := os.Open(file)
	if err != nil {
		return found
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var one transcodeRecord
		if strings.Contains(lines.Text(), name) && json.Unmarshal(lines.Bytes(), &one) == nil && one.Name == name {
			found = one
		}
	}
	return found
}

func (r *transcodeRecords) add(destination string, record transcodeRecord) error {
	if r.dir == "" {
		return errors.New("there is no configuration directory")
	}
	var file string
	file, record.Name = r.place(destination)
	line, err := json.Marshal(record)
	if err = errors.Join(err, os.MkdirAll(r.dir, 0o700)); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append([]byte("\n"), line...)) // a crash may have cut off the line before
	return errors.Join(err, f.Close())
}

// duplicates reports whether a file was made by converting a folder, from a file that is unchanged and
// among the sources.
func (r *transcodeRecords) duplicates(ctx context.Context, path string, sources func() pathSet) bool {
	record := r.find(path)
	original := string(record.From)
	if original == "" || !sources().has(original) {
		return false
	}
	remade := r.find(original).made() >= record.made() // perhaps from this file
	return !remade && record.Output.describes(ctx, path) && record.Source.describes(ctx, original)
}

// describes reports whether a file still has the content of d. It reads the file only if its times
// have changed.
func (d digest) describes(ctx context.Context, path string) bool {
	same, _ := d.compare(ctx, path)
	return same
}

// compare is like [digest.describes], but returns an error if it has to read the file and cannot.
func (d digest) compare(ctx context.Context, path string) (same bool, err error) {
	now, _ := statFile(path)
	if d.SHA256 == "" && d.Samples == "" || now.Size != d.Size {
		return false, nil
	}
	if now.Written == d.Written && (d.Changed == 0 || now.Changed == d.Changed) {
		return true, nil
	}
	if d.SHA256 == "" { // samples can only tell a new owner, name or mount from an edit of the tags
		sum, err := sampleFile(path, d.Size)
		return err == nil && sum == d.Samples && now.Written == d.Written, err
	}
	sum, err := hashFile(ctx, path)
	return err == nil && sum == d.SHA256, err
}

// mostHashed is the size in bytes above which a file is not read only for its record.
const mostHashed = 128 << 20

// withSum returns d with the hash of the file, or with that of some samples if it is large.
func (d digest) withSum(ctx context.Context, path string) (_ digest, err error) {
	if d.Size > mostHashed {
		d.Samples, err = sampleFile(path, d.Size)
	} else {
		d.SHA256, err = hashFile(ctx, path)
	}
	return d, err
}

// sampleFile hashes the start and the end of a large file, and evenly spaced parts between them.
func sampleFile(path string, size int64) (string, error) {
	const samples, length = 16, 128 << 10
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	for i := range int64(samples) {
		if _, err := io.Copy(sum, io.NewSectionReader(f, i*(size-length)/(samples-1), length)); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}
