package e2e

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"

	"malla/httpapi"
	"malla/node"
	"malla/node/nodetest"
)

// AfterOldRules starts a node on the data of testdata/rules/make.sh, and signs in.
func AfterOldRules(t *testing.T, change func(*node.Config)) (*nodetest.Node, *httpapi.Client) {
	t.Helper()
	return AfterRulesIn(t, "level9.tar.gz", change)
}

// AfterRulesIn is like [AfterOldRules] for any archive in testdata/rules.
func AfterRulesIn(t *testing.T, archive string, change func(*node.Config)) (*nodetest.Node, *httpapi.Client) {
	t.Helper()
	dir := t.TempDir()
	Unpack(t, "../../testdata/rules/"+archive, dir)
	n := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Data, cfg.Name, cfg.Secret = filepath.Join(dir, "data"), "release", ""
		change(cfg)
	}).Node(0)
	alice := n.Client()
	Sure(alice.Login(t.Context(), "alice", "wonderland 1865"))
	return n, alice
}

func Unpack(t *testing.T, archive, dir string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	packed, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for entries := tar.NewReader(packed); ; {
		h, err := entries.Next()
		if err == io.EOF {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, 0o700)
		} else {
			var data []byte
			if data, err = io.ReadAll(entries); err == nil {
				err = replaceFile(path, data, 0o600)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// replaceFile is like [os.WriteFile], but also replaces a read-only file, such as a chunk.
func replaceFile(path string, data []byte, mode os.FileMode) error {
	os.Remove(path) // it may not exist
	return os.WriteFile(path, data, mode)
}
