package main

import (
	"context"
	"errors"
	"fmt"

	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// tenfold compares a film with one that is ten times as long. Nothing is throttled and the encoder is cheap,
// since waiting for a line or a processor would hide work that grows faster than the film.
func (b *filmBench) tenfold(ctx context.Context) error {
	if !b.wants("tenfold") {
		return nil
	}
	short, errShort := b.shaped(ctx, testmedia.Miniature(), b.filmSeconds/4)
	long, errLong := b.shaped(ctx, testmedia.Miniature(), 10*b.filmSeconds/4)
	if err := errors.Join(errShort, errLong); err != nil {
		return err
	}
	for _, nodes := range []int{3, 0} {
		one, errOne := b.unthrottled(ctx, short, nodes)
		ten, errTen := b.unthrottled(ctx, long, nodes)
		if err := errors.Join(errOne, errTen); err != nil {
			return err
		}
		name := fmt.Sprintf("%s, divided by %s", megabytes(long.bytes), megabytes(short.bytes))
		times, sizes := seconds(ten.seconds)+" / "+seconds(one.seconds), megabytes(float64(one.memory))+" with the short film"
		const memory = "  MB of memory of the command"
		if nodes == 0 {
			b.note("no mesh: "+name, times, ten.seconds/one.seconds)
			b.note(memory, sizes, float64(ten.memory)/1e6)
		} else {
			b.goal(fmt.Sprintf("%d nodes: %s", nodes, name), times, ten.seconds/one.seconds, 10.5)
			b.goal(memory, sizes, float64(ten.memory)/1e6, 100)
		}
	}
	return nil
}

// unthrottled converts the film on a new mesh, or without one if nodes is 0.
func (b *filmBench) unthrottled(ctx context.Context, film filmFile, nodes int) (run filmRun, err error) {
	c := filmCommand{film: film, output: "out.mp4", flags: simulatedEncoder.flags()}
	if c.path, err = simulatedEncoder.install(b.dir, film, ""); err != nil {
		return run, err
	}
	if nodes > 0 {
		if c.mesh, err = startRig(ctx, b.settings, mesh.Config{Nodes: nodes, Path: c.path, Flags: []string{"--slots", "1"}}); err != nil {
			return run, err
		}
		defer func() { err = errors.Join(err, c.mesh.Close()) }()
		if err := c.mesh.joinAll(ctx); err != nil {
			return run, err
		}
	}
	if run, err = b.transcodeFilm(ctx, c); err == nil {
		say("  %s on %d nodes: %.1f s, %d segments", megabytes(film.bytes), nodes, run.seconds, run.job.Segments)
	}
	return run, err
}
