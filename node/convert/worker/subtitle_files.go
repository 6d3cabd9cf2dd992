package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
)

// loadTexts sets t.texts if the job has subtitle files, and the task uses them.
func (w *Worker) loadTexts(ctx context.Context, t *taskRun) error {
	files := t.job.Input.Subtitles
	if files == nil || t.task.Kind != state.Convert && t.task.Kind != state.Audio && !(encodesPart(&t.task) && t.plan.Video.Burned.IsFile()) {
		return nil
	}
	err := w.fetch(ctx, t.attempt, func() error {
		r, err := w.cfg.Blobs.Open(ctx, files.Blob.Ref)
		if err != nil {
			return err
		}
		defer r.Close()
		return json.NewDecoder(r).Decode(&t.texts)
	})
	if errors.Is(err, blobs.ErrNotFound) { // a job that has ended does not keep them for a retry
		return &ffmpeg.Error{Kind: ffmpeg.Unexpected, Msg: "The mesh no longer has the subtitle files. Request the conversion again.", Log: err.Error()}
	}
	if err != nil {
		return fmt.Errorf("read subtitles %s: %w", files.Blob.Ref.Short(), err)
	}
	return nil
}
