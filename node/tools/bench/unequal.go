package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

// An unequalBench measures whether every machine helps.
type unequalBench struct {
	speedupBench
	film string
}

func unequal(ctx context.Context, s settings, out *report) error {
	b := &unequalBench{speedupBench: speedupBench{s, out, filepath.Join(s.dir, "split.mp4"), [][]string{{"case", "baseline", "result", "ratio", "limit", "verdict"}}}}
	b.seconds = 0.6 * s.seconds // three minutes by default
	films, err := b.speedupFilms(ctx)
	b.film = films["mkv"]
	for _, c := range []struct {
		name    string
		measure func(context.Context) error
	}{{"mixed", b.mixed}, {"slow", b.slow}, {"pinned", b.pinned}} {
		if err == nil && s.wants(c.name) {
			err = c.measure(ctx)
		}
	}
	if err != nil {
		return err
	}
	out.title("unequal machines (%s): %g s of 360p to MP4", mesh.ThrottleKind(), 5*b.seconds)
	out.table(b.rows)
	return nil
}

// mixed compares nodes of the speeds 1, 1, 2 and 4 with one node that has the speed 4. Both meshes run at once, so that the drift of
// this machine cancels.
func (b *unequalBench) mixed(ctx context.Context) error {
	speeds := [][]float64{{1.25}, {1.25, 0.625, 0.3125, 0.3125}}
	var runs [2]transcoded
	all, ctx := errgroup.WithContext(ctx)
	for i := range runs {
		own := speedupBench{settings: b.settings, output: filepath.Join(b.dir, fmt.Sprint("mixed", i, ".mp4"))}
		all.Go(func() (err error) {
			runs[i], err = own.run(ctx, speeds[i], 0, b.film)
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	sayTasks(runs[1].job)
	share := runs[0].seconds / runs[1].seconds / 2
	b.rows = append(b.rows, []string{"speeds 1, 1, 2 and 4: share of their sum", seconds(runs[0].seconds), seconds(runs[1].seconds), ratio(share), "0.92",
		b.out.atLeast(share, 0.92)})
	return nil
}

// slow adds a convert-only node that is six times slower, and of which nothing is known.
func (b *unequalBench) slow(ctx context.Context) error {
	const clips = 7
	folder := filepath.Join(b.dir, "clips")
	err := os.MkdirAll(folder, 0o700)
	for i := range clips {
		_, failed := timedFFmpeg(ctx, b.film, fmt.Sprintf("-ss %d -t %g -preset ultrafast -crf 15", 5*i, b.seconds/2), filepath.Join(folder, fmt.Sprint(i, ".mkv")))
		err = errors.Join(err, failed)
	}
	if err != nil {
		return err
	}
	for _, c := range []speedupCase{{"a film", b.film, nil}, {"seven clips", folder, []string{"--format", "mp4"}}} {
		var took [2]float64
		all, ctx := errgroup.WithContext(ctx)
		for laptops := range took {
			all.Go(func() (err error) {
				took[laptops], err = b.withLaptops(ctx, laptops, c)
				return err
			})
		}
		if err := all.Wait(); err != nil {
			return err
		}
		b.rows = append(b.rows, []string{c.name + ", with a slow machine", seconds(took[0]), seconds(took[1]), ratio(took[1] / took[0]), "1.03",
			b.out.atMost(took[1]/took[0], 1.03)})
	}
	return nil
}

func (b *unequalBench) withLaptops(ctx context.Context, laptops int, c speedupCase) (_ float64, err error) {
	m, err := startRig(ctx, b.settings, mesh.Config{Nodes: 1, ConvertOnly: laptops, Cores: b.cores, Speeds: []float64{1.8, 0.3}, Flags: []string{"--slots", "1"}})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := m.startLaptops(ctx, laptops); err != nil {
		return 0, err
	}
	to := filepath.Join(b.dir, fmt.Sprint("with", laptops))
	if c.flags == nil {
		to += ".mp4"
	}
	run, err := m.transcode(ctx, b.settings, c.film, to, c.flags...)
	if laptops > 0 {
		sayTasks(run.job)
	}
	return run.seconds, err
}

// pinned compares two nodes, each on a core of its own, with ffmpeg on one. It also compares the sizes.
func (b *unequalBench) pinned(ctx context.Context) (err error) {
	m, err := startRig(ctx, b.settings, mesh.Config{Nodes: 2, Pinned: true, Flags: []string{"--slots", "1"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	var alone, both, gains []float64
	for i := range b.runs {
		plain, err := b.ffmpegOnEachCore(ctx)
		if err != nil {
			return err
		}
		run, err := m.transcode(ctx, b.settings, b.film, b.output, "--crf", fmt.Sprint(23+0.001*float64(i))) // or the result is reused
		if err != nil {
			return err
		}
		say("  ffmpeg: %.1f s; two nodes: %.1f s, %d segments, %.1f CPU seconds", plain, run.seconds, run.job.Segments, spent(run.job))
		sayTasks(run.job)
		alone, both, gains = append(alone, plain), append(both, run.seconds), append(gains, plain/run.seconds)
	}
	b.rows = append(b.rows, []string{"two nodes on a core each, against ffmpeg on one", seconds(median(alone)), seconds(median(both)), ratio(median(gains)), "1.8",
		b.out.atLeast(median(gains), 1.8)})
	return b.compareSize(ctx, b.film)
}

// ffmpegOnEachCore returns the seconds that ffmpeg needs on one core. Another runs on the second core, because cores that share caches or
// a physical core slow each other, and two machines would not.
func (b *unequalBench) ffmpegOnEachCore(ctx context.Context) (float64, error) {
	var took [2]float64
	all, ctx := errgroup.WithContext(ctx)
	for core := range took {
		args := slices.Concat([]string{"-c", fmt.Sprint(core), "ffmpeg", "-nostdin", "-v", "error", "-y", "-i", b.film}, strings.Fields(h264Options),
			[]string{filepath.Join(b.dir, fmt.Sprint("plain", core, ".mp4"))})
		all.Go(func() (err error) {
			took[core], err = timedCommand(exec.CommandContext(ctx, "taskset", args...))
			return err
		})
	}
	err := all.Wait()
	return (took[0] + took[1]) / 2, err
}

// sayTasks prints when each task of a job ran, and where.
func sayTasks(job httpapi.Job) {
	tasks := slices.SortedFunc(slices.Values(job.Tasks), func(a, b httpapi.Task) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), a.AssignedAt.Compare(b.AssignedAt))
	})
	lines := map[string]string{}
	for _, k := range tasks {
		lines[k.Node] += fmt.Sprintf(" %.3s%s %.1f-%.1f (%.1f)", k.Kind, strings.Repeat("*", len(k.Attempts)),
			k.AssignedAt.Sub(job.CreatedAt).Seconds(), k.FinishedAt.Sub(job.CreatedAt).Seconds(), k.CPU)
	}
	for _, node := range slices.Sorted(maps.Keys(lines)) {
		say("    %s:%s", node, lines[node])
	}
}
