// Package apitest runs the whole HTTP API for the tests of httpapi and the packages below it.
//
// It imports all of those packages, so their tests that use it are in external test packages. Every request
// and response of a [Rig] is checked against the OpenAPI document.
package apitest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/node/writeback"
)

// Rig is a whole API over a real state and a real store of uploads; around them
// are small fakes: a log of one node, a library that believes what it is told.
type Rig struct {
	T        testing.TB
	API      *httpapi.API
	URL      string
	Log      *Log
	Library  *Library
	Disk     *Disk
	Mesh     *Mesh
	Progress *Progress
	Clock    *Clock
	Tokens   map[string]string // user -> token
	Logged   *Buffer
	Notes    *writeback.Buffer
	Config   httpapi.Config // what the API was made with

	handler atomic.Pointer[httpapi.API] // serves at the URL
	mayWait atomic.Bool                 // the mesh is in offline mode
}

// TrashKeep is how long the mesh of a rig keeps what is deleted.
const TrashKeep = 7 * 24 * time.Hour

// SetupToken creates the first administrator.
const SetupToken = "one-time-setup-token"

// New starts an API that runs until the test ends. Each change edits its configuration first.
func New(t testing.TB, change ...func(*httpapi.Config)) *Rig {
	t.Helper()
	r := &Rig{T: t, Clock: &Clock{now: time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)}, Tokens: map[string]string{}, Logged: &Buffer{}}
	r.Log = &Log{State: state.New()}
	r.Disk = &Disk{dir: t.TempDir()}
	uploads, err := upload.Open(upload.Config{Dir: t.TempDir(), Dest: r.Disk, Self: "n1", Peers: Alone{}})
	if err != nil {
		t.Fatal(err)
	}
	r.Library = &Library{log: r.Log, disk: r.Disk, now: r.Clock.Now}
	r.Mesh = &Mesh{}
	r.Mesh.Set(
		api.NodeStatus{
			ID: "n1", Name: "worker_a", Role: "leader", State: "alive", URL: "http://10.0.0.1:8000", CPU: 0.5, MemoryUsed: 2e6,
			Tasks: 1, Slots: 2, LoadScore: 40, Converted: 7,
		},
		api.NodeStatus{ID: "n2", Name: "worker_b", Role: "voter", State: "dead", URL: "http://10.0.0.2:8000", CPU: 0.9, Failed: 2},
	)
	r.Log.Must(t, state.RegisterNode{ID: "n1", Name: "worker_a", At: r.Clock.Now()}, state.RegisterNode{ID: "n2", Name: "worker_b", At: r.Clock.Now()})
	r.Progress = &Progress{}
	registry := prometheus.NewRegistry()
	cfg := httpapi.Config{
		State: r.Log, Proposer: r.Log, Library: r.Library, Arrive: r.Library.Arrive, Blobs: r.Disk, Uploads: uploads,
		Mesh: r.Mesh, Progress: r.Progress, Streams: Streams{}, Uncopied: r.Mesh.Uncopied,
		Formats: []api.Format{
			{Name: "mp3", Kind: "audio", Options: []api.FormatOption{{Name: "bitrate", Type: "bitrate", Default: "192k"}}},
			{Name: "wav", Kind: "audio"},
		},
		MayWait:    r.mayWait.Load,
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
		PlanConversion: func(_ context.Context, _ state.Media, ask state.Conversion) (api.ConversionPlan, error) {
			return api.ConversionPlan{OutputFormat: ask.Format, Options: json.RawMessage(`{}`), Tracks: []api.PlannedTrack{{
				Type: "audio", Source: api.TrackFormat{Codec: "pcm_s16le", Channels: 2}, Output: api.TrackFormat{Codec: ask.Format, Channels: 2},
				Action: "encode", Reason: "other_codec", ReasonText: "the output has another codec",
			}}}, nil
		},
		ConversionOutcomes: func(_ *state.Media, asks []state.Conversion) ([][]api.JobNote, []error) {
			losses := make([][]api.JobNote, len(asks))
			losses[0] = []api.JobNote{{Code: "tags_unsupported", Lost: true, Text: "Title and other tags were left out: AAC does not support them."}}
			return losses, make([]error, len(asks))
		},
		PreviewConversion: func(context.Context, state.Media, state.Conversion, api.PreviewQuery) (api.Preview, error) {
			picture := api.Picture{Type: "image/png", Width: 1920, Height: 1080, Data: []byte("\x89PNG")}
			return api.Preview{At: 90, Original: picture, Result: picture, CRF: 28}, nil
		},
		CompareJob: func(context.Context, state.Job, state.Media, state.Media, api.PreviewQuery) (api.Preview, error) {
			picture := api.Picture{Type: "image/png", Width: 1920, Height: 1080, Data: []byte("\x89PNG")}
			return api.Preview{At: 90, Original: picture, Result: picture, Seconds: 5400}, nil
		},
		EstimateConversion: func(context.Context, state.Media, state.Conversion, string) (api.QuickEstimate, error) {
			return api.QuickEstimate{
				Expected: api.Expected{Size: 4e9, Seconds: 720, CRF: 28}, SizeRange: [2]int64{35e8, 46e8}, DurationRange: [2]float64{480, 1300}, Machines: 3,
			}, nil
		},
		Checker:      intactFiles{},
		Space:        savedSpace{},
		CheckRule:    func(*state.ConversionRule) error { return nil },
		KeepTempFile: r.Library.Keep,
		PreviewRule: func(*state.View, state.ConversionRule) api.RulePreview {
			return api.RulePreview{Files: 12, InputBytes: 48e9, Bytes: 9e9, Seconds: 5400}
		},
		NewJoinCode: func() joincode.Code {
			return joincode.Code{Token: joincode.Token{1}, Addresses: []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:7947")}}
		},
		NewHelperCode: func(context.Context, ...string) (joincode.Code, error) {
			return joincode.Code{Token: joincode.Token{2}, ConvertOnly: true, URLs: []string{"http://192.0.2.1:8000"}}, nil
		},
		Shrink:    func(context.Context, bool, state.AuditEntry) (string, error) { return "worker_b", nil },
		TokenKeys: func() [][]byte { return [][]byte{bytes.Repeat([]byte("k"), 32)} }, MeshID: "00ff00ff00ff00ff",
		SetupToken: func() string { return SetupToken }, SignupOpen: true, TrashKeep: TrashKeep, Version: "test",
		Registerer: registry, Gatherer: registry, Logger: slog.New(slog.NewTextHandler(r.Logged, &slog.HandlerOptions{Level: slog.LevelDebug})),
		Passwords: auth.Cost{Memory: 64, Passes: 1, Lanes: 1}, Now: r.Clock.Now,
		Timing: httpapi.Timing{EventTick: 10 * time.Millisecond, UploadStep: time.Nanosecond},
	}
	r.Notes = writeback.New(writeback.Config{State: r.Log, Proposer: r.Log, Now: r.Clock.Now, Logger: cfg.Logger})
	cfg.Notes = r.Notes
	r.start(cfg, change)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { r.handler.Load().ServeHTTP(w, req) }))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	r.URL = server.URL
	return r
}

