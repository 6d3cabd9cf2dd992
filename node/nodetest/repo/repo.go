// Package repo finds the repository that a test runs in.
package repo

import (
	"os"
	"path/filepath"
)

// Root is the top directory of the repository, or empty if the process was started outside of it. It is found before any
// test can change the working directory.
var Root = findRoot()

func findRoot() string {
	dir, _ := os.Getwd()
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}
