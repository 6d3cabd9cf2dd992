// Package ffmpeg probes and converts media files. It is the only package that runs ffmpeg and
// ffprobe. Package media parses and describes the files.
//
// All input is untrusted. [media.Sniff] identifies each file first, ffprobe and ffmpeg read it with
// fixed allow lists of containers, decoders and protocols, and [Policy] must accept it before any
// conversion. Each child runs in its own process group with limits on memory, CPU time, output size
// and time without progress. User input never becomes an argument: formats, codecs and options are
// looked up in tables, and numbers are parsed and formatted again. [Runner.Skim] reads files whose
// headers are sufficient without starting a process, and gives up if anything is unclear.
//
// Decisions are pure functions: [media.Sniff], [Policy.Check] and the methods of [Conversion],
// which holds a parsed format and its options. [Runner] does the work: [Runner.Probe],
// [Runner.Convert], [Runner.Describe], [Runner.ProbeHardware].
//
// # Segments
//
// Many nodes can encode one video at once. [Runner.Index] lists its packets at import. From that
// index, [Conversion.Split] decides where to cut, or why not to. [Runner.Segment] encodes a segment
// from a sparse file that has only the bytes listed by [Conversion.SegmentSpans].
// [Runner.Audio] encodes everything but the video. [Runner.Assemble] joins
// the results without encoding and verifies every timestamp against the index. The rules are:
//   - A segment is decoded from the keyframe at or before its first frame, also if the GOP is open.
//   - Timestamps stay whole ticks of the input's time base from packet to segment. Only the output
//     container rounds them.
//   - After [ErrStarved] or [ErrMismatch], retry with a long lead-in, then on other nodes, and only
//     then in one piece.
//
// # Errors
//
// A problem with a file is an [*Error], which has a kind, a message that is safe to show to users,
// and ffmpeg's last lines for the log. A problem with a request is an [*OptionError], which names
// the field and the fix.
//
// # Concurrency
//
// A Runner is safe for concurrent use. Each call runs one child at a time, or two if the audio changes
// its format, and returns only after they have exited.
package ffmpeg

import (
	"context"
	"log/slog"
	"runtime"
	"slices"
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

// A Runner probes and converts media files.
type Runner struct {
	tools    Tools
	encoding launch // environment for an ffmpeg that encodes
	log      *slog.Logger
	limits   Limits
	reserve  func(bytes int64) (release func(), err error) // may be nil
	policy   atomic.Pointer[Policy]

	hardware atomic.Pointer[[]hardwareEncoder] // encoders that were found to work
	checks   checkBudget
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
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Runner{tools: *cfg.Tools, log: cfg.Logger, limits: cfg.Limits.orDefaults(), reserve: cfg.Reserve}
	r.encoding = r.tools.launch()
	r.encoding.lowPriority = cfg.LowPriority
	if _, total, err := cgroup.Memory(ctx); err == nil && total >= largePagesMinMemory {
		r.encoding.env = append(slices.Clone(r.encoding.env), largePages)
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

// CanConvert returns [ErrNoEncoder] if this node's ffmpeg lacks an encoder that the conversion
// needs.
func (r *Runner) CanConvert(to Conversion) error { return r.checkEncoders(to.needs()) }

// threadsOr returns n, or the number of available processors if n < 1.
func threadsOr(n int) int {
	const most = 64 // libvpx and libaom refuse more
	if n < 1 {
		n = cgroup.Processors()
	}
	return min(n, most)
}
