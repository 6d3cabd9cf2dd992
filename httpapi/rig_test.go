package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/httpapi/dav"
	s3api "malla/httpapi/s3"

	"github.com/prometheus/client_golang/prometheus"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/node/library"
	"malla/node/library/sidecar"
	"malla/node/writeback"
)

// rig is a whole API over a real state and a real store of uploads; around them
// are small fakes: a log of one node, a library that believes what it is told.
type rig struct {
	t        testing.TB
	api      *API
	url      string
	log      *oneNode
	library  *plainLibrary
	disk     *folder
	mesh     *fewNodes
	progress *figures
	clock    *clock
	tokens   map[string]string // user -> token
	logged   *lockedBuffer
	notes    *writeback.Buffer
}

// testTrashKeep is how long the mesh of a rig keeps what is deleted.
const testTrashKeep = 7 * 24 * time.Hour

const setupToken = "one-time-setup-token"

func newRig(t testing.TB, change ...func(*Config)) *rig {
	t.Helper()
	r := &rig{t: t, clock: &clock{now: time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)}, tokens: map[string]string{}, logged: &lockedBuffer{}}
	r.log = &oneNode{State: state.New()}
	r.disk = &folder{dir: t.TempDir()}
	uploads, err := upload.Open(upload.Config{Dir: t.TempDir(), Dest: r.disk, Self: "n1", Peers: alone{}})
	if err != nil {
		t.Fatal(err)
	}
	r.library = &plainLibrary{log: r.log, disk: r.disk, now: r.clock.Now}
	r.mesh = &fewNodes{}
	r.mesh.set(
		api.NodeStatus{ID: "n1", Name: "worker_a", Role: "leader", State: "alive", URL: "http://10.0.0.1:8000", CPU: 0.5, MemoryUsed: 2e6, Tasks: 1, Slots: 2, LoadScore: 40, Converted: 7},
		api.NodeStatus{ID: "n2", Name: "worker_b", Role: "voter", State: "dead", URL: "http://10.0.0.2:8000", CPU: 0.9, Failed: 2},
	)
	r.log.must(t, state.RegisterNode{ID: "n1", Name: "worker_a", At: r.clock.Now()}, state.RegisterNode{ID: "n2", Name: "worker_b", At: r.clock.Now()})
	r.progress = &figures{}
	registry := prometheus.NewRegistry()
	cfg := Config{
		State: r.log, Proposer: r.log, Library: r.library, Arrive: r.library.Arrive, Blobs: r.disk, Uploads: uploads, Mesh: r.mesh, Progress: r.progress, Streams: shortStreams{}, Uncopied: r.mesh.Uncopied,
		Formats:    []api.Format{{Name: "mp3", Kind: "audio", Options: []api.FormatOption{{Name: "bitrate", Type: "bitrate", Default: "192k"}}}, {Name: "wav", Kind: "audio"}},
		Extensions: []string{"mp3", "wav"},
		Browse: func(context.Context, state.NodeID, string) (api.Directory, error) {
			return api.Directory{Path: "/mnt/nas", Parent: "/mnt", Folders: []api.Subdirectory{{Name: "films", Path: "/mnt/nas/films"}}}, nil
		},
		Purposes: []api.Purpose{{Name: "phone", Kind: "video", Format: "webm", Options: json.RawMessage(`{"crf":33}`), Text: "for a phone"}},
		AsPreset: func(ask state.Conversion) (state.Preset, error) {
			if ask.Purpose == "phone" {
				return state.Preset{Kind: "video", Format: "mp3", Options: json.RawMessage(`{}`)}, nil
			}
			return state.Preset{Kind: "audio", Format: ask.Format, Options: json.RawMessage(`{"bitrate":"128k"}`)}, nil
		},
		CheckRule: func(*state.ConversionRule) error { return nil },
		PreviewRule: func(*state.View, state.ConversionRule) api.RulePreview {
			return api.RulePreview{Files: 12, InputBytes: 48e9, Bytes: 9e9, Seconds: 5400}
		},
		NewJoinCode: func() joincode.Code {
			return joincode.Code{Token: joincode.Token{1}, Addresses: []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:7947")}}
		},
		Shrink:    func(context.Context, bool, state.AuditEntry) (string, error) { return "worker_b", nil },
		TokenKeys: func() [][]byte { return [][]byte{bytes.Repeat([]byte("k"), 32)} }, MeshID: "00ff00ff00ff00ff", SetupToken: func() string { return setupToken }, SignupOpen: true, TrashKeep: testTrashKeep, Version: "test",
		Registerer: registry, Gatherer: registry, Logger: slog.New(slog.NewTextHandler(r.logged, &slog.HandlerOptions{Level: slog.LevelDebug})),
		Passwords: auth.Cost{Memory: 64, Passes: 1, Lanes: 1}, Now: r.clock.Now,
		Timing: Timing{EventTick: 10 * time.Millisecond, UploadStep: time.Nanosecond},
	}
	r.notes = writeback.New(writeback.Config{State: r.log, Proposer: r.log, Now: r.clock.Now, Logger: cfg.Logger})
	cfg.Notes = r.notes
	for _, f := range change {
		f(&cfg)
	}
	if r.api, err = New(cfg); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(r.api.Handler())
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	r.url = server.URL
	return r
}

