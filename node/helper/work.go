package helper

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/helper/wire"
	"malla/node/input"
	"malla/node/media"
)

// work encodes an order, and then returns its result as often as a host asks for it, until ctx ends.
func (rs *runs) work(ctx context.Context, r *run) {
	log, began := rs.cfg.Logger.With("task", wire.Line(string(r.Task)), "attempt", r.Number), time.Now()
	var o wire.Order
	if _, err := rs.withHost(ctx, r, "", func(s *session, path string) error { return s.call(ctx, "GET", path, nil, &o) }); err != nil {
		return
	}
	kind, input := "segment", int64(0)
	if o.Segment == nil {
		kind, input = "convert", o.Info.Size
	}
	log = log.With("kind", kind)
	log.InfoContext(ctx, "task started")
	var result wire.Result
	dir, err := os.MkdirTemp(rs.cfg.Scratch, "task-")
	if err == nil {
		defer os.RemoveAll(dir)
		result, err = rs.encode(ctx, r, o, dir)
	}
	if ctx.Err() != nil {
		log.Info("task stopped", "took", time.Since(began))
		return
	}
	rs.cfg.Ended(err == nil, time.Since(began), input, result.Run.Bytes)
	if err != nil {
		result.Failure = failureOf(err, rs.cfg.Scratch)
		log.Warn("task failed", "took", time.Since(began), "err", err, "log", result.Failure.Log)
	} else {
		log.Info("task finished", "took", time.Since(began), "cpu", result.Run.CPU, "bytes", result.Run.Bytes)
	}
	rs.mu.Lock()
	r.encoded = true
	rs.mu.Unlock()
	for ticket := ""; ctx.Err() == nil; {
		ticket, _ = rs.withHost(ctx, r, ticket, func(s *session, path string) error {
			return deliver(ctx, s, path, result, filepath.Join(dir, outputName), !o.Measures)
		})
	}
}

const outputName = "out"

// encode runs the encoder in dir.
func (rs *runs) encode(ctx context.Context, r *run, o wire.Order, dir string) (_ wire.Result, err error) {
	defer func() {
		if why := recover(); why != nil { // the order comes from another machine
			err = fmt.Errorf("the order is not valid: %v", why)
		}
	}()
	t, err := o.Task()
	if err != nil {
		return wire.Result{}, fmt.Errorf("this version of malla does not accept the order: %w", err)
	}
	if rs.cfg.Encoder == nil || rs.cfg.Slots == 0 {
		return wire.Result{}, errors.New("this node does not convert")
	}
	select {
	case rs.places <- struct{}{}:
		defer func() { <-rs.places }()
	case <-ctx.Done():
		return wire.Result{}, ctx.Err()
	}
	var index media.Index
	if o.Segment != nil {
		if index, err = rs.inputs.index(o.Index, func() ([]byte, error) { return rs.fetch(ctx, r, "/index", wire.MaxText) }); err != nil {
			return wire.Result{}, err
		}
	}
	if o.BurnsText {
		if t.BurnText, err = rs.fetch(ctx, r, "/text", wire.MaxText); err != nil {
			return wire.Result{}, err
		}
	}
	remote := &remoteInput{runs: rs, ctx: ctx, run: r}
	defer remote.Close()
	in, release, err := rs.inputs.open(ctx, o, index, dir, remote)
	if err != nil {
		return wire.Result{}, err
	}
	defer release()
	t.Input, t.Output, t.Threads = in.Paths[0], filepath.Join(dir, outputName), min(max(t.Threads, 1), rs.cfg.Threads)
	progress := func(p ffmpeg.Progress) {
		rs.mu.Lock()
		defer rs.mu.Unlock()
		r.progress = p
	}
	var report encode.Report
	if o.Segment == nil {
		if err = rs.cfg.Reserve(min(o.Info.Size, plan.New(t.Request, t.Info).Size().Guess())); err == nil {
			report, err = rs.cfg.Encoder.Convert(ctx, t, progress)
		}
	} else {
		t.Trial, t.Foreign = o.Measures, true
		report, err = rs.cfg.Encoder.Segment(ctx, t, index, *o.Segment, progress)
	}
	result := wire.ResultOf(report)
	result.Hole = !o.Info.Container.IsMPEG() && errors.Is(in.Check(nil), input.ErrHole) // FFmpeg reads only an extract of an MPEG stream
	if made, unknown := os.Stat(t.Output); unknown == nil {
		result.Run.Bytes = made.Size()
	}
	return result, err
}

// failureOf returns what the mesh is told about an error. It leaves out the paths of this machine.
func failureOf(err error, scratch string) *wire.Failure {
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok {
		return &wire.Failure{Kind: told.Kind, Msg: told.Msg, Log: told.Log, Crashed: told.Crashed}
	}
	if errors.Is(blobs.DiskError(err), blobs.ErrFull) {
		return &wire.Failure{Kind: ffmpeg.DiskFull, Msg: "there is no free space left on the node's disk"}
	}
	return &wire.Failure{Kind: ffmpeg.Unexpected, Msg: "the conversion failed on this node", Log: ffmpeg.LogText(err.Error(), scratch)}
}

// fetch returns a small part of an order.
func (rs *runs) fetch(ctx context.Context, r *run, part string, limit int64) (data []byte, err error) {
	_, err = rs.withHost(ctx, r, "", func(s *session, path string) error {
		body, err := s.do(ctx, "GET", path+part, nil)
		if err != nil {
			return err
		}
		defer body.Close()
		data, err = io.ReadAll(io.LimitReader(body, limit))
		return err
	})
	return data, err
}

// deliver sends a result, and the output if it is wanted and there is one.
func deliver(ctx context.Context, s *session, path string, result wire.Result, output string, wanted bool) error {
	var rest io.Reader = bytes.NewReader(nil)
	if wanted && result.Failure == nil && !result.Hole {
		f, err := os.Open(output)
		if err == nil {
			defer f.Close()
			rest = f
		} else {
			result.Failure = failureOf(err, output)
		}
	}
	var head bytes.Buffer
	if err := wire.Send(&head, result); err != nil {
		head.Reset()
		wire.Send(&head, wire.Result{Failure: failureOf(err, output)}) // which has no number that JSON lacks
	}
	body, err := s.do(ctx, "PUT", path+"/result", io.MultiReader(&head, rest))
	if err != nil {
		return err
	}
	return body.Close()
}
