package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi/cli/shrink"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A libraryFilm is made from the real footage.
type libraryFilm struct {
	name, filters, options string
	from, seconds          int
}

// Versions of FFmpeg take the tags of HDR from a filter, or from options.
const (
	hdrFilter = "format=yuv420p10le,setparams=color_primaries=bt2020:color_trc=smpte2084:colorspace=bt2020nc"
	hdrTags   = " -color_primaries bt2020 -color_trc smpte2084 -colorspace bt2020nc"
)

var mixedLibrary = []libraryFilm{
	{"Grain.mkv", "noise=c0s=5:c0f=t", "-c:v libx264 -preset veryfast -g 48 -crf 14 -c:a ac3 -ac 6", 0, 42},
	{"Camera.mp4", "null", "-c:v libx264 -preset veryfast -g 24 -crf 12 -c:a aac", 20, 22},
	{"Broadcast.ts", "null", "-c:v mpeg2video -g 12 -bf 2 -b:v 6M -c:a mp2", 0, 16},
	{"Old.avi", "null", "-c:v mpeg4 -g 120 -q:v 2 -c:a ac3", 26, 14},
	{"HDR.mkv", hdrFilter, "-c:v libx264 -preset veryfast -crf 8 -c:a eac3" + hdrTags, 4, 10},
	{"Lean.mkv", "null", "-c:v libx264 -preset veryfast -crf 25 -c:a aac", 0, 42},
}

// shrinkPart measures malla shrink.
func shrinkPart(ctx context.Context, s settings, out *report) error {
	var err error
	if s.wants("alone") {
		err = s.shrinkAlone(ctx, out)
	}
	if err == nil && s.wants("3") {
		err = s.shrinkOnNodes(ctx, out)
	}
	if err == nil && s.wants("reads") {
		err = s.shrinkAgain(ctx, out)
	}
	return err
}

// newLibrary makes a new folder with some films.
func (s settings) newLibrary(ctx context.Context, films []libraryFilm) (string, error) {
	footage, err := s.realFilm(ctx)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(s.dir, "library")
	if err != nil {
		return "", err
	}
	for _, f := range films {
		cached, path := filepath.Join(s.cache, "library-"+f.name), filepath.Join(dir, f.name)
		err := testmedia.Cached(ctx, cached, func(ctx context.Context, to string) error {
			args := fmt.Sprintf("-f lavfi -i anoisesrc=r=48000:a=0.1:c=pink -t %d -vf %s %s", f.seconds, f.filters, f.options)
			err := ffmpeg(ctx, slices.Concat([]string{"-ss", fmt.Sprint(f.from), "-i", footage}, strings.Fields(args), []string{to + f.name})...)
			return errors.Join(err, os.Rename(to+f.name, to))
		})
		data, failed := os.ReadFile(cached)
		yesterday := time.Now().AddDate(0, 0, -1)
		if err := errors.Join(err, failed, os.WriteFile(path, data, 0o644), os.Chtimes(path, yesterday, yesterday)); err != nil {
			return "", err
		}
	}
	return dir, nil
}

// A shrinkRun is one run of malla shrink.
type shrinkRun struct {
	filmRun
	films map[string]shrink.Result // by name
	total shrink.Summary
}

