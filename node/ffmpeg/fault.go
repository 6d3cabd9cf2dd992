package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"malla/cluster/cgroup"
)

// msgBusy is the message for a probe that failed because of the node, not the file.
const msgBusy = "This node cannot check the file at the moment: try again, or use another node."

// examine calls run, which starts a child that only reads the file at path, and classifies the
// result. Callers blame a failure on the file and remove it for good, so a failure that this node
// may have caused is [ErrBusy]. A child killed by a signal is retried once: if the file is the
// cause, it happens again. The error is errWall if the file used up its time.
func examine(ctx context.Context, path string, limits ProcessLimits, run func() (outcome, error)) (outcome, error) {
	res, err := run()
	if err == nil && res.signaled() && !res.outOfCPU(limits) {
		res, err = run()
	}
	if err == nil && res.outOfCPU(limits) || errors.Is(err, errWall) && res.cpu >= limits.CPU/2 {
		return res, errWall
	}
	if errors.Is(err, errWall) || errors.Is(err, errStart) || err == nil && !res.ok && res.nodeAtFault(ctx, path) {
		log := fmt.Sprintf("%s %v\n%s", res.state, err, LogText(res.stderr, path))
		return res, &Error{Kind: Busy, Msg: msgBusy, Log: log, exhausting: true}
	}
	if err == nil && !res.ok {
		if msg := missingDecoder(res.stderr); msg != "" {
			return res, &Error{Kind: Refused, Msg: msg, Log: LogText(res.stderr, path)}
		}
	}
	return res, err
}

// signaled reports whether the child was killed by a signal.
func (o outcome) signaled() bool { return strings.HasPrefix(o.state, "signal: ") }

// outOfCPU reports whether the child used up its CPU time. The system then kills it with one of two
// signals.
func (o outcome) outOfCPU(l ProcessLimits) bool {
	return !o.ok && (o.cpu >= l.CPU || strings.Contains(o.state, "CPU time limit"))
}

// nodeAtFault reports whether the child failed for a reason other than the file at path.
func (o outcome) nodeAtFault(ctx context.Context, path string) bool {
	if o.unstarted() {
		return true
	}
	if o.signaled() {
		return !crashes(o.state) && !o.greedy
	}
	for _, s := range symptoms {
		if (s.kind == Busy || s.kind == DiskFull) && strings.Contains(o.stderr, path+": "+s.words) {
			return true
		}
	}
	return strings.Contains(o.stderr, path+": Cannot allocate memory") && lowMemory(ctx)
}

// lowMemory reports whether less memory is free than a child may allocate at once. If more is free, a
// failed allocation means that the child exceeded its own limits.
func lowMemory(ctx context.Context) bool {
	used, total, err := cgroup.Memory(ctx)
	return err == nil && total-used < MaxAlloc
}

// DiskError reads the whole file at path and returns any I/O error. FFmpeg cannot be trusted
// here: it reports "Input/output error" for many truncated files, and may mistake a disk error for
// the end of the file.
func DiskError(ctx context.Context, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("read again: %w", err)
	}
	defer f.Close()
	return readThrough(ctx, f)
}

func readThrough(ctx context.Context, r io.Reader) error {
	piece := make([]byte, 1<<20)
	for ctx.Err() == nil {
		if _, err := r.Read(piece); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("read again: %w", err)
		}
	}
	return ctx.Err()
}
