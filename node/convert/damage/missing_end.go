package damage

import (
	"context"
	"io"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// MissingEnd returns the spot of a file that lacks its end, but seems whole because its duration is that of its packets: a
// stream or a recording that ends in zeros, or a file with fewer bytes than it declares. The missing seconds follow from the
// bit rate. f reads the file too. The errors are those of this node, of f, or of ctx.
func MissingEnd(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, f *io.SectionReader) ([]Spot, error) {
	info, end := p.Info, p.Info.Duration
	share, err := mediafile.MissingShare(f, f.Size(), info.Container)
	if info.Container.IsMPEG() || info.Container.IsRawVideo() || mayBeRecording(info) {
		share, err = zeroShare(f, f.Size())
		if info.Estimated { // from the size
			end *= 1 - share
		}
	}

	missing := end * share / (1 - share)
	if err != nil || missing < near { // less may be padding
		return nil, err
	}
	if mayBeRecording(info) {
		measured, _, err := r.Remeasure(ctx, p)
		if err != nil || measured.Duration < end-near { // it declares its duration, so the short result shows the damage
			return nil, err
		}
	}
	return []Spot{{From: end, To: end, Missing: missing}}, nil
}

// mayBeRecording reports whether a file may declare neither its size nor its duration.
func mayBeRecording(info media.Info) bool {
	switch info.Container {
	case media.Matroska, media.WebM:
		return !info.DeclaresItsSize()
	}
	return info.Container == media.FLV || info.Container == media.Ogg
}
