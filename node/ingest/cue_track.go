package ingest

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/probe"
)

// CueTrackContent returns the description and file extension that a cue track has once it is cut out of
// file.
func CueTrackContent(file state.Content) (song state.Content, ending string) {
	info, format := plan.ExcerptInfo(probe.InfoOf(file))
	song = probe.Describe(file.Blob, info)
	song.Detailed = file.Detailed // older nodes would drop it
	return song, format.Name
}

var errNoCutter = state.Errorf(state.NoLeader,
	"this node has no FFmpeg and cannot extract a song from its album file: use another node, or install FFmpeg here")

// openCueTrack opens a file that contains only the given cue track.
func (l *Importer) openCueTrack(ctx context.Context, item state.Media) (*os.File, error) {
	if l.cfg.Convert == nil {
		return nil, errNoCutter
	}
	f, err := l.tagged.get(ctx, keyOf(item), func(made *taggedCopy) error { return l.cutOut(ctx, item, made) })
	if err != nil {
		return nil, fmt.Errorf("extract %s from its album file: %w", item.ID, err)
	}
	return f, nil
}

// cutOut writes a cue track to a file of its own.
func (l *Importer) cutOut(ctx context.Context, item state.Media, made *taggedCopy) error {
	if err := l.tagging.Acquire(ctx, 1); err != nil {
		return err
	}
	defer l.tagging.Release(1)
	ctx, end := withGracePeriod(ctx, retagGrace)
	defer end()
	file, blob := item.AsFile(), item.Content.Blob
	p := encode.Task{
		Params: ffmpeg.Params{Info: probe.InfoOf(file.Content), Output: filepath.Join(l.cfg.Scratch, "song-"+rand.Text()), Urgency: ffmpeg.Quick},
		Retag:  state.Input{Content: &file.Content, Edited: file.Edited}.Retag(),
	}
	from, to := item.Within.Seconds()
	request, err := plan.Excerpt(p.Info, from, to)
	if err != nil {
		return err
	}
	p.Request = request
	release, err := l.cfg.Blobs.Reserve(item.Size())
	if err != nil {
		return err
	}
	defer release()
	report, err := l.convert(ctx, blob, p)
	if err != nil {
		return err
	}
	if made.release, err = l.cfg.Blobs.Reserve(report.Bytes); err != nil {
		made.release = func() {} // the file already exists, so keep it
	}
	made.path, made.size = p.Output, report.Bytes
	return nil
}
