package worker

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media/matroska"
)

// audio produces all of the output except the video.
func (w *Worker) audio(ctx context.Context, t *taskRun) (taskOutput, error) {
	in, err := w.nonVideoInput(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	p := w.params(t, "rest", in...)
	if p.Sounds, err = w.fetchPieces(ctx, t); err != nil {
		return taskOutput{}, err
	}
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Audio(ctx, p, progress)
	})
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, p.Output, report, 0)
}

// audioPiece encodes a time range of one audio track.
func (w *Worker) audioPiece(ctx context.Context, t *taskRun) (taskOutput, error) {
	p, err := w.pieceParams(ctx, t)
	if err != nil {
		return taskOutput{}, err
	}
	if p.Stream != nil {
		defer p.Stream.Close()
	}
	report, err := w.run(ctx, t, func(progress func(ffmpeg.Progress)) (encode.Report, error) {
		return w.cfg.FFmpeg.Sound(ctx, p, pieceOf(&t.task), progress)
	})
	if err != nil {
		return taskOutput{}, err
	}
	return w.storePart(ctx, t, p.Output, report, 0)
}

// pieceParams returns the task of an audio piece with its input, which during an upload is a stream.
func (w *Worker) pieceParams(ctx context.Context, t *taskRun) (p encode.Task, err error) {
	switch {
	case t.upload == nil:
		in, err := w.nonVideoInput(ctx, t)
		return w.params(t, "piece", in...), err
	case t.upload.Resumable.Node != w.cfg.Node: // it would fetch the whole film
		return p, errAwaitsUpload
	}
	p = w.params(t, "piece")
	p.Stream, err = w.followUpload(ctx, t)
	return p, err
}

func pieceOf(k *state.Task) plan.SoundPiece {
	return plan.SoundPiece{Track: k.Track, From: k.From, To: k.To, Cost: k.Cost}
}

// fetchPieces writes the job's audio pieces to local files. It leaves out those that are lost, so their tracks are
// encoded again.
func (w *Worker) fetchPieces(ctx context.Context, t *taskRun) (all []encode.SoundFile, err error) {
	pieces := w.finished(t, state.AudioPiece)
	paths, err := w.fetchOutputs(ctx, t, pieces)
	if err != nil && !errors.Is(err, blobs.ErrNotFound) && !isUnreachable(err) {
		return nil, err
	}
	for i, k := range pieces {
		if paths[i] != "" {
			all = append(all, encode.SoundFile{SoundPiece: pieceOf(k), Path: paths[i]})
		}
	}
	return all, nil
}

// extract stores all of the input but the video, while it reads that.
func (w *Worker) extract(ctx context.Context, t *taskRun) (made taskOutput, err error) {
	if t.local {
		path := filepath.Join(t.dir, "extract")
		if err := w.writeExtract(ctx, t, path); err != nil {
			return made, err
		}
		return w.storePart(ctx, t, path, encode.Report{}, 0)
	}
	if t.upload != nil {
		r, err := w.followUpload(ctx, t)
		if err != nil {
			return made, err
		}
		defer r.Close()
		made.content.Blob, err = w.cfg.Intake.Write(ctx, t.output, r, blobs.MaxBlobSize)
		return made, err
	}
	err = w.readInput(ctx, t, func(in io.ReaderAt) (err error) {
		r, pipe := io.Pipe()
		written := make(chan struct{})
		go func() {
			defer close(written)
			pipe.CloseWithError(extractTo(pipe, in, t.info.Size))
		}()
		made.content.Blob, err = w.cfg.Intake.Write(ctx, t.output, r, blobs.MaxBlobSize)
		r.Close()
		<-written
		return err
	})
	return made, err
}

func extractTo(to io.Writer, in io.ReaderAt, size int64) error {
	buffered := bufio.NewWriterSize(to, 256<<10)
	if err := matroska.WriteExtract(buffered, in, size); err != nil {
		return fmt.Errorf("extract the audio: %w", err)
	}
	return buffered.Flush()
}

// writeExtract writes all of the input but the video to a file.
func (w *Worker) writeExtract(ctx context.Context, t *taskRun, path string) error {
	release, err := w.cfg.Blobs.Reserve(t.plan.ExtractBytes())
	if err != nil {
		return err
	}
	defer release()
	return w.readInput(ctx, t, func(in io.ReaderAt) error {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return err
		}
		return errors.Join(extractTo(f, in, t.info.Size), f.Close())
	})
}

// nonVideoInput returns local files with at least all of the input but the video. The tasks of a job share them.
func (w *Worker) nonVideoInput(ctx context.Context, t *taskRun) (paths []string, err error) {
	if !t.plan.ReadsExtract() || t.info.Size <= plan.SmallInput || t.plan.Video.BurnsEmbeddedText() && w.inputs.kept(t.job.ID) {
		return w.input(ctx, t)
	}
	err = w.withShared(ctx, t, func(in *wholeInput) (err error) {
		if x := in.growing.Load(); x.complete() {
			in.extract = []string{x.path}
		}
		if in.extract == nil {
			in.extract, err = w.fillExtract(ctx, t, filepath.Join(in.dir, "extract-"+t.output))
		}
		paths = in.extract
		return err
	})
	return paths, err
}

// fillExtract fetches the job's extract, or makes one if it has none.
func (w *Worker) fillExtract(ctx context.Context, t *taskRun, path string) (paths []string, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	for _, k := range w.finished(t, state.Extract) {
		if paths, err = w.fill(ctx, t, k.Output.Blob, path); !errors.Is(err, blobs.ErrNotFound) && !isUnreachable(err) {
			return paths, err
		}
		path += "-again"
	}
	if err := w.writeExtract(ctx, t, path); err != nil {
		return nil, err
	}
	return []string{path}, t.linked.checkUnchanged()
}
