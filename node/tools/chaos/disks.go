package main

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/node/tools/mesh"
	"malla/node/tools/sender"
)

// newDisk destroys the disk of a node that has just confirmed an upload.
var newDisk = nemesis{name: "an upload, then a new disk for", rare: 4 * time.Minute, undo: each((*mesh.Mesh).Restart),
	strike: func(_ *mesh.Mesh, s strikes) error { return s.load.replaceDisk(s) }}

// diskLoss is a round with no other fault, so that the upload succeeds.
func diskLoss(r *rand.Rand, node int) round {
	return round{calmFirst: true, lasts: time.Second, blows: []strikes{{nemesis: newDisk, victims: []int{node}, force: r.Float64()}}}
}

// withDiskLosses inserts a diskLoss about every three minutes.
func (o ordeals) withDiskLosses(rounds []round) (all []round) {
	const every = 12 // rounds
	r := rand.New(rand.NewPCG(o.seed, 4))
	for i, next := range rounds {
		if all = append(all, next); i%every == 1 {
			all = append(all, diskLoss(r, r.IntN(o.nodes)))
		}
	}
	return all
}

// ensureDiskLoss destroys a disk after an upload if the schedule has not managed to.
func (s *storm) ensureDiskLoss(ctx context.Context) error {
	r := rand.New(rand.NewPCG(s.load.seed, 5))
	for nodes := r.Perm(s.mesh.Len()); s.book.lossChecks.Load() == 0; nodes = nodes[1:] {
		if len(nodes) == 0 {
			return fmt.Errorf("none of %d nodes confirmed an upload and then lost its disk", s.mesh.Len())
		}
		s.rounds = []round{diskLoss(r, nodes[0])}
		if err := s.run(ctx, ctx); err != nil {
			return err
		}
	}
	return nil
}

// disks remember what earlier replacements did.
type disks struct {
	single map[blobs.Ref]bool // chunks that were on one other disk only
	empty  []int              // the node that got the last new disk
}

// replaceDisk uploads a file in a random way, and destroys the receiving node's disk as soon as the
// answer is there. It spares a node with waiting changes, which are safe only on its disk.
func (l *load) replaceDisk(s strikes) error {
	m, victim := l.mesh, s.victims[0]
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := l.disks.awaitRecovery(ctx, m, victim); err != nil {
		files, _, _ := l.ledger.content()
		return fmt.Errorf("%w: %w; %d acknowledged files are at risk", errSpared, err, len(readInventory(m).atRisk(files)))
	}
	synced, err := l.awaitSync(ctx, victim)
	if err != nil {
		return fmt.Errorf("%w: %w", errSpared, err)
	}
	r, ways := rand.New(rand.NewPCG(l.seed, math.Float64bits(s.force))), sender.Ways()
	way := ways[r.IntN(len(ways))]
	outcome, _ := l.sendBy(ctx, way, victim, r.Uint64()) // the ledger has the error
	if err := m.Kill(victim); err != nil {
		return err
	}
	if hasWaitingChanges(m, victim) {
		return fmt.Errorf("%w: it has just accepted a change that has to wait", errSpared)
	}
	fmt.Printf("%9s%s: %s\n", "", way.Name, outcome)
	if outcome == sender.Stored {
		l.ledger.lossChecks.Add(1)
	}
	l.ledger.addDiskLoss(period{synced, time.Now()})
	for chunk, nodes := range readInventory(m).nodes {
		if len(nodes) == 2 && slices.Contains(nodes, victim) {
			l.disks.single[chunk] = true
		}
	}
	l.disks.empty = s.victims
	return m.NewDisk(victim)
}

// awaitRecovery waits until the last replaced node is back, and the mesh has new copies of what a
// replacement left only on the victim: of three copies two are certain, so one disk may be lost at a
// time. Other chunks with one copy are of uploads that were refused.
func (d *disks) awaitRecovery(ctx context.Context, m *mesh.Mesh, victim int) error {
	for _, i := range d.empty {
		if err := m.Ready(ctx, i); err != nil {
			return err
		}
	}
	for {
		left := 0
		for chunk, nodes := range readInventory(m).nodes {
			if d.single[chunk] && slices.Equal(nodes, []int{victim}) {
				left++
			}
		}
		if left == 0 {
			return nil
		}
		if !retry.Sleep(ctx, time.Second) {
			return fmt.Errorf("%d chunks are on no other disk", left)
		}
	}
}
