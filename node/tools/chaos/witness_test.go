package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
)

// witnesses are places in the source of package cluster, the same in today's version and in
// the releases that we compare it with, and what stands there for a node that writes down its
// state after each entry, and takes snapshots so often that a test sees many.
var witnesses = map[string][][2]string{
	"fsm.go": {
		{"outcomes, err := m.state.ApplyAll(l.Index, l.Data)\n", "outcomes, err := m.state.ApplyAll(l.Index, l.Data)\ntell(m.state, m.dir, false)\n"},
		{"err := restore(m.state, r)\n", "err := restore(m.state, r)\ntell(m.state, m.dir, true)\n"},
	},
	"cluster.go": {
		{"(&c.Limits.Snapshot, 8192)", "(&c.Limits.Snapshot, 20)"},
		{"(&c.Limits.Trailing, 10240)", fmt.Sprintf("(&c.Limits.Trailing, %d)", trailing)},
		{"(&c.Limits.Interval, time.Minute)", "(&c.Limits.Interval, 100*time.Millisecond)"},
	},
}

// trailing is how many entries such a node keeps behind a snapshot.
const trailing = 20

// buildWitness compiles the program whose source is in that folder.
func buildWitness(t *testing.T, source, program string) {
	t.Helper()
	dir := t.TempDir()
	cluster, err := filepath.Abs(filepath.Join(source, "cluster"))
	if err != nil {
		t.Fatal(err)
	}
	witness, err := filepath.Abs("testdata/witness.go")
	if err != nil {
		t.Fatal(err)
	}
	replaced := map[string]string{filepath.Join(cluster, "witness.go"): witness}
	for name, changes := range witnesses {
		text, err := os.ReadFile(filepath.Join(cluster, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range changes {
			if n := bytes.Count(text, []byte(change[0])); n != 1 {
				t.Fatalf("%s has %q %d times, want once", name, change[0], n)
			}
			text = bytes.Replace(text, []byte(change[0]), []byte(change[1]), 1)
		}
		replaced[filepath.Join(cluster, name)] = filepath.Join(dir, name)
		if err := os.WriteFile(replaced[filepath.Join(cluster, name)], text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replaced})
	overlay := filepath.Join(dir, "overlay.json")
	if err := errors.Join(err, os.WriteFile(overlay, list, 0o600)); err != nil {
		t.Fatal(err)
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", suite.FastCompile, "-ldflags=-s -w", "-overlay", overlay, "-o", program, ".")
	build.Dir, build.Env = source, append(os.Environ(), "CGO_ENABLED=0")
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, said)
	}
}

// A testimony is what a node wrote down of its state.
type testimony struct {
	Index    uint64
	Sum      []byte
	Restored bool     // from a snapshot; else by the entry
	New      []string // lines of the snapshot that were not in the last one
}

// testimonies are those of a node, over all its starts.
func testimonies(t *testing.T, m *mesh.Mesh, i int) (all []testimony) {
	t.Helper()
	f, err := os.Open(m.Data(i) + ".witness")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for in := bufio.NewReader(f); ; {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return all // what a killed node did not finish does not count
		}
		var one testimony
		if err := json.Unmarshal(line, &one); err != nil {
			t.Fatal(err)
		}
		all = append(all, one)
	}
}

// sameStates fails at the first index at which two nodes, or one node before and after a start,
// had different states, and tells what they took over there. It returns at how many indexes
// states were compared.
func sameStates(t *testing.T, m *mesh.Mesh) (compared int) {
	t.Helper()
	type seen struct {
		node int
		testimony
	}
	known := map[uint64][]seen{}
	for i := range m.Len() {
		for _, one := range testimonies(t, m, i) {
			known[one.Index] = append(known[one.Index], seen{i, one})
		}
	}
	indexes := make([]uint64, 0, len(known))
	for index := range known {
		indexes = append(indexes, index)
	}
	slices.Sort(indexes)
	for _, index := range indexes {
		all := known[index]
		if len(all) > 1 {
			compared++
		}
		for _, one := range all[1:] {
			if bytes.Equal(one.Sum, all[0].Sum) {
				continue
			}
			var said strings.Builder
			for _, x := range all {
				fmt.Fprintf(&said, "%s (restored: %v), what is new:\n%s", m.Name(x.node), x.Restored, strings.Join(x.New[:min(len(x.New), 20)], ""))
			}
			t.Errorf("at index %d the states differ; %s", index, &said)
			return compared
		}
	}
	return compared
}
