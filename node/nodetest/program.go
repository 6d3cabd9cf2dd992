package nodetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Program builds the malla binary and returns its path, for tests that run nodes as separate
// processes.
func Program(t testing.TB) string {
	t.Helper()
	os.Setenv("MALLA_ALLOW_SLEEP", "true") // tests leave the machine's power management alone; t.Setenv refuses parallel ones
	path := filepath.Join(t.TempDir(), "malla")
	build := exec.CommandContext(t.Context(), "go", "run", "-exec", "cp", "malla", path) // unlike go build, it caches the linked program
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build malla: %v\n%s", err, said)
	}
	return path
}
