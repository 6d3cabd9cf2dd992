package mesh_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"malla/blobs"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// An outage is a mesh of three homes whose first can lose its connection.
type outage struct {
	*nodetest.Mesh
	t     *testing.T
	home  *nodetest.Node
	admin *httpapi.Client // in another home
}

func newOutage(t *testing.T, settings map[string]any) outage {
	m := nodetest.New(t, 3, inZones("madrid", "lima", "oslo"))
	o := outage{m, t, m.Node(0), m.Node(1).Admin()}
	o.home.Set(o.admin, settings)
	return o
}

// user returns a client in the first home whose uploads may wait.
func (o outage) user(name string) *httpapi.Client {
	c := o.home.User(name)
	c.MayWait = true
	return c
}

// begin cuts the first home off, and waits until both sides know.
func (o outage) begin() {
	e2e.Must(o.t)(e2e.StrongAt(o.home, o.admin).Me(o.t.Context()))
	for _, other := range o.Others(0) {
		simnet.Of(o.t).Cut(o.home.Name(), other.Name())
		simnet.Of(o.t).Cut(other.Name(), o.home.Name())
	}
	time.Sleep(7 * time.Second)
	o.Node(1).WaitReady()
}

func (o outage) end() {
	simnet.Of(o.t).Heal()
	o.home.WaitReady()
}

// send uploads a file that must wait, and returns its id.
func (o outage) send(c *httpapi.Client, f httpapi.File, data []byte) string {
	o.t.Helper()
	f.Body, f.Size = bytes.NewReader(data), int64(len(data))
	m, err := c.UploadFile(o.t.Context(), f)
	if err != nil || m.Waiting != api.WaitingUpload {
		o.t.Fatalf("upload %s: got %+v, %v, want a waiting upload", f.Name, m, err)
	}
	return m.ID
}

// wantWaiting waits until another home lists exactly these uploads, each as "name state reason".
func (o outage) wantWaiting(want ...string) {
	o.t.Helper()
	nodetest.Eventually(o.t, fmt.Sprintf("the waiting uploads are %q", want), func() error {
		list, err := e2e.StrongAt(o.Node(1), o.admin).AllWaitingUploads(o.t.Context())
		var got []string
		for _, w := range list.Uploads {
			got = append(got, w.Name+" "+w.State+" "+w.Reason)
		}
		if err != nil || !slices.Equal(got, want) || slices.Contains(list.Unreachable, o.home.Name()) {
			return fmt.Errorf("got %q without %q, %v", got, list.Unreachable, err)
		}
		return nil
	})
}

// restartOthers restarts the other homes with that many bytes reserved on their disks.
func (o outage) restartOthers(reserve uint64) {
	for _, nd := range o.Others(0) {
		if nd.Node != nil {
			nd.Stop()
		}
		nd.Change(func(cfg *node.Config) { cfg.Reserve, cfg.Join = reserve, []string{o.home.GossipAddr()} })
		nd.Restart()
	}
}

// wantFormat checks the format of the first home's data. The last release starts only with 1.
func (o outage) wantFormat(want string) {
	o.t.Helper()
	if got, err := os.ReadFile(filepath.Join(o.home.Data(), "format")); !strings.HasPrefix(string(got), want) {
		o.t.Errorf("got the format %q, %v, want %q", got, err, want)
	}
}

func second(_ any, err error) error { return err }