func (s settings) shrink(ctx context.Context, env []string, args ...string) (run shrinkRun, err error) {
	var out, said bytes.Buffer
	cmd := exec.CommandContext(ctx, s.program, append([]string{"shrink", "--json"}, args...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(cleanEnvironment(s.dir), env...), &out, &said
	if run.filmRun, err = measureCommand(cmd, nil); err != nil {
		return run, fmt.Errorf("malla shrink: %w: %.1000s%.1000s", err, &said, &out)
	}
	run.films = map[string]shrink.Result{}
	for line := range bytes.Lines(out.Bytes()) {
		var film shrink.Result
		if json.Unmarshal(line, &film) == nil && film.Path != "" {
			run.films[filepath.Base(film.Path)] = film
		} else if err := json.Unmarshal(line, &run.total); err != nil {
			return run, fmt.Errorf("output of malla shrink: %w", err)
		}
	}
	return run, nil
}

func (s settings) shrinkAlone(ctx context.Context, out *report) error {
	const mostTime, mostError = 1.2, 0.15
	dir, err := s.newLibrary(ctx, mixedLibrary)
	if err != nil {
		return err
	}
	loop := map[string]float64{}
	for _, f := range mixedLibrary {
		const options = "-map 0 -c copy -c:v libx265 -preset medium -crf 18 -x265-params log-level=error"
		if loop[f.name], err = timedFFmpeg(ctx, filepath.Join(dir, f.name), options, filepath.Join(s.dir, "plain.mkv")); err != nil {
			return err
		}
	}
	real, err := s.shrink(ctx, nil, dir)
	if err != nil {
		return err
	}
	if dir, err = s.newLibrary(ctx, mixedLibrary); err != nil {
		return err
	}
	dry, err := s.shrink(ctx, nil, dir, "--dry-run")
	if err != nil {
		return err
	}

	var all, replaced float64
	megabytes := func(n int64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }
	rows := [][]string{{"film", "size", "expected", "result", "ffmpeg", ""}}
	for _, f := range mixedLibrary {
		got := real.films[f.name]
		if all += loop[f.name]; got.Status == "shrunk" {
			replaced += loop[f.name]
		}
		rows = append(rows, []string{f.name, megabytes(got.Size), megabytes(dry.films[f.name].ExpectedSize), megabytes(got.NewSize),
			seconds(loop[f.name]), got.ReasonText})
	}
	saving := float64(dry.total.Saved) / float64(real.total.Saved)
	out.title("malla shrink on one machine: real footage at 576p, single runs. The dry run took %s", seconds(dry.seconds))
	out.table(rows)
	out.table([][]string{
		{"", "baseline", "result", "ratio", "limit", "verdict"},
		{"time, against a loop of ffmpeg", seconds(all), seconds(real.seconds), ratio(real.seconds / all), ratio(mostTime),
			out.atMost(real.seconds/all, mostTime)},
		{"  if the loop knew which films to skip", seconds(replaced), seconds(real.seconds), ratio(real.seconds / replaced), "", ""},
		{"expected saving, against the real one", megabytes(real.total.Saved), megabytes(dry.total.Saved), ratio(saving), "0.85 to 1.15",
			out.atMost(math.Abs(saving-1), mostError)},
	})
	return nil
}

func (s settings) shrinkOnNodes(ctx context.Context, out *report) error {
	const least = 2.7
	var took, used []float64
	for _, nodes := range []int{1, 3} {
		dir, err := s.newLibrary(ctx, mixedLibrary[1:5])
		if err != nil {
			return err
		}
		m, err := startRig(ctx, s, mesh.Config{Nodes: nodes, Cores: s.cores, Flags: []string{"--slots", "1"}})
		if err != nil {
			return err
		}
		var pids []int
		for i := range nodes {
			pids = append(pids, m.PID(i))
		}
		var run shrinkRun
		cpu, err := cpuDuring(pids, func() (err error) {
			run, err = s.shrink(ctx, []string{"MALLA_TOKEN=" + m.user.Token}, dir, "--server", m.URL(0))
			return err
		})
		if err := errors.Join(err, m.Close()); err != nil {
			return err
		}
		say("  %d nodes: %.1f s and %.1f CPU seconds for %d films", nodes, run.seconds, cpu, run.total.Shrunk)
		took, used = append(took, run.seconds), append(used, cpu)
	}

	gain := took[0] / took[1]
	out.title("malla shrink on nodes of %g cores (%s): four of those films, single runs", s.cores, mesh.ThrottleKind())
	out.table([][]string{
		{"", "one node", "three nodes", "ratio", "limit", "verdict"},
		{"time", seconds(took[0]), seconds(took[1]), ratio(gain), ratio(least), out.atLeast(gain, least)},
		{"  at equal CPU time", seconds(used[0]), seconds(used[1]), ratio(gain * used[1] / used[0]), "", ""},
	})
	return nil
}

// shrinkAgain measures a second run. Its files are sparse, so the first finds at once that they cannot be shrunk.
func (s settings) shrinkAgain(ctx context.Context, out *report) error {
	dir := filepath.Join(s.dir, "library")
	if err := writeSparseFilms(dir, func(string) error { return nil }); err != nil {
		return err
	}
	if _, err := s.shrink(ctx, nil, dir); err != nil {
		return err
	}
	run, err := s.shrink(ctx, nil, dir)
	if err != nil {
		return err
	}
	reportSecondRun(out, run.filmRun)
	return os.RemoveAll(dir)
}
