package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// TestOldAndNewNodesHaveTheSameState runs nodes of a recent release and of today's side by
// side while people use them. Each writes down the hash of its state after every entry of the
// log and every snapshot that it takes over, with the code of its own version: where two looked
// at one index they must have seen the same bytes. Nodes of each version begin with the snapshot
// of the other: those that are upgraded with that on their disk, two that join with that of the
// leader, as the log is cut.
func TestOldAndNewNodesHaveTheSameState(t *testing.T) { withRecentReleases(t, compareStates) }

func compareStates(t *testing.T, commit string) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	dir := t.TempDir()
	source, err := unpack(ctx, commit, dir)
	if err != nil {
		t.Fatal(err)
	}
	before, after := filepath.Join(dir, "malla-before"), filepath.Join(dir, "malla-after")
	buildWitness(t, source, before)
	buildWitness(t, "../../..", after)
	began := time.Now()
	m, err := mesh.Start(ctx, mesh.Config{Program: before, Nodes: 5, Later: 2, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--reserve", "64MB"}})
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, m)
	v := newVisitors(ctx, t, m, suite.Rand(t).Uint64())
	leave := v.come()
	defer leave()
	nodetest.Eventually(t, "the log is cut", func() error { return cut(m, 0) })
	start := func(i int, program, what string) {
		t.Helper()
		if err := errors.Join(m.Replace(i, program), m.Ready(ctx, i)); err != nil {
			t.Error(err)
			cancel()
		}
		t.Logf("after %.1f s: %s %s", time.Since(began).Seconds(), m.Name(i), what)
	}
	leader := v.leader()
	next, last := (leader+1)%3, (leader+2)%3
	var joining sync.WaitGroup
	joining.Go(func() { start(3, after, "is new, and joins an old leader") })
	start(next, after, "is upgraded")
	joining.Wait()
	start(leader, after, "led, and is upgraded")
	for v.leader() == last {
		start(last, before, "is old, and led")
	}
	start(4, before, "is old, and joins a new leader")
	leave()
	if err := m.Stop(); err != nil {
		t.Error(err)
	}
	compared := sameStates(t, m)
	if t.Logf("after %.1f s: states compared at %d indexes", time.Since(began).Seconds(), compared); compared < 100 {
		t.Errorf("the mesh had little to do: got %v, want at least 100", compared)
	}
	t.Logf("people did %v, and were refused %v", v.done, v.refused)
	for _, what := range []string{"upload", "end a job", "cancel a job", "retry a job", "rename", "remove", "share", "user"} {
		if v.done[what] == 0 {
			t.Errorf("%s: nobody did it; %v", what, v.refused[what])
		}
	}
	for _, i := range []int{3, 4} {
		if all := testimonies(t, m, i); !all[0].Restored {
			t.Errorf("%s began with entry %d, not with a snapshot", m.Name(i), all[0].Index)
		}
	}
}

// cut returns nil where the node's log does not begin with its first entry any more: the
// snapshots tell their indexes by their names.
func cut(m *mesh.Mesh, i int) error {
	all, err := filepath.Glob(filepath.Join(m.Data(i), "raft", "raft", "snapshots", "*-*-*[0-9]"))
	for _, name := range all {
		var term, index int
		if _, err := fmt.Sscanf(filepath.Base(name), "%d-%d-", &term, &index); err == nil && index > trailing+1 {
			return nil
		}
	}
	return errors.Join(err, fmt.Errorf("snapshots: %v", all))
}

// visitors use every part of the library that an old release has.
type visitors struct {
	t    *testing.T
	ctx  context.Context
	mesh *mesh.Mesh
	root *httpapi.Client
	all  []*httpapi.Client
	seed uint64

	mu      sync.Mutex // guards the fields below
	done    map[string]int
	refused map[string]error // the last time
}

