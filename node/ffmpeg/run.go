package ffmpeg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/node/media"
)

// A Result describes a finished run.
type Result struct {
	OutTime float64       // seconds of output
	Frames  int64         // frames of output
	Bytes   int64         // size of the output
	Wall    time.Duration // how long it took
	CPU     time.Duration // of all threads together
	PeakRSS int64         // most memory at once in bytes, 0 where unknown
	Log     string        // ffmpeg's error messages, without paths; usually empty

	Complained bool // see [Complains]; that includes the messages that Log has no room for
}

// An Invocation describes one ffmpeg run that writes or analyses a file.
type Invocation struct {
	Args           []string
	Dir            string   // its working folder; empty: none of its own
	InputDir       string   // replaces Dir by a folder that it may only read; see [OwnFile]
	Output         string   // empty: analysis only
	Inputs         []string // which the log must not name
	Duration       float64  // expected seconds of output, 0 for unknown
	Threads        int
	urgency        Urgency
	stream         io.ReadCloser // see [Params]
	film           media.Stream  // of the input
	input          media.Info
	Reserved, Peak uint64        // bytes that the encoder reserves in addition, and that the run is expected to use
	Spent          time.Duration // wall time used by earlier children of this conversion
	MaxBytes       int64
	MaxSeconds     float64
	Card           CardUse // zero: it sees no graphics card

	Feeder []string  // see [runFed]
	Stderr io.Writer // may be nil
	Frames RawFrames // may be zero

	Alive func() int64 // changes while a run that outputs nothing makes progress; may be nil

	Extra []string // arguments of a further output, which only [Runner.Produce] writes
}

// pixelMemory is the extra memory in bytes allowed for each pixel beyond fullHD. Decoder, filters
// and encoder hold dozens of frames.
const (
	pixelMemory = 320
	fullHD      = 1920 * 1080
)

// NewInvocation returns the ffmpeg run for args, with the paths and limits from p.
func (r *Runner) NewInvocation(p Params, args []string) Invocation {
	film, _ := p.Info.Video()
	return Invocation{
		Args:       r.withPlainMatrix(p, r.tools.withDecodeTimes(p.Info, MergeChannels(p.Info, args))),
		Output:     p.Output,
		Inputs:     p.Inputs(),
		Threads:    p.Threads,
		urgency:    p.Urgency,
		stream:     p.Stream,
		film:       film,
		input:      p.Info,
		MaxBytes:   p.MaxBytes,
		MaxSeconds: p.MaxSeconds,
	}
}

// Produce runs one ffmpeg, reports progress and checks the output. After an error, the output is
// removed.
func (r *Runner) Produce(ctx context.Context, m Invocation, progress func(Progress)) (Result, error) {
	if progress == nil {
		progress = func(Progress) {}
	}
	m.Args = slices.Concat(m.Args, m.Extra)
	report, _, err := r.Run(ctx, m, progress)
	if err == nil {
		report.Bytes, err = OutputSize(m, report)
	}
	if err != nil {
		r.Discard(m.Output)
		return report, err
	}
	progress(Progress{OutTime: report.OutTime, Frame: report.Frames, Fraction: 1, Bytes: report.Bytes})
	return report, nil
}

// largePages makes glibc use huge pages and keep freed memory, so that frame buffers are reused.
// H.264 encodes 5 % faster with a quarter more memory. SVT-AV1 has pools of its own, and gets slower. Other C libraries ignore it.
const largePages = "GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.arena_max=1" +
	":glibc.malloc.mmap_threshold=1073741824:glibc.malloc.trim_threshold=4294967296"

// largePagesMinMemory is the total memory in bytes from which [largePages] is used.
const largePagesMinMemory = 4 << 30

// unusedStreamLines matches ffmpeg's messages about streams that it may not decode, such as bitmap subtitles.
// If it succeeded, it did not need to. Dozens of them fill the log, so the first may be cut off.
var unusedStreamLines = regexp.MustCompile(`(?m)(?:^.*not on whitelist '.*|\A.*,\w+')\n(?: +Last message repeated \d+ times\n)?`)

