package ffmpeg

import (
	"context"
	"fmt"
	"io"
	"math"

	"malla/node/media"
	"malla/node/media/mpeg"
)

// ScanInput sets p.Scan. It starts no process.
func (r *Runner) ScanInput(ctx context.Context, p *Params) error {
	if !p.Info.Container.IsMPEG() && p.Info.Container != media.AAC {
		return nil
	}
	f, err := OpenMultiFile(ctx, p.Paths())
	if err != nil {
		return err
	}
	defer f.Close()
	defer r.RecoverParser()
	BeginPhase(ctx, Reading, f.Size)
	if p.Scan, err = mpeg.ScanPackets(stoppable{ctx, io.NewSectionReader(f, 0, f.Size)}, p.Info); err != nil {
		return fmt.Errorf("read the packets: %w", err)
	}
	return nil
}

// A stoppable reads until its context ends.
type stoppable struct {
	ctx  context.Context
	from io.Reader
}

func (s stoppable) Read(b []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	return s.from.Read(b)
}

// DiscontinuityArgs is like the function of that name, but keeps the pauses and overlaps of a track.
// FFmpeg would take them for jumps of the clock, and shift the rest of that track.
func (p Params) DiscontinuityArgs() []string {
	const usual = 10 // seconds; FFmpeg's default
	if p.Scan.FalseJumps {
		const nudge = 1e-6 // FFmpeg 5 replaces an offset of exactly the file's start with its own
		return []string{"-copyts", "-itsoffset", Number(Micro(nudge - p.Info.StartTime()))}
	}
	args := DiscontinuityArgs(p.Info)
	if limit := math.Ceil(p.Scan.Pause + 1); limit > usual || args != nil && p.Scan.Pause > 0 {
		return []string{"-dts_delta_threshold", Number(limit)}
	}
	return args
}
