package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A meshCase is a mesh whose lines and processors have the proportions of film_model.go.
type meshCase struct {
	nodes   int
	upload  float64 // seconds in which a line carries the film. More nodes get more, since this machine does the work of all.
	goal    float64 // for the time, divided by the limit; 0: none
	encoder filmEncoder
	plain   *encodeCost // of the real encoder
}

// A meshRun is the result of a [meshCase].
type meshRun struct {
	meshCase
	filmRun
	film       filmFile
	names      []string       // of the nodes, then the client
	traffic    []mesh.Traffic // in the same order
	client     []lineSample
	firstVideo float64  // seconds from the command to the first video encoder
	work       workload // that the nodes did
	busy       float64  // share of this machine's CPU time that the nodes used
}

func (c meshCase) title() string {
	return fmt.Sprintf("mesh of %d, %s encoder", c.nodes, c.encoder.name)
}

// minute returns the seconds that stand for one minute of the real film.
func (c meshCase) minute() float64 { return c.upload / uploadMinutes }

// realMeshes measures meshes in which x264 does all the work that was asked for.
func (b *filmBench) realMeshes(ctx context.Context) error {
	var plain *encodeCost
	for _, c := range []meshCase{{nodes: 3, upload: 60, goal: 1.15}, {nodes: 8, upload: 150, goal: 1.3}} {
		if !b.wants(fmt.Sprint(c.nodes)) {
			continue
		}
		film, err := b.meshFilm(ctx)
		if err != nil {
			return err
		}
		if plain == nil {
			cost, err := realEncoder.measure(ctx, film)
			if err != nil {
				return err
			}
			plain = &cost
		}
		c.encoder, c.plain = realEncoder, plain
		if _, err := b.onMesh(ctx, c, film); err != nil {
			return err
		}
	}
	return nil
}

// simulatedMeshes measures 32 nodes, or the series that ends with them.
func (b *filmBench) simulatedMeshes(ctx context.Context) error {
	cases := []meshCase{
		{nodes: 1, upload: 15}, {nodes: 3, upload: 45}, {nodes: 8, upload: 90, goal: 1.3}, {nodes: 16, upload: 130}, {nodes: 32, upload: 200, goal: 1.4},
	}
	switch {
	case b.wants("simulated"):
	case b.wants("32"):
		cases = cases[len(cases)-1:]
	case b.wants("simulated-8"):
		cases = cases[2:3]
	default:
		return nil
	}
	film, err := b.meshFilm(ctx)
	if err != nil {
		return err
	}
	var series []plotPoint
	for _, c := range cases {
		c.encoder = simulatedEncoder
		run, err := b.onMesh(ctx, c, film)
		if err != nil {
			return err
		}
		series = append(series, plotPoint{c.nodes, run.seconds / run.minute()})
	}
	if b.plot == "" {
		return nil
	}
	return os.WriteFile(b.plot, []byte(plotSVG(series)), 0o644)
}

// meshFilm returns the film for meshes with throttled lines, or an error if this machine cannot make those.
func (b *filmBench) meshFilm(ctx context.Context) (filmFile, error) {
	if err := mesh.CanStandApart(); err != nil {
		return filmFile{}, fmt.Errorf("throttled lines need root, ip and tc; -cases alone,tenfold does not: %w", err)
	}
	return b.shaped(ctx, testmedia.Miniature(), 2*b.filmSeconds)
}

// onMesh converts the film on a new mesh, and prints the result.
func (b *filmBench) onMesh(ctx context.Context, c meshCase, film filmFile) (run meshRun, err error) {
	c.upload *= b.stretch
	say("  %s: the limit is %.0f s", c.title(), limitMinutes(c.nodes)*c.minute())
	path, err := c.encoder.install(b.dir, film, awaitRelease)
	if err != nil {
		return run, err
	}
	// With two slots, a node fetches or checks one segment while it encodes another. Short timeouts between nodes
	// would expire whenever this machine is busy.
	m, err := startRig(ctx, b.settings, mesh.Config{Nodes: c.nodes, Later: max(0, c.nodes-3), Apart: true, Rate: film.bytes / c.upload, Path: path,
		Flags: []string{"--slots", "2", "--raft-timing", "wan"}})
	if err != nil {
		return run, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := m.joinAll(ctx); err != nil {
		return run, err
	}
	run = meshRun{meshCase: c, film: film}
	if err := run.measure(ctx, b.settings, m, filepath.Join(path, "ffmpeg")); err != nil {
		return run, fmt.Errorf("%d nodes: %w", c.nodes, err)
	}
	b.printMeshRun(run)
	return run, nil
}

// joinAll starts the remaining nodes one by one, since many at once overload a small machine. It returns
// when they have had time to learn each other's slots and encoders.
func (r *rig) joinAll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for i := range r.Len() {
		if err := errors.Join(r.Restart(i), r.Ready(ctx, i)); err != nil {
			return err
		}
	}
	const gossipTime = 6 * time.Second
	before := r.Spent()
	retry.Sleep(ctx, gossipTime)
	say("  the mesh of %d is ready, and uses %.2f cores while idle", r.Len(), (r.Spent()-before).Seconds()/gossipTime.Seconds())
	return ctx.Err()
}

// measure runs the command while it limits the processors and watches the lines.
func (r *meshRun) measure(ctx context.Context, s settings, m *rig, script string) error {
	cpus := &processors{film: r.film, script: script, minute: r.minute(), plain: r.plain}
	for i := range m.Len() {
		cpus.nodes, r.names = append(cpus.nodes, m.PID(i)), append(r.names, m.Name(i))
	}
	r.names = append(r.names, "client")
	before, err := allTraffic(m)
	if err != nil {
		return err
	}
	limiting, stop := context.WithCancel(ctx)
	var limiter sync.WaitGroup
	limiter.Go(func() { cpus.Run(limiting) })
	spentBefore := m.Spent()
	r.filmRun, err = s.transcodeFilm(ctx, filmCommand{film: r.film, output: "out.mp4", flags: r.encoder.flags(), mesh: m, sample: func() {
		if now, err := m.Traffic(m.Client()); err == nil {
			r.client = append(r.client, lineSample{time.Now(), now})
		}
	}})
	stop()
	limiter.Wait()
	if err != nil {
		return err
	}
	r.firstVideo, r.work = cpus.firstVideo.Sub(r.began).Seconds(), cpus.done
	r.busy = (m.Spent() - spentBefore).Seconds() / r.seconds / float64(runtime.NumCPU())
	if r.work.video < videoMinutes/2 || r.work.audio < 0.9*audioMinutes {
		return fmt.Errorf("saw only %.0f minutes of video work and %.1f of audio: does workloadOf understand FFmpeg's arguments?", r.work.video, r.work.audio)
	}
	r.traffic, err = allTraffic(m)
	for i, was := range before {
		r.traffic[i].Sent -= was.Sent
		r.traffic[i].Received -= was.Received
	}
	return err
}

// allTraffic returns the totals of all nodes, and then of the client.
func allTraffic(m *rig) ([]mesh.Traffic, error) {
	all, errs := make([]mesh.Traffic, m.Client()+1), make([]error, m.Client()+1)
	for i := range all {
		all[i], errs[i] = m.Traffic(i)
	}
	return all, errors.Join(errs...)
}
