package library_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// Files that people upload, and that a node serves from a folder, too: the mesh has them, and the
// folder takes none of them away.
func TestUploadsThatAFolderHasToo(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond }).Node(0)
		admin := nd.Admin()
		admin.Consistency = httpapi.Strong
		dir := filepath.Join(t.TempDir(), "Music")
		put := func(name string, data []byte) httpapi.Media {
			t.Helper()
			m, err := admin.UploadFile(t.Context(), httpapi.File{Name: name, Path: "Music/" + name, Body: bytes.NewReader(data), Size: int64(len(data))})
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		// becomes waits until the library has these files, in any order, with ! those that are missing.
		becomes := func(when string, want ...string) {
			t.Helper()
			nodetest.Eventually(t, when+" there are "+strings.Join(want, ", "), func() error {
				all, err := admin.Tree(t.Context(), "")
				if err != nil {
					return err
				}
				var got []string
				for _, f := range all {
					name := fmt.Sprintf("%s %d", strings.TrimPrefix(f.Path, "Music/"), f.Size)
					if !f.MissingAt.IsZero() {
						name += "!"
					}
					got = append(got, name)
				}
				slices.Sort(got)
				if !slices.Equal(got, want) {
					return fmt.Errorf("there are %q", got)
				}
				return nil
			})
		}
		sized := func(name string, seconds int) string { return fmt.Sprintf("%s %d", name, len(e2e.Sound(seconds))) }
		tagged := func(name string, seconds int) string {
			return fmt.Sprintf("%s %d", name, len(retagged(e2e.Sound(seconds))))
		}
		reads := func(when, id string, want []byte) {
			t.Helper()
			if got := e2e.Content(t, admin, id); !bytes.Equal(got, want) {
				t.Errorf("%s it has %d bytes, want %d", when, len(got), len(want))
			}
		}

		before := put("before.wav", e2e.Sound(1))
		mine := put("live.wav", e2e.Sound(2))
		e2e.WriteOld(t, filepath.Join(dir, "before.wav"), e2e.Sound(1))
		e2e.WriteOld(t, filepath.Join(dir, "live.wav"), e2e.Sound(3))
		e2e.WriteOld(t, filepath.Join(dir, "after.wav"), e2e.Sound(4))
		e2e.WriteOld(t, filepath.Join(dir, "other.wav"), e2e.Sound(9))
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir}); err != nil {
			t.Fatal(err)
		}
		becomes("with the folder", sized("after.wav", 4), sized("before.wav", 1), sized("live (2).wav", 3), sized("live.wav", 2), sized("other.wav", 9))
		after := put("after.wav", e2e.Sound(4))

		// The folder changes: what was uploaded is stored in its new version, too.
		e2e.WriteOld(t, filepath.Join(dir, "before.wav"), retagged(e2e.Sound(1)))
		e2e.WriteOld(t, filepath.Join(dir, "live.wav"), retagged(e2e.Sound(3)))
		becomes("after changes there", sized("after.wav", 4), tagged("before.wav", 1), tagged("live (2).wav", 3), sized("live.wav", 2), sized("other.wav", 9))
		for _, name := range []string{"before.wav", "live.wav", "after.wav"} {
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				t.Fatal(err)
			}
		}
		becomes("without the files there", sized("after.wav", 4)+"!", tagged("before.wav", 1)+"!", tagged("live (2).wav", 3)+"!", sized("live.wav", 2), sized("other.wav", 9))
		reads("uploaded after the folder came", after.ID, e2e.Sound(4))
		reads("uploaded before the folder came", before.ID, retagged(e2e.Sound(1)))
		reads("another recording of the same name", mine.ID, e2e.Sound(2))
		trash, err := admin.Trash(t.Context(), httpapi.TrashQuery{})
		if err != nil || len(trash.Items) != 1 || trash.Items[0].SHA256 != before.SHA256 {
			t.Errorf("the trash has %+v, %v, want the first version of before.wav", trash.Items, err)
		}
	})
}

