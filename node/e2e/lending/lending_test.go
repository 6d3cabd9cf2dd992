package lending_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestLendingConvertsEverythingWhileTheHostIsPaused(t *testing.T) {
	t.Parallel()
	film, _ := numberedFilm(t)
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		admin := m.Node(0).Admin()
		laptop := lend(t, m, admin)
		pause(t, admin, true, "node1")
		e2e.Upload(t, e2e.As(admin, laptop), "private holiday.mp4", film) // through its own port
		e2e.Upload(t, admin, "private song.mp3", e2e.Generated(t, "song.mp3"))
		e2e.Upload(t, admin, "private clip.mkv", e2e.OldFilm(t, 3))

		wantFirstTry(t, awaitFilm(t, admin, convert(t, admin, "private holiday.mp4", "mkv", slowly)), "node2")
		for _, c := range [][3]string{{"private song.mp3", "flac", `{}`}, {"private clip.mkv", "mp4", `{"burn_subtitles": "es"}`}} {
			job := e2e.WaitJob(t, admin, convert(t, admin, c[0], c[1], c[2]))
			if wantFirstTry(t, job, "node2"); job.Status != httpapi.Completed {
				t.Errorf("%s: got %+v, want it completed", c[0], job)
			}
		}
		if encoded := len(laptop.Logged("task finished", "kind=convert")); encoded != 2 {
			t.Errorf("the laptop has encoded %d whole files, want 2", encoded)
		}

		names, content := filesIn(t, laptop.Data())
		names = slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, "scratch/") })
		if want := []string{"convert-only.json", "lock", "node-key", "node.json"}; !slices.Equal(names, want) {
			t.Errorf("its disk has %q, want %q", names, want)
		}
		content = append(content, strings.Join(laptop.Logged(""), "\n")...)
		for _, private := range []string{nodetest.Secret, admin.Token, "private holiday", "private song", "private clip", "argon2"} {
			if bytes.Contains(content, []byte(private)) {
				t.Errorf("its disk or its log has %q", private)
			}
		}
	})
}

func TestLendingMeetsATargetSize(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	film, _ := numberedFilm(t)
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Slots = -1 })
		admin := m.Node(0).Admin()
		lend(t, m, admin)
		e2e.Upload(t, admin, "film.mp4", film)
		job := awaitFilm(t, admin, convert(t, admin, "film.mp4", "mp4", `{"preset": "veryslow", "size_mb": 0.9, "copy": "never"}`))
		if job.OutputSize > 900_000 || !slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Kind == "first_pass" && k.Node == "node2" }) {
			t.Errorf("got %+v, want at most 0.9 MB after first passes on node2", job)
		}
	})
}

func TestLendingKeepsItsWork(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film, _ := numberedFilm(t)
	for name, disturb := range map[string]func(*testing.T, *nodetest.Mesh, string){
		"its host is killed": func(_ *testing.T, m *nodetest.Mesh, host string) {
			for i := range 3 {
				if m.Node(i).Name() == host {
					m.Node(i).Kill()
				}
			}
		},
		"its host falls silent": func(t *testing.T, _ *nodetest.Mesh, host string) {
			simnet.Of(t).Cut("node4", host)
			simnet.Of(t).Cut(host, "node4")
		},
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T) {
				m, hold := nodetest.New(t, 3), e2e.NewTaskHold("segment")
				admin := m.Node(0).Admin()
				laptop := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.Logger = hold.Logger() })
				pause(t, admin, true, "node1", "node2", "node3")
				e2e.Upload(t, admin, "film.mp4", film)
				hold.Arm()
				id := convert(t, admin, "film.mp4", "mkv", slowly)
				if !hold.Wait() {
					t.Fatal("the laptop got no segment")
				}
				_, host, _ := strings.Cut(laptop.Logged("converting for a mesh")[0], "host=")
				host = host[:len("node1")]
				admin = e2e.As(admin, m.Node(map[bool]int{true: 1}[host == "node1"]))
				disturb(t, m, host)
				<-time.After(40 * time.Second) // simulated; longer than the mesh waits for a node without a host
				hold.Release()
				job := awaitFilm(t, admin, id)
				wantFirstTry(t, job, "node4")
				if started := len(laptop.Logged("task started")); started != job.Segments {
					t.Errorf("it has started %d segments, want each of %d once", started, job.Segments)
				}
			})
		})
	}
}