// alone is a mesh without other nodes.
type alone struct{}

func (alone) Nodes() []blobs.Peer { return nil }

func (alone) Do(context.Context, string, *http.Request) (*http.Response, error) {
	return nil, errors.New("no such node")
}

// req is a request of a test. A body that is no text, bytes or reader is sent as JSON.
type req struct {
	method, path string
	as           string // user; "" nobody
	header       []string
	body         any
}

type reply struct {
	t      testing.TB
	what   string
	status int
	header http.Header
	body   []byte
}

func (r *rig) do(q req) *reply {
	r.t.Helper()
	var body io.Reader
	switch b := q.body.(type) {
	case nil:
	case string:
		body = strings.NewReader(b)
	case []byte:
		body = bytes.NewReader(b)
	case io.Reader:
		body = b
	default:
		text, err := json.Marshal(b)
		if err != nil {
			r.t.Fatal(err)
		}
		body = bytes.NewReader(text)
	}
	request, err := http.NewRequest(q.method, r.url+q.path, body)
	if err != nil {
		r.t.Fatal(err)
	}
	if q.as != "" {
		request.Header.Set("Authorization", "Bearer "+r.token(q.as))
	}
	for i := 0; i+1 < len(q.header); i += 2 {
		if q.header[i] == "Host" {
			request.Host = q.header[i+1]
			continue
		}
		request.Header.Set(q.header[i], q.header[i+1])
	}
	client := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	res, err := client.Do(request)
	if err != nil {
		r.t.Fatal(err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		r.t.Fatalf("%s %s: %v", q.method, q.path, err)
	}
	p := &reply{r.t, q.method + " " + q.path, res.StatusCode, res.Header, text}
	p.documented(request, q.body)
	return p
}

// want fails unless the status is that, and a refusal is a whole problem.
func (p *reply) want(status int) *reply {
	p.t.Helper()
	if p.status != status {
		p.t.Fatalf("%s: status %d, want %d; body %s", p.what, p.status, status, p.body)
	}
	if status < 400 || strings.HasPrefix(p.what, "HEAD") {
		return p
	}
	if s3api.Serves(strings.FieldsFunc(p.what, func(r rune) bool { return r == ' ' || r == '?' })[1]) {
		if p.header.Get("Content-Type") != "application/xml" || !strings.Contains(string(p.body), "<Error><Code>") {
			p.t.Errorf("%s: not an error of S3: %s %s", p.what, p.header.Get("Content-Type"), p.body)
		}
		return p
	}
	var problem api.Problem
	p.read(&problem)
	if p.header.Get("Content-Type") != "application/problem+json" || problem.Status != status || problem.Type == "" || problem.Title == "" || problem.Detail == "" || problem.Instance == "" {
		p.t.Errorf("%s: not a whole problem: %s %s", p.what, p.header.Get("Content-Type"), p.body)
	}
	return p
}

// refused is want for a problem that names a field, or says some words.
func (p *reply) refused(status int, field string) *reply {
	p.t.Helper()
	p.want(status)
	if got := read[api.Problem](p).Field; got != field {
		p.t.Errorf("%s: field %q, want %q: %s", p.what, got, field, p.body)
	}
	return p
}

func (p *reply) read(v any) {
	p.t.Helper()
	if err := json.Unmarshal(p.body, v); err != nil {
		p.t.Fatalf("%s: %v in %s", p.what, err, p.body)
	}
}

func read[T any](p *reply) T {
	p.t.Helper()
	var v T
	p.read(&v)
	return v
}

const password = "correct horse"

// token signs the user up where that has not happened. "root" is the administrator.
func (r *rig) token(name string) string {
	r.t.Helper()
	if r.tokens[name] == "" {
		q := req{method: "POST", path: "/auth/signup", body: api.Credentials{Username: name, Password: password}}
		if name == "root" {
			q = req{method: "POST", path: "/auth/setup", body: map[string]string{"token": setupToken, "username": name, "password": password}}
		}
		r.tokens[name] = read[api.Token](r.do(q).want(200)).AccessToken
	}
	return r.tokens[name]
}

func (r *rig) user(name string) state.User {
	r.t.Helper()
	r.token(name)
	u, ok := r.log.View().UserByName(name)
	if !ok {
		r.t.Fatalf("no user %s", name)
	}
	return u
}

// put uploads a file for the user.
func (r *rig) put(as, name, content string) api.Media {
	r.t.Helper()
	body, kind := form(r.t, name, content)
	return read[api.Uploaded](r.do(req{method: "POST", path: "/upload", as: as, header: []string{"Content-Type", kind}, body: body}).want(200)).Item
}

func form(t testing.TB, name, content string) ([]byte, string) {
	t.Helper()
	var b bytes.Buffer
	w := multipart.NewWriter(&b)
	part, err := w.CreateFormFile("file", name)
	if err != nil {
		t.Fatal(err)
	}
	io.WriteString(part, content)
	w.Close()
	return b.Bytes(), w.FormDataContentType()
}

// queue makes a job of the user's, on a file of that name.
func (r *rig) queue(as, name string) string {
	r.t.Helper()
	r.put(as, name, "sound of "+name)
	return read[api.Converting](r.do(req{method: "POST", path: "/convert", as: as, body: map[string]string{"input_file": name, "output_format": "mp3"}}).want(200)).JobID
}

// assign gives the job's task to the first node; finish makes it end well.
func (r *rig) assign(job string) {
	r.t.Helper()
	r.log.must(r.t, state.AssignTasks{Assignments: []state.Assignment{{Task: state.TaskID(job + "-t"), Node: "n1"}}, At: r.clock.Now()})
}

func (r *rig) finish(job, content string) {
	r.t.Helper()
	r.log.must(r.t, state.FinishTask{Task: state.TaskID(job + "-t"), Attempt: 1, Output: r.disk.content(r.t, content), Media: state.MediaID(rand.Text()), At: r.clock.Now()})
}

// oneNode is a log of one node: what is proposed is agreed, unless there is no leader.
type oneNode struct {
	*state.State
	mu         sync.Mutex
	index      uint64
	leaderless bool
}

func (l *oneNode) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaderless {
		return state.Result{}, state.Errorf(state.NoLeader, "the mesh has no leader")
	}
	data, err := state.Encode(state.RequestOf(cmd), cmd)
	if err != nil {
		return state.Result{}, err
	}
	if len(data) > 256<<10 { // as in package cluster
		return state.Result{}, state.Errorf(state.Invalid, "the request is too large: %d bytes", len(data))
	}
	l.index++
	return l.Apply(l.index, data)
}

