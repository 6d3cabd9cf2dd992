// Package faultinject builds a malla binary whose clock and disk can be made to fail at run time,
// for tools that test how a mesh reacts.
//
// The normal binary has no flag, variable or build tag for this, and it is statically linked, so a
// preloaded library cannot intercept its system calls. Instead, go build -overlay replaces some
// files of the standard library with versions that have hooks, and adds a file to package main that
// uses them.
package faultinject

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

// Variable is the environment variable that names the file from which a node reads its [Ailment].
const Variable = "MALLA_AILMENT"

// An Ailment describes the faults of a node's machine. The zero value means no faults.
type Ailment struct {
	Clock time.Duration // how far the clock is ahead
	Disk  Disk
	Lag   time.Duration // added to each write
}

// A Disk is a kind of disk fault.
type Disk string

const (
	Full      Disk = "full"   // files cannot grow
	FailsOnce Disk = "once"   // only the next write fails
	LosesAll  Disk = "losing" // power loss: unsynced data is lost and the process dies
)

// Write writes a to file. The node that reads the file applies the faults within a few hundredths
// of a second.
func (a Ailment) Write(file string) error {
	text, err := json.Marshal(a)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file+".new", text, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

//go:embed inside/*.go
var inside embed.FS

// Build compiles the program of the module that contains dir, with hooks, into the file out. The
// first build takes minutes, because it also compiles the standard library.
func Build(ctx context.Context, dir, out string) error {
	module, err := command(ctx, dir, "go", nil, "list", "-m", "-f", "{{.Dir}}")
	if err != nil {
		return err
	}
	root, err := command(ctx, dir, "go", nil, "env", "GOROOT")
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "malla-ailing-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	// A Go that go itself has fetched lies among the modules, where nothing may be
	// replaced: it is used under another name.
	library := filepath.Join(scratch, "go")
	if err := os.Symlink(root, library); err != nil {
		return err
	}
	replaced := map[string]string{}
	put := func(name string, text []byte) error {
		replaced[name] = filepath.Join(scratch, fmt.Sprint(len(replaced), ".go"))
		return os.WriteFile(replaced[name], text, 0o600)
	}
	for _, h := range hooks {
		name := filepath.Join(library, "src", strings.ReplaceAll(h.file, "ARCH", runtime.GOARCH))
		text, err := h.hang(name)
		if err := errors.Join(err, put(name, text)); err != nil {
			return err
		}
	}
	files, err := inside.ReadDir("inside")
	if err != nil {
		return err
	}
	for _, f := range files {
		text, err := inside.ReadFile("inside/" + f.Name())
		if err := errors.Join(err, put(filepath.Join(module, "ailing_"+f.Name()), text)); err != nil {
			return err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return err
	}
	overlay := filepath.Join(scratch, "overlay.json")
	if err := os.WriteFile(overlay, list, 0o600); err != nil {
		return err
	}
	_, err = command(ctx, dir, filepath.Join(library, "bin", "go"), []string{"GOROOT=" + library, "GOTOOLCHAIN=local"},
		"build", "-trimpath", "-buildvcs=false", "-overlay", overlay, "-tags", "ailing", "-o", out, module)
	return err
}

// command runs a go command there, with more variables, and returns what it prints.
func command(ctx context.Context, dir, program string, env []string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env = dir, append(append(os.Environ(), "CGO_ENABLED=0"), env...)
	var problem strings.Builder
	cmd.Stderr = &problem
	said, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, problem.String())
	}
	return strings.TrimSpace(string(said)), nil
}
