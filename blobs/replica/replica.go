// Package replica stores each chunk on several nodes, so that any node can fail without data loss.
// It replicates new chunks, reads from any holder that responds, repairs missing copies, scrubs the
// disk and collects unreferenced chunks.
//
// The holders of a chunk are computed from the membership with [blobs.Place] and never stored. The
// replicated state alone decides which blobs exist; see [Config].Referenced.
//
// # Invariants
//
//   - [Replica.Spread] returns only after a majority of the copies, or all of them if [Config].Ack
//     says so, are durable on distinct nodes. This node counts unless it is draining.
//     If a second zone can be reached, two zones have a copy.
//   - Bytes are returned only from a chunk that was verified as a whole, here or, if it is still
//     arriving from a distant node, there.
//   - A surplus copy is deleted only after every holder has verified its own copy.
//   - An unreferenced chunk is deleted only after its grace period, after two rounds have seen it
//     unreferenced, and only if it cannot belong to a blob with an unreadable manifest.
//   - Nothing is deleted as unreferenced unless the state was confirmed to be up to date after the
//     decision to delete began.
//
// # Concurrency
//
// All methods are safe for concurrent use. Run and Scrub are the only loops. [Replica.Spread]
// leaves background work, which Close cancels and waits for.
package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs"
)

// Local is this node's durable store. Package disk implements it.
type Local interface {
	blobs.Store
	UsageTracker
	Checkable
	// OpenFresh is like Open for a chunk that was verified recently and so needs no hashing. For
	// any other chunk it returns false.
	OpenFresh(ref blobs.Ref) (blobs.Chunk, bool)
	// Reserve reserves n bytes until release is called.
	Reserve(n int64) (release func(), err error)
	// Adopt durably moves a written file into the store as the chunk.
	Adopt(ctx context.Context, upload string, ref blobs.Ref, path string) (created bool, err error)
	// Link verifies the chunk and creates dst as a hard link to it.
	Link(ctx context.Context, ref blobs.Ref, dst string) error
}

// UsageTracker tracks which upload created each local chunk and when it was last used.
type UsageTracker interface {
	// PutFor is Put on behalf of an upload, which may be "".
	PutFor(ctx context.Context, upload string, ref blobs.Ref, r io.Reader) (created bool, err error)
	// KeepFor verifies the chunk and durably updates its last-use time.
	KeepFor(ctx context.Context, upload string, ref blobs.Ref) (int64, error)
	// Discard deletes the chunk if only the given upload has used it.
	Discard(ctx context.Context, upload string, ref blobs.Ref) (bool, error)
	// IsTemporary reports whether [blobs.TempUpload] created the chunk and no other upload has used it.
	IsTemporary(ref blobs.Ref) bool
	// Remove deletes the chunk unless it was used after the given time.
	Remove(ctx context.Context, ref blobs.Ref, after time.Time) (bool, error)
	// In lists the chunks whose refs begin with first, in ref order.
	In(ctx context.Context, first byte, f func(ref blobs.Ref, size int64, used time.Time) error) error
	// Stamp returns when a chunk whose ref begins with first was last added or removed, by the file
	// system's clock.
	Stamp(first byte) (time.Time, error)
}

// Checkable is a store whose chunks can be verified in the background.
type Checkable interface {
	// Scrub verifies the chunk's bytes on the disk. It calls paced, which may block, with the size
	// of each read. It returns [blobs.ErrCorrupt] if the chunk is damaged, and [blobs.ErrBroken] if
	// the disk does not work.
	Scrub(ctx context.Context, ref blobs.Ref, paced func(n int) error) (size int64, err error)
	// Damage returns how many chunks any read found damaged since the store was opened, and how
	// many of those were stored again.
	Damage() (found, healed int64)
}

// Ack specifies how many copies of a chunk must be durable on distinct nodes before a write is
// acknowledged.
type Ack string

const (
	AckMajority Ack = "majority" // more than half of the copies; the others follow
	AckAll      Ack = "all"      // every copy; requires that many nodes with free space
)