// ReadIndex confirms what is there: this node is all there is.
func (l *oneNode) ReadIndex(context.Context) (uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaderless {
		return 0, state.Errorf(state.NoLeader, "the mesh has no leader")
	}
	return l.index, nil
}

func (l *oneNode) lead(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leaderless = !on
}

func (l *oneNode) must(t testing.TB, cmds ...state.Command) {
	t.Helper()
	for _, cmd := range cmds {
		if _, err := l.Propose(t.Context(), cmd); err != nil {
			t.Fatalf("%T: %v", cmd, err)
		}
	}
}

// plainLibrary believes what names and first bytes say.
type plainLibrary struct {
	log  *oneNode
	disk *folder
	now  func() time.Time
	fail error
}

func (l *plainLibrary) Import(ctx context.Context, owner state.UserID, name string, blob blobs.Blob, replace bool) (state.Media, uint64, error) {
	return l.Arrive(ctx, state.Arrival{Owner: owner, Name: name, Blob: blob, Replace: replace})
}

func (l *plainLibrary) Arrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if l.fail != nil {
		return state.Media{}, 0, l.fail
	}
	r, err := l.disk.Open(ctx, one.Blob.Ref)
	if err != nil {
		return state.Media{}, 0, err
	}
	defer r.Close()
	head := make([]byte, 8)
	n, _ := io.ReadFull(r, head)
	if one.Put != nil && (n == 0 || strings.HasPrefix(string(head[:n]), "text")) {
		one.Beside = true
	} else if strings.HasPrefix(string(head[:n]), "text") {
		return state.Media{}, 0, state.Errorf(state.NotMedia, "this is text, not audio or video")
	}
	content := state.Content{Blob: one.Blob, Type: "audio/mpeg", Kind: "audio", Duration: 3}
	switch filepath.Ext(one.Name) {
	case ".mp4":
		content.Type, content.Kind = "video/mp4", "video"
	case ".svg":
		content.Type = "image/svg+xml"
	}
	if one.Beside {
		content = state.Content{Blob: one.Blob, Type: "image/jpeg", Kind: state.Sidecar}
	}
	if filepath.Ext(one.Name) == ".nfo" {
		rest, _ := io.ReadAll(r)
		content.Tags = state.TagsOf(sidecar.NFO(append(head[:n], rest...)))
	}
	if l.log.View().Level() < state.PlaceLevel {
		one.Guest, one.Path, one.Written = false, "", 0
	}
	if one.Temporary {
		done, err := l.log.Propose(ctx, state.AddTempFile{ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: content, Uploads: one.Uploads, At: l.now()})
		f, _ := l.log.View().TempFile(one.Owner, state.MediaID(done.ID))
		return f.AsMedia(), done.Index, err
	}
	guessed := state.Tags("")
	if !one.Beside {
		guessed = library.DeriveTags(l.log.View(), &state.Media{Owner: one.Owner, Name: one.Name, Content: content}, cmp.Or(one.Path, one.Album), l.now().Year()+1)
	}
	done, err := l.log.Propose(ctx, state.AddMedia{
		ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: content, Replace: one.Replace,
		Uploads: one.Uploads, Upload: one.Upload, Guest: one.Guest, Place: one.Path, Written: one.Written, Put: one.Put, Guessed: guessed, At: l.now(),
	})
	if err != nil {
		return state.Media{}, 0, err
	}
	m, _ := l.log.View().File(state.MediaID(done.ID))
	return m, done.Index, nil
}

