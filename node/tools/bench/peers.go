package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
)

// A task is one row of the comparison with other servers.
type task struct {
	name string
	goal float64 // malla's time divided by the other server's, at most; 0: no goal
	only string  // the server that the goal is about; empty: the fastest one
}

// The tasks, in the order of the table.
var (
	firstScan    = task{name: "first scan", goal: 1}
	changedFiles = task{name: fmt.Sprintf("%d changed files appear", changedTitles), goal: 1}
	allArtists   = task{name: "getArtists", goal: 1}
	wordSearch   = task{name: "search for a word", goal: 1}
	newestAlbums = task{name: "newest albums", goal: 0.7}
	allAlbums    = task{name: fmt.Sprintf("all %d albums", peerAlbums), goal: 0.7}
	oneSong      = task{name: "first byte of a song at 128 kb/s", goal: 1}
	manySongs    = task{name: fmt.Sprintf("%d such songs at once", peerClients), goal: 1}
	davOne       = task{name: "small files over WebDAV, 1 client", goal: 1.5}
	davMany      = task{name: fmt.Sprintf("small files over WebDAV, %d clients", peerClients), goal: 2}
	s3Many       = task{name: fmt.Sprintf("small files over S3, %d clients", peerClients), goal: 0.6, only: "minio"}

	tasks = []task{firstScan, changedFiles, allArtists, wordSearch, newestAlbums, allAlbums, oneSong, manySongs, davOne, davMany, s3Many}
)

const peerClients = 16

// A contestant is a server and the tasks that it does in one run. Each run starts it without data.
type contestant struct {
	name    string // of its program
	measure func(ctx context.Context, program, dir string) (map[task]float64, error)
}

// timings are seconds: task -> server -> one figure for each run.
type timings map[task]map[string][]float64

// peers compares malla with other servers for music and for files.
func peers(ctx context.Context, s settings, out *report) error {
	var all []contestant
	if slices.Contains(s.peers, "music") {
		library, err := s.makeLibrary(ctx)
		if err != nil {
			return err
		}
		all = append(all, library.contestants(s)...)
	}
	if slices.Contains(s.peers, "files") {
		all = append(all, fileContestants(s)...)
	}
	programs := map[string]string{"malla": s.program}
	var skipped []string
	all = slices.DeleteFunc(all, func(c contestant) bool {
		if programs[c.name] == "" {
			programs[c.name], _ = exec.LookPath(c.name)
		}
		if programs[c.name] == "" {
			skipped = append(skipped, c.name)
		}
		return programs[c.name] == ""
	})
	times := timings{}
	for run := range s.runs {
		for _, c := range all {
			say("  run %d: %s", run+1, c.name)
			if err := times.run(ctx, s, c, programs[c.name]); err != nil {
				return fmt.Errorf("%s: %w", c.name, err)
			}
		}
		slices.Reverse(all)
	}
	out.title("malla beside other servers, medians of %d alternating runs", s.runs)
	out.table(times.rows(out))
	if len(skipped) > 0 {
		fmt.Fprintf(out.to, "\nSkipped, because they are not on the PATH: %s.\n", strings.Join(skipped, ", "))
	}
	return nil
}

// run adds one run of a server.
func (t timings) run(ctx context.Context, s settings, c contestant, program string) (err error) {
	dir, err := os.MkdirTemp(s.dir, c.name+"-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	flushDisks() // the run before has left work for the disk
	measured, err := c.measure(ctx, program, dir)
	for task, seconds := range measured {
		if t[task] == nil {
			t[task] = map[string][]float64{}
		}
		t[task][c.name] = append(t[task][c.name], seconds)
	}
	return err
}

// rows compares malla with each other server, run by run. The goal applies to the fastest.
func (t timings) rows(out *report) [][]string {
	rows := [][]string{{"", "malla", "other server", "its time", "malla / other", "single runs", "goal", "verdict"}}
	for _, task := range tasks {
		ours := t[task]["malla"]
		var others []string
		for name := range t[task] {
			if name != "malla" {
				others = append(others, name)
			}
		}
		slices.SortFunc(others, func(a, b string) int { return int(1e9 * (median(t[task][a]) - median(t[task][b]))) })
		if len(ours) > 0 && len(others) == 0 {
			rows = append(rows, []string{task.name, ms(1000 * median(ours)), "none", "", "", "", "", ""})
		}
		for i, name := range others {
			var ratios []float64
			for run, theirs := range t[task][name] {
				ratios = append(ratios, ours[run]/theirs)
			}
			goal, verdict := "", ""
			if task.only == name || task.only == "" && i == 0 {
				goal, verdict = ratio(task.goal), out.atMost(median(ratios), task.goal)
			}
			rows = append(rows, []string{
				task.name, ms(1000 * median(ours)), name, ms(1000 * median(t[task][name])),
				ratio(median(ratios)), ratio(slices.Min(ratios)) + " to " + ratio(slices.Max(ratios)), goal, verdict,
			})
		}
	}
	return rows
}

// atOnce runs work so many times at once, and returns when all have ended.
func atOnce(n int, work func(i int) error) error {
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { errs[i] = work(i) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// together is like [atOnce], and returns the seconds that it took.
func together(n int, work func(i int) error) (float64, error) {
	took, err := timed(func() error { return atOnce(n, work) })
	return took.Seconds(), err
}
