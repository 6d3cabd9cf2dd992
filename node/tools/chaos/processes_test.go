package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// stopAfter ends the mesh with the test. Until then, the test stops waiting if a node crashes.
func stopAfter(t *testing.T, m *mesh.Mesh) {
	poll.Guard(t, m.Crashed)
	t.Cleanup(func() {
		m.Stop()
		for i := range m.Len() {
			if t.Failed() {
				logfile.Keep(t, m.LogFile(i))
			}
		}
	})
}

// TestProcessesDieInTurn runs three real processes and kills each kind of node
// with SIGKILL while it matters: the leader, the worker in the middle of a job,
// and the node that took the upload. Nothing acknowledged is lost, each job ends
// once, and the two others accept writes again.
func TestProcessesDieInTurn(t *testing.T) {
	suite.Long(t)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	dir := t.TempDir()
	program := nodetest.Program(t)
	path := filepath.Join(dir, "film.mp4")
	if err := testmedia.Film(ctx, path, 5, 1); err != nil {
		t.Fatal(err)
	}
	film, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	m, err := mesh.Start(ctx, mesh.Config{Program: program, Nodes: 3, Dir: filepath.Join(dir, "mesh"), Flags: []string{"--slots", "1", "--reserve", "64MB", "--log-level", "debug"}})
	if err != nil {
		t.Fatal(err)
	}
	stopAfter(t, m)
	user := &httpapi.Client{Base: m.URL(0)}
	if _, err := user.Signup(ctx, "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	trial := &trial{t: t, ctx: ctx, mesh: m, user: user, film: film}
	for _, victim := range []string{"leader", "worker", "uploader"} {
		trial.kill(victim)
	}
	list, err := user.At(m.URL(1)).Media(ctx, httpapi.MediaQuery{})
	if err != nil {
		t.Fatal(err)
	}
	want := "[leader.mp4 leader_converted.webm uploader.mp4 uploader_converted.webm worker.mp4 worker_converted.webm]"
	if got := fmt.Sprint(list.Objects); got != want {
		t.Errorf("library: %s, want %q", got, want)
	}
}

// trial is one user's view of a mesh whose nodes die.
type trial struct {
	t    *testing.T
	ctx  context.Context
	mesh *mesh.Mesh
	user *httpapi.Client
	film []byte
}

// kill has a job under way, kills the victim, and looks whether anything is missing.
func (tr *trial) kill(victim string) {
	t, m := tr.t, tr.mesh
	leader := tr.leader()
	uploader := (leader + 1) % m.Len()
	c := tr.user.At(m.URL(uploader))
	name := victim + ".mp4"
	// Other bytes each time, so that no conversion is known already.
	film := append(bytes.Clone(tr.film), []byte(victim)...)
	if _, err := c.Upload(tr.ctx, name, bytes.NewReader(film), int64(len(film)), nil); err != nil {
		t.Fatalf("upload %s: %v", name, err)
	}
	asked, err := c.Convert(tr.ctx, httpapi.ConvertRequest{InputFile: name, OutputFormat: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	worker := -1
	nodetest.Eventually(t, "a node works on the job", func() error {
		job, err := c.Job(tr.ctx, asked.JobID)
		if err != nil || job.Progress <= 0 || job.Ended() {
			return fmt.Errorf("job: %+v, %v", job, err)
		}
		for i := range m.Len() {
			if m.Name(i) == job.AssignedWorker {
				worker = i
			}
		}
		return nil
	})
	dead := map[string]int{"leader": leader, "worker": worker, "uploader": uploader}[victim]
	t.Logf("%s: leader %d, worker %d, uploader %d", victim, leader, worker, uploader)
	if err := m.Kill(dead); err != nil {
		t.Fatal(err)
	}
	for i := range m.Len() {
		if i == dead {
			continue
		}
		other, began := c.At(m.URL(i)), time.Now()
		nodetest.Eventually(t, "the survivors take writes", func() error {
			_, err := other.Share(tr.ctx, name, 5)
			return err
		})
		if took := time.Since(began); took > 15*time.Second {
			t.Errorf("%s: %s took a write after %v, want at most %v", victim, m.Name(i), took, 15*time.Second)
		}
		tr.reads(other, name, film)
	}
	survivor := c.At(m.URL((dead + 1) % m.Len()))
	job, err := survivor.WaitJob(tr.ctx, asked.JobID, nil)
	if err != nil || job.Status != httpapi.Completed {
		t.Fatalf("%s: job %+v, %v, want Status %q", victim, job, err, httpapi.Completed)
	}
	if dead == worker && job.Attempt < 2 { // a busy machine may cost others an attempt too
		t.Errorf("%s: the work of a dead node ended with it", victim)
	}
	if err := errors.Join(m.Restart(dead), m.Ready(tr.ctx, dead)); err != nil {
		t.Fatal(err)
	}
	tr.reads(c.At(m.URL(dead)), name, film)
}

// reads fails unless the node gives the item's bytes back.
func (tr *trial) reads(c *httpapi.Client, name string, want []byte) {
	tr.t.Helper()
	var got bytes.Buffer
	if _, err := c.Download(tr.ctx, name, &got, 0, nil); err != nil || !bytes.Equal(got.Bytes(), want) {
		tr.t.Errorf("%s from %s: %d bytes of %d, %v", name, c.Base, got.Len(), len(want), err)
	}
}

func (tr *trial) leader() int {
	tr.t.Helper()
	leader := -1
	nodetest.Eventually(tr.t, "a node leads", func() error {
		nodes, err := tr.user.At(tr.mesh.URL(0)).Nodes(tr.ctx)
		for _, n := range nodes {
			for i := range tr.mesh.Len() {
				if n.Role == "leader" && n.Name == tr.mesh.Name(i) {
					leader = i
					return nil
				}
			}
		}
		return fmt.Errorf("nodes: %+v, %v", nodes, err)
	})
	return leader
}
