package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/checks"
	"malla/httpapi/jobs"
	"malla/httpapi/nodes"
	"malla/httpapi/playback"
	"malla/httpapi/settings"
	"malla/httpapi/transfer"
	uploadsapi "malla/httpapi/uploads"
	"malla/node/library"
)

// Config holds what the API needs from the rest of the node. A field is required unless its comment
// describes the zero value.
type Config struct {
	State    States
	Proposer Proposer
	Library  Library
	Blobs    Blobs
	Uploads  *upload.Store // stores incoming uploads, simple and resumable
	Mesh     Mesh
	Peers    Peers    // forwards requests to other nodes; nil: there are none
	Progress Progress // nil: running jobs show no progress
	// WaitsFor replaces Missing. It returns a function that tells why no node takes a task, for one answer.
	WaitsFor   func(*state.View) func(*state.Job, *state.Task) string
	IdleNodes  func() []api.IdleNode      // is cheap, and agrees with Mesh; nil: there are none
	Missing    func(needs uint64) string  // tells users why no node takes a task with these needs, or returns ""; nil: unknown
	AudioBytes func(*state.Job) int64     // guesses the size of the audio in a job's output; nil: it counts once it is encoded
	Formats    []api.Format               // for GET /formats
	Purposes   []api.Purpose              // for GET /formats
	Extensions []string                   // for GET /formats: media file extensions, in lower case without the dot; nil: any plausible one
	Options    []api.OptionText           // for GET /formats
	Health     func() error               // returns why this node cannot serve at all; nil: always healthy
	Seated     func() error               // returns why this node is not ready yet, although it accepts writes; nil: always ready
	Backup     BackupFunc                 // nil: no backups
	Wanted     func(state.MediaID)        // called when previews of an item are requested but missing; nil: this node generates none
	Tagged     TaggedFunc                 // nil: downloads have only the file's own tags
	Codecs     func(state.Content) string // returns the RFC 6381 codecs of an item; nil: not reported
	Streams    Streams                    // converts what browsers cannot play directly; nil: no streaming
	Imports    func() error               // returns why this node cannot accept uploads; checked before the first byte; nil: it always can
	Room       func() uint64              // returns the size in bytes of the largest file that currently fits in the mesh; nil: unknown
	OwnRoom    func() uint64              // is like Room for this node's disk

	// BeginEarly lets conversions begin on an unfinished upload that ends with tail, or returns how long that must be. Nil: they cannot.
	BeginEarly func(ctx context.Context, u state.Upload, name string, tail io.Reader) (longer int64, err error)

	CheckConversion func(state.Conversion) error // validates a format and its options without an input; may be nil

	PlanConversion func(context.Context, state.Media, state.Conversion) (api.ConversionPlan, error) // nil: there are no dry runs

	// ConversionOutcomes returns what each conversion of an item loses, or why it is refused. The item may be nil, and so may the function.
	ConversionOutcomes func(*state.Media, []state.Conversion) (losses [][]api.JobNote, refusals []error)

	// Without these three, there are no previews, comparisons or quick estimates.
	CompareJob         func(ctx context.Context, job state.Job, input, result state.Media, q api.PreviewQuery) (api.Preview, error)
	PreviewConversion  func(context.Context, state.Media, state.Conversion, api.PreviewQuery) (api.Preview, error)
	EstimateConversion func(ctx context.Context, item state.Media, ask state.Conversion, cursor string) (api.QuickEstimate, error)

	// KeepTempFile moves a temporary file into the library; nil: that is refused.
	KeepTempFile func(context.Context, state.UserID, state.MediaID) (state.Media, uint64, error)

	// Without these three, there are no presets or rules.
	AsPreset    func(state.Conversion) (state.Preset, error)
	CheckRule   func(*state.ConversionRule) error
	PreviewRule func(*state.View, state.ConversionRule) api.RulePreview

	Space jobs.Space // nil: there are no reports on saving space

	Offline  func() bool                                // reports whether this node is cut off from the mesh for more than a moment; nil: never
	MayWait  func() bool                                // reports whether uploads may wait on this node while it is offline; nil: never
	Examine  func(context.Context, state.Arrival) error // returns why the content of such an upload would be refused; nil: that is found out later
	Excluded func() error                               // returns why this node knows that the mesh no longer accepts it; nil: it never does
	Waiting  func(state.UserID) int                     // returns how many of a user's changes are waiting to sync; nil: none
	// reports whether a blob can be read without the node that has it in a served folder; nil: never
	Nearby    func(blobs.Blob) bool
	ZonesWith func(context.Context, blobs.Blob) ([]string, error) // returns the zones that store a blob; nil: unknown

	// Uncopied returns the files of a served folder that other nodes lack. Nil: unknown.
	Uncopied func(ctx context.Context, folder state.SourceID) (api.Uncopied, error)
	TooFew   func(ctx context.Context, all []blobs.Blob) []blobs.Blob // returns the blobs that have too few copies; nil: unknown

	Checker checks.Checker // decodes files for malla check; nil: refused

	// Browse lists a folder on a node's machine, or the usual places if dir is empty. Nil: refused.
	Browse func(ctx context.Context, node state.NodeID, dir string) (api.Directory, error)
	// CheckWritable returns why the node of a served folder cannot write to it. Nil: replacing cannot be allowed.
	CheckWritable func(context.Context, state.Source) error

	// StreamStatus reports whether an item's video can be streamed without re-encoding, and its
	// recent encoding speed in seconds of video per second. Nil: unknown.
	StreamStatus func(state.Media) (canCopy bool, speed float64)

	// SongAs is like Streams.Song with a choice of format: mp3, opus (in Ogg) or aac. Nil: MP3
	// only.
	SongAs func(ctx context.Context, item state.Media, format string, kilobits int, from float64) (blobs.Reader, error)

	SearchTMDBPage SearchPageFunc // nil: searches use SearchTMDB, and have one page
	SearchTMDB     SearchFunc     // nil: they find nothing

	Notes   Notes   // nil: the API has its own, and Run commits its changes
	Guesses Guesses // nil: the API has its own
	// like Library.Import, but uses the upload's reserved space; nil: that is released first
	Arrive    func(context.Context, state.Arrival) (state.Media, uint64, error)
	Apart     func() time.Duration // returns for how long this node may have missed commits; nil: it never does
	Loaded    func() bool          // reports whether a node that has never been ready has loaded its old state, to describe the mesh; nil: never
	Overruled OverruledFunc        // nil: no node has overridden flags
	History   *History             // metrics history of the mesh; nil: none is kept
	// called while somebody watches the node status, so that failures are detected sooner; may be nil
	Look func()

	NewJoinCode   func() joincode.Code                                             // returns a code with a new token; nil: no node can join
	NewHelperCode func(ctx context.Context, urls ...string) (joincode.Code, error) // like NewJoinCode, for convert-only codes that begin with these URLs
	Shrink        nodes.ShrinkFunc                                                 // nil: refused
	Cards         nodes.CardsFunc                                                  // nil: no node has graphics cards
	Raft          nodes.RaftFunc                                                   // nil: the log's progress is unknown

	TokenKeys    func() [][]byte // returns the mesh's secret keys, at least 32 bytes each; the first signs, all are accepted
	MeshID       string          // public, hexadecimal
	SetupToken   func() string   // returns the token that creates the first administrator; nil: setup is disabled
	SignupOpen   bool
	PublicURL    string         // public address of the mesh; "": the address that the client used, or the node's own
	TrashKeep    time.Duration  // how long deleted items can be restored; 0: not at all
	Settings     state.Settings // used until the mesh has its own settings; zero: built from the three fields above
	MetricsToken string         // bearer token required by /metrics; "": it is public
	Version      string

	// TaggedBefore is like Tagged, but never generates a file: if it would have to, known is false.
	// Nil: never known.
	TaggedBefore func(ctx context.Context, item state.Media) (file *os.File, known bool)

	// HTTPS returns the host, with the port unless it is the default, at which the sender of a
	// plain HTTP request can reach this node by HTTPS. Nil: the node serves only plain HTTP.
	HTTPS func(*http.Request) string

	TrustedProxies []string // addresses and networks whose forwarding headers are trusted; see [CheckProxies]

	JellyfinDir string // keeps what Jellyfin apps were told; empty: in memory

	Pages    http.Handler  // the web pages, served for all paths that match no route; nil: none
	PagesCSP func() string // returns the Content-Security-Policy of the pages; nil: they set their own

	Registerer prometheus.Registerer
	Gatherer   prometheus.Gatherer
	Logger     *slog.Logger
	MaxUpload  int64            // bytes; 0: the maximum size of a blob
	Passwords  auth.Cost        // cost of password hashing; zero: the default
	Now        func() time.Time // nil: time.Now
	Timing     Timing
}

