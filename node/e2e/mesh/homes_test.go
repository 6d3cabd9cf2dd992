package mesh_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// inZones gives each node the zone with its index.
func inZones(zones ...string) func(int, *node.Config) {
	return func(i int, cfg *node.Config) { cfg.Zone = zones[i] }
}

// waitStored waits until a node has a file of one chunk on its disk.
func waitStored(t *testing.T, m *nodetest.Mesh, i int, data []byte) {
	t.Helper()
	nodetest.Eventually(t, m.Node(i).Name()+" stores the file", func() error {
		if nodes := e2e.Storing(m, fmt.Sprintf("%x", sha256.Sum256(data))); !slices.Contains(nodes, i) {
			return fmt.Errorf("the nodes %v do", nodes)
		}
		return nil
	})
}

// serveFolder adds a folder with the given files on a node, and waits until it is in the library.
func serveFolder(t *testing.T, nd *nodetest.Node, admin *httpapi.Client, owner string, files map[string][]byte) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "nas")
	for path, data := range files {
		e2e.WriteOld(t, filepath.Join(dir, path), data)
	}
	e2e.Must(t)(admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: nd.Name(), Owner: owner}))
	c := nd.User(owner)
	nodetest.Eventually(t, "the folder is read", func() error {
		if got, err := c.Tree(t.Context(), "nas"); err != nil || len(got) != len(files) {
			return fmt.Errorf("%d files, %v", len(got), err)
		}
		return nil
	})
}

// TestHomeWorksOffline uses one of three homes without the others, also after a power cut.
func TestHomeWorksOffline(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		m := nodetest.New(t, 3, inZones("madrid", "lima", "oslo"))
		home, admin, ana := m.Node(0), m.Node(0).Admin(), m.Node(0).User("ana")
		home.Set(admin, map[string]any{"zone_wait": 3600, "offline": true})
		files := map[string][]byte{"old.wav": e2e.Wave(1<<16, 1), "played.wav": e2e.Wave(1<<16, 2), "kept.wav": e2e.Wave(1<<16, 3)}
		serveFolder(t, m.Node(1), admin, "ana", map[string][]byte{"played.wav": files["played.wav"], "Kept/kept.wav": files["kept.wav"], "far.wav": e2e.Wave(1<<16, 4)})
		e2e.Upload(t, ana, "old.wav", files["old.wav"])
		ok(ana.AddPin(ctx, api.NewPin{Folder: new("nas/Kept")}))
		ok(nil, e2e.Download(ana, "played.wav", files["played.wav"]))
		waitStored(t, m, 0, files["old.wav"])
		waitStored(t, m, 0, files["kept.wav"])

		m.Node(1).Kill()
		m.Node(2).Kill()
		ok(ana.SetTaste(ctx, "old.wav", api.TasteChange{Favourite: new(true), Rating: new(80)})) // it is not known yet that the others are gone
		ok(ana.AddPlay(ctx, "old.wav", api.NewPlay{}))
		sent := map[string][]byte{"form.wav": e2e.Wave(1<<16, 5), "tus.wav": e2e.Wave(9<<20, 6)}
		_, err := ana.Upload(ctx, "form.wav", bytes.NewReader(sent["form.wav"]), -1, nil)
		e2e.WantProblem(t, "an upload that may not wait", err, http.StatusServiceUnavailable, "respond-async")
		ana.MayWait = true
		ok(ana.Upload(ctx, "form.wav", bytes.NewReader(sent["form.wav"]), -1, nil))
		ok(ana.UploadFile(ctx, httpapi.File{Name: "tus.wav", Path: "New/tus.wav", Body: bytes.NewReader(sent["tus.wav"]), Size: int64(len(sent["tus.wav"]))}))
		ok(ana.AddPlaylist(ctx, api.NewPlaylist{Name: "Evening", Media: []string{"old.wav", "kept.wav"}}))
		for what, try := range map[string]func() (any, error){
			"delete":   func() (any, error) { return ana.Delete(ctx, "old.wav") },
			"settings": func() (any, error) { return admin.ChangeSettings(ctx, map[string]any{"zone_wait": 7200}) },
			"add user": func() (any, error) { return admin.AddUser(ctx, api.NewAccount{Username: "bob"}) },
		} {
			_, err := try()
			if p, is := errors.AsType[*api.Problem](err); !is || p.Status != http.StatusServiceUnavailable || !strings.Contains(p.Detail, "cannot save changes") {
				t.Errorf("%s: %v", what, err)
			}
		}

		check := func(c *httpapi.Client, plays int, waiting bool) error {
			for name, data := range files {
				if err := e2e.Download(c, name, data); err != nil {
					return err
				}
			}
			if list, err := c.WaitingUploads(ctx); err != nil || waiting && len(list.Uploads) != len(sent) || !waiting && len(list.Uploads) > 0 {
				return fmt.Errorf("waiting uploads: %+v, %v", list, err)
			}
			song, err := c.Info(ctx, "old.wav")
			lists, listErr := c.Playlists(ctx)
			all, mediaErr := c.Media(ctx, httpapi.MediaQuery{})
			if err = errors.Join(err, listErr, mediaErr); err != nil {
				return err
			}
			if song.FavouriteAt.IsZero() || song.Rating != 80 || song.Plays != plays || (song.Waiting != "") != waiting {
				return fmt.Errorf("the song has %+v", song.Personal)
			}
			if len(lists) != 1 || lists[0].Count != 2 || lists[0].Waiting != waiting || len(all.Items) != len(files)+1 {
				return fmt.Errorf("%d files, and the playlists %+v", len(all.Items), lists)
			}
			return nil
		}
		ok(nil, check(ana, 1, true))

		home.Kill()
		home.RestartOffline()
		ana = home.Client()
		nodetest.Eventually(t, "ana signs in", func() error {
			_, err := ana.Login(ctx, "ana", "correct horse")
			return err
		})
		ok(ana.AddPlay(ctx, "old.wav", api.NewPlay{}))
		ok(nil, check(ana, 2, true))

		m.Node(1).Change(func(cfg *node.Config) { cfg.Join = []string{home.GossipAddr()} })
		m.Node(1).Restart()
		maps.Copy(files, sent)
		nodetest.Eventually(t, "everything is synced", func() error { return check(ana, 2, false) })
		waitStored(t, m, 1, files["form.wav"])
		ok(nil, check(e2e.StrongAt(m.Node(1), ana), 2, false))
	})
}

