// Package ffmpeg finds, runs and limits ffmpeg and ffprobe, and probes media files with them. No other
// package starts them. It knows nothing about jobs: its callers build their own arguments, from the parts here.
//
// All input is untrusted. [mediafile.Sniff] identifies each file first, ffprobe and ffmpeg read it with
// fixed allow lists of containers, decoders and protocols ([Params.GuardArgs]), and [Policy] must accept it
// before anything decodes it. Each child runs in its own process group with limits on memory, CPU time, output
// size and time without progress. [Runner.Skim] reads files whose headers are sufficient without starting a
// process, and gives up if anything is unclear.
//
// [Runner.Produce] runs an ffmpeg that writes a file and reports its progress, and [Runner.Exec] one whose
// standard output is the result. Both translate the arguments for the installed version.
//
// # Errors
//
// A problem with a file is an [*Error], which has a kind, a message that is safe to show to users,
// and ffmpeg's last lines for the log.
//
// # Concurrency
//
// A Runner is safe for concurrent use. Each call runs one child at a time, or two with a feeder, and returns
// only after they have exited.
package ffmpeg

import (
	"cmp"
	"context"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"malla/cluster/cgroup"
)

// Config configures a [Runner]. The zero Config is valid.
type Config struct {
	FFmpeg  string // absolute path; empty: looked for in PATH
	FFprobe string // absolute path; empty: looked for in PATH
	Tools   *Tools // result of [Locate]; nil: New calls it
	Logger  *slog.Logger
	Limits  Limits
	Policy  Policy

	LowPriority bool // conversions give way to the other programs on this machine
	CardSlots   int  // conversions that each card encodes at once; 0: [DefaultCardSlots]

	// Pieces is the absolute path of the folder into which a spliced file is split to probe or read it. Empty: that of the file.
	Pieces string

	// Reserve sets disk space aside for the pieces of a spliced file and its joined copy. It may be nil.
	Reserve func(bytes int64) (release func(), err error)
}

// Limits bound one child process. A zero field takes its default.
type Limits struct {
	Wall   time.Duration // a whole conversion; default 24 h
	Stall  time.Duration // without progress, reading or writing; default 2 min
	Probe  time.Duration // CPU time to probe one file; default 10 s, more for large files
	Memory uint64        // bytes of address space; default 1 GiB + 256 MiB a thread, at least 2 GiB
}

func (l Limits) orDefaults() Limits {
	if l.Wall <= 0 {
		l.Wall = 24 * time.Hour
	}
	if l.Stall <= 0 {
		l.Stall = 2 * time.Minute
	}
	if l.Probe <= 0 {
		l.Probe = 10 * time.Second
	}
	return l
}

func (l Limits) memoryFor(threads int) uint64 {
	if l.Memory > 0 {
		return l.Memory
	}
	return max(2<<30, 1<<30+uint64(threads)*256<<20)
}

// A Runner runs FFmpeg and probes media files.
type Runner struct {
	tools    Tools
	encoding launch // environment for an ffmpeg that encodes
	log      *slog.Logger
	limits   Limits
	reserve  func(bytes int64) (release func(), err error) // may be nil
	pieces   string                                        // see [Config].Pieces
	policy   atomic.Pointer[Policy]

	hardware *Hardware
}

// New locates the tools, queries their capabilities and returns a Runner. It blocks for a fraction
// of a second. It returns [ErrMissing] if ffmpeg or ffprobe is missing or too old; the node then
// runs without conversions.
func New(ctx context.Context, cfg Config) (*Runner, error) {
	if cfg.Tools == nil {
		tools, err := Locate(ctx, cfg.FFmpeg, cfg.FFprobe)
		if err != nil {
			return nil, err
		}
		cfg.Tools = &tools
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	r := &Runner{tools: *cfg.Tools, log: cfg.Logger, limits: cfg.Limits.orDefaults(), reserve: cfg.Reserve, pieces: cfg.Pieces}
	r.hardware = newHardware(r, newCardSlots(cmp.Or(cfg.CardSlots, DefaultCardSlots)))
	r.encoding = r.tools.launch()
	r.encoding.lowPriority = cfg.LowPriority
	if _, total, err := cgroup.Memory(ctx); err == nil && total >= largePagesMinMemory {
		r.encoding.env = []string{largePages}
	}
	r.Allow(cfg.Policy)
	return r, nil
}

// Allow sets the policy for future calls.
func (r *Runner) Allow(p Policy) {
	p = p.orDefaults()
	r.policy.Store(&p)
}

// SandboxError returns the reason why ffmpeg and ffprobe run without a sandbox. It returns nil if they
// are sandboxed, and on systems other than Linux.
func (r *Runner) SandboxError() error {
	if runtime.GOOS != "linux" {
		return nil
	}
	return r.tools.Free
}

// threadsOr returns n, or the number of available processors if n < 1.
func threadsOr(n int) int {
	const most = 64 // libvpx and libaom refuse more
	if n < 1 {
		n = cgroup.Processors()
	}
	return min(n, most)
}

// Logger returns the logger from the configuration.
func (r *Runner) Logger() *slog.Logger { return r.log }

// Has reports whether ffmpeg has the encoder.
func (r *Runner) Has(encoder string) bool { return r.tools.Has(encoder) }