// Timing holds the intervals and timeouts of the API. A zero field gets its default.
type Timing struct {
	EventTick  time.Duration // how often event streams poll what is not in the state; a second
	WriteStall time.Duration // how long a client may read nothing; a minute
	Recheck    time.Duration // how often a long response checks that its client still has access; two seconds
	UploadStep time.Duration // to what the time of an upload through a link is rounded up; half a second

	// StartupWait is how long a request waits for a starting node. The default is the commit timeout.
	// This way a restart fails no requests, however they are routed to the node.
	StartupWait time.Duration
}

func (t *Timing) setDefaults() {
	t.EventTick = cmp.Or(t.EventTick, time.Second)
	t.WriteStall = cmp.Or(t.WriteStall, time.Minute)
	t.Recheck = cmp.Or(t.Recheck, transfer.RecheckEvery)
	t.UploadStep = cmp.Or(t.UploadStep, 500*time.Millisecond)
	t.StartupWait = cmp.Or(t.StartupWait, proposeTime)
}

// States provides the replicated state.
type States interface {
	View() *state.View
	// WaitIndex blocks until the state has reached index.
	WaitIndex(ctx context.Context, index uint64) error
}

// Proposer commits a command from any node, and returns when this node's state includes it. A
// rejected command returns a *state.Error.
type Proposer interface {
	Propose(ctx context.Context, cmd state.Command) (state.Result, error)
	// ReadIndex blocks until this node's state includes every change that any node confirmed before
	// the call.
	ReadIndex(ctx context.Context) (uint64, error)
}

