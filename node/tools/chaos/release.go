package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/tools/mesh"
)

// unpack puts the source as it was at a commit into a new directory below dir.
func unpack(ctx context.Context, commit, dir string) (source string, err error) {
	source = filepath.Join(dir, "source-"+commit)
	if err := os.Mkdir(source, 0o700); err != nil {
		return "", err
	}
	archive := exec.CommandContext(ctx, "sh", "-c", `git -C "$(git rev-parse --show-toplevel)" archive "$0" | tar -x -C "$1"`, commit, source)
	if out, err := archive.CombinedOutput(); err != nil {
		return "", fmt.Errorf("the source of %s: %w\n%s", commit, err, out)
	}
	return source, nil
}

// lastLevel is the last commit whose program knows a level less of the agreed state than
// ours: from there on people upgrade, and may go back until all nodes have.
func lastLevel(ctx context.Context) (string, error) {
	log := exec.CommandContext(ctx, "sh", "-c",
		`git -C "$(git rev-parse --show-toplevel)" log -1 --format=%h^ -G"^const Level" -- cluster/state/level.go | xargs git rev-parse --short`)
	said, err := log.Output()
	if err != nil || len(said) == 0 {
		return "", fmt.Errorf("a copy without its history has no release before this one: %w", err)
	}
	return strings.TrimSpace(string(said)), nil
}

// upgrade replaces the program of all nodes, one after the other, and goes back once with
// one that the seed says. It returns once the mesh uses what the new version can.
func upgrade(ctx context.Context, m *mesh.Mesh, before, after string, r *rand.Rand, say func(string, ...any)) error {
	regretted := r.IntN(m.Len() - 1) // from the last one on there is no way back
	replace := func(i int, program, what string) error {
		ready, cancel := context.WithTimeout(ctx, 3*time.Minute) // others may keep the processors busy
		defer cancel()
		err := errors.Join(m.Replace(i, program), m.Ready(ready, i))
		say("%s %s", m.Name(i), what)
		return err
	}
	for n, i := range r.Perm(m.Len()) {
		if err := replace(i, after, "is upgraded"); err != nil {
			return err
		}
		if n == regretted {
			if err := errors.Join(replace(i, before, "goes back"), replace(i, after, "is upgraded again")); err != nil {
				return err
			}
		}
	}
	agreed, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_, err := m.Said(agreed, regexp.MustCompile(fmt.Sprintf("all nodes are upgraded.*level=%d", state.Level)))
	return err
}
