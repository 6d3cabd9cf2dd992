// Package stream transcodes items on demand for players that cannot play the original. An item
// becomes an HLS stream in fragmented MP4, whose parts are made when they are requested. A part is
// any file of the stream; a clip is a part that HLS calls a media segment. For players that need
// MPEG-TS, those clips are repackaged.
//
// Each part is assigned to one node by hashing the item's blob and the run that makes the part.
// Other nodes fetch it from there, or from the next node if that one is down or fails. Concurrent
// requests for a part share one run, and results are cached on disk.
//
// # Invariants
//
//   - Parts with the same key from [runKey] are never made concurrently on a node.
//   - A returned part is complete. An unavailable part is an error, never empty, which players
//     would take for the end of the video.
//   - The node that received the user's request checks access to the item.
//
// # Concurrency
//
// All methods of Streams are safe for concurrent use. Work in progress stops when nobody waits for
// it, and on Close.
package stream

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/stream/transcode"
)

// recipe is the version of the stream format. Increase it when new parts become incompatible with
// old ones: nodes share only parts of the same version.
const recipe = 3

// Config holds the dependencies and settings of [Streams].
type Config struct {
	Node    string
	State   States
	Blobs   input.Blobs
	Intake  BlobWriter
	FFmpeg  *ffmpeg.Runner                                               // nil if there is none; other nodes then make all parts
	Recall  func(state.Content) media.Info                               // returns an item's stored probe result
	Index   func(context.Context, state.Media) (media.Index, error)      // builds and stores a video's index
	Reprobe func(context.Context, state.Media) state.Media               // updates an old description; may be nil
	Makers  func() []blobs.Holder                                        // returns the nodes that currently make parts
	Nearest func(item state.Media, makers []blobs.Holder) []blobs.Holder // selects the makers for an item; nil: all
	Peers   Peers
	Slots   int // video clips encoded concurrently
	Threads int // per clip

	Encoders func() map[string]uint64 // returns the encoder bit set of each maker; nil: all have libx264

	Cards func() map[string]ffmpeg.CardGroup // returns the makers that should encode clips on a graphics card; may be nil

	Scratch string       // directory for temporary files; emptied at start
	Shelf   string       // cache directory
	Keep    int64        // cache size limit in bytes
	Left    func() int64 // free disk space that may be used, in bytes
	Metrics Metrics
	Logger  *slog.Logger
}

// States provides the replicated state.
type States interface {
	View() *state.View
	// WaitIndex blocks until the state has reached index.
	WaitIndex(ctx context.Context, index uint64) error
}

// Peers sends requests to other nodes.
type Peers interface {
	Do(ctx context.Context, node string, req *http.Request) (*http.Response, error)
}

// Metrics records streaming activity.
type Metrics interface {
	// Made records the duration and outcome of an FFmpeg run.
	Made(took time.Duration, ok bool)
	// Served records where a requested part came from. Prefetches do not count.
	Served(from Source)
}

// A Source says where a part came from.
type Source string

const (
	FromShelf Source = "shelf"
	FromHere  Source = "made" // made on this node on request
	FromPeer  Source = "peer"
)

// A maker makes parts of an item's stream on this node.
type maker interface {
	// make makes the part, and possibly others that are cheap to make with it. It passes each to
	// keep as soon as it is complete, the requested one first if possible. It returns soon after
	// ctx ends. A *state.Error or a permanent *ffmpeg.Error is final: no other node is asked.
	make(ctx context.Context, item state.Media, part string, keep func(part string, data []byte) error) error
}

// A writer writes the playlists of streams, the same ones on every node.
type writer interface {
	write(ctx context.Context, item state.Media, part, burn string) ([]byte, error)
}

// Streams serves the streams of all items. Create it with [New].
type Streams struct {
	cfg       Config
	log       *slog.Logger
	maker     maker // nil where this node makes nothing
	writer    writer
	plans     plans
	cache     *diskCache
	jobs      jobGroup
	speeds    speeds
	end       context.CancelFunc
	reprobeAt atomic.Int64  // Unix time before which no item is probed again
	silent    sync.Map      // time of the last timeout, by node id
	heartbeat time.Duration // heartbeat interval while making a part

	// Separate queues keep short runs from waiting for those that read a whole file, and keep a run
	// from waiting in its own queue for something it depends on.
	videoQueue, audioQueue, textQueue, prepareQueue, introQueue *queue
}

