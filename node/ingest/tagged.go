package ingest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/probe"
)

const (
	// maxRetagSize is the size in bytes up to which a file is rewritten with edited tags. The
	// download has to wait for that.
	maxRetagSize = 512 << 20
	// taggers is the number of files rewritten concurrently. Uploads do not wait for them.
	taggers = 2
)

// Tagged opens a copy of the item's file that has the original audio and video and the owner's
// edited tags. Callers at about the same time share one copy. The caller may read it until ctx
// ends, and must close it.
//
// It returns nil if the original is to be served: nothing was edited, the file is too large, or it
// cannot be rewritten without encoding. For a cue track it returns just that track, and never nil.
func (l *Importer) Tagged(ctx context.Context, item state.Media) (*os.File, error) {
	if item.Within != nil {
		return l.openCueTrack(ctx, item)
	}
	info, to, ok := l.retagConversion(item)
	if !ok {
		return nil, nil
	}
	p := encode.Task{Params: ffmpeg.Params{Info: info}, Request: to, Retag: state.Input{Content: &item.Content, Edited: item.Edited}.Retag()}
	f, err := l.tagged.get(ctx, keyOf(item), func(made *taggedCopy) error { return l.retag(ctx, item, p, made) })
	if err != nil {
		return nil, fmt.Errorf("write the tags of %s: %w", item.ID, err)
	}
	return f, nil
}

// keyOf returns the cache key for the copy of an item.
func keyOf(item state.Media) copyKey {
	if item.Within == nil {
		return copyKey{ref: item.Content.Blob.Ref, edited: item.Edited}
	}
	return copyKey{item.Content.Blob.Ref, item.AsFile().Edited, item.Within.From, item.Within.To}
}

// TaggedIfCached is like Tagged, but never creates a copy. known is false if one would have to be
// written first.
func (l *Importer) TaggedIfCached(ctx context.Context, item state.Media) (file *os.File, known bool) {
	if _, _, ok := l.retagConversion(item); !ok && item.Within == nil {
		return nil, true
	}
	return l.tagged.open(ctx, keyOf(item))
}

// retagConversion returns the conversion that rewrites the item's file with its edited tags. ok is false if
// the original is to be served.
func (l *Importer) retagConversion(item state.Media) (info media.Info, to spec.Request, ok bool) {
	if item.Edited == "" || item.Within != nil || l.cfg.Convert == nil || item.Content.Blob.Size > maxRetagSize {
		return info, to, false
	}
	info = probe.InfoOf(item.Content)
	to, ok = plan.SelfRemux(info)
	return info, to, ok
}

// retagGrace is how long writing a copy continues after its caller has left. Most copies are
// finished and cached by then. Otherwise a client that keeps retrying would restart the work every
// time.
const retagGrace = 10 * time.Second

// withGracePeriod returns a context that is canceled the given duration after ctx ends, or when end is
// called.
func withGracePeriod(ctx context.Context, by time.Duration) (longer context.Context, end func()) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-time.After(by):
			cancel()
		case <-longer.Done():
		}
	})
	return longer, func() { stop(); cancel() }
}

// retag writes the copy. If the original is to be served, made.path stays empty.
func (l *Importer) retag(ctx context.Context, item state.Media, p encode.Task, made *taggedCopy) error {
	if err := l.tagging.Acquire(ctx, 1); err != nil {
		return err
	}
	defer l.tagging.Release(1)
	ctx, end := withGracePeriod(ctx, retagGrace)
	defer end()
	release, err := l.cfg.Blobs.Reserve(item.Content.Blob.Size)
	switch {
	case errors.Is(err, blobs.ErrFull):
		return nil
	case err != nil:
		return err
	}
	defer func() {
		if made.path == "" {
			release()
		}
	}()
	p.Output = filepath.Join(l.cfg.Scratch, "tagged-"+rand.Text())
	report, err := l.convert(ctx, item.Content.Blob, p)
	if err != nil {
		return err
	}
	if !report.Copied.Film && !report.Copied.Sound {
		return os.Remove(p.Output)
	}
	made.path, made.release, made.size = p.Output, release, report.Bytes
	return nil
}

// convert runs a task on all of a blob. After an error there is no output.
func (l *Importer) convert(ctx context.Context, blob blobs.Blob, t encode.Task) (report encode.Report, err error) {
	want := input.Want{Spans: input.All(), Files: ffmpeg.MaxFiles}
	err = input.Stored(l.cfg.Blobs, blob).With(ctx, l.cfg.Scratch, want, func(in *input.File) error {
		t.Input, t.More = in.Paths[0], in.Paths[1:]
		report, err = l.cfg.Convert(ctx, t, nil)
		return err
	})
	if err != nil {
		os.Remove(t.Output)
	}
	return report, err
}