// Config configures a [Replica]. Zero durations and limits select the defaults.
type Config struct {
	Self   string // id of this node
	Copies int    // how many nodes should keep each chunk; default 3
	Ack    Ack    // how many copies are durable when Spread returns; default AckMajority
	Local  Local
	Cache  blobs.Store // for chunks that other nodes hold; if nil, they stay in memory while they are read
	Peers  blobs.Peers
	Logger *slog.Logger // nil discards

	// Referenced yields every blob that one view of the replicated state references, with the
	// copies wanted. A blob may be yielded several times and gets enough copies for each. Nil
	// yields nothing.
	Referenced iter.Seq2[blobs.Blob, blobs.Copies]
	// InPlace reports whether a blob exists only as a file in a served folder, so that readers only
	// cache its chunks. It may be nil.
	InPlace func(manifest blobs.Ref) bool
	// Describe returns the blob with that manifest, and the nodes that have it in a served folder.
	// It saves requests to distant nodes, and may be nil or return zero values.
	Describe func(manifest blobs.Ref) (blob blobs.Blob, origins []string)
	// Pinned yields the blobs of which this node's zone keeps a copy, whatever placement says. It
	// may be nil.
	Pinned iter.Seq[blobs.Blob]
	// Zones returns the current rules for copying between zones. It may be nil.
	Zones func() ZonePolicy
	// Losses, if not nil, records which referenced blobs are lost.
	Losses Losses
	// Absent reports whether the mesh is waiting for nodes that are not members yet and may have
	// chunks that no member has. It may be nil.
	Absent func() bool
	// Held yields the chunks of unfinished uploads, which are unreferenced but must not be
	// collected. It may be nil.
	Held iter.Seq[blobs.Ref]
	// Newest returns nil once Referenced reflects everything that was committed in the mesh before
	// the call. It is called before anything is deleted as unreferenced, and an error prevents the
	// deletion. If it is nil, it always fails.
	Newest func(ctx context.Context) error

	Grace        time.Duration // how long an offline node still counts as a holder; default 1 minute
	Every        time.Duration // interval between periodic repair rounds; default 10 minutes
	Pause        time.Duration // minimum time between two rounds; default 5 seconds
	SurplusAfter time.Duration // age at which a surplus copy may be deleted; default 10 minutes
	CollectAfter time.Duration // age at which an unreferenced chunk may be deleted; default 48 hours
	ShortAfter   time.Duration // the same if this disk is full and no node needs the chunk for an upload; default 1 hour
	HedgeAfter   time.Duration // time without a 128 KiB block after which a read also asks a second holder; default 250 milliseconds
	SlowAfter    time.Duration // time without a response after which the next holder is tried; default 3 seconds
	Stall        time.Duration // time without progress after which a transfer is aborted; default 10 seconds
	RepairRate   int64         // repair limit in bytes per second; default 64 MiB

	ScrubEvery time.Duration // period within which every chunk is verified; default 30 days, negative disables
	ScrubRate  int64         // scrub limit in bytes per second; default 32 MiB
	ScrubFile  string        // file for the scrub progress; if "", each process starts over
}

