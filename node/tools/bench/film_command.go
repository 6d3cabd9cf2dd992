package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
)

// A filmCommand is one malla transcode.
type filmCommand struct {
	film   filmFile
	output string // name of the result
	flags  []string
	mesh   *rig   // nil: the command uses only this machine
	path   string // folder in which the command looks for programs first; empty: none
	cold   bool   // the film stays in memory only for seconds, like one that is larger than that
	sample func() // is called ten times a second while the command runs; may be nil
}

// A filmRun is what a [filmCommand] took.
type filmRun struct {
	transcoded
	began   time.Time
	result  float64 // bytes
	ioBytes         // of the command and its children
}

// transcodeFilm runs the command with an empty cache, checks its result and removes it.
func (s settings) transcodeFilm(ctx context.Context, c filmCommand) (run filmRun, err error) {
	home, err := os.MkdirTemp(s.dir, "home-")
	if err != nil {
		return run, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(home)) }()
	output, env := filepath.Join(home, c.output), cleanEnvironment(home)
	program, args := s.program, append([]string{"transcode", c.film.path, output, "--json"}, c.flags...)
	if c.mesh != nil {
		program, args = c.mesh.OnClient(program, append(args, "--server", c.mesh.URL(0)))
		env = append(env, "MALLA_TOKEN="+c.mesh.user.Token)
	}
	if c.path != "" {
		env = append(env, "PATH="+c.path+string(os.PathListSeparator)+os.Getenv("PATH"))
	}
	var out, said bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = env, &out, &said
	if c.cold {
		defer keepOutOfMemory(ctx, c.film.path)()
	}
	if run, err = measureCommand(cmd, c.sample); err != nil {
		return run, fmt.Errorf("malla transcode: %w: %s%s", err, &said, &out)
	}
	if err := json.NewDecoder(&out).Decode(&struct{ Job *httpapi.Job }{&run.job}); err != nil {
		return run, fmt.Errorf("output of malla transcode: %w", err)
	}
	run.result, err = c.film.checkResult(ctx, output)
	return run, err
}

// measureCommand runs cmd. No other child of ours may end meanwhile: Linux adds the bytes of a child, with
// those of its children, to the process that waits for it.
func measureCommand(cmd *exec.Cmd, sample func()) (run filmRun, err error) {
	flushDisks()
	before, err := ownBytes()
	if err != nil {
		return run, err
	}
	run.began = time.Now()
	if err := cmd.Start(); err != nil {
		return run, err
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for tick := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-tick:
			peak, _ := peakMemory(cmd.Process.Pid) // it may just have ended
			run.memory = max(run.memory, uint64(peak))
			if sample != nil {
				sample()
			}
		case failed := <-ended:
			run.seconds = time.Since(run.began).Seconds()
			after, err := ownBytes()
			run.ioBytes = ioBytes{after.read - before.read, after.fromDisk - before.fromDisk, after.written - before.written}
			return run, errors.Join(failed, err)
		}
	}
}

// ioBytes are what processes have read from files, pipes and sockets, what the system has fetched from disks for that, and what
// they have written to disks.
type ioBytes struct{ read, fromDisk, written float64 }

// ownBytes returns those of this process and its ended children.
func ownBytes() (n ioBytes, err error) {
	text, err := os.ReadFile("/proc/self/io")
	if err == nil {
		var other float64
		_, err = fmt.Sscanf(string(text), "rchar: %f\nwchar: %f\nsyscr: %f\nsyscw: %f\nread_bytes: %f\nwrite_bytes: %f",
			&n.read, &other, &other, &other, &n.fromDisk, &n.written)
	}
	return n, err
}

// keepOutOfMemory drops a file from the page cache now and every two seconds, until stop is called.
func keepOutOfMemory(ctx context.Context, path string) (stop func()) {
	dropFromCache(path)
	ctx, cancel := context.WithCancel(ctx)
	var dropping sync.WaitGroup
	dropping.Go(func() {
		for retry.Sleep(ctx, 2*time.Second) {
			dropFromCache(path)
		}
	})
	return func() { cancel(); dropping.Wait() }
}
