package node

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// A SettingError means that a node cannot start until somebody corrects a flag, a variable, or a
// file that one of them names. Other errors, such as a port in use, may pass by themselves.
type SettingError struct{ Err error }

func (e *SettingError) Error() string { return e.Err.Error() }
func (e *SettingError) Unwrap() error { return e.Err }

// InvalidSetting returns err as a [SettingError]. It leaves nil unchanged, and also the error of a
// disk that is full, failing or perhaps not mounted yet.
func InvalidSetting(err error) error {
	var file *fs.PathError
	var system syscall.Errno
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrPermission):
		if errors.As(err, &file) && belowEmptyFolder(file.Path) {
			return err
		}
	case errors.As(err, &system) && system != syscall.ENOTDIR && system != syscall.EISDIR:
		return err
	}
	return &SettingError{err}
}

// belowEmptyFolder reports whether the closest existing folder above path is empty, like a mount
// point without its disk.
func belowEmptyFolder(path string) bool {
	above := filepath.Dir(path)
	dir, err := os.Open(above)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) && above != path && belowEmptyFolder(above)
	}
	defer dir.Close()
	_, err = dir.Readdirnames(1)
	return err == io.EOF
}

// checkPortsDiffer returns an error if two flags in c.Given have the same address. That would
// otherwise look like a port that another program uses for a while.
func (c Config) checkPortsDiffer() error {
	flags := map[string]string{} // address -> flag
	for _, a := range []struct{ flag, addr string }{
		{"http", c.HTTP},
		{"http-redirect", c.Redirect},
		{"jellyfin-http", c.JellyfinHTTP},
		{"gossip", c.Gossip},
		{"peer", c.Peer},
	} {
		if _, port, _ := net.SplitHostPort(a.addr); port == "" || port == "0" || !slices.Contains(c.Given, a.flag) {
			continue
		}
		if other := flags[a.addr]; other != "" {
			return fmt.Errorf("--%s and --%s are both %s: give each its own port", other, a.flag, a.addr)
		}
		flags[a.addr] = a.flag
	}
	return nil
}

// checkAddress returns an error unless addr is HOST:PORT or :PORT with a possible port.
func checkAddress(addr string) error {
	_, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	return err
}
