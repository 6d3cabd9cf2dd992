package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"malla/httpapi/api"
	"malla/httpapi/cli/checked"
	"malla/httpapi/cli/local"
)

// checkPart measures malla check.
func checkPart(ctx context.Context, s settings, out *report) error {
	const limit = 1.05
	footage, err := s.realFilm(ctx)
	if err != nil {
		return err
	}

	rows := [][]string{{"files", "ffmpeg -f null", "malla check", "ratio", "verdict"}}
	for _, c := range []struct {
		name         string
		films, loops int
	}{{"one film", 1, 8}, {"a folder of three films", 3, 2}} {
		dir := filepath.Join(s.dir, c.name)
		films, err := loopFilms(ctx, footage, dir, c.films, c.loops)
		if err != nil {
			return err
		}
		theirs, ours, err := s.compareCheck(ctx, films)
		if err = errors.Join(err, os.RemoveAll(dir)); err != nil {
			return err
		}
		rows = append(rows, []string{c.name, seconds(theirs), seconds(ours), ratio(ours / theirs), out.atMost(ours/theirs, limit)})
	}
	out.title("malla check beside FFmpeg on all cores, at most %g times as long: real footage in H.264 with AC-3", limit)
	out.table(rows)
	return s.checkAgain(ctx, out)
}

// loopFilms makes a folder of films that repeat the footage, with audio.
func loopFilms(ctx context.Context, footage, dir string, count, loops int) (films []string, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	for i := range count {
		films = append(films, filepath.Join(dir, fmt.Sprint(i, ".mkv")))
		err := ffmpeg(ctx, "-stream_loop", strconv.Itoa(loops-1), "-i", footage, "-f", "lavfi", "-i", "anoisesrc=r=48000", "-shortest",
			"-c:v", "copy", "-c:a", "ac3", "-ac", "2", films[i])
		if err != nil {
			return nil, err
		}
	}
	return films, nil
}

// compareCheck returns the seconds of a loop of FFmpeg, and of malla check.
func (s settings) compareCheck(ctx context.Context, films []string) (theirs, ours float64, err error) {
	for _, film := range films {
		took, err := timedFFmpeg(ctx, film, "-map 0 -f null", "-")
		if err != nil {
			return 0, 0, err
		}
		theirs += took
	}

	cmd := exec.CommandContext(ctx, s.program, "check", filepath.Dir(films[0]))
	cmd.Env = cleanEnvironment(s.dir)
	ours, err = timedCommand(cmd)
	return theirs, ours, err
}

// checkAgain measures a second run. The results are written without a first run.
func (s settings) checkAgain(ctx context.Context, out *report) error {
	dir := filepath.Join(s.dir, "library")
	err := writeSparseFilms(dir, func(path string) error {
		version, _ := local.Stat(path)
		return checked.Remember(filepath.Join(s.dir, "config"), path, version, api.CheckResult{Status: api.FileIntact})
	})
	if err != nil {
		return err
	}

	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, s.program, "check", dir)
	cmd.Env, cmd.Stdout, cmd.Stderr = cleanEnvironment(s.dir), &said, &said
	run, err := measureCommand(cmd, nil)
	if err != nil { // as after reading any of these files, which have only zeros
		return fmt.Errorf("malla check: %w: %.1000s", err, &said)
	}
	reportSecondRun(out, run)
	return os.RemoveAll(dir)
}

const sparseFilms, sparseFilmSize = 10_000, 1 << 30

// writeSparseFilms makes a large library that takes no space, and calls made for each file.
func writeSparseFilms(dir string, made func(path string) error) error {
	for i := range sparseFilms {
		path := filepath.Join(dir, fmt.Sprint("Film ", i), fmt.Sprint("Film ", i, ".mkv"))
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, nil, 0o644), os.Truncate(path, sparseFilmSize), made(path))
		if err != nil {
			return err
		}
	}
	return nil
}

func reportSecondRun(out *report, run filmRun) {
	const mostSeconds, mostMB = 10, 200
	megabytes := float64(run.memory) / 1e6
	out.title("A second run over %d unchanged files", sparseFilms)
	out.table([][]string{
		{"", "result", "limit", "verdict"},
		{"time", seconds(run.seconds), seconds(mostSeconds), out.atMost(run.seconds, mostSeconds)},
		{"memory", fmt.Sprintf("%.0f MB", megabytes), fmt.Sprint(mostMB, " MB"), out.atMost(megabytes, mostMB)},
		{"read, mostly results", fmt.Sprintf("%.0f MB", run.read/1e6), "no film", out.atMost(run.read, sparseFilmSize/10)},
	})
}
