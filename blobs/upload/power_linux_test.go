package upload

import (
	"bytes"
	"path/filepath"
	"testing"

	"malla/blobs/blobstest"
	"malla/node/nodetest/mount"
	"malla/node/nodetest/suite"
)

// openStoreOn opens a store that has its uploads and its chunks on that file system.
func openStoreOn(t *testing.T, root string) (*Store, *folder) {
	t.Helper()
	d := newFolder(t)
	d.dir = root
	return openStore(t, d, filepath.Join(root, "uploads")), d
}

// A power cut keeps what the disk was given and forgets the memory of the kernel. The disk
// is a file here: a copy of it is what would be found after a cut at that moment.
func TestPowerCutLosesNothingAcknowledged(t *testing.T) {
	mkfs := suite.Tool(t, "mkfs.ext4")
	tmp := t.TempDir()
	image := filepath.Join(tmp, "disk")
	for _, cmd := range [][]string{{"truncate", "-s", "64M", image}, {mkfs, "-q", "-F", image}} {
		if err := mount.Run(cmd...); err != nil {
			t.Fatal(err)
		}
	}
	// commit=300: the file system shall not help those who do not sync.
	s, _ := openStoreOn(t, mount.Temp(t, "-o", "loop,commit=300", image))
	after := func(cut string) (*Store, *folder) {
		t.Helper()
		found := filepath.Join(tmp, cut)
		if err := mount.Run("cp", "--sparse=always", image, found); err != nil {
			t.Fatal(err)
		}
		return openStoreOn(t, mount.Temp(t, "-o", "loop", found))
	}

	data := blobstest.Bytes(300_000, 1)
	id := create(t, s, int64(len(data)))
	again, _ := after("created")
	if _, err := again.Get(id); err != nil {
		t.Errorf("a new upload: %v", err)
	}
	const sent = 200_000
	appendAll(t, s, id, 0, data[:sent])
	again, d := after("begun")
	if i, err := again.Get(id); err != nil || i.Offset != sent {
		t.Fatalf("the offset is %d, %v, want %d", i.Offset, err, sent)
	}
	appendAll(t, again, id, offset(t, again, id), data[offset(t, again, id):])
	if blob, err := again.Finish(t.Context(), id); err != nil || !bytes.Equal(d.content(t, blob), data) {
		t.Errorf("finish: %v", err)
	}
}
