package suite

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"malla/node/nodetest/repo"
)

// FastCompile is a flag for tests that build another version of malla. It halves the time that
// malla's own packages take to compile, and leaves the libraries as they are in the build cache.
const FastCompile = "-gcflags=malla/...=-l -dwarf=false"

// Missing ends a test that lacks a tool. The test fails if MALLA_TEST_CI is set, and is skipped
// otherwise.
func Missing(t testing.TB, tool string) {
	t.Helper()
	if inCI() {
		t.Fatalf("needs %s, which is missing; see .github/TESTING.md#tools", tool)
	}
	t.Skipf("needs %s, which is missing", tool)
}

// Tool returns the path of a program, which may have several names, or calls [Missing]. The test is
// [Slow], so that the quick tests are the same on every machine.
func Tool(t testing.TB, names ...string) string {
	t.Helper()
	Slow(t)
	for _, name := range names {
		for _, dir := range []string{"", filepath.Join(repo.Root, ".cache/tools/bin"), "/usr/sbin"} {
			if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
				return path
			}
		}
	}
	Missing(t, names[0])
	return ""
}

// Chromium is like [Tool] for Chromium or Chrome. It prefers the headless shell, which starts faster.
func Chromium(t testing.TB) string {
	t.Helper()
	return Tool(t, "chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "headless-shell", "chrome",
		"/Applications/Chromium.app/Contents/MacOS/Chromium", "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome")
}

// NodeModule is like [Tool] for a file or folder of a package in .ci/package.json, and for Node.js.
func NodeModule(t testing.TB, name string) string {
	t.Helper()
	Tool(t, "node")
	path := filepath.Join(repo.Root, ".ci/node_modules", name)
	if _, err := os.Stat(path); err != nil {
		Missing(t, name+" from npm")
	}
	return path
}

// Commit is like [Tool] for the sources of an earlier commit.
func Commit(t testing.TB, commit string) {
	t.Helper()
	if exec.CommandContext(t.Context(), Tool(t, "git"), "cat-file", "-e", commit+"^{commit}").Run() != nil {
		Missing(t, "the git history with commit "+commit)
	}
}
