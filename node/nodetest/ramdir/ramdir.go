// Package ramdir gives the nodes of a test data directories in memory, where fsync costs nothing and
// never stalls. Tests of durability and of served folders need t.TempDir instead.
package ramdir

import (
	"os"
	"testing"
)

// New returns an empty directory that is removed when the test ends. It lies in MALLA_TEST_RAM, which
// `make test` sets if the machine has a large enough tmpfs, and otherwise comes from t.TempDir.
func New(t testing.TB) string {
	t.Helper()
	parent := os.Getenv("MALLA_TEST_RAM")
	if _, benchmark := t.(*testing.B); parent == "" || benchmark {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		t.Fatalf("MALLA_TEST_RAM: %v", err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