func (c *Config) setDefaults() {
	c.Copies = cmp.Or(c.Copies, 3)
	c.Ack = cmp.Or(c.Ack, AckMajority)
	c.Grace = cmp.Or(c.Grace, time.Minute)
	c.Every = cmp.Or(c.Every, 10*time.Minute)
	c.Pause = cmp.Or(c.Pause, 5*time.Second)
	c.SurplusAfter = cmp.Or(c.SurplusAfter, 10*time.Minute)
	c.CollectAfter = cmp.Or(c.CollectAfter, 48*time.Hour)
	c.ShortAfter = cmp.Or(c.ShortAfter, time.Hour)
	c.HedgeAfter = cmp.Or(c.HedgeAfter, 250*time.Millisecond)
	c.SlowAfter = cmp.Or(c.SlowAfter, 3*time.Second)
	c.Stall = cmp.Or(c.Stall, 10*time.Second)
	c.RepairRate = cmp.Or(c.RepairRate, 64<<20)
	c.ScrubEvery = cmp.Or(c.ScrubEvery, 30*24*time.Hour)
	c.ScrubRate = cmp.Or(c.ScrubRate, 32<<20)
	if c.Referenced == nil {
		c.Referenced = func(func(blobs.Blob, blobs.Copies) bool) {}
	}
	if c.Describe == nil {
		c.Describe = func(blobs.Ref) (blobs.Blob, []string) { return blobs.Blob{}, nil }
	}
	if c.Pinned == nil {
		c.Pinned = func(func(blobs.Blob) bool) {}
	}
	if c.Zones == nil {
		c.Zones = func() ZonePolicy { return ZonePolicy{} }
	}
	if c.Absent == nil {
		c.Absent = func() bool { return false }
	}
	if c.Held == nil {
		c.Held = func(func(blobs.Ref) bool) {}
	}
	if c.Newest == nil {
		c.Newest = func(context.Context) error { return errors.New("cannot check whether the state is up to date") }
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
}

// Replica is this node's part of the replicated chunk store.
type Replica struct {
	cfg             Config
	target          atomic.Pointer[replicationTarget]
	overrides       copyOverrides
	started         time.Time
	peers           remote
	fetches         fetches
	slow            slowNodes
	hedges          *hedgeBudget
	memory          memorySlots
	manifests       manifestCache
	backgroundSlots chan struct{} // semaphore for replications that continue in the background
	repair          *repair
	scrub           *scrub
	hold            gcHold
	copied          copiedCache
	goneSince       sync.Map // node -> when it went offline, which gossip forgets
	routes          routes
	sums            pieceSums
	copyLimit       *rate.Limiter // for pieces that are sent for copies in other zones

	mu           sync.Mutex                           // guards the fields below
	closed       bool                                 // no new replication or download may start
	replications map[string]map[*replication]struct{} // upload -> its replications in progress
	downloads    map[blobs.Ref]*download
	wg           sync.WaitGroup // counts the replications and downloads
}

const (
	maxInMemory   = 4
	maxBackground = 16
)

// New returns a Replica. It starts nothing: the caller must mount Handler on the link between nodes
// and call Run.
func New(cfg Config) (*Replica, error) {
	if cfg.Self == "" || cfg.Local == nil || cfg.Peers == nil {
		return nil, errors.New("replica: Self, Local and Peers are needed")
	}
	if cfg.Copies < 0 {
		return nil, fmt.Errorf("replica: copies is %d, want at least 1", cfg.Copies)
	}
	if cfg.Ack != "" && cfg.Ack != AckMajority && cfg.Ack != AckAll {
		return nil, fmt.Errorf("replica: ack is %q, want %s or %s", cfg.Ack, AckMajority, AckAll)
	}
	cfg.setDefaults()
	r := &Replica{
		cfg:             cfg,
		started:         time.Now(),
		peers:           remote{do: cfg.Peers.Do, stall: cfg.Stall},
		fetches:         fetches{running: map[blobs.Ref]chan struct{}{}},
		slow:            slowNodes{since: map[string]time.Time{}},
		hedges:          newHedgeBudget(),
		memory:          make(memorySlots, maxInMemory),
		manifests:       manifestCache{seen: map[blobs.Ref]blobs.Manifest{}},
		backgroundSlots: make(chan struct{}, maxBackground),
		replications:    map[string]map[*replication]struct{}{},
		downloads:       map[blobs.Ref]*download{},
		sums:            pieceSums{chunks: map[blobs.Ref]func() ([]blobs.Ref, error){}},
		copyLimit:       rate.NewLimiter(rate.Inf, pieceSize),
	}
	r.SetCopies(cfg.Copies, cfg.Ack)
	r.repair = newRepair(r)
	r.scrub = newScrub(r)
	return r, nil
}

// replicationTarget is the wanted number of copies and how many of them a write waits for.
type replicationTarget struct {
	copies int
	ack    Ack
}

// SetCopies sets the number of copies of each chunk, and how many must be durable when [Replica.Spread]
// returns. Repair starts to adjust existing chunks within seconds.
func (r *Replica) SetCopies(copies int, ack Ack) { r.target.Store(&replicationTarget{copies, ack}) }

var errStopping = fmt.Errorf("%w: this node is stopping", blobs.ErrUnavailable)

// Close cancels background replication and waits for it to end. Repair makes any missing copies
// later. Close may be called more than once.
func (r *Replica) Close() error {
	r.mu.Lock()
	r.closed = true
	for _, of := range r.replications {
		for sp := range of {
			sp.cancel()
		}
	}
	for _, d := range r.downloads {
		d.mu.Lock()
		d.cancel()
		d.mu.Unlock()
	}
	r.mu.Unlock()
	r.wg.Wait()
	return nil
}

// Reserve reserves n bytes on this node's disk until release is called, or returns [blobs.ErrFull].
func (r *Replica) Reserve(n int64) (release func(), err error) { return r.cfg.Local.Reserve(n) }

// broken reports whether this node's disk is broken.
func (r *Replica) broken() bool {
	release, err := r.cfg.Local.Reserve(0)
	if err == nil {
		release()
	}
	return errors.Is(err, blobs.ErrBroken)
}
