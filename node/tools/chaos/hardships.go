package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/faultinject"
	"malla/node/tools/mesh"
)

// hardships are what only a mesh under everything has to bear, besides the nemeses.
var hardships = []nemesis{
	{name: "late lines to and from", needs: wires, undo: mended, strike: func(m *mesh.Mesh, s strikes) error {
		return worsen(m, s.victims, mesh.Line{Delay: time.Duration(20+380*s.force) * time.Millisecond})
	}},
	{name: "bad lines to and from", needs: wires, undo: mended, strike: func(m *mesh.Mesh, s strikes) error {
		return worsen(m, s.victims, mesh.Line{Loss: 0.05 + 0.45*s.force})
	}},
	{name: "a restart at a new address of", needs: wires, strike: each((*mesh.Mesh).Move), undo: func(*mesh.Mesh, strikes) error { return nil }},
	{name: "a jump of the clock of", needs: ails, undo: sound, strike: func(m *mesh.Mesh, s strikes) error {
		return ail(m, s.victims, faultinject.Ailment{Clock: jump(s.force)})
	}},
	{name: "a full disk at", needs: ails, undo: sound, strike: func(m *mesh.Mesh, s strikes) error {
		return ail(m, s.victims, faultinject.Ailment{Disk: faultinject.Full})
	}},
	{name: "a slow disk at", needs: ails, undo: sound, strike: func(m *mesh.Mesh, s strikes) error {
		return ail(m, s.victims, faultinject.Ailment{Lag: between(5*time.Millisecond, 2*time.Second, s.force)})
	}},
	{name: "a write that fails at", needs: ails, undo: sound, strike: func(m *mesh.Mesh, s strikes) error {
		return ail(m, s.victims, faultinject.Ailment{Disk: faultinject.FailsOnce})
	}},
	{name: "a power cut at", needs: ails, strike: each((*mesh.Mesh).CutPower), undo: each((*mesh.Mesh).Restart)},
	newDisk,
	{name: "a new node in the place of", rare: 6 * time.Minute, strike: leave, undo: each((*mesh.Mesh).Restart)},
	{name: "a namesake of", rare: time.Minute, strike: namesake, undo: func(*mesh.Mesh, strikes) error { return nil }},
}

// worsen makes all lines of those nodes bad, in both directions.
func worsen(m *mesh.Mesh, victims []int, l mesh.Line) error {
	if err := m.Worsen(victims, others(m, victims), l); err != nil {
		return err
	}
	return m.Worsen(others(m, victims), victims, l)
}

func ail(m *mesh.Mesh, victims []int, a faultinject.Ailment) error {
	var errs []error
	for _, i := range victims {
		errs = append(errs, m.Ail(i, a))
	}
	return errors.Join(errs...)
}

func sound(m *mesh.Mesh, s strikes) error { return ail(m, s.victims, faultinject.Ailment{}) }

// jump is how far a clock goes wrong: up to twenty minutes, forwards or back.
func jump(force float64) time.Duration {
	if force < 0.5 {
		return -between(time.Second, 20*time.Minute, 2*force)
	}
	return between(time.Second, 20*time.Minute, 2*force-1)
}

// leave removes a node from the mesh as an administrator does, who waits until others have what
// it kept. Nobody does that while other nodes are away.
func leave(m *mesh.Mesh, s strikes) error {
	i := s.victims[0]
	admin, name := &httpapi.Client{Token: s.load.admin}, m.Name(i)
	for _, other := range others(m, s.victims) {
		admin.Others = append(admin.Others, m.URL(other))
	}
	admin.Base = admin.Others[0]
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	for n := range m.Len() {
		ready, cancel := context.WithTimeout(ctx, 15*time.Second)
		err := m.Ready(ready, n)
		cancel()
		if err != nil {
			return fmt.Errorf("%w: %w", errSpared, err)
		}
	}
	err := admin.DrainNode(ctx, name)
	for err != nil && retry.Sleep(ctx, time.Second) { // others may not have heard yet that it is back
		err = admin.DrainNode(ctx, name)
	}
	if err == nil {
		err = admin.WaitDrained(ctx, name, nil)
	}
	if err == nil {
		err = admin.ForgetNode(ctx, name, httpapi.Safely)
	}
	if err == nil && hasWaitingChanges(m, i) {
		return fmt.Errorf("%s was removed as safe, but has changes that are waiting to sync", name)
	}
	if err == nil {
		return m.NewDisk(i)
	}
	ctx, cancel = context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for admin.UndrainNode(ctx, name) != nil && retry.Sleep(ctx, time.Second) {
	}
	return fmt.Errorf("%w: %w", errSpared, err)
}

// errSpared tells that a mesh cannot be asked to bear a nemesis just then.
var errSpared = errors.New("spared")

// namesake starts a second node with the name of one that runs. It must see that.
func namesake(m *mesh.Mesh, s strikes) error {
	const patience = 5 * time.Minute // a busy machine takes most of one to start a node
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return m.Namesake(ctx, s.victims[0])
}