// Run runs one ffmpeg with limits and progress reports. A bad exit status is an error. stderr is the end of all that it logged.
func (r *Runner) Run(ctx context.Context, m Invocation, progress func(Progress)) (_ Result, stderr string, _ error) {
	reader := &progressReader{duration: m.Duration, report: progress}
	left := max(r.limits.Wall-m.Spent, time.Millisecond)
	limits := ProcessLimits{
		wall:      left,
		stall:     r.limits.Stall,
		CPU:       left * time.Duration(m.Threads),
		memory:    r.limits.addressSpace(m),
		FileBytes: uint64(m.MaxBytes) + headroom,
		urgency:   m.urgency,
	}
	if m.InputDir != "" {
		limits.OpenFiles = MaxInputFiles + MaxOpenFiles
	}
	if !m.Card.IsZero() {
		limits.stall = cardStall(limits.stall, m.urgency)
	}
	run := func(c child) (outcome, error) {
		if m.stream != nil {
			return runStreamed(ctx, m.stream, c)
		}
		return runFed(ctx, r.tools.dialect.translate(withBitmapGraph(m.Feeder)), c)
	}
	complained := false
	var stderrs io.Writer = &RowWriter{Take: func(line []string) error {
		complained = complained || Complains(line[0], m.input)
		return nil
	}}
	if m.Stderr != nil {
		stderrs = io.MultiWriter(stderrs, m.Stderr)
	}
	var stdout io.Writer = reader
	frames := &frameReader{RawFrames: m.Frames, progress: reader}
	if m.Frames.Take != nil {
		stdout = frames
	}
	alive := reader.advance.Load
	if m.Alive != nil {
		alive = m.Alive
	}
	launch := r.encoding
	if slices.Contains(m.Args, libSVTAV1) {
		launch.env = nil // see [largePages]
	}
	res, err := run(child{
		path:    r.tools.FFmpeg,
		launch:  launch,
		args:    r.tools.dialect.translate(r.tools.forEncoders(withBitmapGraph(m.Args))),
		dir:     cmp.Or(m.InputDir, m.Dir),
		own:     m.InputDir == "",
		reads:   m.Inputs,
		usesGPU: !m.Card.IsZero(),
		stdout:  stdout,
		stderr:  stderrs,
		alive:   alive,
		limits:  limits,
	})
	said := res
	said.stderr = noDecoderLines.ReplaceAllString(res.stderr, "")
	if isVerbose(m.Args) {
		said.stderr = errorLines(res.stderr)
	}
	if res.ok {
		said.stderr = unusedStreamLines.ReplaceAllString(said.stderr, "")
	}
	if res.ok && !m.Card.IsZero() {
		said.stderr = withoutDriverLines(said.stderr)
	}
	report := Result{
		OutTime:    reader.last.OutTime,
		Frames:     reader.last.Frame,
		Wall:       res.wall,
		CPU:        res.cpu + frames.spent,
		PeakRSS:    res.peakRSS,
		Log:        LogText(said.stderr, append(slices.Clone(m.Inputs), m.Output)...),
		Complained: complained || Complains(res.stderr, m.input), // the second has the lines of a feeder
	}
	switch {
	case err != nil:
		err = stopped(ctx, err, report.Log)
	case formatChanged(said):
		err = ErrFormatChanged
	case !res.ok:
		err = failure(said, report.Log, reader.last, limits.CPU)
	default:
		err = unwritten(said.stderr, report.Log)
	}
	return report, res.stderr, err
}

// cardStall returns how long a run on a card may make no progress, for the usual limit. The processor can take over from a card that hangs.
func cardStall(usual time.Duration, u Urgency) time.Duration {
	if u == Watched {
		return usual / 8
	}
	return usual / 2
}

var lastWriteFailed = regexp.MustCompile(`(?m)(Error writing trailer|Error closing file|av_interleaved_write_frame|Error muxing a packet).*: ` +
	`(No space left on device|Dis[ck] quota exceeded|File too large|Input/output error|Read-only file system|Stale file handle|Host is down|No such device)`)

// unwritten returns an error if a disk has refused the end of the output. FFmpeg may exit with 0 all the same.
func unwritten(stderr, log string) error {
	switch found := lastWriteFailed.FindStringSubmatch(stderr); {
	case found == nil:
		return nil
	case strings.Contains(found[2], "space"), strings.Contains(found[2], "quota"):
		return &Error{Kind: DiskFull, Msg: msgDiskFull, Log: log}
	default:
		return &Error{Kind: Busy, Msg: "The output could not be written: " + found[2] + ".", Log: log}
	}
}

// Discard removes the output of a failed ffmpeg.
func (r *Runner) Discard(path string) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.log.Warn("cannot delete incomplete output", "err", err)
	}
}

// headroom is how far a file may grow beyond the size at which ffmpeg is told to stop. It still
// writes some packets and the index then.
const headroom = 64 << 20

// OutputSize checks the output of a successful ffmpeg and returns its size. ffmpeg stops silently at
// its size and time limits, so they are checked here.
func OutputSize(m Invocation, made Result) (int64, error) {
	log := made.Log
	st, err := os.Stat(m.Output)
	switch {
	case err != nil:
		return 0, &Error{Kind: Unexpected, Msg: "FFmpeg reported success but wrote no output.", Log: log}
	case st.Size() == 0:
		return 0, &Error{Kind: Damaged, Msg: "Nothing in the file could be decoded.", Log: log}
	case st.Size() >= m.MaxBytes-m.MaxBytes/100:
		return 0, &Error{Kind: TooLarge, Msg: fmt.Sprintf("The output would be larger than %d MB.", m.MaxBytes/1_000_000), Log: log}
	case made.OutTime >= m.MaxSeconds-0.1:
		return 0, &Error{Kind: TooLarge, Msg: "The output would be longer than " + hours(m.MaxSeconds) + ".", Log: log}
	}
	return st.Size(), nil
}