// A program replaces a file of which the mesh has only the copy of a folder's.
func TestServedCopyGoesToTheTrashWhenReplaced(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond }).Node(0)
		admin := nd.Admin()
		admin.Consistency = httpapi.Strong
		dir := filepath.Join(t.TempDir(), "Letters")
		e2e.WriteOld(t, filepath.Join(dir, "letter.wav"), e2e.Sound(1))
		e2e.WriteOld(t, filepath.Join(dir, "other.wav"), e2e.Sound(2))
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Copies: 1}); err != nil {
			t.Fatal(err)
		}
		var letter httpapi.Media
		nodetest.Eventually(t, "the mesh has a copy", func() (err error) {
			if letter, err = admin.Info(t.Context(), "letter.wav"); err != nil {
				return err
			}
			_, err = os.Stat(filepath.Join(nd.Data(), "blobs", "chunks", letter.SHA256[:2], letter.SHA256[2:]))
			return err
		})
		if err := os.Remove(filepath.Join(dir, "letter.wav")); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "it is missing", func() error {
			if now, err := admin.Info(t.Context(), letter.ID); err != nil || now.MissingAt.IsZero() {
				return errors.Join(errors.New("it is not"), err)
			}
			return nil
		})
		if _, err := admin.UploadFile(t.Context(), httpapi.File{Name: "letter.wav", Path: "Letters/letter.wav", Body: bytes.NewReader(e2e.Sound(3)), Size: int64(len(e2e.Sound(3))), Replace: true}); err != nil {
			t.Fatal(err)
		}
		trash, err := admin.Trash(t.Context(), httpapi.TrashQuery{})
		if err != nil || len(trash.Items) != 1 || trash.Items[0].SHA256 != letter.SHA256 {
			t.Fatalf("the trash has %+v, %v", trash.Items, err)
		}
		if _, err := admin.Restore(t.Context(), trash.Items[0].ID); err != nil {
			t.Fatal(err)
		}
		if got := e2e.Content(t, admin, trash.Items[0].ID); !bytes.Equal(got, e2e.Sound(1)) {
			t.Errorf("restored it has %d bytes", len(got))
		}
	})
}

// A program copies a file of a folder before other nodes have its bytes. Then the file changes.
func TestServedCopyStays(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { // nobody makes copies in this time
			cfg.Timing.LookEvery, cfg.Timing.RepairEvery = 300*time.Millisecond, time.Hour
		}).Node(0)
		admin := nd.Admin()
		admin.Consistency = httpapi.Strong
		dir := filepath.Join(t.TempDir(), "Songs")
		e2e.WriteOld(t, filepath.Join(dir, "a.wav"), e2e.Sound(1))
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Copies: 1}); err != nil {
			t.Fatal(err)
		}
		var song httpapi.Media
		nodetest.Eventually(t, "the song is in the library", func() (err error) { song, err = admin.Info(t.Context(), "a.wav"); return err })
		app, err := admin.AddApp(t.Context(), httpapi.NewApp{Name: "files", Files: true})
		if err != nil {
			t.Fatal(err)
		}
		req, err := http.NewRequestWithContext(t.Context(), "COPY", nd.URL()+"/dav/Songs/a.wav", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.SetBasicAuth(app.Username, app.Password)
		req.Header.Set("Destination", "/dav/copy.wav")
		res, err := simnet.Client(t).Do(req)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.StatusCode != http.StatusCreated {
			t.Fatalf("COPY: status %d, want %v", res.StatusCode, http.StatusCreated)
		}
		e2e.WriteOld(t, filepath.Join(dir, "a.wav"), retagged(e2e.Sound(1)))
		nodetest.Eventually(t, "the song has changed", func() error {
			if now, err := admin.Info(t.Context(), song.ID); err != nil || now.SHA256 == song.SHA256 {
				return errors.Join(errors.New("it has not"), err)
			}
			return nil
		})
		files, err := admin.Tree(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		at := slices.IndexFunc(files, func(f httpapi.PlacedFile) bool { return f.Path == "copy.wav" })
		if at < 0 || files[at].SHA256 != song.SHA256 {
			t.Fatalf("the library has %+v", files)
		}
		if got := e2e.Content(t, admin, files[at].ID); !bytes.Equal(got, e2e.Sound(1)) {
			t.Errorf("the copy has %d bytes", len(got))
		}
	})
}
