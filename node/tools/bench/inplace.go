package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

const (
	scanLimit    = 8  // times as long as to read and hash the same files
	changedSongs = 40 // that come later
	changeLimit  = 3  // seconds until they are there
)

// inPlace has an empty node serve the folder of the songs where it lies. The least that takes
// is to read and hash them.
func inPlace(ctx context.Context, s settings, songs []string, out *report) (err error) {
	dir := filepath.Join(s.cache, "served") // on the disk of the songs, so that they need not be copied
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	for _, song := range songs {
		to := filepath.Join(dir, filepath.Base(filepath.Dir(song)), filepath.Base(song))
		if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.Link(song, to)); err != nil {
			return err
		}
	}
	before, err := timed(func() error { return hashAll(songs) })
	if err != nil {
		return err
	}
	first, change, err := s.serve(ctx, dir, songs)
	if err != nil {
		return err
	}
	behind, err := timed(func() error { return hashAll(songs) })
	if err != nil {
		return err
	}
	count, hashed := float64(len(songs)), (before+behind).Seconds()/2
	times := first.took.Seconds() / hashed
	out.title("The same songs in a folder that a node serves")
	out.table([][]string{
		{"", "time", "songs a second", "processor time a song", "limit", "verdict"},
		{fmt.Sprintf("read and hashed, %d at a time", runtime.NumCPU()), seconds(hashed), fmt.Sprintf("%.0f", count/hashed), "", "", ""},
		{
			"all are in the library", seconds(first.took.Seconds()), fmt.Sprintf("%.0f", count/first.took.Seconds()),
			fmt.Sprintf("%.1f ms", 1000*first.cpu/count), fmt.Sprintf("%d times as long, and it is %.1f", scanLimit, times),
			out.atMost(times, scanLimit),
		},
		{
			fmt.Sprintf("%d more, once they are written", changedSongs), seconds(change.Seconds()), "", "", seconds(changeLimit),
			out.atMost(change.Seconds(), changeLimit),
		},
	})
	return nil
}

// hashAll reads files as fast as this machine can.
func hashAll(paths []string) error {
	var all errgroup.Group
	all.SetLimit(runtime.NumCPU())
	for _, path := range paths {
		all.Go(func() error { return readInto(sha256.New(), path) })
	}
	return all.Wait()
}

// serve returns how long a node takes until all songs of a folder are in the library, and then
// until those are that somebody adds.
func (s settings) serve(ctx context.Context, dir string, songs []string) (first brought, change time.Duration, err error) {
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return first, 0, err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	admin, err := node.administrator(ctx)
	if err != nil {
		return first, 0, err
	}
	idle, err := cpuOf(node.PID(0))
	if err != nil {
		return first, 0, err
	}
	first.took, err = timed(func() error {
		if _, err := admin.AddSource(ctx, httpapi.NewSource{Dir: dir}); err != nil {
			return err
		}
		return waitServed(ctx, admin, len(songs))
	})
	if err != nil {
		return first, 0, err
	}
	busy, err := cpuOf(node.PID(0))
	if err != nil {
		return first, 0, err
	}
	first.cpu = busy - idle
	for i, song := range songs[:changedSongs] {
		data, err := os.ReadFile(song)
		if err == nil { // other bytes than before
			err = os.WriteFile(filepath.Join(dir, filepath.Base(filepath.Dir(song)), fmt.Sprint("more ", i, filepath.Ext(song))), append(data, 0), 0o644)
		}
		if err != nil {
			return first, 0, err
		}
	}
	change, err = timed(func() error { return waitServed(ctx, admin, len(songs)+changedSongs) })
	return first, change, err
}

// waitServed waits until so many files of the served folder are in the library.
func waitServed(ctx context.Context, admin *user, files int) error {
	for {
		all, err := admin.Sources(ctx)
		if err != nil || all[0].Files >= files {
			return err
		}
		if !retry.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("%d of %d files are in the library: %s", all[0].Files, files, all[0].Problem)
		}
	}
}
