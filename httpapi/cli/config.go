package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"malla/httpapi/cli/local"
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
	if err := local.ReadJSON(file, c); err != nil {
		return nil, fmt.Errorf("%w; remove it and log in again", err)
	}
	return c, nil
}

func (c *config) save() error {
	if c.saveErr != nil {
		return c.saveErr
	}
	return local.WriteJSON(filepath.Join(c.dir, "config.json"), c)
}
