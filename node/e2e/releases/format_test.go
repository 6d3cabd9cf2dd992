package releases_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// TestNewerDataIsNotTakenForDamage: a version to come may write each file in a form
// that looks like damage to this one.
func TestNewerDataIsNotTakenForDamage(t *testing.T) {
	t.Parallel()
	for what, file := range map[string]string{
		"the journal":        "raft/raft/journal",
		"the log":            "raft/raft/raft.db",
		"a snapshot":         "raft/raft/snapshots/*/state.bin",
		"what it is of":      "raft/raft/snapshots/*/meta.json",
		"the generation":     "raft/generation",
		"the id of the node": "node-id",
		"its key":            "node-key",
		"the secret":         "secret",
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			e2e.Unpack(t, "../../testdata/stored/level6.tar.gz", dir)
			data := filepath.Join(dir, "data")
			found, err := filepath.Glob(filepath.Join(data, file))
			if err != nil || len(found) == 0 {
				t.Fatal("there is no such file", err)
			}
			for _, path := range append(found, filepath.Join(data, "format")) {
				if err := os.WriteFile(path, []byte("3 v9.1.0\nand more"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			cfg := nodetest.Config(t, "release")
			cfg.Data, cfg.Secret = data, ""
			n, err := node.New(cfg)
			if err == nil {
				n.Close()
			}
			_, recovery := node.Recover{Data: data}.Survey()
			_, check := node.Fsck{Data: data}.Run(t.Context())
			for who, err := range map[string]error{"serve": err, "recover": recovery, "fsck": check} {
				if err == nil || !strings.Contains(err.Error(), "newer version of malla, v9.1.0") || strings.Contains(err.Error(), "--rejoin") {
					t.Errorf("%s: %v", who, err)
				}
			}
		})
	}
}