func (l *plainLibrary) Convert(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error) {
	format, options := ask.Format, ask.Options
	if ask.Purpose != "" && ask.Purpose != "phone" {
		return state.Job{}, 0, state.InvalidField("purpose", "%q is none of phone", ask.Purpose)
	}
	if ask.Purpose == "phone" && format == "" {
		format = "webm"
	}
	if format != "mp3" && format != "webm" {
		return state.Job{}, 0, state.InvalidField("output_format", "%q is none of mp3, webm", format)
	}
	var o struct{ CRF *int }
	if len(options) > 0 && (json.Unmarshal(options, &o) != nil || o.CRF != nil && *o.CRF > 63) {
		return state.Job{}, 0, state.InvalidField("options.crf", "must be from 0 to 63")
	}
	id := rand.Text()
	done, err := l.log.Propose(ctx, state.AddJob{ID: state.JobID(id), Owner: cmp.Or(ask.For, item.Owner), Media: item.ID, Priority: ask.Priority, Format: format, Options: options, Recipe: format,
		Tasks: []state.NewTask{{ID: state.TaskID(id + "-t"), Kind: state.Convert}}, Album: l.log.View().SharedAlbumRef(cmp.Or(ask.For, item.Owner), item.ID), At: l.now()})
	if err != nil {
		return state.Job{}, 0, err
	}
	job, _ := l.log.View().Job(state.JobID(done.ID))
	return job, done.Index, nil
}

