package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/httpapi"
	"malla/node/tools/faultinject"
	"malla/node/tools/mesh"
	"malla/node/tools/sender"
)

// everything has people do all that they can with a mesh while all befalls it that we can
// make, and then looks whether it has kept its word.
func everything(ctx context.Context, s settings, dir string) error {
	has := needs(0)
	if err := mesh.CanBeWired(); err == nil {
		has = cuts | wires
	} else {
		fmt.Println("no faults of the network:", err)
	}
	o := ordeals{settings: s, has: has, longest: 40 * time.Second, calms: 3 * time.Minute}
	o.outage = min(time.Duration(o.seconds)*time.Second/2, longestOutage)
	program := filepath.Join(dir, "malla")
	fmt.Println("compiling malla, as it is and as it was, with hooks for faults of clocks and disks")
	if err := faultinject.Build(ctx, ".", program); err == nil {
		o.has, o.program = has|ails, program
	} else {
		fmt.Println("no faults of clocks and disks:", err)
	}
	if before, err := o.compileBefore(ctx, dir); err == nil {
		o.before = before
	} else {
		fmt.Println("no upgrade:", err)
	}
	o.kinds = possibleIn(o.has, append(nemeses, hardships...))
	return o.run(ctx, dir)
}

// compileBefore makes the program that people upgrade from.
func (o ordeals) compileBefore(ctx context.Context, dir string) (program string, err error) {
	commit, err := lastLevel(ctx)
	if err != nil {
		return "", err
	}
	source, err := unpack(ctx, commit, dir)
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(source)
	program = filepath.Join(dir, "malla-"+commit)
	return program, faultinject.Build(ctx, source, program)
}

// day is longer than people work.
const day = 24 * time.Hour

// ordeals are a mesh, its people, and what befalls them.
type ordeals struct {
	settings
	has     needs
	before  string // program that the mesh begins with; "": the one it has later
	kinds   []nemesis
	longest time.Duration // that a round lasts
	outage  time.Duration // how long a home is offline
	calms   time.Duration // within which all nodes must be ready again
}

func (o ordeals) run(ctx context.Context, dir string) (err error) {
	rounds := o.withDiskLosses(schedule(o.seed, o.nodes, time.Duration(o.seconds)*time.Second, o.longest, o.kinds))
	if o.has&cuts != 0 {
		rounds = o.withOutages(rounds)
	}
	fmt.Printf("%d nodes in %d homes for %d s, seed %d, offline mode: %v\n", o.nodes, homes, o.seconds, o.seed, o.offline)
	for _, r := range rounds {
		fmt.Println("  ", r)
	}
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	m, err := mesh.Start(starting, mesh.Config{
		Program: cmp.Or(o.before, o.program), Nodes: o.nodes, Zones: homes, Dir: filepath.Join(dir, "mesh"), Wired: o.has&wires != 0, Ailing: o.has&ails != 0,
		Flags: []string{"--slots", "1", "--reserve", "64MB"}, ConvertOnly: laptops,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Stop()) }()
	l, err := o.settleIn(ctx, m, dir)
	if err != nil {
		return err
	}
	transcoding := &transcoder{load: l}
	l.acts = append(l.acts, transcoding.act, l.lend)
	before := make([]remains, m.Len())
	for i := range before {
		if before[i], err = remainsOf(ctx, m, i); err != nil {
			return err
		}
	}
	user := &httpapi.Client{Token: l.token, Consistency: httpapi.Stale}
	storm := storm{mesh: m, user: user, load: l, rounds: rounds, began: time.Now(), book: l.ledger, calms: o.calms}
	if err := disturb(ctx, l, day, func(working, ctx context.Context) error {
		if o.before != "" {
			if err := upgrade(ctx, m, o.before, o.program, rand.New(rand.NewPCG(o.seed, 1)), storm.say); err != nil {
				return err
			}
		}
		if err := errors.Join(l.setOfflineMode(ctx), l.inviteLaptops(ctx)); err != nil {
			return err
		}
		l.upgraded.Store(true)
		playing, stop := context.WithTimeout(working, time.Duration(o.seconds)*time.Second)
		defer stop()
		if err := storm.run(playing, ctx); err != nil {
			return err
		}
		return storm.ensureDiskLoss(ctx)
	}); err != nil {
		return err
	}
	storm.say("while a majority could reach each other, writes paused for at most %.1f s", storm.longestPause.Seconds())
	if err := storm.calm(ctx); err != nil {
		return err
	}
	if err := storm.awaitSync(ctx); err != nil {
		return err
	}
	if err := l.checkSynced(ctx, reachEach(m, l.token)); err != nil {
		return err
	}
	if err := l.finishFolder(ctx); err != nil {
		return err
	}
	if err := transcoding.finish(ctx); err != nil {
		return err
	}
	if err := transcoding.killHost(ctx); err != nil {
		return err
	}
	if err := checkCopies(ctx, m, l.ledger); err != nil {
		return err
	}
	if err := l.ledger.checkBelongings(ctx, reachEach(m, l.token)); err != nil {
		return err
	}
	err = check(ctx, m, l.ledger, l.token, dir)
	for _, left := range leaks(ctx, m, before) {
		fmt.Println("WRONG:", left)
		err = errors.Join(err, errors.New(left))
	}
	return err
}

// settleIn makes the accounts of an administrator and of the people.
func (o ordeals) settleIn(ctx context.Context, m *mesh.Mesh, dir string) (*load, error) {
	setup, err := m.SetupToken(ctx)
	if err != nil {
		return nil, err
	}
	admin, err := (&httpapi.Client{Base: m.URL(0)}).Setup(ctx, setup, "root", secret)
	if err != nil {
		return nil, fmt.Errorf("make an administrator: %w", err)
	}
	people, err := (&httpapi.Client{Base: m.URL(0)}).Signup(ctx, "chaos", secret)
	if err != nil {
		return nil, fmt.Errorf("sign up: %w", err)
	}
	for _, node := range reachEach(m, people.AccessToken) {
		if _, err := node.Me(ctx); err != nil { // from then on no node may say that they are not signed in
			return nil, fmt.Errorf("%s: %w", node.Base, err)
		}
	}
	l := &load{
		mesh:    m,
		ledger:  &ledger{},
		token:   people.AccessToken,
		admin:   admin.AccessToken,
		offline: o.offline,
		seed:    o.seed,
		dir:     dir,
		program: o.program,
		lasts:   time.Duration(o.seconds) * time.Second,
	}
	l.disks.single = map[blobs.Ref]bool{}
	user := &httpapi.Client{Base: m.URL(0), Token: l.token}
	if l.sender, err = sender.New(ctx, user, "chaos", secret); err != nil {
		return nil, err
	}
	l.sender.Command = l.command
	if err := user.MakeFolder(ctx, waysFolder); err != nil {
		return nil, fmt.Errorf("create a folder: %w", err)
	}
	l.acts = l.everybody()
	return l, l.addResidents(ctx)
}

// reachEach returns a client for each node, that asks no other and believes nothing old.
func reachEach(m *mesh.Mesh, token string) (nodes []*httpapi.Client) {
	for i := range m.Len() {
		nodes = append(nodes, &httpapi.Client{Base: m.URL(i), Token: token, Consistency: httpapi.Strong})
	}
	return nodes
}
