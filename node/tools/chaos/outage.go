package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

const (
	homes         = 3 // zones of `chaos everything`
	longestOutage = 3 * time.Minute
	outageEvery   = 7 * time.Minute // from the end of one to the next
)

var (
	// disconnect takes a home's internet connection. Its nodes still reach each other and their users.
	disconnect = nemesis{name: "no internet in the home of", strike: cutOff, undo: mended}
	// crashAndRestart makes a node start while its home is offline.
	crashAndRestart = nemesis{name: "kill -9 and restart of", undo: func(*mesh.Mesh, strikes) error { return nil },
		strike: each(func(m *mesh.Mesh, i int) error { return errors.Join(m.Kill(i), m.Restart(i)) })}
)

// withOutages inserts rounds in which a home is offline, and drops the rounds for which no time is
// left. The first one comes at the start, so that slow faults cannot push it out of the run. The
// round after an outage hits nodes while they sync.
func (o ordeals) withOutages(rounds []round) (all []round) {
	r, length := rand.New(rand.NewPCG(o.seed, 3)), time.Duration(o.seconds)*time.Second
	for at, due := time.Duration(0), time.Duration(0); ; rounds = rounds[1:] {
		if at >= due && at+o.outage < length {
			next := o.newOutage(r)
			all, at = append(all, next), at+next.quiet+o.outage
			due = at + outageEvery
		}
		if len(rounds) == 0 {
			return all
		}
		if at += rounds[0].quiet + rounds[0].lasts; at > length {
			return all
		}
		all = append(all, rounds[0])
	}
}

// newOutage disconnects a random home. Two times in three, one of its nodes restarts meanwhile.
func (o ordeals) newOutage(r *rand.Rand) round {
	var home []int
	for i := r.IntN(homes); i < o.nodes; i += homes {
		home = append(home, i)
	}
	next := round{outage: true, quiet: 2 * time.Second, lasts: o.outage, blows: []strikes{{nemesis: disconnect, victims: home}}}
	if r.IntN(3) > 0 {
		after := between(o.outage*6/10, o.outage*9/10, r.Float64()) // changes are waiting by then
		next.blows = append(next.blows, strikes{nemesis: crashAndRestart, victims: []int{home[r.IntN(len(home))]}, after: after})
		next.lasts -= after
	}
	return next
}

// allowOffline raises the setting cut-off: an upgraded mesh keeps the old default of one minute.
func (l *load) allowOffline(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	admin := &httpapi.Client{Base: l.mesh.URL(0), Token: l.admin}
	for { // somebody else changes settings, too
		_, err := admin.ChangeSettings(ctx, map[string]any{"cut_off": state.DefaultCutOff / time.Second})
		if err == nil {
			return nil
		}
		if !pause(ctx, time.Second) {
			return fmt.Errorf("raise the setting cut-off: %w", err)
		}
	}
}

// hasWaitingChanges reports whether a node's disk has changes that no other node knows.
func hasWaitingChanges(m *mesh.Mesh, i int) bool {
	_, err := os.Stat(filepath.Join(m.Data(i), "offline-changes"))
	return !errors.Is(err, os.ErrNotExist)
}

// awaitSync waits until a node has no waiting changes.
func awaitSync(ctx context.Context, m *mesh.Mesh, i int) error {
	for hasWaitingChanges(m, i) {
		if !pause(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%s still has changes that are waiting to sync", m.Name(i))
		}
	}
	return nil
}
