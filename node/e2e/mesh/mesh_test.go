package mesh_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestSingleNodeDoesEverything(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1)
	c := m.Node(0).User("ana")
	film := e2e.Generated(t, "film.mp4")
	item := e2e.Upload(t, c, "film.mp4", film)
	if item.Kind != "video" || item.Duration < 1.9 || item.Duration > 2.1 || item.Codecs != "avc1.64001e, mp4a.40.2" {
		t.Errorf("item: %+v", item)
	}
	title := "Über den Bergen"
	nodetest.Eventually(t, "the film has another title", func() error { // a new mesh agrees on its version first
		_, err := c.Edit(t.Context(), "film.mp4", httpapi.MediaChange{Tags: map[string]*string{"title": &title}})
		return err
	})
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	job := e2e.WaitJob(t, c, asked.JobID)
	if job.Status != httpapi.Completed || job.OutputFile != "film_converted.webm" || job.Progress != 100 {
		t.Fatalf("job: %+v, want Status %q and OutputFile \"film_converted.webm\" and Progress 100", job, httpapi.Completed)
	}
	if made, err := c.Info(t.Context(), job.OutputFile); err != nil || made.Title != title {
		t.Errorf("what was made is called %q: %v, want made.Title %q", made.Title, err, title)
	}
	shared, err := c.Share(t.Context(), job.OutputFile, 5)
	if err != nil {
		t.Fatal(err)
	}
	res, err := http.Get(shared.URL)
	if err != nil {
		t.Fatal(err)
	}
	if data := nodetest.Read(t, res.Body); res.StatusCode != 200 || len(data) == 0 || res.Header.Get("Content-Type") != "video/webm" {
		t.Errorf("share: status %d, %d bytes of %s, want 200 and some video/webm",
			res.StatusCode, len(data), res.Header.Get("Content-Type"))
	}
	nd := m.Node(0)
	nd.Stop()
	nd.Restart()
	if err := e2e.Download(e2e.As(c, nd), "film.mp4", film); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

func TestMeshServesAnUploadOnEveryNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		song, film := e2e.Generated(t, "song.mp3"), e2e.Generated(t, "film.mp4")
		c := m.Node(0).User("ana")
		e2e.Upload(t, c, "song.mp3", song)
		watched := e2e.Upload(t, c, "film.mp4", film).ID
		for _, nd := range []*nodetest.Node{m.Node(1), m.Node(2)} {
			other := e2e.As(c, nd)
			for name, want := range map[string][]byte{"song.mp3": song, "film.mp4": film} {
				nodetest.Eventually(t, name+" is on the other node", func() error { return e2e.Download(other, name, want) })
			}
		}
		second := e2e.As(c, m.Node(1))
		asked, err := second.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "flac"})
		if err != nil {
			t.Fatal(err)
		}
		if job := e2e.WaitJob(t, e2e.As(second, m.Node(2)), asked.JobID); job.Status != httpapi.Completed {
			t.Fatalf("job: %+v, want Status %q", job, httpapi.Completed)
		}
		nodes, err := c.Nodes(t.Context())
		if err != nil || len(nodes) != 3 {
			t.Errorf("nodes: %v %v, want length 3", nodes, err)
		}
		// Who goes on at another node finds there what they did, at once.
		for i := range 15 {
			shared, err := c.Share(t.Context(), "song.mp3", 5)
			if err != nil {
				t.Fatal(err)
			}
			c = e2e.As(c, m.Node((i+1)%3))
			list, err := c.Shares(t.Context())
			if err != nil || !slices.ContainsFunc(list, func(s httpapi.Share) bool { return s.ID == shared.ID }) {
				t.Errorf("share %d is not on %s: %v", i, m.Node((i+1)%3).Name(), err)
			}
		}
		allWatch(t, m, c, watched)
		threeDownloads(t, m, c, song)
	})
}

func TestCancelStopsTheWork(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1)
	c := m.Node(0).User("ana")
	film := e2e.Upload(t, c, "film.mp4", e2e.Generated(t, "long.mp4"))
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "the job is under way", func() error {
		job, err := c.Job(t.Context(), asked.JobID)
		if err == nil && job.Progress == 0 {
			err = errors.New("no progress yet")
		}
		return err
	})
	if err := c.Cancel(t.Context(), asked.JobID); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "nothing runs", func() error {
		if self := m.Node(0).Busy(); self != 0 {
			return fmt.Errorf("%d tasks run", self)
		}
		return nil
	})
	scratch, err := os.ReadDir(filepath.Join(m.Node(0).Data(), "scratch", "tasks"))
	if err != nil || len(scratch) != 0 {
		t.Errorf("left behind: %v, %v, want none", scratch, err)
	}
	if job, err := c.Job(t.Context(), asked.JobID); err != nil || !job.Canceled || job.Status != httpapi.Failed {
		t.Errorf("job: %+v, %v, want Canceled true and Status %q", job, err, httpapi.Failed)
	}
	leavesNothing(t, m.Node(0), c, film.ID)
}