// Library turns user requests into commands. Each method also returns the index of a state that
// includes the change.
type Library interface {
	Import(ctx context.Context, owner state.UserID, name string, blob blobs.Blob, replace bool) (state.Media, uint64, error)
	Convert(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error)
}

// Blobs opens stored content.
type Blobs interface {
	Open(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
}

// A BackupFunc writes a backup of the current state and, if files is true, of the files that it
// references. After an error, the output is not a valid backup.
type BackupFunc func(ctx context.Context, w io.Writer, files bool) error

// A TaggedFunc opens an item's file with the owner's edited tags embedded. The file can be read
// until ctx is done, and may be shared by several readers. It returns nil if the stored file must
// be served instead.
type TaggedFunc func(ctx context.Context, item state.Media) (*os.File, error)

// CheckProxies validates a list of trusted proxies: addresses and networks, or just the word
// "none". An empty list trusts proxies on this machine.
func CheckProxies(list []string) error {
	_, err := auth.ParseProxies(list)
	return err
}

// validate checks the required fields and sets defaults for the others.
func (c *Config) validate() error {
	for name, missing := range map[string]bool{
		"State":      c.State == nil,
		"Proposer":   c.Proposer == nil,
		"Library":    c.Library == nil,
		"Blobs":      c.Blobs == nil,
		"Uploads":    c.Uploads == nil,
		"Mesh":       c.Mesh == nil,
		"Registerer": c.Registerer == nil,
		"Gatherer":   c.Gatherer == nil,
		"Logger":     c.Logger == nil,
		"MeshID":     c.MeshID == "",
		"TokenKeys":  c.TokenKeys == nil,
	} {
		if missing {
			return fmt.Errorf("httpapi: Config.%s is missing", name)
		}
	}
	c.Timing.setDefaults()
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Codecs == nil {
		c.Codecs = func(state.Content) string { return "" }
	}
	c.History = cmp.Or(c.History, &History{})
	if c.Offline == nil {
		c.Offline = func() bool { return false }
	}
	if c.MayWait == nil {
		c.MayWait = func() bool { return false }
	}
	if c.Examine == nil {
		c.Examine = func(context.Context, state.Arrival) error { return nil }
	}
	if c.Waiting == nil {
		c.Waiting = func(state.UserID) int { return 0 }
	}
	if c.Look == nil {
		c.Look = func() {}
	}
	if c.Wanted == nil {
		c.Wanted = func(state.MediaID) {}
	}
	if c.MaxUpload <= 0 {
		c.MaxUpload = blobs.MaxBlobSize
	}
	if c.Settings.Signup == "" {
		c.Settings = c.oldSettings()
	}
	_, err := settings.ParsePublicURL(c.Settings.PublicURL)
	return err
}

// ShellToken creates a bearer token from the token key, which is part of the mesh secret. It lets
// its holder manage accounts without having one, and is valid for a few minutes.
func ShellToken(tokenKey []byte, now time.Time) string { return auth.ShellToken(tokenKey, now) }

// Types used in Config that are defined in other packages.
type (
	Mesh         = nodes.Mesh
	Streams      = playback.Streams
	History      = nodes.History
	Peers        = uploadsapi.Peers
	Progress     = jobs.Progress
	TaskProgress = api.TaskProgress
)

// HistoryStep is the interval between the samples of a [History].
const HistoryStep = nodes.HistoryStep

// A SearchFunc searches TMDB for a title. kind is that of a [library.Subject].
type SearchFunc func(ctx context.Context, kind, title string) ([]library.Candidate, error)

// A SearchPageFunc searches TMDB for a film or series, and reports whether there is another page.
// typed is what the user has entered: a title, which a year may follow, or nothing. Pages start at 1.
type SearchPageFunc func(ctx context.Context, s library.Subject, typed string, page int) (found []library.Candidate, more bool, err error)

// An OverruledFunc asks the nodes for flags that differ from the mesh's settings.
type OverruledFunc func(context.Context) []api.Overruled
