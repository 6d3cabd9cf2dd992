package transcode

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
)

// A resultRecord says from what, and how, a file was made.
type resultRecord struct {
	Name   string       `json:"name"`   // hash of the file's path
	Recipe string       `json:"recipe"` // hash of the format and the options
	Source local.Digest `json:"source"`
	Output local.Digest `json:"output"` // without Changed, which renaming and mounting alter

	Made int64 `json:"made,omitempty"` // Unix nanoseconds; if 0, that is the time of Output

	FullAudio bool `json:"full_audio,omitempty"` // see [conversion.hasFullAudio]

	Reviewed reviewMark `json:"reviewed,omitempty"`

	outcome.FlawReport
	Checked bool           `json:"checked,omitempty"` // a mesh that finds damage has made it, so the flaws are complete
	Refused *strictRefusal `json:"refused,omitempty"` // a later result that did not get this name

	// From is the [recordedPath] of the source, which need not be UTF-8. It is set only if a folder was
	// converted: a single result may be a clip or an edit in its own right.
	From []byte `json:"from,omitempty"`
}

func (r resultRecord) made() int64 { return cmp.Or(r.Made, r.Output.Written) }

// recordStore remembers finished files, so that they are skipped and never mistaken for
// somebody else's. They are kept next to the config, which leaves the destination clean. Each
// line of their files is a record, and the last for a name counts.
type recordStore struct {
	dir string     // empty if there is no place for them
	mu  sync.Mutex // serializes appends
}

// recordedPath returns a path without links to folders. The file itself may be a link.
func recordedPath(path string) string {
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// place returns the file that has the record of a destination, and its name there. Records are
// spread by hash, so that a search reads little of them, whatever the shape of the folders.
func (r *recordStore) place(destination string) (file, name string) {
	name = local.ShortHash(recordedPath(destination))
	return filepath.Join(r.dir, name[:3]+".jsonl"), name
}

// find returns the record of a destination, or a zero one.
func (r *recordStore) find(destination string) (found resultRecord) {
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
		var one resultRecord
		if strings.Contains(lines.Text(), name) && json.Unmarshal(lines.Bytes(), &one) == nil && one.Name == name {
			found = one
		}
	}
	return found
}

func (r *recordStore) add(destination string, record resultRecord) error {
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
func (r *recordStore) duplicates(ctx context.Context, path string, sources func() pathSet) bool {
	record := r.find(path)
	original := string(record.From)
	if original == "" || !sources().has(original) {
		return false
	}
	remade := r.find(original).made() >= record.made() // perhaps from this file
	return !remade && record.Output.Describes(ctx, path) && record.Source.Describes(ctx, original)
}