// introsPerSlot is how many songs may start at once per slot. An intro is a short run, dominated by
// FFmpeg's startup.
const introsPerSlot = 8

// New opens the cache and returns a Streams. Nothing runs until a part is requested.
func New(cfg Config) (*Streams, error) {
	s := &Streams{cfg: cfg, log: cfg.Logger, heartbeat: heartbeatInterval}
	s.plans.index, s.plans.rough, s.plans.remux = s.index, s.roughIndex, s.remux
	s.plans.recall = cfg.Recall
	s.writer = &s.plans
	if cfg.FFmpeg != nil {
		s.maker = &makers{
			video: &videoMaker{Blobs: cfg.Blobs, FFmpeg: transcode.New(cfg.FFmpeg), Plan: s.plans.of, Scratch: cfg.Scratch, Threads: cfg.Threads,
				UsesCard: func() bool { return s.cards()[cfg.Node] != 0 }},
			audio: &audioMaker{Blobs: cfg.Blobs, FFmpeg: transcode.New(cfg.FFmpeg), Plan: s.plans.of, Scratch: cfg.Scratch},
			song:  &songMaker{Blobs: cfg.Blobs, FFmpeg: transcode.New(cfg.FFmpeg), Recall: cfg.Recall, Plan: s.plans.of, Scratch: cfg.Scratch},
			texts: &textMaker{Blobs: cfg.Blobs, FFmpeg: transcode.New(cfg.FFmpeg), Plan: s.plans.of, Recall: cfg.Recall, Scratch: cfg.Scratch},
			index: indexMaker(cfg.Index),
			rough: &roughMaker{Blobs: cfg.Blobs, Recall: cfg.Recall, Scratch: cfg.Scratch},
			remux: &remuxMaker{Blobs: cfg.Blobs, Intake: cfg.Intake, FFmpeg: transcode.New(cfg.FFmpeg),
				Recall: cfg.Recall, Scratch: cfg.Scratch, Left: cfg.Left},
		}
	}
	return s, s.open()
}

const heartbeatInterval = 500 * time.Millisecond

func (s *Streams) open() error {
	if err := errors.Join(os.RemoveAll(s.cfg.Scratch), os.MkdirAll(s.cfg.Scratch, 0o700)); err != nil {
		return fmt.Errorf("empty scratch folder: %w", err)
	}
	s.cache = &diskCache{dir: s.cfg.Shelf, limit: s.cfg.Keep, left: s.cfg.Left, log: s.log}
	for _, l := range []**queue{&s.videoQueue, &s.audioQueue, &s.textQueue, &s.prepareQueue} {
		*l = &queue{slots: max(1, s.cfg.Slots)}
	}
	s.introQueue = &queue{slots: introsPerSlot * max(1, s.cfg.Slots), noPreempt: true}
	s.jobs.all = map[string]*partJob{}
	s.jobs.ctx, s.end = context.WithCancel(context.Background())
	return openCache(s.cache, recipe)
}

// Close cancels all work in progress and waits for it to stop.
func (s *Streams) Close() error {
	s.jobs.close(s.end)
	return nil
}

