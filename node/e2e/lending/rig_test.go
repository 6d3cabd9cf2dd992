// These tests are about convert-only nodes that have joined with a code of their own.
package lending_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func invite(t *testing.T, admin *httpapi.Client) api.JoinCode {
	t.Helper()
	made, err := admin.CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{ConvertOnly: true})
	check(t, err)
	return made
}

// withCode makes a node join with nothing but a code.
func withCode(code string) func(int, *node.Config) {
	return func(_ int, cfg *node.Config) { cfg.Join, cfg.Secret = []string{code}, "" }
}

// splitSlots is how many slots a machine needs for a short film to be split for it alone.
const splitSlots = 3

// lend adds a convert-only node, and waits until the first node can give it tasks.
func lend(t *testing.T, m *nodetest.Mesh, admin *httpapi.Client, changes ...func(int, *node.Config)) *nodetest.Node {
	t.Helper()
	laptop := m.Add(slices.Concat([]func(int, *node.Config){func(_ int, cfg *node.Config) { cfg.Slots = splitSlots }}, changes,
		[]func(int, *node.Config){withCode(invite(t, admin).Code)})...)
	awaitNode(t, admin, laptop.Name(), "takes tasks", func(s api.NodeStatus) bool { return s.State == "alive" && s.Slots > 0 })
	return laptop
}

func awaitNode(t *testing.T, admin *httpapi.Client, name, what string, is func(api.NodeStatus) bool) {
	t.Helper()
	nodetest.Eventually(t, name+" "+what, func() error {
		nodes, err := admin.Nodes(t.Context())
		if !slices.ContainsFunc(nodes, func(s api.NodeStatus) bool { return s.Name == name && is(s) }) {
			return fmt.Errorf("%+v, %v", nodes, err)
		}
		return nil
	})
}

func pause(t *testing.T, admin *httpapi.Client, paused bool, names ...string) {
	t.Helper()
	for _, name := range names {
		_, err := admin.ChangeNode(t.Context(), name, api.NodeChange{Paused: &paused})
		check(t, err)
	}
}

var numbered struct {
	sync.Once
	film   []byte
	frames []int
}

// numberedFilm returns a film whose frames show their numbers, and these. It is split with the options slowly.
func numberedFilm(t *testing.T) ([]byte, []int) {
	t.Helper()
	numbered.Do(func() {
		path := filepath.Join(t.TempDir(), "film.mp4")
		check(t, testmedia.Numbered(t.Context(), path, 32, "-g", "24", "-preset", "ultrafast", "-timecode", "10:11:12:00"))
		var err error
		numbered.frames, err = testmedia.Numbers(t.Context(), path)
		check(t, err)
		numbered.film, err = os.ReadFile(path)
		check(t, err)
	})
	return numbered.film, numbered.frames
}

const slowly = `{"preset": "veryslow", "copy": "never"}`

func convert(t *testing.T, c *httpapi.Client, name, format, options string) string {
	t.Helper()
	queued, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: name, OutputFormat: format, Options: json.RawMessage(options)})
	check(t, err)
	return queued.JobID
}

// awaitFilm waits for a split conversion of [numberedFilm], and checks every frame of it.
func awaitFilm(t *testing.T, c *httpapi.Client, id string) httpapi.Job {
	t.Helper()
	job := e2e.WaitJob(t, c, id)
	if job.Status != httpapi.Completed || job.Whole != "" {
		t.Fatalf("got the job %+v, want it completed in segments", job)
	}
	_, want := numberedFilm(t)
	got, err := testmedia.Numbers(t.Context(), nodetest.File(t, job.OutputFile, e2e.Content(t, c, job.OutputFile)))
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got the frames %v, %v, want each of %d once and in order", got, err, len(want))
	}
	return job
}

// wantFirstTry fails unless one node has finished all tasks of a job at its first attempt.
func wantFirstTry(t *testing.T, job httpapi.Job, name string) {
	t.Helper()
	for _, k := range job.Tasks {
		if k.Node != name || len(k.Attempts) > 0 {
			t.Errorf("got the task %+v, want it finished by %s at once", k, name)
		}
	}
}

// filesIn returns all bytes that a data directory holds.
func filesIn(t *testing.T, dir string) (names []string, all []byte) {
	t.Helper()
	var content bytes.Buffer
	check(t, filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil // a task's folder may go meanwhile
		}
		if f, err := os.Open(path); err == nil {
			defer f.Close()
			io.Copy(&content, f)
			names = append(names, filepath.ToSlash(path[len(dir)+1:]))
		}
		return nil
	}))
	return names, content.Bytes()
}