// TestHomesBothConfirmAnUpload uploads in a home that has enough nodes for all confirmations.
func TestHomesBothConfirmAnUpload(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, inZones("madrid", "madrid", "lima"))
		m.Node(0).Set(m.Node(0).Admin(), map[string]any{"zone_wait": 3600, "offline": true})
		ana := m.Node(0).User("ana")
		for seed := range byte(4) {
			item := e2e.Upload(t, ana, fmt.Sprint(seed, ".wav"), e2e.Wave(1<<16, seed))
			if nodes := e2e.Storing(m, item.SHA256); !slices.Contains(nodes, 2) || item.Waiting != "" {
				t.Errorf("%s is confirmed on the nodes %v; waiting: %q, want 2 in nodes and item.Waiting empty", item.Name, nodes, item.Waiting)
			}
		}
		m.Node(2).Kill()
		ana.MayWait = true
		e2e.Upload(t, ana, "later.wav", e2e.Wave(1<<16, 9)) // a majority is left, so it does not wait
		e2e.Must(t)(ana.Share(t.Context(), "later.wav", 1))
		m.Node(0).Kill()
		m.Node(2).Restart()
		nodetest.Eventually(t, "the other home has the file", func() error {
			return e2e.Download(e2e.StrongAt(m.Node(2), ana), "later.wav", e2e.Wave(1<<16, 9))
		})
	})
}

// TestConversionsRunWhereTheFileIs converts the files of a folder in another home.
func TestConversionsRunWhereTheFileIs(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, inZones("madrid", "lima", "oslo"))
		admin, ana := m.Node(0).Admin(), m.Node(0).User("ana")
		m.Node(0).Set(admin, map[string]any{"zone_wait": 3600})
		files := map[string][]byte{"1.wav": e2e.Sound(1), "2.wav": e2e.Sound(2), "3.wav": e2e.Sound(3)}
		serveFolder(t, m.Node(1), admin, "ana", files)
		var jobs []string
		for name := range files {
			made, err := e2e.StrongAt(m.Node(0), ana).Convert(t.Context(), httpapi.ConvertRequest{InputFile: name, OutputFormat: "mp3"})
			e2e.Must(t)(made, err)
			jobs = append(jobs, made.JobID)
		}
		for _, id := range jobs {
			if job := e2e.WaitJob(t, ana, id); job.Status != "completed" || job.WorkerID != m.Node(1).Name() {
				t.Errorf("%s: %s on %s", job.InputFile, job.Status, job.WorkerID)
			}
		}
	})
}
