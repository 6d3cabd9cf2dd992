package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// withoutEncoders hides encoders of a node's FFmpeg.
func withoutEncoders(names ...string) func(int, *node.Config) {
	return func(_ int, cfg *node.Config) {
		tools := *cfg.FFmpeg
		tools.Encoders = slices.DeleteFunc(slices.Clone(tools.Encoders), func(name string) bool { return slices.Contains(names, name) })
		cfg.FFmpeg = &tools
	}
}

// uploadShortFilm returns the id of a new film, and a function that encodes it with a codec.
func uploadShortFilm(t *testing.T, c *httpapi.Client) (string, func(codec string) (api.Converting, error)) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "film.mp4")
	if err := testmedia.Film(t.Context(), path, 1, 1); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	up, err := c.Upload(t.Context(), "film.mp4", bytes.NewReader(data), int64(len(data)), nil)
	if err != nil {
		t.Fatal(err)
	}
	return up.ID, func(codec string) (api.Converting, error) {
		return c.Convert(t.Context(), api.ConvertRequest{InputFile: up.ID, OutputFormat: "mp4", Options: fmt.Appendf(nil, `{"video_codec": %q, "copy": "never"}`, codec)})
	}
}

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
	suite.Long(t)
	t.Parallel()
	m := nodetest.New(t, 3, withoutEncoders("libx264", "libopenh264"))
	ana := m.Node(0).User("ana")
	id, convert := uploadShortFilm(t, ana)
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
	suite.Long(t)
	m := nodetest.New(t, 1, withoutEncoders("libx264"), func(_ int, cfg *node.Config) {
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
	id, convert := uploadShortFilm(t, ana)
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

func TestEncodersThatAreMissingAreNamedInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	needsChromium(t)
	m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
		if i < 2 {
			withoutEncoders("libx265")(i, cfg)
		}
	})
	_, convert := uploadShortFilm(t, m.Node(0).Admin())
	page := adminDashboard(t, m.Node(0), "root", "correct horse")
	m.Node(2).Stop()
	if _, err := convert("libx265"); err != nil {
		t.Fatal(err)
	}
	do(t, page, "look at the job", to("conversions"), visible("#jobs .job-notes"))
	mentions(t, page, "#jobs .job-notes", "No available node has the encoder libx265")
}
