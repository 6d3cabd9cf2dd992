package storage_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/blobs"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestFsckFindsDamageThatTheMeshThenHeals(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		ana, sick := m.Node(0).User("ana"), m.Node(1)
		song := e2e.Generated(t, "song.mp3")
		e2e.Upload(t, ana, "song.mp3", song) // acknowledged by a majority of two: both have it
		fsck := node.Fsck{Data: sick.Data()}
		if _, err := fsck.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "stop that node") {
			t.Fatalf("fsck beside a running node: %v, want an error and \"stop that node\" in it", err)
		}
		sick.Stop()
		report, err := fsck.Run(t.Context())
		if err != nil || report.Damaged > 0 || report.Chunks == 0 || report.Complete != report.Manifests {
			t.Fatalf("a sound directory: %+v, %v", report, err)
		}

		hurt := e2e.ChunkFiles(t, sick)[0]
		data, err := os.ReadFile(hurt)
		if err != nil {
			t.Fatal(err)
		}
		data[len(data)/2] ^= 16
		if err := os.Chmod(hurt, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(hurt, data, 0o600); err != nil {
			t.Fatal(err)
		}
		fsck.Repair = true
		report, err = fsck.Run(t.Context())
		if err != nil || report.Damaged != 1 || report.Findings[0].Kind != blobs.FoundDamaged || report.Findings[0].Fixed == "" {
			t.Fatalf("a flipped bit: %+v, %v, want Damaged 1 and Findings[0].Kind %q and Findings[0].Fixed not empty", report, err, blobs.FoundDamaged)
		}
		if rel, _ := filepath.Rel(sick.Data(), hurt); report.Findings[0].File != rel {
			t.Errorf("found %s, want %s", report.Findings[0].File, rel)
		}
		if report, err = fsck.Run(t.Context()); err != nil || report.Damaged > 0 {
			t.Errorf("after the repair: %+v, %v, want Damaged 0", report, err)
		}

		sick.Restart()
		nodetest.Eventually(t, "the chunk is back", func() error {
			data, err := os.ReadFile(hurt)
			if err == nil && blobs.RefOf(data).String() != filepath.Base(filepath.Dir(hurt))+filepath.Base(hurt) {
				t.Error("a damaged chunk came back")
			}
			return err
		})
	})
}

func TestFsckOfWhatIsNoDataDirectory(t *testing.T) {
	if _, err := (node.Fsck{Data: t.TempDir()}).Run(t.Context()); err == nil || !strings.Contains(err.Error(), "--data") {
		t.Errorf("an empty folder: %v, want an error and \"--data\" in it", err)
	}
}
