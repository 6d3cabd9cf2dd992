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
	"time"

	"github.com/shirou/gopsutil/v3/process"
	"golang.org/x/sync/errgroup"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

// An unequalBench measures whether every machine helps.
type unequalBench struct {
	speedupBench
	film string
}

func unequal(ctx context.Context, s settings, out *report) error {
	header := [][]string{{"case", "baseline", "result", "ratio", "limit", "verdict"}}
	b := &unequalBench{speedupBench: speedupBench{s, out, filepath.Join(s.dir, "split.mp4"), header}}
	b.seconds = 0.6 * s.seconds // a film of three minutes by default
	films, err := b.speedupFilms(ctx)
	b.film = films["mkv"]
	for _, c := range []struct {
		name    string
		measure func(context.Context) error
	}{{"slow", b.slow}, {"pinned", b.pinned}, {"mixed", b.mixed}} {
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

// mixed converts the film eight times in a row on nodes of the speeds 1, 1, 2 and 4, and twice in a row on a node of the speed 2. Both meshes
// run at once, so that the drift of this machine cancels.
func (b *unequalBench) mixed(ctx context.Context) error {
	var runs [2]transcoded
	all, ctx := errgroup.WithContext(ctx)
	for i, speeds := range [][]float64{oneNode, mixedNodes} {
		own := speedupBench{settings: b.settings, output: filepath.Join(b.dir, fmt.Sprint("mixed", i, ".mp4"))}
		own.cores *= 0.9 // leaves some for the commands
		film, loops := filepath.Join(b.dir, fmt.Sprint("loops", i, ".mkv")), fmt.Sprint(2*len(speeds)-1)
		all.Go(func() error {
			err := runCommand(exec.CommandContext(ctx, "ffmpeg", "-nostdin", "-y", "-stream_loop", loops, "-i", b.film, "-c", "copy", film))
			if err == nil {
				runs[i], err = own.run(ctx, speeds, 0, film)
			}
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	sayTasks(runs[1].job)
	name, share := "speeds 1, 1, 2 and 4, for a film eight times as long: share of their sum", runs[0].seconds/runs[1].seconds
	b.rows = append(b.rows, []string{name, seconds(runs[0].seconds), seconds(runs[1].seconds), ratio(share), "0.92", b.out.atLeast(share, 0.92)})
	return nil
}

// slow adds a convert-only node that is six times slower, and of which nothing is known.
func (b *unequalBench) slow(ctx context.Context) error {
	const clips = 7
	folder := filepath.Join(b.dir, "clips")
	err := os.MkdirAll(folder, 0o700)
	for i := range clips {
		options := fmt.Sprintf("-ss %d -t %g -preset ultrafast -crf 15", 5*i, b.seconds/2)
		_, failed := timedFFmpeg(ctx, b.film, options, filepath.Join(folder, fmt.Sprint(i, ".mkv")))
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
	house := mesh.Config{Nodes: 1, ConvertOnly: laptops, Cores: b.cores, Speeds: []float64{1.8, 0.3}, Flags: []string{"--slots", "1"}}
	m, err := startRig(ctx, b.settings, house)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := errors.Join(m.startLaptops(ctx, laptops), m.awaitRest(ctx)); err != nil {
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

// pinned compares two nodes, each on a core of its own, with ffmpeg on one. Cores of one machine may slow each other, and two machines
// would not. So ffmpeg also runs on both at once. It then compares the sizes.
func (b *unequalBench) pinned(ctx context.Context) error {
	var nodes []float64
	var plain, gains [2][]float64
	for range b.runs {
		run, err := b.onTwoCores(ctx)
		if err != nil {
			return err
		}
		nodes = append(nodes, run.seconds)
		for i := range plain {
			took, err := b.ffmpegOnCores(ctx, i+1)
			if err != nil {
				return err
			}
			plain[i], gains[i] = append(plain[i], took), append(gains[i], took/run.seconds)
		}
		say("  ffmpeg: %.1f s; two nodes: %.1f s, %d segments, %.1f CPU seconds", plain, run.seconds, run.job.Segments, spent(run.job))
	}
	for i, name := range []string{"two nodes on a core each, against ffmpeg on one", "  while another ffmpeg runs on the second"} {
		gain := median(gains[i])
		b.rows = append(b.rows, []string{name, seconds(median(plain[i])), seconds(median(nodes)), ratio(gain), "1.8", b.out.atLeast(gain, 1.8)})
	}
	return b.compareSize(ctx, b.film)
}

func (b *unequalBench) onTwoCores(ctx context.Context) (transcoded, error) {
	m, err := startRig(ctx, b.settings, mesh.Config{Nodes: 2, Pinned: true, Flags: []string{"--slots", "1"}})
	if err != nil {
		return transcoded{}, err
	}
	if err := m.awaitRest(ctx); err != nil {
		return transcoded{}, errors.Join(err, m.Close())
	}
	run, err := m.transcode(ctx, b.settings, b.film, b.output)
	sayTasks(run.job)
	return run, errors.Join(err, m.Close())
}

// awaitRest waits until the nodes have tested their encoders, which they do once at their start.
func (r *rig) awaitRest(ctx context.Context) error {
	for quiet := 0; quiet < 10; quiet++ {
		for i := range r.Len() {
			if children, _ := (&process.Process{Pid: int32(r.PID(i))}).Children(); len(children) > 0 {
				quiet = 0
			}
		}
		if !retry.Sleep(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

// ffmpegOnCores runs an ffmpeg on each of so many cores, and returns their mean seconds.
func (b *unequalBench) ffmpegOnCores(ctx context.Context, cores int) (float64, error) {
	took := make([]float64, cores)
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
	return (took[0] + took[cores-1]) / 2, err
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