// Restart replaces the API with one that has the same state, files and address, and a changed configuration.
func (r *Rig) Restart(change ...func(*httpapi.Config)) {
	r.T.Helper()
	cfg, registry := r.Config, prometheus.NewRegistry()
	cfg.Registerer, cfg.Gatherer = registry, registry
	r.start(cfg, change)
}

func (r *Rig) start(cfg httpapi.Config, change []func(*httpapi.Config)) {
	r.T.Helper()
	for _, f := range change {
		f(&cfg)
	}
	made, err := httpapi.New(cfg)
	if err != nil {
		r.T.Fatal(err)
	}
	r.API, r.Config = made, cfg
	r.handler.Store(made)
}

// Clock is the time of a test.
type Clock struct {
	mu  sync.Mutex
	now time.Time
}

// Now returns the current time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

// Advance moves the clock forward.
func (c *Clock) Advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// Buffer collects a log. It is safe for concurrent use.
type Buffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

// Write implements [io.Writer].
func (l *Buffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

// String returns all that was written.
func (l *Buffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// ErrBoom is an internal error, whose text no response may contain.
var ErrBoom = errors.New("boom: /secret/path")

// Alone is a mesh without other nodes.
type Alone struct{}

// Nodes returns no nodes.
func (Alone) Nodes() []blobs.Peer { return nil }

// Do always fails.
func (Alone) Do(context.Context, string, *http.Request) (*http.Response, error) {
	return nil, errors.New("no such node")
}

// intactFiles finds no damage.
type intactFiles struct{}

func (intactFiles) CheckFile(context.Context, state.Media, api.CheckRequest, func(float64)) (api.CheckResult, error) {
	return api.CheckResult{Status: api.FileIntact}, nil
}
