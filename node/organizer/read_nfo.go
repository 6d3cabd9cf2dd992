package organizer

import (
	"context"
	"io"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
	"malla/node/pipeline"
)

const (
	readTimeout = 10 * time.Second
	readTime    = time.Second // after this, what has been read is committed
)

// readBackoff is the delay for a file whose disk is not connected, for example.
var readBackoff = retry.Backoff{First: 5 * time.Second, Max: 10 * time.Minute}

// An nfoReader parses the .nfo files that lack tags, because an older version imported them, or because they
// arrived under a temporary name.
type nfoReader struct {
	*Organizer
	files pipeline.Queue[state.MediaID]
}

func (o *Organizer) newNFOReader() pipeline.Stage { return &nfoReader{Organizer: o} }

func (r *nfoReader) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	for _, f := range changes.Files {
		if f.Content.Kind == state.Sidecar && catalog.NeedsParsing(f) {
			r.files.Renew(f.ID)
		}
	}
	var parsed []state.SidecarTags
	began := time.Now()
	for id := range r.files.Due(began) {
		if len(parsed) == batchSize || time.Since(began) > readTime || ctx.Err() != nil {
			break
		}
		f, ok := v.File(id)
		if !ok || !catalog.NeedsParsing(&f) {
			r.files.Done(id)
			continue
		}
		tags, err := r.parse(ctx, &f)
		if err != nil {
			r.cfg.Logger.Debug("cannot read an .nfo file; will retry", "media", id, "err", err)
			r.files.Fail(id, time.Now(), readBackoff)
			continue
		}
		parsed = append(parsed, state.SidecarTags{ID: id, Blob: f.Content.Blob.Ref, Tags: tags})
	}
	if len(parsed) > 0 {
		err := pipeline.Commit(ctx, r.cfg.Proposer, state.SetSidecarTags{Files: parsed})
		for _, f := range parsed {
			finish(&r.files, f.ID, err)
		}
		if err != nil {
			r.cfg.Logger.Info("cannot save the tags of .nfo files; will retry", "files", len(parsed), "err", err)
		}
	}
	return r.files.Wait(time.Now())
}

func (r *nfoReader) parse(ctx context.Context, f *state.Media) (state.Tags, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	body, err := r.cfg.Blobs.Open(ctx, f.Content.Blob.Ref)
	if err != nil {
		return "", err
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	return state.TagsOf(sidecar.NFO(text)), err
}