func TestLendingEndsWhenTheLaptopGoes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct {
		end    func(*nodetest.Node)
		within time.Duration
	}{"stopped": {(*nodetest.Node).Stop, 3 * time.Second}, "killed": {(*nodetest.Node).Kill, 20 * time.Second}} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T) {
				m, hold := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Timing.Sweep = 30 * time.Second }), e2e.NewTaskHold("convert")
				admin := m.Node(0).Admin()
				laptop := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.Logger, cfg.Slots = hold.Logger(), 5 })
				pause(t, admin, true, "node1")
				e2e.Upload(t, admin, "a.mp3", e2e.Generated(t, "song.mp3"))
				hold.Arm()
				id := convert(t, admin, "a.mp3", "wav", `{}`)
				hold.Wait()
				pause(t, admin, false, "node1")
				c.end(laptop)
				gone := time.Now()
				job := e2e.WaitJob(t, admin, id)
				if a := job.Tasks[0].Attempts; job.WorkerID != "node1" || len(a) != 1 || a[0].Cause != "moved" || time.Since(gone) > c.within {
					t.Errorf("got %+v after %v, want it moved to node1 within %v", job, time.Since(gone), c.within)
				}

				<-time.After(time.Minute) // simulated; its absence is recorded
				laptop.Change(func(cfg *node.Config) { cfg.Join, cfg.Slots = nil, 0 })
				laptop.Restart()
				awaitNode(t, admin, "node2", "remembers its mesh and its slots", func(s api.NodeStatus) bool { return s.State == "alive" && s.Slots == 5 })
				before := logIndex(t, m.Node(0))
				<-time.After(2 * time.Minute) // simulated
				if after := logIndex(t, m.Node(0)); after != before || len(laptop.Logged("converting for a mesh")) != 2 {
					t.Errorf("while it was idle, the log grew from %s to %s, or it connected again", before, after)
				}
			})
		})
	}
}

func logIndex(t *testing.T, nd *nodetest.Node) string {
	t.Helper()
	resp, err := simnet.Client(t).Get(nd.URL() + "/workers/stats")
	check(t, err)
	resp.Body.Close()
	index := resp.Header.Get(api.IndexHeader)
	if index == "" {
		t.Fatal("the answer has no log index")
	}
	return index
}

func TestLendingIsRevokedAtOnce(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		admin := m.Node(0).Admin()
		cfg := nodetest.Config(t, "laptop")
		code := invite(t, admin)
		withCode(code.Code)(0, &cfg)
		run := func() *node.Node {
			laptop, err := node.New(cfg)
			check(t, err)
			t.Cleanup(func() { laptop.Close() })
			check(t, laptop.Start())
			return laptop
		}
		laptop := run()
		nodetest.Eventually(t, "it is ready", laptop.Ready)
		check(t, admin.ForgetNode(t.Context(), "laptop", api.Safely))
		revoked := time.Now()
		if err := <-laptop.Failed(); !errors.Is(err, node.ErrRemoved) || time.Since(revoked) > time.Second {
			t.Errorf("got %v after %v, want it removed within a second, although its code is valid", err, time.Since(revoked))
		}
		check(t, laptop.Close())
		check(t, admin.RevokeJoinCode(t.Context(), code.ID))
		laptop = run()
		if err := <-laptop.Failed(); !errors.Is(err, node.ErrRemoved) || !strings.Contains(err.Error(), "malla nodes invite --convert-only") {
			t.Errorf("after a restart: got %v, want it refused, with the way back", err)
		}
		check(t, laptop.Close())

		cfg.Join = []string{invite(t, admin).Code}
		laptop = run()
		nodetest.Eventually(t, "a new code lets it in again", laptop.Ready)
		check(t, laptop.Leave(t.Context()))
		if nodes, err := admin.Nodes(t.Context()); err != nil || len(nodes) != 1 {
			t.Errorf("after it has left: got %+v, %v, want one node", nodes, err)
		}
	})
}

func TestLendingCodeNeverMakesAStoringNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		admin := m.Node(0).Admin()
		laptop := lend(t, m, admin)
		laptop.Stop()
		for name, join := range map[string][]string{"with its code": {invite(t, admin).Code}, "without a code": nil} {
			cfg := nodetest.Config(t, "node2")
			cfg.Data, cfg.Secret, cfg.Join, cfg.Given = laptop.Data(), "", join, []string{"convert-only"}
			if _, err := node.New(cfg); !errors.As(err, new(*node.SettingError)) || !strings.Contains(err.Error(), "malla nodes invite") {
				t.Errorf("--no-convert-only %s: got %v, want a refusal that names the solution", name, err)
			}
		}
		full, err := admin.CreateJoinCode(t.Context())
		check(t, err)
		laptop.Change(func(cfg *node.Config) { cfg.Join, cfg.Given = []string{full.Code}, []string{"convert-only"} })
		laptop.Restart()
		awaitNode(t, admin, "node2", "stores with a full code", func(s api.NodeStatus) bool { return !s.ConvertOnly && s.Role == "voter" })

		for field, ask := range map[string]api.JoinCodeRequest{
			"hours": {Hours: 5}, "url": {ConvertOnly: true, URL: "nas:8000"}, "8760": {ConvertOnly: true, Hours: 9000},
		} {
			_, err := admin.CreateJoinCodeFor(t.Context(), ask)
			e2e.WantProblem(t, fmt.Sprint(ask), err, http.StatusBadRequest, field)
		}
	})
}

func TestLendingWorksThroughAReverseProxy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m := nodetest.New(t, 1)
	admin, proxy := m.Node(0).Admin(), nodetest.ReserveAddr(t)
	e2e.Nginx(t, proxy, `location /media/ { proxy_pass `+m.Node(0).URL()+`/; proxy_http_version 1.1;
		proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; }`)
	laptop := m.Add(withCode(onlyAt(t, invite(t, admin).Code, "http://"+proxy+"/media")))
	pause(t, admin, true, "node1")
	e2e.Upload(t, admin, "a.mp3", e2e.Generated(t, "song.mp3"))
	wantFirstTry(t, e2e.WaitJob(t, admin, convert(t, admin, "a.mp3", "wav", `{}`)), "node2")
	if lines := laptop.Logged("converting for a mesh", proxy); len(lines) != 1 {
		t.Errorf("got %q, want one connection, through the proxy", laptop.Logged("converting for a mesh"))
	}
}

func TestLendingGivesEachSceneItsCRF(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const scenes = "testsrc=s=160x96:d=2,gblur=sigma=3,format=yuv420p[a];testsrc2=s=160x96:d=2,noise=c0s=12:c0f=t[b];[a][b]concat"
	film := mediatest.Read(t, ffmpegtest.Make(t, "film.mp4", "-f", "lavfi", "-i", scenes, "-preset", "superfast", "-crf", "8"))
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Slots = -1 })
		admin := m.Node(0).Admin()
		lend(t, m, admin)
		e2e.Upload(t, admin, "film.mp4", film)
		job := e2e.WaitJob(t, admin, convert(t, admin, "film.mp4", "mp4", `{"preset": "veryfast", "target_ssim": 0.96, "per_scene": true}`))
		if job.Status != httpapi.Completed || len(job.Scenes) != 2 || job.Scenes[0].CRF < job.Scenes[1].CRF+4 ||
			!slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Kind == "segment" && k.Node == "node2" }) {
			t.Errorf("got %+v, want an easy and a hard scene from node2", job)
		}
	})
}

func TestLendingLeavesTheProofOfAReplacementToTheHost(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const picture = "testsrc2=s=160x96:r=10:d=44,gblur=2"
	film := mediatest.Read(t, ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", picture, "-preset", "ultrafast", "-qp", "0", "-g", "20"))
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Slots = -1 })
	admin, ctx := m.Node(0).Admin(), t.Context()
	lend(t, m, admin)
	e2e.Upload(t, admin, "film.mkv", film)
	_, err := admin.SavePreset(ctx, api.NewPreset{Name: "scenes", Format: "mkv", Options: []byte(`{"preset": "veryfast", "per_scene": true}`)})
	check(t, err)
	rule, err := admin.AddRule(ctx, api.NewRule{Folder: new("/"), Preset: "scenes", Replace: true, AllowConvertOnly: true})
	check(t, err)
	nodetest.Eventually(t, "the film is replaced", func() error {
		if rule, err = admin.Rule(ctx, rule.ID); err != nil || rule.Replaced != 1 {
			return fmt.Errorf("got %+v, %v", rule, err)
		}
		return nil
	})

	jobs, err := admin.Jobs(ctx, "", 0)
	check(t, err)
	job := e2e.WaitJob(t, admin, jobs[0].ID)
	for _, kind := range []string{"sample", "segment"} {
		if !slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Kind == kind && k.Node == "node2" }) {
			t.Errorf("got %+v, want a %s from node2", job.Tasks, kind)
		}
	}
	if lines := m.Node(0).Logged("decoding all of a result"); len(lines) > 0 || job.Score < 80 {
		t.Errorf("got the score %v after %q, want 80 or more from the segments", job.Score, lines)
	}
}