func TestOfflineModeIsOffByDefault(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{})
		for _, step := range []struct {
			change  map[string]any
			offline bool
			cutOff  int64
		}{
			{map[string]any{}, false, 60},
			{map[string]any{"offline": true}, true, 30 * 24 * 3600},
			{map[string]any{"offline": false}, false, 60},
			{map[string]any{"offline": true, "cut_off": 60}, true, 60},
			{map[string]any{"offline": false, "cut_off": 20}, false, 20},
		} {
			if got, err := o.admin.ChangeSettings(ctx, step.change); err != nil || got.Offline != step.offline || got.CutOff != step.cutOff {
				t.Fatalf("after %v: got offline %t, cut-off %d, %v, want got.Offline %v and got.CutOff %v",
					step.change, got.Offline, got.CutOff, err, step.offline, step.cutOff)
			}
		}
		ana := o.user("ana")
		e2e.Upload(t, ana, "song.wav", e2e.Wave(4000, 1))
		link, err := ana.Share(ctx, "song.wav", 60)
		ok(link, err)
		o.begin()
		ok(nil, e2e.Download(ana, "song.wav", e2e.Wave(4000, 1)))
		e2e.WantProblem(t, "playlist", second(ana.AddPlaylist(ctx, api.NewPlaylist{Name: "Party"})), 503, "cannot save")
		e2e.WantProblem(t, "upload", second(ana.Upload(ctx, "new.wav", bytes.NewReader(e2e.Wave(4000, 2)), -1, nil)), 503, "setting offline")
		time.Sleep(20 * time.Second)
		e2e.WantProblem(t, "reading", second(ana.Me(ctx)), 503, "setting offline")
		e2e.WantProblem(t, "health", ana.Health(ctx), 503, "cut-off")
		e2e.WantProblem(t, "link", second(ana.Look(ctx, "/s/"+filepath.Base(link.URL))), 503, "cut-off")
		o.home.Kill()
		o.home.RestartOffline()
		e2e.WantProblem(t, "after a restart", second(e2e.As(ana, o.home).Me(ctx)), 503, "setting offline")
		e2e.WantProblem(t, "health after a restart", o.home.Client().Health(ctx), 503, "cut-off")
	})
}

func TestOfflineModeConfirmsNoChangeOfAccess(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{"offline": true})
		ana, guest := o.user("ana"), o.user("guest")
		factor, err := ana.BeginSecondFactor(ctx)
		ok(factor, err)
		code, _ := totp.GenerateCode(factor.Secret, time.Now())
		recovery, err := ana.SetSecondFactor(ctx, api.NewSecondFactor{Password: "correct horse", Secret: factor.Secret, Code: code})
		ok(recovery, err)
		list, err := ana.AddPlaylist(ctx, api.NewPlaylist{Name: "Shared"})
		ok(list, err)
		ok(ana.MakeShare(ctx, api.NewShare{Playlist: list.ID}))
		time.Sleep(2 * time.Second)

		// A power cut right after these two must not undo them.
		e2e.Upload(t, ana, "song.wav", e2e.Wave(4000, 1))
		ok(e2e.StrongAt(o.home, o.admin).ChangeUser(ctx, "guest", api.AccountChange{Locked: new(true)}))
		contact := filepath.Join(o.home.Data(), "raft", "contact")
		atPowerCut, err := os.ReadFile(contact)
		for i := range 3 {
			o.Node(i).Kill()
		}
		ok(nil, errors.Join(err, os.WriteFile(contact, atPowerCut, 0o600)))
		o.home.RestartOffline()
		time.Sleep(7 * time.Second)
		ana.Base, guest.Base = o.home.URL(), o.home.URL()
		ok(nil, e2e.Download(ana, "song.wav", e2e.Wave(4000, 1)))
		e2e.WantProblem(t, "locked user", second(guest.Me(ctx)), 401, "")

		e2e.WantProblem(t, "end a session", ana.EndSession(ctx, "current"), 503, "cannot save")
		e2e.WantProblem(t, "end an unknown session", ana.EndSession(ctx, "0123456789abcdef"), 503, "offline")
		e2e.WantProblem(t, "recovery code", second(o.home.Client().LoginWith(ctx, "ana", "correct horse", recovery.Codes[0])), 503, "")
		e2e.WantProblem(t, "add to a shared playlist",
			second(ana.ChangePlaylist(ctx, list.ID, api.PlaylistChange{Add: []string{"song.wav"}})), 503, "cannot save")
		ok(ana.ChangePlaylist(ctx, list.ID, api.PlaylistChange{Name: new("Renamed")}))
	})
}