// folder keeps chunks as files, and reads blobs from them.
type folder struct {
	dir string

	mu   sync.Mutex
	full bool
	gone bool // nothing can be read

	opening func(blobs.Ref) // called before a blob is read, if set before the first request
}

func (d *folder) Reserve(int64) (func(), error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return nil, blobs.ErrFull
	}
	return func() {}, nil
}

func (d *folder) Spread(_ context.Context, _ string, ref blobs.Ref, path string) error {
	return os.Rename(path, filepath.Join(d.dir, ref.String()))
}

func (d *folder) Confirm(context.Context, string, []blobs.Ref) error { return nil }

func (d *folder) Discard(_ context.Context, _ string, refs []blobs.Ref) error {
	for _, ref := range refs {
		os.Remove(filepath.Join(d.dir, ref.String()))
	}
	return nil
}

func (d *folder) set(full, gone bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full, d.gone = full, gone
}

// chunks is how many chunks are there.
func (d *folder) chunks(t testing.TB) int {
	t.Helper()
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	return len(entries)
}

type openBlob struct{ *bytes.Reader }

func (openBlob) Close() error { return nil }

func (d *folder) Manifest(_ context.Context, ref blobs.Ref) (blobs.Manifest, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.gone {
		return blobs.Manifest{}, blobs.ErrUnavailable
	}
	text, err := os.ReadFile(filepath.Join(d.dir, ref.String()))
	if err != nil {
		return blobs.Manifest{}, blobs.ErrNotFound
	}
	return blobs.DecodeManifest(text)
}

func (d *folder) Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error) {
	if d.opening != nil {
		d.opening(ref)
	}
	m, err := d.Manifest(ctx, ref)
	if err != nil {
		return nil, err
	}
	var all []byte
	for _, chunk := range m.Chunks {
		part, err := os.ReadFile(filepath.Join(d.dir, chunk.String()))
		if err != nil {
			return nil, blobs.ErrNotFound
		}
		all = append(all, part...)
	}
	return openBlob{bytes.NewReader(all)}, nil
}

// content stores bytes as a finished output.
func (d *folder) content(t testing.TB, text string) state.Content {
	t.Helper()
	m := blobs.Manifest{Size: int64(len(text)), SHA256: blobs.RefOf([]byte(text)), Chunks: []blobs.Ref{blobs.RefOf([]byte(text))}}
	for ref, data := range map[blobs.Ref][]byte{m.Chunks[0]: []byte(text), m.Blob().Ref: m.Encode()} {
		if err := os.WriteFile(filepath.Join(d.dir, ref.String()), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return state.Content{Blob: m.Blob(), Type: "audio/mpeg", Kind: "audio", Duration: 3}
}

// figures is how far tasks are: all the same.
type figures struct {
	mu    sync.Mutex
	value float64
	speed float64
	asked int
}

func (f *figures) set(v float64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.value = v
}

func (f *figures) Progress(_ context.Context, tasks []state.Task) map[state.TaskID]TaskProgress {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asked++
	all := map[state.TaskID]TaskProgress{}
	for _, k := range tasks {
		all[k.ID] = TaskProgress{Fraction: f.value, Speed: f.speed}
	}
	return all
}

// clock is the time of a test.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) pass(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

var errBoom = errors.New("boom: /secret/path")

func quoted(s string) string { return fmt.Sprintf("%q", s) }

func failTask(job, reason string, at time.Time) state.Command {
	return state.FailTask{Task: state.TaskID(job + "-t"), Attempt: 1, Reason: reason, Final: true, At: at}
}

// routes are all that a node has.
func routes() (all []route) {
	for _, rt := range allRoutes(new(API).groups()) {
		all = append(all, rt.route)
	}
	return all
}

// ofDav tells a route of WebDAV.
func ofDav(rt route) bool { return rt.path == "/" || strings.HasPrefix(rt.path, dav.Prefix+"/") }
