package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"malla/node/nodetest/suite"
)

// built is the binary that all tests share, because linking it takes seconds.
var built struct {
	mu   sync.Mutex // guards path
	path string     // empty until a test needs it
}

func TestMain(m *testing.M) {
	m.Run()
	if built.path != "" {
		os.RemoveAll(filepath.Dir(built.path))
	}
}

// buildProgram returns the path of malla, as `make build` makes it in a new checkout.
func buildProgram(t *testing.T) string {
	t.Helper()
	build := exec.CommandContext(t.Context(), suite.Tool(t, "make"), "build")
	built.mu.Lock()
	defer built.mu.Unlock()
	if built.path != "" {
		return built.path
	}

	build.Dir = repository(t)
	build.Env = environment(t, build.Dir)
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("make build: %v\n%s", err, said)
	}

	dir, err := os.MkdirTemp("", "malla-docs-")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "malla")
	if err := os.Rename(filepath.Join(build.Dir, "bin", "malla"), path); err != nil {
		t.Fatal(err)
	}
	built.path = path
	return path
}