func TestOfflineModeEndsWithTheSecret(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx := t.Context()
		o := newOutage(t, map[string]any{"offline": true})
		ana := o.user("ana")
		o.begin()
		e2e.Must(t)(o.admin.RotateSecret(ctx, api.RotateRequest{Without: []string{o.home.Name()}, Sessions: api.EndSessions}))
		time.Sleep(20 * time.Second)
		simnet.Of(t).Heal()
		time.Sleep(15 * time.Second)
		e2e.WantProblem(t, "a change", second(ana.AddPlaylist(ctx, api.NewPlaylist{Name: "Party"})), 503, "secret")
		time.Sleep(30 * time.Second)
		e2e.WantProblem(t, "reading", second(ana.Me(ctx)), 503, "secret")
		for i := range 3 {
			o.Node(i).Kill()
		}
		o.home.RestartOffline()
		e2e.WantProblem(t, "after a restart alone", second(e2e.As(ana, o.home).Me(ctx)), 503, "")
	})
}

func TestWaitingUploadsAreCheckedAgain(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{"offline": true})
		names := []string{"locked", "deleted", "inherited", "viewer", "signedout", "poor"}
		users, ids := map[string]*httpapi.Client{}, map[string]string{}
		for _, name := range names {
			users[name] = o.user(name)
		}
		ana := o.user("ana")
		e2e.Upload(t, ana, "thesis.wav", e2e.Wave(4000, 1))
		token, err := ana.AddToken(ctx, api.NewScriptToken{Name: "laptop", Scopes: []string{"upload"}})
		ok(token, err)
		laptop := ana.At(ana.Base)
		laptop.Token = token.Token
		playlists := map[string]string{}
		for _, name := range []string{"signedout", "locked"} {
			e2e.Upload(t, users[name], "old.wav", e2e.Wave(4000, 1))
			e2e.Upload(t, users[name], "new.wav", e2e.Wave(4000, 3))
			list, err := users[name].AddPlaylist(ctx, api.NewPlaylist{Name: "Best", Media: []string{"old.wav"}})
			ok(list, err)
			playlists[name] = list.ID
		}

		o.begin()
		ana = e2e.StrongAt(o.Node(1), ana)
		ok(nil, ana.RemoveToken(ctx, "laptop"))
		ok(o.admin.ChangeUser(ctx, "locked", api.AccountChange{Locked: new(true)}))
		ok(o.admin.RemoveUser(ctx, "deleted", ""))
		ok(o.admin.RemoveUser(ctx, "inherited", "ana"))
		ok(o.admin.ChangeUser(ctx, "viewer", api.AccountChange{Role: new("viewer")}))
		ok(nil, e2e.StrongAt(o.Node(1), users["signedout"]).EndSession(ctx, "current"))
		ok(o.admin.ChangeUser(ctx, "poor", api.AccountChange{Limits: []byte(`{"bytes": 100}`)}))
		data := e2e.Wave(4000, 2)
		for _, name := range names {
			ids[name] = o.send(users[name], httpapi.File{Name: name + ".wav"}, data)
		}
		for name, id := range playlists {
			ok(users[name].ChangePlaylist(ctx, id, api.PlaylistChange{Name: new("Rubbish"), Media: &[]string{"new.wav"}}))
		}
		rubbish := o.send(laptop, httpapi.File{Name: "thesis.wav", Replace: true}, data)
		// This one completes without the preference, and so gets 503. It must not be imported either.
		meta := "replace dHJ1ZQ==,filename " + base64.StdEncoding.EncodeToString([]byte("thesis.wav"))
		path := e2e.Tus(t, laptop, o.home, "POST", "/files/", nil, "Prefer", "wait=1, Respond-Async", "Upload-Length", fmt.Sprint(len(data)), "Upload-Metadata", meta).Header.Get("Location")
		last, head := e2e.TusPatch(t, laptop, o.home, path, 0, data), e2e.Tus(t, laptop, o.home, "HEAD", path, nil)
		if last.StatusCode != 503 || head.StatusCode != 423 {
			t.Errorf("tus without the preference: got %d and then %d for HEAD, want 503 and 423", last.StatusCode, head.StatusCode)
		}

		o.end()
		o.wantWaiting("locked.wav refused account", "deleted.wav refused account", "viewer.wav refused role", "signedout.wav refused credential", "poor.wav refused quota", "thesis.wav refused credential")
		time.Sleep(11 * time.Second) // complete uploads are imported in the background by now
		ok(nil, e2e.Download(ana, "thesis.wav", e2e.Wave(4000, 1)))
		ok(nil, e2e.Download(ana, "inherited.wav", data))
		if text := e2e.Metrics(t, o.home); !strings.Contains(text, "malla_waiting_uploads 6") || !strings.Contains(text, "malla_refused_uploads 6") {
			t.Error("the metrics do not show six refused uploads")
		}
		e2e.WantProblem(t, "forget", o.admin.ForgetNode(ctx, o.home.Name(), api.Safely), 409, "only copy")
		ok(o.admin.ChangeSettings(ctx, map[string]any{"copies": 2}))
		e2e.WantProblem(t, "leave", o.admin.DrainNode(ctx, o.home.Name()), 409, "only copy")
		e2e.WantProblem(t, "another user's upload", ana.DiscardUpload(ctx, ids["viewer"]), 404, "no such")
		e2e.WantProblem(t, "all uploads", second(ana.AllWaitingUploads(ctx)), 403, "administrator")
		if mine, err := ana.WaitingUploads(ctx); err != nil || len(mine.Uploads) != 1 {
			t.Errorf("got %+v, %v, want only the user's own upload", mine, err)
		}
		for _, c := range []*httpapi.Client{ana, o.admin} {
			var got bytes.Buffer
			if _, err := c.DownloadUpload(ctx, rubbish, &got); err != nil || !bytes.Equal(got.Bytes(), data) {
				t.Errorf("download through another node: %d bytes, %v", got.Len(), err)
			}
		}

		ok(nil, ana.DiscardUpload(ctx, rubbish))
		ok(o.admin.ChangeUser(ctx, "locked", api.AccountChange{Locked: new(false)}))
		ok(o.admin.RestoreUser(ctx, "deleted", ""))
		ok(o.admin.ChangeUser(ctx, "poor", api.AccountChange{Limits: []byte(`{"bytes": 100000}`)}))
		ok(o.admin.RetryUpload(ctx, ids["signedout"]))
		ok(o.admin.RetryUpload(ctx, ids["viewer"]))
		o.wantWaiting("viewer.wav refused role")
		for _, name := range []string{"locked", "deleted", "signedout", "poor"} {
			if w, err := o.admin.WaitingUpload(ctx, ids[name]); err != nil || w.State != api.UploadDone || w.Media != ids[name] {
				t.Errorf("%s: got %+v, %v, want a file with the upload's id", name, w, err)
			}
		}
		for name := range playlists {
			owner := o.Node(1).Client()
			ok(owner.Login(ctx, name, "correct horse"))
			if lists, err := owner.Playlists(ctx); len(lists) != 1 || lists[0].Name != "Best" || lists[0].Count != 2 {
				t.Errorf("%s: got %+v, %v, want only the addition of the ended session", name, lists, err)
			}
		}
		ok(nil, e2e.Download(e2e.StrongAt(o.Node(2), users["poor"]), ids["poor"], data))
	})
}

