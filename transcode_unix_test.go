//go:build unix

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestTranscodeWithoutAServer(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	home := t.TempDir()
	nodes := filepath.Join(home, "Library/Caches/malla/transcode") // where macOS has it too
	expired := filepath.Join(nodes, "expired")
	for _, err := range []error{os.MkdirAll(expired, 0o700), os.Chtimes(expired, time.Time{}, time.Unix(1, 0)), nodetest.Song(t.Context(), filepath.Join(home, "a.wav"), 1)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "transcode", filepath.Join(home, "a.wav"), filepath.Join(home, "b.flac"))
	cmd.Env = []string{"MALLA_TEST_MAIN=1", "HOME=" + home, "XDG_CACHE_HOME=" + filepath.Join(home, "Library/Caches"), "PATH=" + os.Getenv("PATH")}
	if said, err := cmd.CombinedOutput(); err != nil || !bytes.Contains(said, []byte("use --invite")) {
		t.Fatalf("%v: %s", err, said)
	}
	if made, err := os.ReadFile(filepath.Join(home, "b.flac")); !bytes.HasPrefix(made, []byte("fLaC")) {
		t.Errorf("the result is no FLAC file: %v", err)
	}
	if left, err := os.ReadDir(nodes); err != nil || len(left) > 0 {
		t.Errorf("left in the cache: %v, %v, want none", left, err)
	}
}
