package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/httpapi/api"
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
	next := round{outage: true, calmFirst: true, quiet: 2 * time.Second, lasts: o.outage, blows: []strikes{{nemesis: disconnect, victims: home}}}
	if r.IntN(3) > 0 {
		after := between(o.outage*6/10, o.outage*9/10, r.Float64()) // changes are waiting by then
		next.blows = append(next.blows, strikes{nemesis: crashAndRestart, victims: []int{home[r.IntN(len(home))]}, after: after})
		next.lasts -= after
	}
	return next
}

// setOfflineMode sets the mode of this run, whatever the upgrade chose, and waits until all nodes know.
func (l *load) setOfflineMode(ctx context.Context) error {
	nodes := reachEach(l.mesh, l.admin)
	err := keepTrying(ctx, "change the setting offline", func(ctx context.Context) error { // somebody else changes settings, too
		if _, err := nodes[0].ChangeSettings(ctx, map[string]any{"offline": l.offline}); err != nil {
			return err
		}
		for _, node := range nodes {
			if _, err := node.Settings(ctx); err != nil {
				return err
			}
		}
		return nil
	})
	if !l.offline {
		l.ledger.forbidWaiting()
	}
	return err
}

// keepTrying calls try until it succeeds, for at most two minutes.
func keepTrying(ctx context.Context, what string, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if !retry.Sleep(ctx, time.Second) {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
}

// hasWaitingChanges reports whether a node's disk has changes that no other node knows.
func hasWaitingChanges(m *mesh.Mesh, i int) bool {
	_, err := os.Stat(filepath.Join(m.Data(i), "offline-changes"))
	return !errors.Is(err, os.ErrNotExist)
}

// awaitSync waits until nothing waits on a node. All that it accepted before the returned time is synced.
func (l *load) awaitSync(ctx context.Context, i int) (time.Time, error) {
	admin := &httpapi.Client{Base: l.mesh.URL(i), Token: l.admin}
	var why error
	for {
		asked := time.Now()
		list, err := admin.AllWaitingUploads(ctx)
		first := slices.IndexFunc(list.Uploads, func(u api.OfflineUpload) bool { return u.Node == l.mesh.Name(i) })
		switch {
		case err != nil:
			why = cmp.Or(why, err)
		case first >= 0:
			why = fmt.Errorf("it has the upload %+v", list.Uploads[first])
		case hasWaitingChanges(l.mesh, i):
			why = errors.New("it has waiting changes")
		default:
			return asked, nil
		}
		if !retry.Sleep(ctx, 250*time.Millisecond) {
			return asked, fmt.Errorf("%s has not synced: %w", l.mesh.Name(i), why)
		}
	}
}
