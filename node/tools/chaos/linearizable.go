package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const (
	clientsPerNode = 2  // that play
	crowd          = 12 // clients at each node whose reads wait for it when it goes on after a halt
)

// linearizable has clients at every node change and read accounts, jobs and
// shares while nodes are killed, stopped, cut off and restarted, and then looks
// whether what they were told can be explained by one order of all operations,
// each at one moment between its request and its answer.
func linearizable(ctx context.Context, s settings, dir string) (err error) {
	apart := mesh.CanStandApart()
	if apart != nil {
		fmt.Println("no partitions:", apart)
	}
	fmt.Printf("%d nodes, %d clients, %s reads, for %d s, seed %d\n", s.nodes, s.nodes*clientsPerNode, s.reads, s.seconds, s.seed)
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	m, err := mesh.Start(starting, mesh.Config{
		Program: s.program, Nodes: s.nodes, Dir: filepath.Join(dir, "mesh"), Apart: apart == nil,
		Flags: []string{"--slots", "0", "--reserve", "64MB"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Stop()) }()
	st, err := newStage(ctx, m, dir, s.seed)
	if err != nil {
		return err
	}
	if err := st.play(ctx, m, s, apart == nil); err != nil {
		return err
	}
	checked, err := st.history.judge(filepath.Join(dir, "histories"))
	st.history.show()
	fmt.Printf("\nchecked: %d operations on %d things\n", checked, len(st.history.all()))
	if err != nil {
		return err
	}
	fmt.Println("one order explains what was told about each thing")
	return nil
}

// newStage signs an account up that has a file to share and to convert.
func newStage(ctx context.Context, m *mesh.Mesh, dir string, seed uint64) (*stage, error) {
	c := &httpapi.Client{Base: m.URL(0)}
	signed, err := c.Signup(ctx, "stage", secret)
	if err != nil {
		return nil, fmt.Errorf("sign up: %w", err)
	}
	data := testmedia.Noise(seed, 100_000)
	item, err := c.UploadFile(ctx, httpapi.File{Name: "noise.wav", Body: strings.NewReader(string(data)), Size: int64(len(data))})
	if err != nil {
		return nil, fmt.Errorf("upload: %w", err)
	}
	return &stage{history: newHistory(), token: signed.AccessToken, file: item.ID, seed: seed}, nil
}

// play lets the clients play for the time while faults befall the nodes, and
// returns when all nodes are ready again and every client has read once more.
func (s *stage) play(ctx context.Context, m *mesh.Mesh, set settings, apart bool) error {
	playing, stop := context.WithTimeout(ctx, time.Duration(set.seconds)*time.Second)
	defer stop()
	var players []*player
	for i := range m.Len() * clientsPerNode {
		r := rand.New(rand.NewPCG(set.seed, uint64(i+1)))
		players = append(players, s.player(m.URL(i%m.Len()), httpapi.Consistency(set.reads), r))
	}
	s.crowds = nil
	for i := range m.Len() {
		var c []*player
		for n := range crowd {
			c = append(c, s.player(m.URL(i), httpapi.Consistency(set.reads), rand.New(rand.NewPCG(set.seed, uint64(1000*(i+1)+n)))))
		}
		s.crowds = append(s.crowds, c)
	}
	var all sync.WaitGroup
	calm, end := context.WithCancel(ctx) // ends after the faults do
	defer end()
	for _, p := range players {
		all.Go(func() { p.run(calm) })
	}
	can := needs(0)
	if apart {
		can = cuts
	}
	storm := storm{
		mesh: m, user: &httpapi.Client{Token: s.token, Consistency: httpapi.Stale}, began: s.history.began, look: s.readAt, calms: time.Minute,
		rounds: schedule(set.seed, m.Len(), time.Duration(set.seconds)*time.Second, 5*time.Second, possibleIn(can, nemeses)),
	}
	err := storm.run(playing, ctx)
	if err == nil {
		err = storm.calm(ctx)
	}
	retry.Sleep(ctx, time.Second)
	end()
	all.Wait()
	return errors.Join(err, ctx.Err())
}

// readAt has the crowds of those nodes read, and returns what waits for them. A
// node that goes on after a halt finds their requests before it learns what
// happened meanwhile.
func (s *stage) readAt(ctx context.Context, nodes []int) (wait func()) {
	var all sync.WaitGroup
	for _, i := range nodes {
		for _, p := range s.crowds[i] {
			all.Go(func() { p.read(ctx) })
		}
	}
	return all.Wait
}

// leaderOf asks every node who leads, and believes the first that answers.
func leaderOf(ctx context.Context, m *mesh.Mesh, user *httpapi.Client) (int, error) {
	err := errNoVictim
	for i := range m.Len() {
		ask, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		var found int
		found, err = leading(ask, m, user.At(m.URL(i)))
		cancel()
		if err == nil {
			return found, nil
		}
	}
	return 0, err
}

// show prints how the operations ended.
func (h *history) show() {
	h.mu.Lock()
	defer h.mu.Unlock()
	ends := []string{"done", "refused", "unknown", "no answer"}
	w := tabwriter.NewWriter(os.Stdout, 0, 4, 2, ' ', 0)
	fmt.Fprintf(w, "\nOPERATION\t%s\n", strings.ToUpper(strings.Join(ends, "\t")))
	verbs := map[string]bool{}
	for t := range h.tally {
		verbs[t.verb] = true
	}
	for _, verb := range slices.Sorted(maps.Keys(verbs)) {
		fmt.Fprint(w, verb)
		for _, end := range ends {
			fmt.Fprintf(w, "\t%d", h.tally[tallied{verb, end}])
		}
		fmt.Fprintln(w)
	}
	w.Flush()
}
