// Package local reads the files of this machine for commands, and keeps what they remember about them: their
// digests, and where their uploads can be resumed.
package local

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// ReadJSON decodes a file into v.
func ReadJSON(file string, v any) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// WriteJSON replaces file atomically, so that a crash leaves either the old or the new version.
// Only the owner can read it.
func WriteJSON(file string, v any) error {
	data, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	dir := filepath.Dir(file)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	tmp, err := os.CreateTemp(dir, ".new-*") // created with mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name()) // no effect after the rename
	if _, err := tmp.Write(append(data, '\n')); err != nil {
		tmp.Close()
		return err
	}
	if err := tmp.Close(); err != nil {
		return err
	}
	return os.Rename(tmp.Name(), file)
}

// WithoutPath removes the path from an error whose message names it already.
func WithoutPath(err error) error {
	if about, ok := errors.AsType[*fs.PathError](err); ok {
		return about.Err
	}
	return err
}

// Extension returns the extension of a file in lower case, without the dot.
func Extension(path string) string {
	return strings.ToLower(strings.TrimPrefix(filepath.Ext(path), "."))
}

// PartFile returns the name of an incomplete download. The hash in it prevents resuming with a
// different version of the file.
func PartFile(dst, sum string) string {
	dir, name := filepath.Split(dst)
	const most = 200 // bytes; file systems allow at most 255
	return filepath.Join(dir, fmt.Sprintf("%s.%.8s.part", strings.ToValidUTF8(name[:min(len(name), most)], ""), sum))
}

// LargeFile is the size in bytes from which the resume URL of an upload is saved. Smaller files are
// quicker to send again.
const LargeFile = 8 << 20

// Uploads stores the URLs at which interrupted large uploads can be resumed, in uploads.json next
// to the config. It is safe for concurrent use.
type Uploads struct {
	mu   sync.Mutex // guards the file
	file string
}

// UploadsIn returns the uploads that are saved in a directory.
func UploadsIn(dir string) *Uploads { return &Uploads{file: filepath.Join(dir, "uploads.json")} }

// resumableUpload is a resumable upload. Nodes discard it after a while, and later so does the client.
type resumableUpload struct {
	Location string    `json:"location"`
	Began    time.Time `json:"began"`
}

// forgetAfter is longer than the 24 hours for which nodes keep an idle upload, because a large
// upload may take days.
const forgetAfter = 7 * 24 * time.Hour

// Location returns the URL at which to resume an upload, or "" if there is none.
func (u *Uploads) Location(key string) string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.read()[key].Location
}

// Remember saves the URL at which to resume an upload; "" removes it. If saving fails, the data
// only has to be sent again.
func (u *Uploads) Remember(key, location string) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	all := u.read()
	if _, known := all[key]; location == "" && !known {
		return nil
	}
	maps.DeleteFunc(all, func(_ string, old resumableUpload) bool { return time.Since(old.Began) > forgetAfter })
	delete(all, key)
	if location != "" {
		all[key] = resumableUpload{location, time.Now().UTC()}
	}
	return WriteJSON(u.file, all)
}

// read returns the saved uploads. The caller must hold u.mu.
func (u *Uploads) read() map[string]resumableUpload {
	all := map[string]resumableUpload{}
	if ReadJSON(u.file, &all) != nil {
		clear(all)
	}
	return all
}
