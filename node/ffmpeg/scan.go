package ffmpeg

import (
	"context"
	"fmt"
	"io"
	"math"

	"malla/node/media"
)

// scanInput sets p.scan. It starts no process.
func (r *Runner) scanInput(ctx context.Context, p *Params) error {
	if seeks(p.Info.Container) && p.Info.Container != media.AAC {
		return nil
	}
	f, err := openMultiFile(ctx, append([]string{p.Input}, p.More...))
	if err != nil {
		return err
	}
	defer f.Close()
	defer r.recoverParser()
	if p.scan, err = media.ScanPackets(stoppable{ctx, io.NewSectionReader(f, 0, f.size)}, p.Info); err != nil {
		return fmt.Errorf("read the packets: %w", err)
	}
	return nil
}

// A stoppable reads until its context ends. Its bytes count for [WithActivity].
type stoppable struct {
	ctx  context.Context
	from io.Reader
}

func (s stoppable) Read(b []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := s.from.Read(b)
	activityOf(s.ctx).Add(int64(n))
	return n, err
}

// discontinuityArgs is like the function of that name, but keeps the pauses and overlaps of a track.
// FFmpeg would take them for jumps of the clock, and shift the rest of that track.
func (p Params) discontinuityArgs() []string {
	const usual = 10 // seconds; FFmpeg's default
	if p.scan.FalseJumps {
		const nudge = 1e-6 // FFmpeg 5 replaces an offset of exactly the file's start with its own
		return []string{"-copyts", "-itsoffset", number(micro(nudge - p.Info.StartTime()))}
	}
	args := discontinuityArgs(p.Info)
	if limit := math.Ceil(p.scan.Pause + 1); limit > usual || args != nil && p.scan.Pause > 0 {
		return []string{"-dts_delta_threshold", number(limit)}
	}
	return args
}
