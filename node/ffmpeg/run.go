package ffmpeg

import (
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

// A Report describes a finished conversion.
type Report struct {
	OutTime float64       // seconds of output
	Frames  int64         // frames of output
	Bytes   int64         // size of the output
	Wall    time.Duration // how long it took
	CPU     time.Duration // of all threads together
	PeakRSS int64         // most memory at once in bytes, 0 where unknown
	Log     string        // ffmpeg's error messages, without paths; usually empty
	Notes   []string      // messages for users about what was lost, changed or copied
	Copied  Copying       // what was not encoded
	Lowered float64       // decibels by which audio above full scale was lowered

	// Sounds is set if the audio changed its format midway. It has each converted track of the input
	// with the most channels and the highest sample rate that it had.
	Sounds []media.Stream

	// Checking is the time spent on comparing output and input, without probing the output, which
	// every new file needs.
	Checking time.Duration

	SSIM     float64       // of the video; 0: not measured
	Scoring  time.Duration // spent on measuring it; not part of Wall
	keyBytes int64         // size of the first frame, if the SSIM was measured

	made *media.Info // probe result of the output, if already known

	copiedSounds []int // as in [StreamMap]
}

// A invocation describes one ffmpeg run that writes or analyses a file.
type invocation struct {
	args       []string
	dir        string   // its working folder; empty: none of its own
	output     string   // empty: analysis only
	inputs     []string // which the log must not name
	duration   float64  // expected seconds of output, 0 for unknown
	threads    int
	urgency    Urgency
	memory     uint64        // bytes of address space
	spent      time.Duration // wall time used by earlier children of this conversion
	maxBytes   int64
	maxSeconds float64
	cards      bool // it uses graphics cards

	feeder []string  // see [runFed]
	stderr io.Writer // may be nil

	extra []string // arguments of a further output, which only [Runner.produce] writes
}

// pixelMemory is the extra memory in bytes allowed for each pixel beyond fullHD. Decoder, filters
// and encoder hold dozens of frames.
const (
	pixelMemory = 320
	fullHD      = 1920 * 1080
)

// newInvocation returns the ffmpeg run for args, with the paths and limits from p.
func (r *Runner) newInvocation(p Params, args []string) invocation {
	m := invocation{
		args:       r.tools.withDecodeTimes(p.Info, mergeChannels(p.Info, args)),
		output:     p.Output,
		inputs:     p.inputs(),
		threads:    p.Threads,
		urgency:    p.Urgency,
		memory:     r.limits.memoryFor(p.Threads),
		maxBytes:   p.MaxBytes,
		maxSeconds: p.MaxSeconds,
	}
	if film, ok := p.Info.Video(); ok && r.limits.Memory == 0 {
		m.memory += pixelMemory*uint64(max(0, film.Width*film.Height-fullHD)) + p.To.av1Memory(film, p.Threads)
		m.memory = max(m.memory, 2*uint64(p.To.Memory(p.Info, p.Threads)))
	}
	if p.Hardware != "" && r.limits.Memory == 0 {
		m.memory = hardwareMemory
	}
	m.cards = p.Hardware != ""
	return m
}

// produce runs one ffmpeg, reports progress and checks the output. After an error, the output is
// removed.
func (r *Runner) produce(ctx context.Context, m invocation, progress func(Progress)) (Report, error) {
	if progress == nil {
		progress = func(Progress) {}
	}
	m.args = slices.Concat(m.args, m.extra)
	report, _, err := r.run(ctx, m, progress)
	if err == nil {
		report.Bytes, err = finish(m, report)
	}
	if err != nil {
		r.discard(m.output)
		return report, err
	}
	progress(Progress{OutTime: report.OutTime, Frame: report.Frames, Fraction: 1, Bytes: report.Bytes})
	return report, nil
}

// largePages makes glibc use huge pages and keep freed memory, so that frame buffers are reused.
// H.264 encodes 5 % faster with a quarter more memory. Other C libraries ignore it.
const largePages = "GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.arena_max=1" +
	":glibc.malloc.mmap_threshold=1073741824:glibc.malloc.trim_threshold=4294967296"

// largePagesMinMemory is the total memory in bytes from which [largePages] is used.
const largePagesMinMemory = 4 << 30

// unusedStreamLines matches ffmpeg's messages about streams that it may not decode, such as bitmap subtitles.
// If it succeeded, it did not need to. Dozens of them fill the log, so the first may be cut off.
var unusedStreamLines = regexp.MustCompile(`(?m)(?:^.*not on whitelist '.*|\A.*,\w+')\n(?: +Last message repeated \d+ times\n)?`)

// run runs one ffmpeg with limits and progress reports. A bad exit status is an error.
func (r *Runner) run(ctx context.Context, m invocation, progress func(Progress)) (Report, outcome, error) {
	reader := &progressReader{duration: m.duration, report: progress}
	left := max(r.limits.Wall-m.spent, time.Millisecond)
	limits := childLimits{
		wall:    left,
		stall:   r.limits.Stall,
		cpu:     left * time.Duration(m.threads),
		memory:  m.memory,
		file:    uint64(m.maxBytes) + headroom,
		urgency: m.urgency,
	}
	res, err := runFed(ctx, withBitmapGraph(m.feeder), child{
		path:    r.tools.FFmpeg,
		launch:  r.encoding,
		args:    r.tools.dialect.translate(r.tools.forEncoders(withBitmapGraph(m.args))),
		dir:     m.dir,
		own:     true,
		reads:   m.inputs,
		usesGPU: m.cards,
		stdout:  reader,
		stderr:  m.stderr,
		alive:   reader.advance.Load,
		limits:  limits,
	})
	said := res
	said.stderr = noDecoderLines.ReplaceAllString(res.stderr, "")
	if isVerbose(m.args) {
		said.stderr = errorLines(res.stderr)
	}
	if res.ok {
		said.stderr = unusedStreamLines.ReplaceAllString(said.stderr, "")
	}
	report := Report{
		OutTime: reader.last.OutTime,
		Frames:  reader.last.Frame,
		Wall:    res.wall,
		CPU:     res.cpu,
		PeakRSS: res.peakRSS,
		Log:     logText(said.stderr, append(slices.Clone(m.inputs), m.output)...),
	}
	switch {
	case err != nil:
		err = stopped(ctx, err, report.Log)
	case formatChanged(said):
		err = errFormatChanged
	case !res.ok:
		err = failure(said, report.Log, reader.last, limits.cpu)
	}
	return report, res, err
}

// discard removes the output of a failed ffmpeg.
func (r *Runner) discard(path string) {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.log.Warn("cannot delete incomplete output", "err", err)
	}
}