// Run periodically shrinks the cache if the disk fills up, until ctx ends.
func (s *Streams) Run(ctx context.Context) error {
	ticker := time.NewTicker(evictInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			s.cache.evict()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

const evictInterval = 10 * time.Second

// CacheSize returns the size of the disk cache in bytes.
func (s *Streams) CacheSize() int64 { return s.cache.bytes() }

// InProgress returns the number of runs in progress or queued on this node.
func (s *Streams) InProgress() int { return s.jobs.inProgress() }

// Open returns a part of the item's stream and its MIME type as soon as the part is complete. The
// caller must close the reader. burn optionally names a bitmap subtitle track for the master
// playlist to burn in.
//
// A *state.Error is meant for users, except that the kind state.Internal means that nodes tried to
// make the part and failed. [errors.ErrUnsupported] means that no node can make it.
func (s *Streams) Open(ctx context.Context, item state.Media, name, burn string) (blobs.Reader, string, error) {
	return s.OpenVariant(ctx, item, name, burn, s.Variant())
}

// OpenVariant is like [Streams.Open] for a viewer who has begun with a variant. That comes from [Streams.Variant] or [Streams.Continue].
func (s *Streams) OpenVariant(ctx context.Context, item state.Media, name, burn, variant string) (blobs.Reader, string, error) {
	if ofTS.MatchString(name) {
		return s.openTS(ctx, item, name, variant)
	}
	p, ok := parse(name)
	public, _ := splitVariant(p.track)
	isInternal := name == indexPart || name == roughPart || isRemux(name) || public != p.track
	if !ok || isInternal || p.isSong() {
		return nil, "", errNoPart
	}
	if p.isPlaylist() {
		if p.track == "" {
			item = s.reprobe(ctx, item)
		}
		text, err := s.writer.write(ctx, item, name, burn)
		return inMemory{bytes.NewReader(text)}, p.kind(), err
	}
	if p.isEncodedVideo() {
		p.track += variant
		name = p.String()
	}
	body, err := s.obtain(ctx, item, name, false)
	if err == nil && p.isClip() && (tracing.GuestOf(ctx) == (tracing.Guest{}) || s.isSequential(item, p)) {
		last := math.MaxInt
		if known, ok := s.plans.known(cacheRef(item)); ok {
			last = known.clips() - 1
		}
		s.prefetch(ctx, item, p, last)
	}
	return body, p.kind(), err
}

// obtain returns a part from the cache, or has a node make it. If ahead is true, it only prefetches
// the part, and the reader may be nil.
func (s *Streams) obtain(ctx context.Context, item state.Media, name string, ahead bool) (blobs.Reader, error) {
	if body := s.cache.open(keyOf(cacheRef(item), name)); body != nil {
		s.served(FromShelf, ahead)
		return body, nil
	}
	p, _ := parse(name)
	var failed []error
	var lacking error
	began := time.Now()
	for _, node := range s.nodesFor(item, name) {
		get, from := s.fetchFromPeer, FromPeer
		if node == s.cfg.Node {
			get, from = s.makeHere, FromHere
		}
		body, err := get(ctx, node, item, name, ahead)
		if err == nil {
			s.served(from, ahead)
			s.recordTiming(cacheRef(item), p, began)
			return body, nil
		}
		if told := (*state.Error)(nil); errors.As(err, &told) && told.Kind == lacksCodec {
			lacking = &state.Error{Kind: state.NotMedia, Msg: told.Msg}
			continue
		}
		// A node on an older release cannot make songs in Opus or AAC, or surround sound.
		older := node != s.cfg.Node && (p.isSong() || p.surround() != "") && errors.Is(err, errNoPart)
		if final := (*state.Error)(nil); ctx.Err() != nil || errors.As(err, &final) && final.Kind != state.Internal && !older {
			return nil, err
		}
		failed = append(failed, err)
	}
	if len(failed) == 0 && lacking != nil {
		return nil, lacking
	}
	if len(failed) == 0 {
		return nil, fmt.Errorf("no node can create stream parts: %w", errors.ErrUnsupported)
	}
	return nil, errors.Join(failed...)
}

func (s *Streams) served(from Source, ahead bool) {
	if !ahead {
		s.cfg.Metrics.Served(from)
	}
}

// penaltyTime is how long an unresponsive node is asked last. By then, gossip has marked it as down or
// it is back.
const penaltyTime = 10 * time.Second

// maxNodesAsked is how many nodes are tried by one that can fall back to making a part itself.
const maxNodesAsked = 3

// nodesFor returns the nodes to ask for a part, in order.
func (s *Streams) nodesFor(item state.Media, name string) []string {
	var all []string
	if p, _ := parse(name); p.isIntro() { // the same node makes the intro and the clips after it
		name = part{track: strings.TrimSuffix(p.track, introMark), file: p.file}.String()
	}
	place := blobs.RefOf([]byte(item.Content.Blob.Ref.String() + " " + runKey(name)))
	for _, h := range blobs.Place(place, s.makersOf(item, name), 1) {
		all = append(all, h.ID)
	}
	if item.Source != "" && readsAcrossFile(name) { // the node that serves the file needs no copy
		folder, _ := s.cfg.State.View().Source(item.Source)
		slices.SortStableFunc(all, func(a, b string) int { return rank(b == string(folder.Node)) - rank(a == string(folder.Node)) })
	}
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(s.penalty(a), s.penalty(b)) })
	if s.maker == nil {
		return all
	}
	all = all[:min(len(all), maxNodesAsked)]
	if !slices.Contains(all, s.cfg.Node) {
		all = append(all, s.cfg.Node)
	}
	return all
}

