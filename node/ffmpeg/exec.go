package ffmpeg

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"malla/node/media"
)

// A Command is a run of ffmpeg that reports no progress, so that its standard output can carry the result.
type Command struct {
	Args   []string
	Feeder []string      // see [runFed]
	Stdin  io.ReadCloser // see [InputFile.Stdin]; nil if there is a Feeder
	Dir    string        // working folder, which it may read; may be empty
	Paths  []string      // which the log must not name
	Stdout io.Writer     // an error from it ends the run; may be nil
	Alive  func() int64  // changes while it makes progress; nil: stalls are not detected
	Limits ProcessLimits
}

// Exec runs a command and returns its error messages. A bad exit status is an [*Error].
func (r *Runner) Exec(ctx context.Context, c Command) (log string, err error) {
	run := func(ch child) (outcome, error) {
		if c.Stdin != nil {
			return runStreamed(ctx, c.Stdin, ch)
		}
		return runFed(ctx, c.Feeder, ch)
	}
	res, err := run(child{
		path: r.tools.FFmpeg, launch: r.tools.launch(), dir: c.Dir, args: r.tools.dialect.translate(c.Args),
		stdout: c.Stdout, alive: c.Alive, limits: c.Limits,
	})
	log = LogText(res.stderr, c.Paths...)
	switch {
	case err != nil:
		return log, stopped(ctx, err, log)
	case formatChanged(res):
		return log, ErrFormatChanged
	case !res.ok:
		return log, failure(res, log, Progress{}, c.Limits.CPU)
	}
	return log, nil
}

// DecodeLimits returns the limits for a command that decodes the audio or the keyframes of an [InputFile] on one
// thread. The CPU time is several times the expected need.
func (r *Runner) DecodeLimits(info media.Info, u Urgency) ProcessLimits {
	const least, share = 60, 0.05
	film, _ := info.Video()
	return ProcessLimits{
		wall:      r.limits.Wall,
		stall:     r.limits.Stall,
		CPU:       time.Duration((least + share*info.Duration) * float64(time.Second)),
		memory:    r.limits.addressSpace(Invocation{film: film, Threads: 1}),
		FileBytes: headroom,
		OpenFiles: MaxInputFiles + MaxOpenFiles,
		urgency:   u,
	}
}

// ProbeRows runs an ffprobe that prints rows of fields about all of the input. args say which. Each try passes the rows to
// a new result of begin. If the file is to blame for a failure, unfit says so.
func (r *Runner) ProbeRows(ctx context.Context, p Params, args []string, begin func() func(row []string) error) (unfit string, err error) {
	args = slices.Concat(ffprobeArgs("error", "-print_format", "compact=nokey=1"),
		args, pastHolesArgs(p.Info.Container), p.GuardArgs(), []string{"-codec_whitelist", probeList, "-i", p.Source()})
	unfit, _, err = r.listRows(ctx, p.Input, p.Info.Size, child{path: r.tools.FFprobe, args: args}, func() *RowWriter { return &RowWriter{Take: begin()} })
	return unfit, err
}

// ReadLimits returns the limits for a child that reads a whole file. They allow for its size and
// for the most packets that an index may have.
func (r *Runner) ReadLimits(size int64, u Urgency) ProcessLimits {
	const slowest = 10 << 20 // bytes a second
	cpu := 12*r.limits.Probe + time.Duration(size/slowest)*time.Second
	return ProcessLimits{wall: 6 * cpu, CPU: cpu, memory: r.limits.memoryFor(1), urgency: u}
}

var errTooMuchOutput = errors.New("output exceeds its limit")

// A CappedBuffer keeps what a child prints and refuses more than its limit,
// which ends the child.
type CappedBuffer struct {
	bytes.Buffer
	Limit int
}

func (b *CappedBuffer) Write(p []byte) (int, error) {
	if b.Len()+len(p) > b.Limit {
		return 0, errTooMuchOutput
	}
	return b.Buffer.Write(p)
}