// headroom is how far a file may grow beyond the size at which ffmpeg is told to stop. It still
// writes some packets and the index then.
const headroom = 64 << 20

// finish checks the output of a successful ffmpeg and returns its size. ffmpeg stops silently at
// its size and time limits, so they are checked here.
func finish(m invocation, made Report) (int64, error) {
	log := made.Log
	st, err := os.Stat(m.output)
	switch {
	case err != nil:
		return 0, &Error{Kind: Unexpected, Msg: "FFmpeg reported success but wrote no output.", Log: log}
	case st.Size() == 0:
		return 0, &Error{Kind: Damaged, Msg: "Nothing in the file could be decoded.", Log: log}
	case st.Size() >= m.maxBytes-m.maxBytes/100:
		return 0, &Error{Kind: TooLarge, Msg: fmt.Sprintf("The output would be larger than %d MB.", m.maxBytes/1_000_000), Log: log}
	case made.OutTime >= m.maxSeconds-0.1:
		return 0, &Error{Kind: TooLarge, Msg: "The output would be longer than " + hours(m.maxSeconds) + ".", Log: log}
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

const msgHindered = "The operating system of this node prevents FFmpeg from running at the moment."

// symptoms maps messages on FFmpeg's stderr to errors. The first match wins.
var symptoms = []struct {
	words string
	kind  Kind
	msg   string
}{
	{"No space left on device", DiskFull, "This node does not have enough free space for the output."},
	{"Cannot allocate memory", Memory, "The conversion needs more memory than allowed."},
	{"failed to map segment", Memory, "The conversion needs more memory than allowed."}, // from the dynamic linker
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

// crashes reports whether state names a signal that a program causes itself.
func crashes(state string) bool {
	for _, signal := range []string{"segmentation fault", "bus error", "illegal instruction", "floating point exception", "aborted"} {
		if strings.HasPrefix(state, "signal: "+signal) {
			return true
		}
	}
	return false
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
	case res.unstarted() && !strings.Contains(res.stderr, "failed to map segment") && !strings.Contains(res.stderr, "allocate memory"):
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
		return &Error{Kind: Unexpected, Msg: "FFmpeg crashed while processing the file.", Log: res.state + "\n" + log, crashed: true}
	}
	return &Error{Kind: Unexpected, Msg: "FFmpeg could not convert the file.", Log: res.state + "\n" + log}
}
