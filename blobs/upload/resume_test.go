package upload

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"malla/blobs"
	"malla/blobs/blobstest"
)

func TestResumeKeepsAPartThatIsUnreadableNow(t *testing.T) {
	const size, sent = 1_000_000, 400_000
	data := blobstest.Bytes(size, 1)
	for _, row := range []struct {
		name string
		harm func(t *testing.T, part string) (heal func())
		want int64 // offset afterwards
	}{
		{"the part cannot be read", unreadable, sent},
		{"the part was being spread and its second name cannot be read", func(t *testing.T, part string) func() {
			if err := os.Rename(part, backupName(part)); err != nil {
				t.Fatal(err)
			}
			return unreadable(t, backupName(part))
		}, sent},
		{"the part was being spread and its second name cannot be copied", func(t *testing.T, part string) func() {
			if err := errors.Join(os.Rename(part, backupName(part)), os.MkdirAll(filepath.Join(part+newSuffix, "x"), 0o700)); err != nil {
				t.Fatal(err)
			}
			return func() { os.RemoveAll(part + newSuffix) }
		}, sent},
		{"the folder is away, as where its disk is unmounted", func(t *testing.T, part string) func() {
			dir := filepath.Dir(part)
			if err := os.Rename(dir, dir+".away"); err != nil {
				t.Fatal(err)
			}
			return func() {
				if err := os.Rename(dir+".away", dir); err != nil {
					t.Fatal(err)
				}
			}
		}, sent},
		{"the part turns out to be gone only after its offset was told", func(t *testing.T, part string) func() {
			unreadable(t, part)
			return func() { os.Remove(part) }
		}, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			d := newFolder(t)
			s := openStore(t, d, t.TempDir())
			id := create(t, s, size)
			appendAll(t, s, id, 0, data[:sent])
			u, err := s.get(id)
			if err != nil {
				t.Fatal(err)
			}
			u.chunker = nil // as after a step that failed
			heal := row.harm(t, s.part(id, 0))
			for range 2 {
				if n, err := s.Append(t.Context(), id, sent, bytes.NewReader(data[sent:]), nil); n != 0 || err == nil {
					t.Fatalf("append = %d, %v, want n 0 and an error", n, err)
				}
				if got := offset(t, s, id); got != sent {
					t.Fatalf("goes on at %d, want %d", got, sent)
				}
			}
			heal()
			if row.want != sent {
				if _, err := s.Append(t.Context(), id, sent, bytes.NewReader(data[sent:]), nil); !errors.Is(err, ErrOffset) {
					t.Errorf("append behind what is gone = %v, want ErrOffset", err)
				}
			}
			appendAll(t, s, id, row.want, data[row.want:])
			blob, err := s.Finish(t.Context(), id)
			if err != nil || blob.SHA256 != blobs.RefOf(data) || !bytes.Equal(d.content(t, blob), data) {
				t.Errorf("finish: %v, or other bytes", err)
			}
		})
	}
}