// penalty returns 1 if node timed out recently, and 0 otherwise.
func (s *Streams) penalty(node string) int {
	if at, ok := s.silent.Load(node); ok && time.Since(at.(time.Time)) < penaltyTime {
		return 1
	}
	return 0
}

// makeHere makes a part on this node.
func (s *Streams) makeHere(ctx context.Context, _ string, item state.Media, name string, ahead bool) (blobs.Reader, error) {
	ref := cacheRef(item)
	lane := s.queueOf(name)
	data, err := s.jobs.get(ctx, partRequest{
		jobName: keyOf(ref, runKey(name)),
		part:    name,
		ahead:   ahead,
		queue:   lane,
		video:   ref.String(),
		guest:   tracing.GuestOf(ctx),
	}, func(ctx context.Context, job *partJob) error {
		return lane.run(ctx, &job.entry, func(ctx context.Context) error {
			if s.jobs.has(job, name) { // made before the run was preempted
				return nil
			}
			return s.run(ctx, item, name, job.deliver)
		})
	})
	if err != nil {
		return nil, err
	}
	return s.bodyOf(ref, name, data), nil
}

// bodyOf returns a reader for a part. It prefers the cache file, so that a slow client does not pin
// data in memory.
func (s *Streams) bodyOf(ref blobs.Ref, name string, data []byte) blobs.Reader {
	if body := s.cache.open(keyOf(ref, name)); body != nil {
		return body
	}
	return inMemory{bytes.NewReader(data)}
}

func (s *Streams) queueOf(name string) *queue {
	switch p, _ := parse(name); {
	case name == indexPart, isRemux(name):
		return s.prepareQueue
	case p.isText():
		return s.textQueue
	case p.isIntro(), name == roughPart:
		return s.introQueue
	case p.isSound():
		return s.audioQueue
	}
	return s.videoQueue
}

// run makes a part, unless it has been cached in the meantime.
func (s *Streams) run(ctx context.Context, item state.Media, name string, give func(part string, data []byte)) error {
	ref := cacheRef(item)
	if body := s.cache.open(keyOf(ref, name)); body != nil {
		defer body.Close()
		data, err := io.ReadAll(body)
		give(name, data)
		return err
	}
	log := s.log.With("media", item.ID, "ref", item.Content.Blob.Ref.Short(), "part", name)
	began := time.Now()
	ctx, step := tracing.Start(ctx, "part of a stream")
	err := s.maker.make(ctx, item, name, func(part string, data []byte) error {
		s.keep(item, part, data)
		give(part, data)
		return ctx.Err()
	})
	step.End(err)
	took := time.Since(began)
	if ctx.Err() != nil {
		log.DebugContext(ctx, "stream part cancelled", "took", took, "err", context.Cause(ctx))
		return ctx.Err()
	}
	s.cfg.Metrics.Made(took, err == nil)
	if err != nil {
		return s.failed(ctx, log, err)
	}
	log.DebugContext(ctx, "stream part created", "took", took)
	return nil
}

// keep caches a part. A failure is only logged, and the part is still served.
func (s *Streams) keep(item state.Media, name string, data []byte) {
	if err := s.cache.put(keyOf(cacheRef(item), name), data); err != nil {
		s.log.Warn("cannot cache a stream part", "media", item.ID, "part", name, "err", err)
	}
}

// failed logs why a part could not be made and returns the error for the client.
func (s *Streams) failed(ctx context.Context, log *slog.Logger, err error) error {
	if _, ok := errors.AsType[*state.Error](err); ok {
		log.DebugContext(ctx, "stream part refused", "err", err)
		return err
	}
	var told *ffmpeg.Error
	if !errors.As(err, &told) {
		log.WarnContext(ctx, "cannot create a stream part", "err", err)
		if errors.Is(err, errClip) {
			return errNotMade
		}
		return err
	}
	log.WarnContext(ctx, "cannot create a stream part", "err", err, "detail", told.Log)
	if told.Kind == ffmpeg.NoEncoder || told.Kind == ffmpeg.NoDecoder {
		return &state.Error{Kind: lacksCodec, Msg: told.Msg}
	}
	if told.Permanent() {
		return &state.Error{Kind: state.NotMedia, Msg: told.Msg}
	}
	return errNotMade
}
