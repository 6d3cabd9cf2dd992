// Package previews generates the previews of an item: posters, thumbnails for the seek bar, a
// waveform, and the lyrics from its tags for searching. They are stored together in one blob, the
// preview pack.
//
// There is no scheduler. Every node watches the state and generates the packs of the items assigned
// to it, by hashing their content over the nodes that currently convert. When a node leaves, its
// items go to the others. Two nodes that briefly disagree generate the same pack twice, which is
// harmless.
//
// # Concurrency
//
// Run is called once. Ask is safe for concurrent use.
package previews

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/library"
	"malla/node/media"
)

// Config configures a [Generator].
type Config struct {
	Node     state.NodeID
	State    state.Views
	Proposer state.Proposer
	Blobs    input.Blobs
	Intake   blobs.Writer
	FFmpeg   Sampler
	Makers   func() []blobs.Holder                                   // the nodes that currently convert
	Recall   func(state.Content) media.Info                          // rebuilds the probe result of an item
	Index    func(context.Context, state.Media) (media.Index, error) // builds and records the index of a video; may be nil
	Rest     time.Duration                                           // delay before a new item is processed, unless it is requested
	Used     func() time.Time                                        // when a user last sent a request to this node; nil: never
	Scratch  string                                                  // directory for temporary files; emptied at start
	Metrics  Metrics
	Logger   *slog.Logger
}

// Sampler samples frames and audio from a file with FFmpeg.
type Sampler interface {
	Look(ctx context.Context, v ffmpeg.InputFile) (Decoded, error)
}

// Metrics counts successful and failed previews.
type Metrics interface {
	Looked(ok bool)
}

// Generator generates preview packs. The zero value is not usable; see New.
type Generator struct {
	cfg      Config
	requests chan state.MediaID
	queue    queue
	made     time.Time // when the last background pack was started

	mu        sync.Mutex // guards the field below
	interrupt func()     // cancels the running background work; nil if there is none
}

// New returns a [Generator] that does nothing until Run is called.
func New(cfg Config) *Generator {
	return &Generator{cfg: cfg, requests: make(chan state.MediaID, maxRequests), queue: newQueue(cfg.Rest)}
}

