package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"
)

// A config holds the last server and the login for each server. It is stored in config.json,
// readable only by its owner, because a valid token is as good as a password.
type config struct {
	Server string             `json:"server,omitempty"` // of the last login
	Logins map[string]account `json:"logins,omitempty"` // by server URL

	dir     string
	saveErr error // why the config cannot be saved, or nil
}

// An account is a saved login.
type account struct {
	User   string   `json:"user"`
	Token  string   `json:"token"`
	Others []string `json:"others,omitempty"` // other nodes of the mesh, tried if the server does not respond
	Given  []string `json:"given,omitempty"`  // the addresses in --server at the login, if there were several
	Mesh   string   `json:"mesh,omitempty"`   // id of the mesh
}

// loadConfig reads config.json in dir. A missing file counts as empty. A file that others can read
// is rejected, because its token may have been copied.
func loadConfig(dir string) (*config, error) {
	c := &config{dir: dir, Logins: map[string]account{}}
	file := filepath.Join(dir, "config.json")
	info, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	if err != nil {
		return nil, err
	}
	if runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0 {
		return nil, fmt.Errorf("other users can read %s, which contains your token: run chmod 600 %s. If others use this machine, also log out and in again",
			file, file)
	}
	if err := readJSON(file, c); err != nil {
		return nil, fmt.Errorf("%w; remove it and log in again", err)
	}
	return c, nil
}

func (c *config) save() error {
	if c.saveErr != nil {
		return c.saveErr
	}
	return writeJSON(filepath.Join(c.dir, "config.json"), c)
}

// uploads stores the URLs at which interrupted large uploads can be resumed, in uploads.json next
// to the config. It is safe for concurrent use.
type uploads struct {
	mu   sync.Mutex // guards the file
	file string
}

// resumableUpload is a resumable upload. Nodes discard it after a while, and later so does the client.
type resumableUpload struct {
	Location string    `json:"location"`
	Began    time.Time `json:"began"`
}

// forgetAfter is longer than the 24 hours for which nodes keep an idle upload, because a large
// upload may take days.
const forgetAfter = 7 * 24 * time.Hour

// location returns the URL at which to resume an upload, or "" if there is none.
func (u *uploads) location(key string) string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.read()[key].Location
}

// remember saves the URL at which to resume an upload; "" removes it. If saving fails, the data
// only has to be sent again.
func (u *uploads) remember(key, location string) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	all := u.read()
	if _, known := all[key]; location == "" && !known {
		return nil
	}
	for k, old := range all {
		if time.Since(old.Began) > forgetAfter {
			delete(all, k)
		}
	}
	delete(all, key)
	if location != "" {
		all[key] = resumableUpload{location, time.Now().UTC()}
	}
	return writeJSON(u.file, all)
}

// read returns the saved uploads. The caller must hold u.mu.
func (u *uploads) read() map[string]resumableUpload {
	all := map[string]resumableUpload{}
	if readJSON(u.file, &all) != nil {
		clear(all)
	}
	return all
}

func readJSON(file string, v any) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// writeJSON replaces file atomically, so that a crash leaves either the old or the new version.
// Only the owner can read it.
func writeJSON(file string, v any) error {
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
