package e2e

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/cluster"
	"malla/httpapi"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// Storing are the nodes that have a small file's bytes among their chunks: they are one, with
// its hash.
func Storing(m *nodetest.Mesh, sha256 string) (nodes []int) {
	for i := range m.Len() {
		if _, err := os.Stat(filepath.Join(m.Node(i).Data(), "blobs", "chunks", sha256[:2], sha256[2:])); err == nil {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

func Metrics(t *testing.T, nd *nodetest.Node) string {
	t.Helper()
	resp, err := simnet.Client(t).Get(nd.URL() + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	return string(nodetest.Read(t, resp.Body))
}

// StatusOf is what one node knows of the other.
func StatusOf(at, of *nodetest.Node) httpapi.NodeStatus {
	for _, n := range at.Nodes() {
		if n.Name == of.Name() {
			return n
		}
	}
	return httpapi.NodeStatus{}
}

// Stored are the files of the node's chunks.
func Stored(t *testing.T, nd *nodetest.Node) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(nd.Data(), "blobs", "chunks", "*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// WithoutEncoders hides encoders of a node's FFmpeg.
func WithoutEncoders(names ...string) func(int, *node.Config) {
	return func(_ int, cfg *node.Config) {
		tools := *cfg.FFmpeg
		tools.Encoders = slices.DeleteFunc(slices.Clone(tools.Encoders), func(name string) bool { return slices.Contains(names, name) })
		cfg.FFmpeg = &tools
	}
}

// ChunkFiles are the files of the node's chunks.
func ChunkFiles(t *testing.T, nd *nodetest.Node) (all []string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(nd.Data(), "blobs", "chunks"), func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			all = append(all, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// WaitDead waits until the node sees that those of these names are dead.
func WaitDead(t *testing.T, at *nodetest.Node, names ...string) {
	t.Helper()
	nodetest.Eventually(t, fmt.Sprint(names, " are dead"), func() error {
		for _, s := range at.Nodes() {
			if slices.Contains(names, s.Name) && s.State != string(cluster.Dead) {
				return fmt.Errorf("%s is %s", s.Name, s.State)
			}
		}
		return nil
	})
}