func TestWaitingUploadsReplaceOnlyWhatTheirSenderSaw(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{"offline": true, "limit_bytes": 100_000})
		ana := o.user("ana")
		e2e.Upload(t, ana, "mine.wav", e2e.Wave(4000, 1))
		e2e.Upload(t, ana, "both.wav", e2e.Wave(4000, 2))
		o.begin()
		o.send(ana, httpapi.File{Name: "mine.wav", Replace: true}, e2e.Wave(4000, 3))
		middle := o.send(ana, httpapi.File{Name: "mine.wav", Replace: true}, e2e.Wave(4000, 8))
		o.send(ana, httpapi.File{Name: "mine.wav", Replace: true}, e2e.Wave(4000, 4))
		ok(nil, ana.DiscardUpload(ctx, middle))
		o.send(ana, httpapi.File{Name: "both.wav", Replace: true}, e2e.Wave(4000, 5))
		e2e.WantProblem(t, "not media", second(ana.Upload(ctx, "text.wav", strings.NewReader("only some text"), -1, nil)), 422, "")
		e2e.WantProblem(t, "over the quota with those that wait", second(ana.Upload(ctx, "big.wav", bytes.NewReader(e2e.Wave(85_000, 7)), -1, nil)), 507, "")
		there, theirs := e2e.StrongAt(o.Node(1), ana), e2e.Wave(4000, 6)
		ok(there.UploadFile(ctx, httpapi.File{Name: "both.wav", Replace: true, Body: bytes.NewReader(theirs), Size: int64(len(theirs))}))
		o.send(ana, httpapi.File{Name: "01.wav", Path: "Card/01.wav"}, e2e.Wave(4000, 9))
		o.send(ana, httpapi.File{Name: "01.en.lrc", Path: "Card/01.en.lrc", Beside: true}, []byte("[00:01]mine"))
		ok(there.UploadFile(ctx, httpapi.File{Name: "01.wav", Path: "Card/01.wav", Body: bytes.NewReader(e2e.Wave(4000, 10)), Size: int64(len(theirs))}))
		o.end()
		o.wantWaiting()
		files, err := ana.Tree(ctx, "Card")
		if !slices.ContainsFunc(files, func(f api.PlacedFile) bool { return f.Path == "Card/01 (2).en.lrc" }) {
			t.Errorf("got %+v, %v, want lyrics with the number of their song", files, err)
		}
		o.home.Kill()
		o.wantFormat("1 ")
		o.Node(1).WaitReady()
		for name, seed := range map[string]byte{"mine.wav": 4, "both.wav": 6, "both (2).wav": 5} {
			nodetest.Eventually(t, "another home has "+name, func() error { return e2e.Download(there, name, e2e.Wave(4000, seed)) })
		}
	})
}

