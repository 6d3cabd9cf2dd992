package library_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestIdentityInAServedFolderAndOverWebDAV(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		ok, admin, dir := e2e.Must(t), m.Node(0).Admin(), filepath.Join(t.TempDir(), "Talks")
		c := &collected{t, m, admin, dir}
		has := func(name string, data []byte) string {
			t.Helper()
			return c.becomes(name+" has its content", func(files map[string]httpapi.PlacedFile) error {
				if f := files["Talks/"+name]; f.Size != int64(len(data)) || !f.MissingAt.IsZero() {
					return fmt.Errorf("there are %+v", files)
				}
				return nil
			})["Talks/"+name].ID
		}
		is := func(id, name string, data []byte) {
			t.Helper()
			if got := has(name, data); got != id || !bytes.Equal(e2e.Content(t, admin, id), data) {
				t.Errorf("%s is item %s, want %s with its content", name, got, id)
			}
		}
		write := func(name string, data []byte) { e2e.WriteOld(t, filepath.Join(dir, name), data) }
		app, err := admin.AddApp(t.Context(), httpapi.NewApp{Name: "files", Files: true})
		ok(app, err)
		put := func(name string, data []byte) {
			e2e.DAVPut(t, m.Node(0), app.Username, app.Password, "Talks/"+name, data)
		}
		write("1.wav", e2e.Sound(1))
		write("2.wav", e2e.Sound(2))
		ok(admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir}))
		uploaded, served := has("1.wav", e2e.Sound(1)), has("2.wav", e2e.Sound(2))
		put("1.wav", e2e.Sound(1))

		// A tag editor renumbers the files, and a new one comes first.
		write("3.wav", retagged(e2e.Sound(2)))
		write("2.wav", retagged(e2e.Sound(1)))
		write("1.wav", e2e.Sound(3))
		has("1.wav", e2e.Sound(3))
		is(uploaded, "2.wav", retagged(e2e.Sound(1)))
		is(served, "3.wav", retagged(e2e.Sound(2)))

		// The next memory card overwrites the upload.
		write("2.wav", e2e.Sound(4))
		has("2 (2).wav", e2e.Sound(4))
		is(uploaded, "2.wav", retagged(e2e.Sound(1)))

		ok(nil, os.Remove(filepath.Join(dir, "2.wav")))
		put("2.wav", nil)
		put("2.wav", e2e.Sound(1))
		is(uploaded, "2.wav", e2e.Sound(1))
		other := e2e.Sound(1)
		other[5000]++
		if put("2.wav", other); has("2.wav", other) == uploaded {
			t.Error("another recording of the same length took over the item")
		}
	})
}

func TestIdentityAndBackupsWhileANodeIsDown(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		ok, admin, dir := e2e.Must(t), m.Node(0).Admin(), filepath.Join(t.TempDir(), "Talks")
		c := &collected{t, m, admin, dir}
		write := func(name string, data []byte) string {
			t.Helper()
			e2e.WriteOld(t, filepath.Join(dir, name), data)
			return c.becomes(name+" has its content", func(files map[string]httpapi.PlacedFile) error {
				if files["Talks/"+name].Size != int64(len(data)) {
					return fmt.Errorf("there are %+v", files)
				}
				return nil
			})["Talks/"+name].ID
		}
		e2e.WriteOld(t, filepath.Join(dir, "other.wav"), e2e.Sound(1))
		ok(admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Copies: 1}))
		m.Node(2).Stop()

		data := e2e.Sound(3)
		want := write("1.wav", data[:100_000])
		if got := write("1.wav", data); got != want {
			t.Errorf("the rest of a download made item %s, want %s", got, want)
		}
		ok(nil, os.Remove(filepath.Join(dir, "1.wav")))
		c.becomes("it is missing", func(files map[string]httpapi.PlacedFile) error {
			if files["Talks/1.wav"].MissingAt.IsZero() {
				return fmt.Errorf("there are %+v", files)
			}
			return nil
		})
		for range 5 {
			data = retagged(data)
			if got := write("2.wav", data); got != want {
				t.Fatalf("another name and other tags made item %s, want %s", got, want)
			}
		}
		if _, end := e2e.BackupOf(t, admin, true); len(end.Missing) > 0 {
			t.Errorf("the backup lacks %v, want none", end.Missing)
		}
	})
}
