package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"malla/node/tools/mesh"
)

// strikes is a nemesis that befalls some nodes.
type strikes struct {
	nemesis
	victims []int
	force   float64       // from 0 to 1: how bad it is, where there are degrees
	after   time.Duration // the one before it
	load    *load         // the users of the mesh; nil: none
}

// A round is what befalls the mesh at about the same time, and for how long.
type round struct {
	outage    bool          // the victims of the first blow are a home that is offline
	calmFirst bool          // it begins when all nodes are ready
	quiet     time.Duration // before it
	leads     bool          // the first victim is whoever leads then
	blows     []strikes
	lasts     time.Duration
}

// schedule is what befalls a mesh of so many nodes within a time: the same for the same
// seed. Half of the rounds hit the leader. Mostly a minority is hit, sometimes more. A
// round lasts a second at least, and seldom longest.
func schedule(seed uint64, nodes int, length, longest time.Duration, kinds []nemesis) (rounds []round) {
	r := rand.New(rand.NewPCG(seed, 0))
	last := map[string]time.Duration{} // nemesis that is rare -> when it struck
	for at, idle := time.Duration(0), time.Duration(0); ; {
		next := round{quiet: milliseconds(r, 300, 2300), leads: r.IntN(2) == 0, lasts: between(time.Second, longest, r.Float64())}
		order, most := r.Perm(nodes), (nodes-1)/2
		if r.IntN(6) == 0 {
			most++ // no quorum for a while
		}
		for n := 1 + r.IntN(2); n > 0 && most > 0; n-- {
			b := strikes{nemesis: kinds[r.IntN(len(kinds))], force: r.Float64(), after: milliseconds(r, 0, 500)}
			count := 1 + r.IntN(most)
			if b.rare > 0 {
				count = 1
				now := at + next.quiet
				if before, struck := last[b.name]; struck && now-before < b.rare {
					continue
				}
				last[b.name] = now
			}
			b.victims = order[:count:count]
			order, most = order[count:], most-count
			next.blows = append(next.blows, b)
		}
		if at += next.quiet + next.lasts; at > length {
			return rounds
		}
		if len(next.blows) == 0 {
			idle += next.quiet + next.lasts
			continue
		}
		next.quiet, idle = next.quiet+idle, 0
		rounds = append(rounds, next)
	}
}

func milliseconds(r *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+r.IntN(to-from)) * time.Millisecond
}

// between returns something from least to most: as often below the middle of their
// magnitudes as above.
func between(least, most time.Duration, force float64) time.Duration {
	return time.Duration(float64(least) * math.Pow(float64(most)/float64(least), force))
}

// struck is how many nodes a round hits.
func (r round) struck() int {
	hit := map[int]bool{}
	for _, b := range r.blows {
		for _, i := range b.victims {
			hit[i] = true
		}
	}
	return len(hit)
}

// aimed returns the round with that node as its first victim, in exchange for the one
// that was.
func (r round) aimed(leader int) round {
	r.blows = slices.Clone(r.blows)
	first := r.blows[0].victims[0]
	for i, b := range r.blows {
		r.blows[i].victims = slices.Clone(b.victims)
		for k, victim := range b.victims {
			switch victim {
			case first:
				r.blows[i].victims[k] = leader
			case leader:
				r.blows[i].victims[k] = first
			}
		}
	}
	return r
}

// told says in words what befalls which nodes.
func (b strikes) told(m *mesh.Mesh) string {
	var names []string
	for _, i := range b.victims {
		names = append(names, m.Name(i))
	}
	return b.name + " " + strings.Join(names, ", ")
}

// String is the round in a line of the schedule, with the nodes by their numbers.
func (r round) String() string {
	var all []string
	lasts := r.lasts
	for _, b := range r.blows {
		lasts += b.after
		var names []string
		for _, i := range b.victims {
			names = append(names, fmt.Sprint(i+1))
		}
		all = append(all, b.name+" "+strings.Join(names, ", "))
	}
	text := fmt.Sprintf("after %.1f s, for %.1f s: %s", r.quiet.Seconds(), lasts.Seconds(), strings.Join(all, "; "))
	if r.leads {
		text += fmt.Sprintf(" (the leader in the place of %d)", r.blows[0].victims[0]+1)
	}
	return text
}