func TestWaitingUploadsStartOverInALongOutage(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		o := newOutage(t, map[string]any{"offline": true, "limit_bytes": blobs.ChunkSize * 3 / 2})
		ana, data := o.user("ana"), e2e.Wave(blobs.ChunkSize+4000, 1)
		meta := "filename " + base64.StdEncoding.EncodeToString([]byte("film.wav"))
		path := e2e.Tus(t, ana, o.home, "POST", "/files/", nil, "Upload-Length", fmt.Sprint(len(data)), "Upload-Metadata", meta).Header.Get("Location")
		e2e.TusPatch(t, ana, o.home, path, 0, data[:blobs.ChunkSize])
		o.begin()
		if got := e2e.Tus(t, ana, o.home, "HEAD", path, nil, "Prefer", api.RespondAsync).StatusCode; got != http.StatusLocked {
			t.Errorf("in a short outage: got %d, want 423", got)
		}
		o.send(ana, httpapi.File{Name: "film.wav", Location: o.home.URL() + path}, data)
		if got := e2e.Tus(t, ana, o.home, "HEAD", path, nil).StatusCode; got != http.StatusLocked {
			t.Errorf("without the preference: got %d, want 423", got)
		}
		o.end()
		o.wantWaiting()
		e2e.Must(t)(nil, e2e.Download(ana, "film.wav", data))
	})
}