func newVisitors(ctx context.Context, t *testing.T, m *mesh.Mesh, seed uint64) *visitors {
	t.Helper()
	v := &visitors{t: t, ctx: ctx, mesh: m, root: &httpapi.Client{Base: m.URL(0)}, seed: seed, done: map[string]int{}, refused: map[string]error{}}
	token, err := m.SetupToken(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := v.root.Setup(ctx, token, "root", "correct horse"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"ana", "ben", "cid"} {
		c := &httpapi.Client{Base: m.URL(0)}
		if _, err := c.Signup(ctx, name, "correct horse"); err != nil {
			t.Fatal(err)
		}
		v.all = append(v.all, c)
	}
	return v
}

// leader is the number of the node that leads.
func (v *visitors) leader() int {
	v.t.Helper()
	return (&trial{t: v.t, ctx: v.ctx, mesh: v.mesh, user: v.root}).leader()
}

// come has each do one thing after the other, at any node, until leave is called; but each
// kind of thing some times.
func (v *visitors) come() (leave func()) {
	var all sync.WaitGroup
	left := make(chan struct{})
	for k, c := range v.all {
		all.Go(func() {
			r := rand.New(rand.NewPCG(v.seed, uint64(k)))
			for n := 0; v.ctx.Err() == nil; n++ {
				select {
				case <-left:
					if n >= 30 {
						return
					}
				default:
				}
				order := r.Perm(v.mesh.Len())
				at := func(c *httpapi.Client) *httpapi.Client {
					c = c.At(v.mesh.URL(order[0]))
					for _, i := range order[1:] {
						c.Others = append(c.Others, v.mesh.URL(i))
					}
					return c
				}
				visit{v, at(c), at(v.root), r, fmt.Sprintf("%d-%d", k, n)}.act(n)
			}
		})
	}
	return sync.OnceFunc(func() {
		close(left)
		all.Wait()
	})
}

// A visit is one thing that somebody does.
type visit struct {
	*visitors
	c, root *httpapi.Client
	r       *rand.Rand
	name    string // that nothing has
}

func (v visit) did(what string, err error) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	if err != nil {
		v.refused[what] = err
		return false
	}
	v.done[what]++
	return true
}

// any is an item of the library, "" where there is none.
func (v visit) any() string {
	list, err := v.c.Media(v.ctx, httpapi.MediaQuery{})
	if err != nil || len(list.Items) == 0 {
		return ""
	}
	return list.Items[v.r.IntN(len(list.Items))].ID
}

func (v visit) act(n int) {
	ctx, item := v.ctx, v.any()
	if item == "" {
		n = 0
	}
	switch n % 10 {
	case 0, 3, 6:
		song := testmedia.Jingle(v.r.IntN(1000), 1)
		_, err := v.c.Upload(ctx, v.name+".wav", bytes.NewReader(song), int64(len(song)), nil)
		v.did("upload", err)
	case 1, 7:
		v.convert(item, n/10)
	case 2:
		title := "Title " + v.name
		_, err := v.c.Edit(ctx, item, httpapi.MediaChange{Name: v.name + " renamed.wav", Tags: map[string]*string{"title": &title}})
		v.did("rename", err)
	case 4:
		_, err := v.c.Delete(ctx, item)
		switch v.did("remove", err); v.r.IntN(3) {
		case 0:
			_, err := v.c.Restore(ctx, item)
			v.did("restore", err)
		case 1:
			v.did("purge", v.c.Purge(ctx, item))
		}
	case 5:
		made, err := v.c.Share(ctx, item, 5)
		if v.did("share", err) {
			_, err := nodetest.Get(ctx, made.URL)
			v.did("open a link", err)
			if v.r.IntN(2) == 0 {
				v.did("end a link", v.c.Unshare(ctx, made.ID))
			}
		}
	case 8:
		made, err := v.c.AddPlaylist(ctx, httpapi.NewPlaylist{Name: v.name, Media: []string{item, item}})
		if v.did("playlist", err) && v.r.IntN(3) == 0 {
			v.did("remove a playlist", v.c.RemovePlaylist(ctx, made.ID))
		}
		at := v.r.Float64()
		v.did("position", v.c.SetPosition(ctx, item, httpapi.Progressed{Seconds: &at}))
	case 9:
		v.invite()
	}
}

// invite makes an account, which does not always stay.
func (v visit) invite() {
	name := "guest-" + v.name
	_, err := v.root.AddUser(v.ctx, httpapi.NewAccount{Username: name, Password: "correct horse"})
	if !v.did("user", err) {
		return
	}
	locked := true
	_, err = v.root.ChangeUser(v.ctx, name, httpapi.AccountChange{Locked: &locked})
	v.did("lock a user", err)
	if v.r.IntN(2) == 0 {
		_, err = v.root.RemoveUser(v.ctx, name, "")
		v.did("remove a user", err)
	}
}

// convert asks for another format, and waits for it, or changes its mind once or twice.
func (v visit) convert(item string, n int) {
	asked, err := v.c.Convert(v.ctx, httpapi.ConvertRequest{InputFile: item, OutputFormat: []string{"mp3", "flac", "ogg", "aac"}[v.r.IntN(4)]})
	if !v.did("convert", err) {
		return
	}
	switch n % 3 {
	case 0:
		_, err := v.c.WaitJob(v.ctx, asked.JobID, nil)
		v.did("end a job", err)
	case 1:
		if v.did("cancel a job", v.c.Cancel(v.ctx, asked.JobID)) {
			v.did("retry a job", v.c.Retry(v.ctx, asked.JobID))
		}
	}
}
