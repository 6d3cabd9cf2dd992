package conversion_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// jobCompletes waits for a job that must succeed.
func jobCompletes(t *testing.T, c *httpapi.Client, queued api.Converting, err error) api.Job {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	job, err := c.WaitJob(t.Context(), queued.JobID, func(api.Job) {})
	if err != nil || job.Status != api.Completed {
		t.Fatalf("got %+v, %v, want a completed job", job, err)
	}
	return job
}

func TestEncodersThatAreMissingAreNamed(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m := nodetest.New(t, 3, e2e.WithoutEncoders("libx264", "libopenh264"))
	ana := m.Node(0).User("ana")
	id, convert := e2e.UploadShortFilm(t, ana)
	const hint = "libx264. Install"
	if _, err := convert("libx264"); !strings.Contains(fmt.Sprint(err), hint) {
		t.Errorf("converting: got %v, want %q", err, hint)
	}
	if _, err := ana.Look(t.Context(), "/media/"+id+"/hls/v360/0.m4s"); !strings.Contains(fmt.Sprint(err), hint) {
		t.Errorf("streaming: got %v, want %q", err, hint)
	}

	complete := m.Add()
	nodetest.Eventually(t, "the node with the encoder streams", func() error {
		_, err := ana.Look(t.Context(), "/media/"+id+"/hls/v360/0.m4s")
		return err
	})
	complete.Stop()
	waiting, err := convert("libx264")
	if err != nil {
		t.Fatalf("got %v, want a job that waits for the offline node", err)
	}
	nodetest.Eventually(t, "the job says why it waits", func() error {
		if job, err := ana.Job(t.Context(), waiting.JobID); err != nil || !strings.Contains(job.Waiting, hint) || job.QueuePosition != 0 {
			return fmt.Errorf("got %+v, %v", job, err)
		}
		return nil
	})
	later, err := convert("mpeg4")
	jobCompletes(t, ana, later, err)
	complete.Restart()
	jobCompletes(t, ana, waiting, nil)
}

func TestEncodersOfFedoraConvertAndStream(t *testing.T) {
	suite.Slow(t)
	m := nodetest.New(t, 1, e2e.WithoutEncoders("libx264"), func(_ int, cfg *node.Config) {
		tools := cfg.FFmpeg
		if tools.Has("libopenh264") {
			return
		}
		// libx264 stands in for it, but is unknown under its own name.
		script := fmt.Appendf(nil, "#!/bin/bash\n[[ $* != *libx264* ]] && exec %q \"${@/libopenh264/libx264}\"\n", tools.FFmpeg)
		tools.FFmpeg, tools.Free = nodetest.File(t, "ffmpeg", script), errors.New("a script")
		tools.Encoders = slices.Sorted(slices.Values(append(tools.Encoders, "libopenh264")))
		if err := os.Chmod(tools.FFmpeg, 0o700); err != nil {
			t.Fatal(err)
		}
	})
	ana := m.Node(0).User("ana")
	id, convert := e2e.UploadShortFilm(t, ana)
	queued, err := convert("libx264")
	if job := jobCompletes(t, ana, queued, err); !strings.Contains(fmt.Sprint(job.Notes), "OpenH264") {
		t.Errorf("got the notes %q, want one about OpenH264", job.Notes)
	}
	clip := "/media/" + id + "/hls/v360/0.m4s"
	before, err := ana.Look(t.Context(), clip)
	if err != nil {
		t.Fatal(err)
	}

	m.Add()
	nodetest.Eventually(t, "libx264 replaces the cached clips", func() error {
		after, err := ana.Look(t.Context(), clip)
		if err == nil && bytes.Equal(before, after) {
			err = errors.New("the clip is the same")
		}
		return err
	})
	queued, err = convert("libx264")
	if job := jobCompletes(t, ana, queued, err); job.Reused || strings.Contains(fmt.Sprint(job.Notes), "OpenH264") {
		t.Errorf("got %+v, want a new conversion with libx264", job)
	}
}
