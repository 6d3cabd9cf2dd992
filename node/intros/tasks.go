package intros

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
)

// maxSearched is how many seconds of an episode are fingerprinted at most. Only the first half is
// searched, because episodes also share their credits.
const maxSearched = 600

// fingerprint stores the fingerprint of an item, or records that it has none.
func (d *Detector) fingerprint(ctx context.Context, item *state.Media) (err error) {
	began, set := time.Now(), state.SetFingerprint{Blob: item.Content.Blob.Ref}
	data, err := d.decode(ctx, item)
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && told.Permanent() {
		d.cfg.Logger.Info("cannot fingerprint an episode", "media", item.ID, "err", err, "detail", told.Log)
		return d.propose(ctx, set)
	}
	if err != nil {
		return err
	}
	d.cfg.Logger.Debug("fingerprint created", "media", item.ID, "took", time.Since(began))
	id := rand.Text()
	if set.Fingerprint, err = d.cfg.Intake.Write(ctx, id, bytes.NewReader(data), MaxFingerprint); err != nil {
		return fmt.Errorf("store fingerprint: %w", err)
	}
	return errors.Join(d.propose(ctx, set), d.cfg.Intake.Forget(id))
}

// decode fetches an item and runs FFmpeg on it.
func (d *Detector) decode(ctx context.Context, item *state.Media) (data []byte, err error) {
	source, seconds := input.Stored(d.cfg.Blobs, item.Content.Blob), min(item.Content.Duration/2, maxSearched)
	err = source.Forwards(ctx, d.cfg.Scratch, d.cfg.Recall(item.Content), func(v ffmpeg.InputFile) error {
		v.Urgency = ffmpeg.Background
		data, err = fingerprintOf(ctx, d.cfg.FFmpeg, v, seconds)
		return err
	})
	return data, err
}

// compare searches an episode for its intro, and records the result.
func (d *Detector) compare(ctx context.Context, t task) error {
	intro := state.Intro{Fingerprint: t.item.Fingerprint(), Compared: t.compared()}
	var all []fingerprint
	for _, ref := range append([]blobs.Ref{intro.Fingerprint.Ref}, t.others...) {
		f, err := d.read(ctx, ref)
		if err != nil {
			return fmt.Errorf("read fingerprint %s: %w", ref.Short(), err)
		}
		all = append(all, f)
	}
	intro.Start, intro.End = findIntro(all[0], all[1:])
	d.cfg.Logger.Debug("episode compared", "media", t.item.ID, "others", len(t.others), "start", intro.Start, "end", intro.End)
	return d.propose(ctx, state.SetIntro{ID: t.item.ID, Intro: intro})
}

func (d *Detector) read(ctx context.Context, ref blobs.Ref) (fingerprint, error) {
	r, err := d.cfg.Blobs.Open(ctx, ref)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := io.ReadAll(io.LimitReader(r, MaxFingerprint))
	return parseFingerprint(data), err
}

// propose commits a command and waits until this node's state shows it, so that the task is not
// done twice.
func (d *Detector) propose(ctx context.Context, cmd state.Command) error {
	result, err := d.cfg.Proposer.Propose(ctx, cmd)
	if err != nil {
		return err
	}
	return d.cfg.State.WaitIndex(ctx, result.Index)
}
