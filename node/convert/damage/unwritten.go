package damage

import (
	"context"
	"io"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// Unwritten returns the parts that an unfinished download lacks, although FFmpeg reports nothing and the duration seems right.
// f reads the file too. The errors are those of this node, of f, or of ctx.
func Unwritten(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, f *io.SectionReader) ([]Spot, error) {
	c := p.Info.Container
	if c.IsMPEG() || c.IsRawVideo() || mayBeRecording(p.Info) {
		return zeroedEnd(ctx, r, p, f)
	}

	share, err := mediafile.MissingShare(f, f.Size(), c)
	if err != nil {
		return nil, err
	}
	spots := missingEnd(p.Info.Duration, share)
	fragments, err := mediafile.ZeroedFragments(f, f.Size(), c)
	for _, lost := range fragments {
		spots = append(spots, Spot{From: lost.From, To: lost.To, Missing: lost.To - lost.From})
	}
	return spots, err
}

// zeroedEnd is [Unwritten] for a file whose duration may be that of its packets.
func zeroedEnd(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, f *io.SectionReader) ([]Spot, error) {
	share, err := zeroShare(f, f.Size())
	if err != nil || missingEnd(p.Info.Duration, share) == nil {
		return nil, err
	}

	measured, _, err := r.Remeasure(ctx, p) // without the jumps of a clock
	switch {
	case err != nil:
		return nil, err
	case measured.Estimated: // from the size
		return missingEnd(measured.Duration*(1-share), share), nil
	case mayBeRecording(p.Info) && measured.Duration < p.Info.Duration-near: // it declares its duration, so the short result shows the damage
		return nil, nil
	}
	return missingEnd(measured.Duration, share), nil
}

// missingEnd returns the spot of a file that lacks a share of its bytes after a second. The missing seconds follow from the bit rate.
func missingEnd(end, share float64) []Spot {
	if missing := end * share / (1 - share); missing >= near { // less may be padding
		return []Spot{{From: end, To: end, Missing: missing}}
	}
	return nil
}

// mayBeRecording reports whether a file may declare neither its size nor its duration.
func mayBeRecording(info media.Info) bool {
	switch info.Container {
	case media.Matroska, media.WebM:
		return !info.DeclaresItsSize()
	}
	return info.Container == media.FLV || info.Container == media.Ogg
}
