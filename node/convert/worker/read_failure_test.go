package worker

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

func TestFailureNamesItsCause(t *testing.T) {
	now := time.Now()
	keep := func(*mesh, string) {}
	rows := map[string]struct {
		served state.NodeID // the node with the folder; "": the file was uploaded
		change func(m *mesh, path string)
		err    error
		want   string
	}{
		"a scan has missed it": {"n2", func(m *mesh, _ string) { m.must(state.MarkMissing{Source: "s", Files: []state.MediaID{"m2"}, At: now}) },
			blobs.ErrNotFound, "missing from its folder on node2"},
		"its disk is away": {"n2", func(m *mesh, _ string) { m.must(state.NoteSource{ID: "s", AwayAt: now}) }, blobs.ErrUnavailable, "not connected to node2"},
		"its folder is unreadable": {"n2", func(m *mesh, _ string) { m.must(state.NoteSource{ID: "s", LookedAt: now, Unread: []string{""}}) },
			blobs.ErrNotFound, "check its disk and its permissions"},
		"no scan has looked yet":      {"n1", func(_ *mesh, path string) { os.Remove(path) }, blobs.ErrNotFound, "put it back, or connect its disk"},
		"it was overwritten":          {"n1", func(_ *mesh, path string) { os.Truncate(path, 1) }, blobs.ErrNotFound, "was changed"},
		"only another node can look":  {"n2", func(_ *mesh, path string) { os.Remove(path) }, blobs.ErrUnavailable, "cannot be read from its folder on node2"},
		"its nodes are down":          {"", keep, blobs.ErrUnavailable, "nodes that store the file cannot be reached"},
		"the output has no copies":    {"", keep, fmt.Errorf("%w: %w", errStoreOutput, blobs.ErrUnavailable), "result could not be stored"},
		"a part is gone":              {"", keep, &partsError{error: blobs.ErrNotFound}, "finished segments"},
		"the scratch folder is taken": {"", keep, &fs.PathError{Path: "/secret", Err: fs.ErrPermission}, "may not write"},
		"nobody knows":                {"", keep, errors.New("/secret"), "failed on this node"},
	}
	for name, row := range rows {
		m, dir := newMesh(t), filepath.Join(t.TempDir(), "secret")
		path := filepath.Join(dir, "b.mp3")
		if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(path, []byte("served"), 0o600)); err != nil {
			t.Fatal(err)
		}
		m.must(state.RegisterNode{ID: "n1", Name: "node1", Level: state.Level})
		m.must(state.RegisterNode{ID: "n2", Name: "node2", Level: state.Level})
		m.must(state.RaiseLevel{To: state.FilmLevel})
		add := state.AddMedia{ID: "m2", Owner: "u1", Name: "b.mp3", Content: state.Content{Blob: m.keep([]byte("served"))}}
		if row.served != "" {
			m.must(state.AddSource{Source: state.Source{ID: "s", Node: row.served, Dir: dir, Owner: "u1"}})
			add.Source, add.In, add.Place = "s", "b.mp3", "b.mp3"
		}
		m.must(add)
		m.must(state.AddJob{ID: "j", Owner: "u1", Media: "m2", Format: "flac", Tasks: []state.NewTask{{ID: "k", Kind: state.Convert}}})
		m.must(state.AssignTasks{Assignments: []state.Assignment{{Task: "k", Node: "n1"}}})
		row.change(m, path)
		w := &Worker{cfg: Config{Node: "n1", State: m, Proposer: m, Recall: recall, Now: time.Now}}
		run, _ := w.open(attempt{"k", 1})
		w.fail(t.Context(), run, row.err)
		k, _ := m.View().Task("k")
		if got := k.Tries[0].Reason; !strings.Contains(got, row.want) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %q, want %q and no path", name, got, row.want)
		}
	}
}