// stopped returns the error for a child that had to be stopped.
func stopped(ctx context.Context, err error, log string) error {
	switch {
	case errors.Is(err, errWall):
		return &Error{Kind: TimeLimit, Msg: "The conversion took longer than allowed.", Log: log}
	case errors.Is(err, errStall):
		return &Error{Kind: Stalled, Msg: "The conversion made no progress for too long.", Log: log}
	case ctx.Err() != nil:
		return fmt.Errorf("conversion stopped: %w", err)
	case errors.Is(err, errStart):
		return unstartedError(err.Error())
	}
	return err
}

const msgDiskFull = "This node does not have enough free space for the output."

const msgHindered = "The operating system of this node prevents FFmpeg from running at the moment."

// symptoms maps messages on FFmpeg's stderr to errors. The first match wins.
var symptoms = []struct {
	words string
	kind  Kind
	msg   string
}{
	{"No space left on device", DiskFull, msgDiskFull},
	{"Disk quota exceeded", DiskFull, msgDiskFull},
	{"Cannot allocate memory", Memory, "The conversion needs more memory than allowed."},
	{"failed to map segment", Memory, "The conversion needs more memory than allowed."},      // from the dynamic linker
	{"cannot map zero-fill pages", Memory, "The conversion needs more memory than allowed."}, // likewise
	{"malloc", Memory, "The conversion needs more memory than allowed."},
	{"Permission denied", Busy, msgHindered},
	{"Too many open files", Busy, msgHindered},
	{"Stale file handle", Busy, msgHindered},
	{"Unknown encoder", NoEncoder, "FFmpeg on this node lacks a required encoder. " + installHint},
	{"Invalid data found", Damaged, ""},
	{"Error while decoding", Damaged, ""},
	{"Error submitting packet to decoder", Damaged, ""},
	{"does not contain any stream", Damaged, ""},
	{"matches no streams", Damaged, ""},
	{"not on whitelist", Refused, "The file uses a codec that malla does not decode."}, // last, because it is also logged for unused streams
}

var loaderLacksMemory = regexp.MustCompile("failed to map segment|cannot map zero-fill pages|allocate memory")

// crashes reports whether state names a signal that a program causes itself.
func crashes(state string) bool {
	signals := []string{"segmentation fault", "bus error", "illegal instruction", "floating point exception", "aborted"}
	return slices.ContainsFunc(signals, func(signal string) bool { return strings.HasPrefix(state, "signal: "+signal) })
}

// failure returns the error for an ffmpeg that failed without being stopped by us.
func failure(res outcome, log string, last Progress, cpu time.Duration) error {
	switch {
	case res.cpu >= cpu:
		return &Error{Kind: TimeLimit, Msg: "The conversion took more processor time than allowed.", Log: log}
	case strings.Contains(res.state, "file size limit"):
		return &Error{Kind: TooLarge, Msg: "The output would be larger than allowed.", Log: log}
	case res.state == "signal: killed":
		return &Error{Kind: Memory, Msg: "The system stopped the conversion, probably because it ran out of memory.", Log: log}
	case res.unstarted() && !loaderLacksMemory.MatchString(res.stderr):
		return unstartedError(log)
	case res.signaled() && !crashes(res.state): // for example by a service manager that stops the node
		return &Error{Kind: Busy, Msg: msgHindered, Log: res.state + "\n" + log}
	}
	if msg := missingDecoder(res.stderr); msg != "" {
		return &Error{Kind: NoDecoder, Msg: msg, Log: log}
	}
	crash := crashes(res.state)
	for _, s := range symptoms {
		if !strings.Contains(res.stderr, s.words) || crash && s.kind != Memory {
			continue
		}
		if s.msg == "" {
			s.msg = fmt.Sprintf("The file is damaged: it cannot be decoded beyond %.1f s.", last.OutTime)
		}
		return &Error{Kind: s.kind, Msg: s.msg, Log: log}
	}
	if crash {
		return &Error{Kind: Unexpected, Msg: "FFmpeg crashed while processing the file.", Log: res.state + "\n" + log, Crashed: true}
	}
	return &Error{Kind: Unexpected, Msg: "FFmpeg could not convert the file.", Log: res.state + "\n" + log}
}

// addressSpace returns the memory limit of a run in bytes.
func (l Limits) addressSpace(m Invocation) uint64 {
	switch {
	case l.Memory != 0:
		return l.Memory
	case !m.Card.IsZero():
		return driverMemory
	}
	return max(l.memoryFor(m.Threads)+pixelMemory*uint64(max(0, m.film.Width*m.film.Height-fullHD))+m.Reserved, 2*m.Peak)
}

// errorLines returns the error lines of a verbose ffmpeg's stderr.
func errorLines(stderr string) string {
	var lines []string
	for line := range strings.Lines(stderr) {
		for _, level := range []string{"[error] ", "[fatal] "} {
			if before, after, ok := strings.Cut(line, level); ok && (before == "" || strings.HasPrefix(before, "[")) {
				lines = append(lines, before+after)
				break
			}
		}
	}
	return strings.Join(lines, "")
}

// NoDecoders is a decoder allow list that matches nothing.
const NoDecoders = "none"

// noDecoderLines matches ffmpeg's message about each part that has no decoder.
var noDecoderLines = regexp.MustCompile(`(?m)^.*not on whitelist '` + NoDecoders + `'\n(?: +Last message repeated \d+ times\n)?`)
