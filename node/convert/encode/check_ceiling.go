package encode

import (
	"context"
	"math"
	"strconv"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A playerBuffer follows the bits that a player has received, but not yet shown.
type playerBuffer struct {
	ceiling     plan.Ceiling
	bits, last  float64 // last is the time of the latest frame
	began       bool
	empty       bool
	firstTimeAt float64 // seconds at which it was first empty
}

// take removes a frame. Frames come in the order of decoding.
func (b *playerBuffer) take(at float64, bytes int64) {
	if !b.began {
		b.began, b.last, b.bits = true, at, float64(b.ceiling.Buffer)
	}
	b.bits = min(b.bits+max(0, at-b.last)*float64(b.ceiling.Rate), float64(b.ceiling.Buffer)) - 8*float64(bytes)
	if b.last = max(b.last, at); b.bits < 0 && !b.empty {
		b.empty, b.firstTimeAt = true, max(0, at)
	}
}

// playThrough plays the video of a file, which p describes, through a buffer.
func playThrough(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, c plan.Ceiling) (b playerBuffer, err error) {
	_, err = r.ProbeRows(ctx, p, []string{"-select_streams", "V:0", "-show_entries", "packet=pts_time,dts_time,size"}, func() func([]string) error {
		b = playerBuffer{ceiling: c}
		return func(f []string) error {
			if len(f) < 4 || f[0] != "packet" {
				return nil
			}
			at, err := strconv.ParseFloat(f[2], 64)
			if err != nil { // Matroska has no decoding time for its first frames
				at = b.last
			}
			b.take(at, media.Text(f[3]).Count(math.MaxInt32))
			return nil
		}
	})
	return b, err
}

// ceiling adds a note if the encoded video of a finished output exceeds its highest bitrate. Encoders do that
// when even their lowest quality needs more, and hardware does as it likes.
func (o outputCheck) ceiling(ctx context.Context) error {
	a := o.attempt
	c, limited := a.plan.Video.Ceiling()
	if !limited || a.skipVideo || !a.plan.EncodesVideo() || a.plan.Video.IsLadder() { // which declares the rates that it has
		return nil
	}
	b, err := playThrough(ctx, o.encoder.runner, ffmpeg.Params{Input: a.Output, Info: o.report.Output, Urgency: a.Urgency}, c)
	if b.empty {
		o.report.Notes = append(o.report.Notes, note.BitrateExceeded.With(strconv.Itoa(c.Rate/1000), note.Decimal(b.firstTimeAt, 1)))
	}
	return err
}

// pressesCeiling reports whether a segment comes so close to its highest bitrate that its encoder may have left its CRF.
func (e *Encoder) pressesCeiling(ctx context.Context, a attempt) bool {
	c, limited := a.plan.Video.Ceiling()
	if !limited {
		return false
	}
	c = c.ForSegment()
	part := ffmpeg.Params{Input: a.Output, Info: media.Info{Container: partOf(a).container}, Urgency: a.Urgency}
	b, err := playThrough(ctx, e.runner, part, plan.Ceiling{Rate: c.Rate / 2, Buffer: c.Start / 2})
	return b.empty || err != nil
}
