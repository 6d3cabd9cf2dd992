package main

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/blobs/retry"
	"malla/cluster/joincode"
	"malla/httpapi/api"
	"malla/node/helper"
	"malla/node/helper/wire"
	"malla/node/tools/mesh"
)

// lending measures how fast convert-only nodes are, and what idle ones cost.
func lending(ctx context.Context, s settings, out *report) error {
	rows := [][]string{{"case", "baseline", "result", "ratio", "limit", "verdict"}}
	for _, c := range []struct {
		name    string
		measure func(context.Context, settings, *report) ([][]string, error)
	}{{"speed", lentSpeed}, {"idle", idleCost}} {
		if s.wants(c.name) {
			more, err := c.measure(ctx, s, out)
			if err != nil {
				return err
			}
			rows = append(rows, more...)
		}
	}
	out.title("convert-only nodes: %g s of 360p to MP4 on nodes of %g cores (%s), single runs", 5*s.seconds, s.cores, mesh.ThrottleKind())
	out.table(rows)
	return nil
}

// lentSpeed converts a film on four storing nodes, and on one with three convert-only nodes.
func lentSpeed(ctx context.Context, s settings, out *report) ([][]string, error) {
	const nodes, goal = 4, 0.95
	films, err := s.speedupFilms(ctx)
	if err != nil {
		return nil, err
	}
	var runs [2]transcoded
	for i, lent := range []int{0, nodes - 1} {
		m, err := startRig(ctx, s, mesh.Config{Nodes: nodes - lent, ConvertOnly: lent, Cores: s.cores, Flags: []string{"--slots", "1"}})
		if err != nil {
			return nil, err
		}
		if err = m.startLaptops(ctx, lent); err == nil {
			runs[i], err = m.transcode(ctx, s, films["mkv"], filepath.Join(s.dir, "lent.mp4"))
		}
		if err = errors.Join(err, m.Close()); err != nil {
			return nil, err
		}
		say("  %d convert-only nodes: %.1f s, %d segments, %.1f CPU seconds", lent, runs[i].seconds, runs[i].job.Segments, spent(runs[i].job))
	}
	speed, before, after := runs[0].seconds/runs[1].seconds, spent(runs[0].job), spent(runs[1].job)
	even := speed * after / before // both meshes encode the same segments, so this only cancels the drift of a shared machine
	return [][]string{
		{"speed: three of four nodes only convert", seconds(runs[0].seconds), seconds(runs[1].seconds), ratio(speed), "", ""},
		{"  at equal CPU time of the encoders", seconds(before), seconds(after), ratio(even), ratio(goal), out.atLeast(even, goal)},
	}, nil
}

// invite returns a convert-only code. From then on, the user is an administrator.
func (r *rig) invite(ctx context.Context) (string, error) {
	admin, err := r.administrator(ctx)
	if err != nil {
		return "", err
	}
	r.user = admin
	made, err := admin.CreateJoinCodeFor(ctx, api.JoinCodeRequest{ConvertOnly: true})
	return made.Code, err
}

func (r *rig) startLaptops(ctx context.Context, count int) error {
	code, err := r.invite(ctx)
	r.Invite(code)
	for i := range count {
		err = errors.Join(err, r.Restart(r.ConvertOnly(i)))
	}
	if err != nil {
		return err
	}
	return r.awaitWorkers(ctx, r.Len()+count)
}

// awaitWorkers waits until so many nodes take tasks.
func (r *rig) awaitWorkers(ctx context.Context, count int) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	for {
		nodes, err := r.user.Nodes(ctx)
		nodes = slices.DeleteFunc(nodes, func(n api.NodeStatus) bool { return n.State != "alive" || n.Slots == 0 })
		if len(nodes) == count {
			return nil
		}
		if !retry.Sleep(ctx, time.Second) {
			return errors.Join(fmt.Errorf("%d of %d nodes take tasks", len(nodes), count), err)
		}
	}
}

// idleCost connects many convert-only nodes to one host. They run in this process, without FFmpeg.
func idleCost(ctx context.Context, s settings, out *report) (_ [][]string, err error) {
	const count, mostCores, mostBytes = 200, 0.05, 100e6
	m, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	text, err := m.invite(ctx)
	code, damaged := joincode.Parse(text)
	alone, failed := m.watchIdle(ctx, 20*time.Second)
	if err = errors.Join(err, damaged, failed); err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(ctx)
	var all errgroup.Group
	defer all.Wait()
	defer stop()
	for i := range count {
		all.Go(func() error { return runIdle(running, filepath.Join(s.dir, fmt.Sprint("idle", i)), code) })
	}
	if err := m.awaitWorkers(ctx, count+1); err != nil {
		return nil, err
	}
	with, err := m.watchIdle(ctx, 90*time.Second)
	cores, bytes := with.cores-alone.cores, float64(with.peak-alone.peak)
	percent := func(cores float64) string { return fmt.Sprintf("%.1f %%", 100*cores) }
	return [][]string{
		{"200 idle ones: share of a core of their host", percent(alone.cores), percent(with.cores), "", "+" + percent(mostCores), out.atMost(cores, mostCores)},
		{"  its peak memory", megabytes(float64(alone.peak)), megabytes(float64(with.peak)), "", "+" + megabytes(mostBytes), out.atMost(bytes, mostBytes)},
		{"  its log entries in 90 s", "", fmt.Sprint(with.entries), "", "0", out.atMost(float64(with.entries), 0)},
	}, err
}

// runIdle runs a convert-only node whose load changes all the time, as that of a computer in use does.
func runIdle(ctx context.Context, dir string, code joincode.Code) error {
	_, key, _ := ed25519.GenerateKey(nil) // it cannot fail
	h, err := helper.New(helper.Config{
		Dir: dir, Key: key, Membership: helper.Membership{Mesh: code.Key[:], Addresses: code.URLs}, Token: &code.Token, Name: filepath.Base(dir),
		Version: "bench", Slots: 2, Threads: 4, Scratch: filepath.Join(dir, "scratch"), Logger: slog.New(slog.DiscardHandler),
		Load: func(context.Context) wire.Load {
			return wire.Load{CPU: rand.Float64(), MemoryUsed: 1 << 30, MemoryTotal: 8 << 30}
		},
	})
	if err != nil {
		return err
	}
	return h.Run(ctx)
}

// An idleUse is what the first node has used while nobody asked it anything.
type idleUse struct {
	cores   float64
	peak    int64 // bytes of memory, since its start
	entries uint64
}

func (r *rig) watchIdle(ctx context.Context, period time.Duration) (use idleUse, err error) {
	first, err := r.logIndex(ctx)
	before := exactCPU(r.PID(0))
	retry.Sleep(ctx, period)
	use.cores = (exactCPU(r.PID(0)) - before).Seconds() / period.Seconds()
	last, failed := r.logIndex(ctx)
	peak, unknown := peakMemory(r.PID(0))
	use.entries, use.peak = last-first, peak
	return use, errors.Join(err, failed, unknown)
}

func (r *rig) logIndex(ctx context.Context) (uint64, error) {
	resp, err := mesh.Get(ctx, r.URL(0)+"/workers/stats")
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	return strconv.ParseUint(resp.Header.Get(api.IndexHeader), 10, 64)
}
