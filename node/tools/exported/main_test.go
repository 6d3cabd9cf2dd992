package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// TestExportedNamesOfEarlierReleasesCompile builds the program of each release against today's packages.
func TestExportedNamesOfEarlierReleasesCompile(t *testing.T) {
	suite.Slow(t)
	programs, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(programs) < 6 {
		t.Fatalf("got the programs %q and the error %v, want at least 6 programs", programs, err)
	}
	overlay, args := map[string]string{}, []string{"build", "-gcflags=-e -N -l -dwarf=false", "-overlay", filepath.Join(t.TempDir(), "overlay.json")}
	for _, file := range programs {
		dir := strings.TrimSuffix(file, ".txt") // exists only in the overlay
		overlay[filepath.Join(dir, "program.go")] = file
		args = append(args, "./"+filepath.ToSlash(dir))
	}
	text, err := json.Marshal(map[string]any{"Replace": overlay})
	if err == nil {
		err = os.WriteFile(args[3], text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", args...)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := build.CombinedOutput(); err != nil {
		t.Errorf("got %v, want programs that still compile:\n%s", err, output)
	}
}
