package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/httpapi/api"
)

// laptops is the number of convert-only nodes. The first always runs, and the second comes and goes.
const laptops = 2

// inviteLaptops starts the first convert-only node. Its mesh may still be raising its format level.
func (l *load) inviteLaptops(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	admin := &httpapi.Client{Base: l.mesh.URL(0), Token: l.admin}
	for {
		made, err := admin.CreateJoinCodeFor(ctx, api.JoinCodeRequest{ConvertOnly: true, Hours: 24})
		if err == nil {
			l.mesh.Invite(made.Code)
			return errors.Join(l.mesh.Replace(l.mesh.ConvertOnly(0), l.program), l.mesh.Ready(ctx, l.mesh.ConvertOnly(0)))
		}
		if !retry.Sleep(ctx, time.Second) {
			return fmt.Errorf("invite convert-only nodes: %w", err)
		}
	}
}

// lend runs the second convert-only node for a while. Then it is stopped or killed, whatever other faults the mesh has.
func (l *load) lend(ctx context.Context, r *rand.Rand, _ int) {
	if !l.upgraded.Load() {
		return
	}
	i := l.mesh.ConvertOnly(1)
	err := l.mesh.Replace(i, l.program)
	if r.IntN(3) > 0 {
		l.pauseMembers(ctx, true) // otherwise they take all tasks; the mesh may refuse it
	}
	retry.Sleep(ctx, time.Duration(5+r.IntN(25))*time.Second)
	if err == nil && !l.mesh.Running(i) {
		err = errors.New("it has ended: " + lastWords(l.mesh.LogFile(i)))
	}
	stop := []func(int) error{l.mesh.End, l.mesh.Kill}[r.IntN(2)]
	if err = errors.Join(err, stop(i)); err != nil {
		l.ledger.lie("the convert-only node: " + err.Error())
	}
	l.pauseMembers(ctx, false) // likewise; it is repeated at the end
	retry.Sleep(ctx, time.Duration(r.IntN(15))*time.Second)
}

// aimAtHost makes the host of the first convert-only node the first victim of a round that any node may suffer.
func (s *storm) aimAtHost(r round) round {
	if s.load == nil || s.book == nil || r.leads || r.calmFirst {
		return r
	}
	host, found := s.mesh.Host(s.mesh.ConvertOnly(0))
	if !found {
		return r
	}
	s.book.hostsStruck.Add(1)
	return r.aimed(host)
}

// killHost runs a command for which only the first convert-only node encodes, and kills the host of that meanwhile. The node must have
// come through all faults by itself.
func (t *transcoder) killHost(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	laptop := t.mesh.ConvertOnly(0)
	if err := errors.Join(t.mesh.Ready(ctx, laptop), t.prepare(ctx, 0), t.pauseMembers(ctx, true)); err != nil {
		return err
	}
	started := func() int {
		log, _ := os.ReadFile(t.mesh.LogFile(laptop))
		return bytes.Count(log, []byte("task started"))
	}
	before, ended := started(), make(chan error, 1)
	host, _ := t.mesh.Host(laptop)
	go func() { ended <- t.transcode(ctx, (host+1)%t.mesh.Len()) }()
	for started() == before {
		if !retry.Sleep(ctx, 10*time.Millisecond) {
			return errors.Join(errors.New("the convert-only node gets no task"), <-ended)
		}
	}
	t.ledger.hostsStruck.Add(1)
	if err := errors.Join(t.mesh.Kill(host), <-ended); err != nil {
		return fmt.Errorf("malla transcode on the convert-only node: %w", err)
	}
	fmt.Printf("the convert-only node has started %d tasks\n", started())
	return errors.Join(t.mesh.Restart(host), t.mesh.Ready(ctx, host), t.pauseMembers(ctx, false), t.mesh.End(laptop))
}

func (l *load) pauseMembers(ctx context.Context, paused bool) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	admin := &httpapi.Client{Base: l.mesh.URL(0), Token: l.admin}
	for i := range l.mesh.Len() {
		if _, err := admin.ChangeNode(ctx, l.mesh.Name(i), api.NodeChange{Paused: &paused}); err != nil {
			return fmt.Errorf("pause or resume %s: %w", l.mesh.Name(i), err)
		}
	}
	return nil
}
