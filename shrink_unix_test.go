//go:build unix

package main

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestShrinkWithoutAServerSurvivesAKill(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	home, films := t.TempDir(), t.TempDir()
	made := ffmpegtest.Make(t, "film.mov", strings.Fields("-f lavfi -i testsrc2=s=128x96:r=10:d=1 -c:v libx264 -preset ultrafast -qp 1 -g 1")...)
	original := mediatest.Read(t, made)
	for _, name := range []string{"A.mov", "B.mov"} {
		path := filepath.Join(films, name)
		if os.WriteFile(path, original, 0o600) != nil || os.Chtimes(path, time.Time{}, time.Unix(1e9, 0)) != nil {
			t.Fatal("cannot write", path)
		}
	}
	shrink := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{"shrink", films}, args...)...)
		cmd.Env = []string{"MALLA_TEST_MAIN=1", "HOME=" + home, "PATH=" + os.Getenv("PATH")}
		return cmd
	}

	killed := shrink()
	results, err := killed.StdoutPipe()
	if err != nil || killed.Start() != nil || !bufio.NewScanner(results).Scan() {
		t.Fatal("the first film was not shrunk", err)
	}
	_, _ = killed.Process.Kill(), killed.Wait()
	if said, err := shrink().CombinedOutput(); err != nil || !bytes.Contains(said, []byte("Kept for --undo: 2 originals")) {
		t.Fatalf("the next run: %v: %s", err, said)
	}
	if said, err := shrink("--undo").CombinedOutput(); err != nil {
		t.Fatalf("undo: %v: %s", err, said)
	}
	for _, name := range []string{"A.mov", "B.mov"} {
		if !bytes.Equal(mediatest.Read(t, filepath.Join(films, name)), original) {
			t.Errorf("%s is not restored", name)
		}
	}
}