// Request requests the previews of an item that a user is waiting for. This node generates them next,
// whichever node they are assigned to, and interrupts its background work. Ask does not block.
func (m *Generator) Request(id state.MediaID) {
	select {
	case m.requests <- id:
	default: // too many requests; the item gets its regular turn
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.interrupt != nil {
		m.interrupt()
	}
}

const (
	// tick is the interval between checks for nodes that joined or left.
	tick = 2 * time.Second
	// pause is the minimum time between two checks of a constantly changing state.
	pause = 250 * time.Millisecond
	// retryDelay is the delay before retrying an item after a failure that may not be the file's fault.
	// It doubles with each attempt, up to [maxRetryDelay].
	retryDelay    = 5 * time.Minute
	maxRetryDelay = 6 * time.Hour
	// busyDelay replaces retryDelay if FFmpeg could not run, as during its upgrade.
	busyDelay = 5 * time.Second
)

// Run generates packs, one at a time, until ctx ends.
func (m *Generator) Run(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(m.cfg.Scratch), os.MkdirAll(m.cfg.Scratch, 0o700)); err != nil {
		return fmt.Errorf("empty scratch folder: %w", err)
	}
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for ctx.Err() == nil {
		view := m.cfg.State.View()
		if item, urgency := m.next(view); item != nil {
			m.process(ctx, *item, urgency)
			continue
		}
		select {
		case <-view.Changed():
			retry.Sleep(ctx, pause)
		case id := <-m.requests:
			m.queue.request(id)
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// next returns the item that this node should process now, or nil.
func (m *Generator) next(view *state.View) (*state.Media, ffmpeg.Urgency) {
	for range len(m.requests) {
		m.queue.request(<-m.requests)
	}
	if !view.SupportsPreviews() {
		return nil, 0
	}
	if item := m.queue.nextRequested(view, time.Now(), m.cfg.Node); item != nil {
		return item, ffmpeg.Quick
	}
	if Busy(view, m.cfg.Node) || m.waitsForUsers() {
		return nil, 0
	}
	m.made = time.Now()
	return m.queue.next(view, time.Now(), assignment{string(m.cfg.Node), m.cfg.Makers()}), ffmpeg.Background
}

// A backlog, as after a first scan, is processed at full speed while users are idle, and slowly
// while they are active.
const (
	backlog   = 100 // items
	quiet     = time.Second
	whileUsed = 5 * time.Second // between two packs
)

func (m *Generator) waitsForUsers() bool {
	return m.cfg.Used != nil && m.queue.pending.Len() > backlog && time.Since(m.cfg.Used()) < quiet && time.Since(m.made) < whileUsed
}

// Busy reports whether the node has a scan or an urgent task that a user is waiting for.
func Busy(view *state.View, node state.NodeID) bool {
	for s := range view.SourcesOf(node) {
		if s.Scanning() {
			return true
		}
	}
	for t := range view.TasksOn(node) {
		if t.Urgent() {
			return true
		}
	}
	return false
}

// process generates the previews of an item, or records that this is impossible. Failures caused by
// this node or the mesh, and not by the file, are retried later.
func (m *Generator) process(ctx context.Context, item state.Media, u ffmpeg.Urgency) {
	began := time.Now()
	log := m.cfg.Logger.With("media", item.ID)
	made, id, err := m.generate(ctx, item, u)
	if ctx.Err() != nil || errors.Is(err, errInterrupted) {
		return
	}
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && !told.Transient() {
		log.Info("cannot create previews for an item", "err", err, "detail", told.Log)
		made, err = state.Previews{Failed: item.Looks.Failed + 1}, nil
		if item.Looks.Has(state.WaveformLater) { // it keeps its cover
			made = item.Looks
			made.Parts = slices.DeleteFunc(slices.Clone(made.Parts), func(part string) bool { return part == state.WaveformLater })
		}
	}
	if err == nil {
		set := state.SetLooks{ID: item.ID, Blob: item.Content.Blob.Ref, Looks: made}
		if item.Content.Kind == state.Sidecar && made.Has(state.Poster) {
			set.Stands = library.ItemsUsingImage(m.cfg.State.View(), &item)
		}
		if m.cfg.State.View().Level() >= state.PreserveLevel {
			set.At = time.Now().UTC()
		}
		_, err = m.cfg.Proposer.Propose(ctx, set)
	}
	if id != "" {
		err = errors.Join(err, m.cfg.Intake.Forget(id))
	}
	switch {
	case errors.Is(err, state.ErrStale): // the item is gone
	case err != nil:
		delay := retryDelay
		if errors.Is(err, ffmpeg.ErrBusy) {
			delay = busyDelay
		}
		m.queue.postpone(item.ID, time.Now(), delay)
		log.Warn("creating previews failed; will retry", "err", err)
	default:
		m.cfg.Metrics.Looked(made.Failed == 0)
		log.Debug("previews created", "parts", len(made.Parts), "bytes", made.Pack.Size, "took", time.Since(began))
		m.index(ctx, item)
	}
}

// index builds the index of a video that was imported without one, so that its first viewer need
// not wait. A request for previews interrupts it.
func (m *Generator) index(ctx context.Context, item state.Media) {
	if m.cfg.Index == nil || item.Content.Kind != string(media.Video) || !item.Content.Index.Ref.IsZero() {
		return
	}
	if c := media.Container(item.Content.Container); item.ListedEarly() && !item.Irregular && (c.IsMPEG() || c == media.Matroska || c == media.WebM) {
		return // playback does without it, and hashing yields it for most Matroska files
	}
	ctx, giveWay := context.WithCancel(ctx)
	defer giveWay()
	m.setInterrupt(giveWay)
	defer m.setInterrupt(nil)
	if len(m.requests) > 0 {
		return
	}
	if _, err := m.cfg.Index(ctx, item); err != nil && ctx.Err() == nil {
		m.cfg.Logger.Info("cannot index a video yet", "media", item.ID, "err", err)
	}
}

// maxPack is the maximum size of a pack in bytes. 300 thumbnails and three posters take about one
// megabyte.
const maxPack = 32 << 20

// generate generates and stores the pack of an item. It also returns the pack's upload id.
func (m *Generator) generate(ctx context.Context, item state.Media, u ffmpeg.Urgency) (state.Previews, string, error) {
	var seen Decoded
	var extras []extra
	info := m.cfg.Recall(item.Content)
	err := m.interruptible(ctx, u, func(ctx context.Context) error {
		return input.Stored(m.cfg.Blobs, item.Content.Blob).Forwards(ctx, m.cfg.Scratch, info, func(v ffmpeg.InputFile) (err error) {
			v.Urgency, v.Sparing = u, item.ListedEarly() && !item.Looks.Has(state.WaveformLater)
			seen, extras, err = m.sample(ctx, &item, v)
			return err
		})
	})
	if err != nil {
		return state.Previews{}, "", err
	}
	return m.store(ctx, seen, item.Content.Duration, extras)
}

// sample returns what the pack of an item is made of.
func (m *Generator) sample(ctx context.Context, item *state.Media, v ffmpeg.InputFile) (Decoded, []extra, error) {
	if isPicture(item) {
		picture, err := readPicture(ctx, v)
		if err != nil {
			return Decoded{}, nil, err
		}
		return sampleImage(picture, library.LargePart(item.FileName()))
	}

	seen, err := m.cfg.FFmpeg.Look(ctx, v)
	if err != nil || item.Content.Kind != string(media.Audio) {
		return seen, nil, err
	}
	extras := lyricsOf(ctx, v)
	if v.Sparing {
		extras = append(extras, extra{name: state.WaveformLater})
	}
	return seen, extras, nil
}

// store builds a pack from the samples and stores it.
func (m *Generator) store(ctx context.Context, seen Decoded, duration float64, extras []extra) (state.Previews, string, error) {
	data, parts, err := packOf(seen, duration, extras...)
	if err != nil {
		return state.Previews{}, "", err
	}
	id := rand.Text()
	pack, err := m.cfg.Intake.Write(ctx, id, bytes.NewReader(data), maxPack)
	if err != nil {
		return state.Previews{}, "", fmt.Errorf("store previews: %w", err)
	}
	return state.Previews{Pack: pack, Parts: parts}, id, nil
}

// errInterrupted means that background work was interrupted for a request.
var errInterrupted = errors.New("interrupted for a more urgent preview")

// interruptible calls work. Background work is canceled as soon as another item is requested.
func (m *Generator) interruptible(ctx context.Context, u ffmpeg.Urgency, work func(context.Context) error) error {
	if u > ffmpeg.Background {
		return work(ctx)
	}
	looking, giveWay := context.WithCancelCause(ctx)
	defer giveWay(nil)
	m.setInterrupt(func() { giveWay(errInterrupted) })
	defer m.setInterrupt(nil)
	if len(m.requests) > 0 { // a request came in since this item was chosen
		return errInterrupted
	}
	err := work(looking)
	if err != nil && context.Cause(looking) == errInterrupted {
		return errInterrupted
	}
	return err
}

func (m *Generator) setInterrupt(giveWay func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.interrupt = giveWay
}
