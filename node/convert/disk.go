package convert

import (
	"cmp"
	"context"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

// A Demand is the disk space that a conversion takes on the node that makes its result, in bytes, besides its input.
type Demand struct {
	Result int64
	Beside int64 // while the result is written
	Before int64 // the most until then

	Unpacked bool // malla transcode makes a folder of it, which takes as much again

	Split  bool   // so that node is the one that was asked
	Upload string // that still brings the input, or ""
	Others int64  // that all other nodes of a mesh need together
}

// Peak returns the most that is on the disk at once, if the result is there so many times.
func (d Demand) Peak(results int64) int64 { return max(d.Before, d.Beside+results*d.Result) }

// less returns the demand on a disk where that many bytes are about to be freed.
func (d Demand) less(freed int64) Demand {
	d.Beside, d.Before = d.Beside-freed, max(0, d.Before-freed)
	return d
}

// checkSpace refuses a temporary conversion whose result cannot fit.
func (p *Planner) checkSpace(item *state.Media, d *draft, ask state.Conversion) error {
	if !ask.Temporary || ask.Estimate || p.cfg.Fits == nil {
		return nil
	}
	v, owner, input := p.cfg.State.View(), cmp.Or(ask.For, item.Owner), item.Content.Blob
	if v.HasTempJob(owner, input, ask.Key, d.recipe) { // its parts have taken some of the space
		return nil
	}
	need := p.demand(item, d, d.size().LeastParts())
	return p.cfg.Fits(input.Ref, need.less(v.ReplacedBytes(owner, input, ask.Key, d.recipe)))
}

// readTrackSizes sets d.trackSizes, if the input is so large that they matter.
func (p *Planner) readTrackSizes(ctx context.Context, item *state.Media, d *draft) {
	if item.Content.Blob.Size > plan.SmallInput && !d.estimate {
		d.trackSizes = p.cfg.Inputs.TrackSizes(ctx, item)
	}
}

func (d *draft) size() plan.Size { return d.plan.Size().Knowing(d.trackSizes) }

// demand returns the disk space for a conversion whose parts have those sizes.
func (p *Planner) demand(item *state.Media, d *draft, parts plan.Parts) Demand {
	const mostLinked = ffmpeg.MaxFiles * blobs.ChunkSize
	need, source := Demand{Result: parts.Video + parts.Audio}, item.Content.Blob.Size
	need.Unpacked = p.cfg.LocalFiles && d.plan.Format.IsLadder()
	if d.arriving {
		need.Upload = string(item.ID)
	}
	inPlace := p.cfg.LocalFiles || item.External()
	var workingCopy int64
	if !inPlace && source > mostLinked {
		workingCopy = source
	}
	need.Split = d.count(state.Segment) > 0
	if !need.Split {
		need.Beside = workingCopy
		return need
	}

	var pieces, extract int64
	if d.count(state.AudioPiece) > 0 {
		pieces = parts.Encoded
	}
	if d.count(state.Extract) > 0 {
		workingCopy, extract = parts.Extract, parts.Extract
	}
	const pieceCopies = 3 // stored, fetched and joined
	need.Beside, need.Before = need.Result, need.Result+workingCopy+pieceCopies*pieces
	if p.cfg.LocalFiles {
		return need
	}

	if d.plan.StoresExtract() { // its chunks are collected only minutes after the audio is done
		need.Beside, need.Before = need.Beside+extract+pieces, need.Before+extract
	}
	if parts.Audio > ffmpeg.MaxOwnFiles*blobs.ChunkSize {
		need.Beside += parts.Audio // it is copied instead of linked
	}
	if parts.Video > mostLinked*int64(d.count(state.Segment)) {
		need.Beside += parts.Video // likewise
	}
	if len(p.slotsFor(d)) > 1 {
		need.Others = need.Result
		if !inPlace {
			need.Others += source
		}
	}
	return need
}
