package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

// A storm is a schedule that befalls a mesh.
type storm struct {
	mesh   *mesh.Mesh
	user   *httpapi.Client // is told who leads
	load   *load           // its users; nil if no round needs them
	rounds []round
	began  time.Time
	look   func(ctx context.Context, nodes []int) (wait func()) // clients that ask nodes which are about to be halted, or to go on; nil: none
	book   *ledger                                              // of people who change something all the time; nil: there are none
	calms  time.Duration                                        // within which all nodes are ready afterwards

	longestPause time.Duration // see [storm.wait]
}

func (s *storm) say(format string, args ...any) {
	fmt.Printf("%5.1f s  %s\n", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

// run strikes nodes until the schedule or playing ends. Whatever it did is undone then;
// only ctx cuts that short.
func (s *storm) run(playing, ctx context.Context) error {
	for _, next := range s.rounds {
		if !retry.Sleep(playing, next.quiet) {
			break
		}
		if next.calmFirst {
			if err := s.calm(ctx); err != nil {
				return err
			}
		}
		if next.leads {
			if leader, err := leaderOf(playing, s.mesh, s.user); err == nil {
				next = next.aimed(leader)
			}
		}
		if err := errors.Join(s.supervise(), s.pass(playing, ctx, s.aimAtHost(next))); err != nil {
			return err
		}
	}
	return nil
}

// pass has one round come and go.
func (s *storm) pass(playing, ctx context.Context, r round) error {
	var granted access
	if r.outage {
		var err error
		if granted, err = s.load.prepareOutage(ctx, r.blows[0].victims); err != nil {
			return err
		}
	}
	began := time.Now()
	for _, b := range r.blows {
		b.load = s.load
		retry.Sleep(playing, b.after)
		s.say("%s", b.told(s.mesh))
		if b.halts {
			s.ask(playing, b.victims)() // so that connections are there
		}
		if err := b.strike(s.mesh, b); errors.Is(err, errSpared) {
			s.say("%v", err)
		} else if err != nil {
			return fmt.Errorf("%s: %w", b.told(s.mesh), err)
		} else if s.book != nil {
			s.book.struck.Add(int64(len(b.victims)))
		}
	}
	whole := s.wait(playing, r)
	if whole && (r.lasts > stuck || r.outage) {
		s.judge(ctx, r)
	}
	if whole && r.outage {
		var home sync.WaitGroup
		for _, i := range r.blows[0].victims {
			home.Go(func() { s.load.checkCutOff(ctx, i, granted, time.Since(began)) })
		}
		home.Wait()
	}
	for _, b := range slices.Backward(r.blows) {
		s.say("over: %s", b.told(s.mesh))
		looked := func() {}
		if b.halts {
			looked = s.ask(ctx, b.victims)
			retry.Sleep(ctx, 50*time.Millisecond)
		}
		if err := b.undo(s.mesh, b); err != nil {
			return fmt.Errorf("undo: %s: %w", b.told(s.mesh), err)
		}
		looked()
	}
	return nil
}

// stuck is after how long without a change a mesh has failed of which a majority is well.
const stuck = 20 * time.Second

// judge writes down that a round had the mesh stuck which it should have borne.
func (s *storm) judge(ctx context.Context, r round) {
	if s.book == nil || r.struck() > (s.mesh.Len()-1)/2 {
		return
	}
	if idle := s.book.idle(); idle > stuck {
		s.say("nothing was changed for %.0f s", idle.Seconds())
		if why := s.excuse(ctx, r); why != "" {
			s.say("%s", why)
			return
		}
		s.book.lie(fmt.Sprintf("nobody could change anything for %.0f s, though most nodes were well: %s", idle.Seconds(), r))
	}
}

// excuse returns why it is not the mesh's fault that nobody has changed anything, or "". All people
// may be waiting for a node that is stopped, and a node with a new disk may not vote yet.
func (s *storm) excuse(ctx context.Context, r round) string {
	var why string
	for i := range s.mesh.Len() {
		if slices.ContainsFunc(r.blows, func(b strikes) bool { return slices.Contains(b.victims, i) }) {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		c := s.user.At(s.mesh.URL(i))
		probe, err := c.AddPlaylist(ctx, httpapi.NewPlaylist{Name: fmt.Sprint("probe ", time.Now().UnixNano())})
		if err == nil && !probe.Waiting {
			return s.mesh.Name(i) + " takes changes"
		} else if err != nil && strings.Contains(err.Error(), "has not joined the mesh yet") && r.struck() == (s.mesh.Len()-1)/2 {
			why = s.mesh.Name(i) + " has not joined again, so most nodes are out"
		} else if s.load != nil && slices.Contains(s.load.disks.empty, i) {
			if voters, err := s.mesh.Voters(ctx, i); err == nil && voters > 0 && r.struck() > (voters-1)/2 {
				why = fmt.Sprintf("only %d nodes vote since %s lost its disk, so no majority is well", voters, s.mesh.Name(i))
			}
		}
	}
	return why
}

func (s *storm) ask(ctx context.Context, nodes []int) (wait func()) {
	if s.look == nil {
		return func() {}
	}
	return s.look(ctx, nodes)
}

// calm waits until all nodes are ready.
func (s *storm) calm(ctx context.Context) error {
	ready, cancel := context.WithTimeout(ctx, s.calms)
	defer cancel()
	for i := range s.mesh.Len() {
		for {
			err := s.mesh.Ready(ready, i)
			if err == nil {
				break
			}
			if ready.Err() != nil || !retry.Sleep(ready, time.Second) {
				return err
			}
			if err := s.supervise(); err != nil {
				return err
			}
		}
	}
	s.say("all nodes are ready")
	return nil
}

// awaitSync waits until no node has waiting changes or uploads.
func (s *storm) awaitSync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.calms)
	defer cancel()
	for i := range s.mesh.Len() {
		if _, err := s.load.awaitSync(ctx, i); err != nil {
			return err
		}
	}
	s.say("all changes are synced")
	return nil
}

// supervise starts the nodes again that ended by themselves, as the system does.
func (s *storm) supervise() error {
	for i := range s.mesh.Len() {
		if s.mesh.Running(i) {
			continue
		}
		s.say("%s has ended: %s", s.mesh.Name(i), lastWords(s.mesh.LogFile(i)))
		if err := s.mesh.Restart(i); err != nil {
			return err
		}
	}
	return nil
}

// lastWords is the last line of a log.
func lastWords(log string) string {
	text, _ := os.ReadFile(log) // it is there, or has no words
	text = bytes.TrimSpace(text)
	return string(text[bytes.LastIndexByte(text, '\n')+1:])
}