func TestWaitingUploadsOfAnotherCardCorrectNothing(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{"offline": true})
		ana := o.user("ana")
		paths := []string{"Card/CLIP/1.wav", "Card/CLIP/2.wav", "Card/CLIP/1.xml", "Card/CLIP/2.xml", "Card/INDEX.xml"}
		file := func(card, i int) (httpapi.File, []byte) {
			data := e2e.Wave(4000, byte(10*card+i))
			if i >= 2 {
				data = fmt.Appendf(nil, "<card>%d %d</card>", card, i)
			}
			return httpapi.File{Name: filepath.Base(paths[i]), Path: paths[i], Beside: i >= 2, Body: bytes.NewReader(data), Size: int64(len(data))}, data
		}
		var first []httpapi.Media
		for i := range paths {
			f, _ := file(1, i)
			m, err := ana.UploadFile(ctx, f)
			ok(m, err)
			first = append(first, m)
		}
		o.begin()
		var ids []string
		for i := range paths {
			f, data := file(2, i)
			f.Seen = first[i].SHA256
			ids = append(ids, o.send(ana, f, data))
		}
		ok(nil, ana.DiscardUpload(ctx, ids[0]))
		o.end()
		o.wantWaiting()
		for i, m := range first {
			if _, want := file(1, i); !bytes.Equal(e2e.Content(t, ana, m.ID), want) {
				t.Errorf("%s was replaced", paths[i])
			}
		}
	})
}

func TestWaitingUploadsAreExpectedUntilTheirNodeReports(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx := t.Context()
		o := newOutage(t, map[string]any{"offline": true})
		wantUnreachable := func(want int) {
			t.Helper()
			if list, err := o.admin.AllWaitingUploads(ctx); err != nil || len(list.Unreachable) != want {
				t.Errorf("got %+v, %v, want %d unreachable nodes", list, err, want)
			}
		}
		o.home.Kill()
		o.Node(1).Set(o.admin, map[string]any{"offline": false})
		time.Sleep(20 * time.Second)
		wantUnreachable(1)
		o.home.Change(func(cfg *node.Config) { cfg.Join = []string{o.Node(1).GossipAddr()} })
		o.home.Restart()
		time.Sleep(20 * time.Second)
		o.begin()
		wantUnreachable(0)
	})
}

// The test data is what a node of release 9fdd3fb queued: song.wav with a play and the playlist
// Party, two new versions of notes.txt over WebDAV, two objects over S3, and the playlist Empty.
func TestWaitingUploadsOfTheLastReleaseBlockNothing(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx, ok := t.Context(), e2e.Must(t)
		o := newOutage(t, map[string]any{"offline": true})
		ana := o.user("ana")
		app, err := ana.AddApp(ctx, httpapi.NewApp{Name: "laptop", Files: true})
		ok(app, err)
		e2e.DAVPut(t, o.home, "ana", app.Password, "notes.txt", []byte("first"))
		accounts, err := e2e.StrongAt(o.home, o.admin).Users(ctx, "ana", "")
		ok(accounts, err)
		for i := range 3 {
			o.Node(i).Kill()
		}
		e2e.Unpack(t, "../../testdata/offline-queue-level8.tar.gz", o.home.Data())
		queue := filepath.Join(o.home.Data(), "offline-changes")
		text, err := os.ReadFile(queue)
		var ours []byte
		for line := range bytes.Lines(regexp.MustCompile(`("owner"|"user"):"\w+"`).ReplaceAll(text, []byte(`$1:"`+accounts[0].ID+`"`))) {
			_, body, _ := bytes.Cut(bytes.TrimSpace(line), []byte(" "))
			ours = fmt.Appendf(ours, "%08x %s\n", crc32.ChecksumIEEE(body), body)
		}
		ok(nil, errors.Join(err, os.WriteFile(queue, ours, 0o600)))
		o.home.RestartOffline()
		time.Sleep(7 * time.Second)
		ana.Base = o.home.URL()
		unwanted := o.send(ana, httpapi.File{Name: "concert.wav"}, e2e.Wave(4000, 1))
		wantPlaylists := func(want string) {
			t.Helper()
			nodetest.Eventually(t, "another home has the playlists "+want, func() error {
				lists, err := e2e.StrongAt(o.Node(1), ana).Playlists(ctx)
				got := ""
				for _, p := range lists {
					got += fmt.Sprintf("%s:%d ", p.Name, p.Count)
				}
				if got != want {
					return fmt.Errorf("got %s, %v", got, err)
				}
				return nil
			})
		}

		o.restartOthers(1 << 60)
		wantPlaylists("Empty:0 ")
		ok(ana.Delete(ctx, unwanted))
		o.wantWaiting("song.wav waiting full", "notes.txt waiting full", "notes.txt waiting full", "photo.jpg waiting full", "empty waiting full")
		o.restartOthers(64 << 20)
		o.wantWaiting()
		wantPlaylists("Empty:0 Party:1 ")
		there := e2e.StrongAt(o.Node(1), ana)
		if song, err := there.Info(ctx, "song.wav"); err != nil || song.Plays != 1 {
			t.Errorf("got %d plays, %v, want 1", song.Plays, err)
		}
		files, err := there.Tree(ctx, "")
		var got []string
		for _, f := range files {
			if f.Name != "song.wav" {
				got = append(got, fmt.Sprintf("%s=%s", f.Path, e2e.Content(t, there, f.ID)))
			}
		}
		if slices.Sort(got); err != nil || !slices.Equal(got, []string{"Backup/empty=", "Backup/photo.jpg=a photo", "notes.txt=third"}) {
			t.Errorf("got the files %q, %v", got, err)
		}
	})
}

func TestWaitingUploadsOutliveTheirNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ctx := t.Context()
		o := newOutage(t, map[string]any{"offline": true, "zone_wait": 1})
		ana, data := o.user("ana"), e2e.Wave(4000, 1)
		o.begin()
		o.send(ana, httpapi.File{Name: "wedding.wav", Path: "Family/wedding.wav"}, data)
		nodetest.Eventually(t, "only possible uploads prevent the removal", func() error {
			err := o.admin.ForgetNode(ctx, o.home.Name(), api.Safely)
			if p, is := errors.AsType[*api.Problem](err); !is || p.Status != http.StatusConflict || !strings.Contains(p.Detail, "accepted offline") {
				return fmt.Errorf("got %v", err)
			}
			return nil
		})
		e2e.Must(t)(o.admin.ChangeSettings(ctx, map[string]any{"offline": false}))
		e2e.WantProblem(t, "forget without offline mode", o.admin.ForgetNode(ctx, o.home.Name(), api.Safely), 409, "accepted offline")
		if list, err := o.admin.AllWaitingUploads(ctx); err != nil || !slices.Equal(list.Unreachable, []string{o.home.Name()}) {
			t.Errorf("got %+v, %v, want the first home as unreachable", list, err)
		}
		e2e.Must(t)(nil, o.admin.ForgetNode(ctx, o.home.Name(), api.Forced))
		o.home.Stop()
		o.wantFormat("2 ")
		simnet.Of(t).Heal()
		var cfg node.Config
		o.home.Change(func(c *node.Config) { cfg = *c })
		cfg.Join, cfg.Logger = []string{o.Node(1).GossipAddr()}, logfile.New(t, "removed").Logger()
		for _, start := range []string{"first", "second"} {
			n, err := node.New(cfg)
			if err == nil {
				if err = n.Start(); err == nil {
					select {
					case err = <-n.Failed():
					case <-time.After(time.Minute):
					}
				}
				n.Close()
			}
			file := filepath.Join(cfg.Data, "waiting-uploads", "ana", "Family", "wedding.wav")
			if saved, _ := os.ReadFile(file); !errors.Is(err, node.ErrRemoved) || !strings.Contains(err.Error(), "Family/wedding.wav") || !bytes.Equal(saved, data) {
				t.Fatalf("%s start: saved %d bytes and said: %v", start, len(saved), err)
			}
			e2e.Must(t)(nil, os.Remove(file))
		}
	})
}
