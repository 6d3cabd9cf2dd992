package host

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/worker"
	"malla/node/ffmpeg"
	"malla/node/helper/wire"
	"malla/node/input"
	"malla/node/media"
)

// remote implements [worker.Remote] for a session.
type remote struct {
	host    *Host
	session *session
}

// An order is a [wire.Order] whose result an attempt waits for.
type order struct {
	wire.Listing
	wire.Order
	input       io.ReaderAt
	index, text []byte

	deliveries chan delivery
	ended      chan struct{}

	mu       sync.Mutex // guards the fields below
	progress func(ffmpeg.Progress)
	moved    func()
	last     wire.Progress
}

// A delivery is a result whose output has yet to be read.
type delivery struct {
	wire.Result
	body  io.Reader
	abort func()    // ends a read that waits
	taken chan bool // gets whether it need not be sent again
}

func (o *order) setProgress(p wire.Progress) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if p != o.last && o.progress != nil {
		o.progress(p.Valid())
		o.moved()
	}
	o.last = p
}

// Segment implements [worker.Remote].
func (r remote) Segment(
	ctx context.Context, l worker.Loan, t encode.Task, x media.Index, s media.Segment, progress func(ffmpeg.Progress),
) (encode.Report, error) {
	index, err := x.MarshalBinary()
	if err != nil {
		return encode.Report{}, err
	}
	o := &order{index: index, text: t.BurnText, progress: progress}
	o.Segment, o.Index, o.BurnsText, o.Measures = &s, digest(index), t.BurnText != nil, t.Trial
	p := plan.New(t.Request, t.Info)
	o.MaxBytes = maxVideoBytes(p, p.Video.SegmentUnits(s))
	report, err := r.run(ctx, l, t, o)
	if err == nil && l.Spans != nil && x.Loose && !t.Info.Container.IsMPEG() && report.Log != "" { // as for a segment of this node
		return report, input.ErrHole
	}
	if err != nil || t.Trial {
		return report, err
	}
	err = r.check(ctx, l, t, func(t encode.Task) error { return r.host.cfg.Encoder.CheckSegment(ctx, t, x, s, &report) })
	return report, err
}

// Convert implements [worker.Remote].
func (r remote) Convert(ctx context.Context, l worker.Loan, t encode.Task, progress func(ffmpeg.Progress)) (encode.Report, error) {
	o := &order{progress: progress}
	o.MaxBytes = maxBytes(plan.New(t.Request, t.Info))
	report, err := r.run(ctx, l, t, o)
	if err != nil {
		return report, err
	}
	err = r.check(ctx, l, t, func(t encode.Task) error { return r.host.cfg.Encoder.CheckConverted(ctx, t, &report) })
	return report, err
}

// maxVideoBytes returns more than so many pixels take at any quality.
func maxVideoBytes(p plan.Plan, pixels int64) int64 {
	const headers, lossy, lossless = 16 << 20, 2, 8 // bytes, and bytes a pixel
	if p.Video.Codec.Lossless {
		return headers + lossless*pixels
	}
	return headers + int64(lossy*float64(pixels)*p.Video.Ladder().Weight())
}

// maxBytes returns more than a whole output takes: all that it copies, its video, and its audio uncompressed.
func maxBytes(p plan.Plan) int64 {
	const sampleBytes, rate = 4, 192_000
	most := 2*p.Input.Size + maxVideoBytes(p, 0)
	if p.Tracks.Film() != nil {
		most = 2*p.Input.Size + maxVideoBytes(p, p.Units())
	}
	for _, sound := range p.Tracks.Sounds() {
		most += int64(p.Duration() * float64(sampleBytes*max(rate, sound.SampleRate)*max(2, sound.Channels, p.Audio.For(sound).Channels)))
	}
	return most
}

func digest(data []byte) string { return fmt.Sprintf("%.16x", sha256.Sum256(data)) }

// run completes an order, and waits until the helper has returned its result. The output is then at t.Output.
func (r remote) run(ctx context.Context, l worker.Loan, t encode.Task, o *order) (report encode.Report, err error) {
	file, err := ffmpeg.OpenMultiFile(ctx, t.Paths())
	if err != nil {
		return report, err
	}
	defer file.Close()
	if o.Request, err = t.Request.Portable(); err != nil {
		return report, err
	}
	o.Info, o.Created, o.Input, o.LongLeadIn, o.Score, o.Replaces = t.Info, t.Info.Created, digest([]byte(l.Job)), t.Findings.LongLeadIn, t.Score, t.Replaces
	if o.Spans = input.Align(l.Spans, file.Size); l.Spans == nil {
		o.Spans = []media.Span{{To: file.Size}}
	}
	o.Attempt = wire.Attempt{Task: l.Task, Number: l.Attempt}
	work, err := json.Marshal([]any{o.Attempt, o.Order})
	if err != nil {
		return report, err
	}
	o.Key, o.Ticket, o.Threads, o.Urgency, o.NeedsFonts = digest(work), rand.Text(), t.Threads, t.Urgency, t.NeedsFonts
	o.input, o.moved, o.deliveries, o.ended = file, l.Moved, make(chan delivery), make(chan struct{})
	defer close(o.ended)
	defer r.session.list(o)()
	defer func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.progress = nil
	}()
	for {
		select {
		case d := <-o.deliveries:
			report, err = r.take(ctx, o, d, t.Output)
			if d.taken <- !errors.Is(err, errIncomplete); !errors.Is(err, errIncomplete) {
				return report, err
			}
		case <-ctx.Done():
			return report, ctx.Err()
		}
	}
}

var errIncomplete = errors.New("the output did not arrive completely")

// take validates a result, and writes its output to path.
func (r remote) take(ctx context.Context, o *order, d delivery, path string) (encode.Report, error) {
	report, err := d.Report(o.MaxBytes)
	if d.Hole {
		return report, errors.Join(input.ErrHole, err)
	}
	if err != nil || o.Measures {
		return report, err
	}
	release, err := r.host.cfg.Reserve(report.Bytes)
	if err != nil {
		return report, err
	}
	defer release()
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return report, err
	}
	aborted := make(chan struct{})
	keep := context.AfterFunc(ctx, func() { d.abort(); close(aborted) })
	_, err = io.CopyN(f, d.body, report.Bytes)
	if !keep() {
		<-aborted // the request must not end before that
	}
	if _, disk := errors.AsType[*os.PathError](err); err != nil && !disk {
		err = errIncomplete
	}
	return report, errors.Join(err, f.Close())
}

// check runs the check of an output ahead of this node's own segments, because the helper gets few tasks in advance.
func (r remote) check(ctx context.Context, l worker.Loan, t encode.Task, check func(encode.Task) error) error {
	l.Done()
	select {
	case r.host.checks <- struct{}{}:
		defer func() { <-r.host.checks }()
	case <-ctx.Done():
		return ctx.Err()
	}
	l.Moved()
	t.Threads, t.Urgency = 1, ffmpeg.Quick
	return check(t)
}
