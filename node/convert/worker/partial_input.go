package worker

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"malla/blobs"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/sparse"
)

// A partialInput is a row of files with the size of the input, but only some of its bytes. Chunks are linked, so
// nothing is copied. Sparse files stand for the gaps between them.
type partialInput struct {
	paths []string
	gaps  []*sparse.File
}

// sought reports whether a program has read bytes that are not there.
func (in *partialInput) sought() bool { return slices.ContainsFunc(in.gaps, (*sparse.File).Sought) }

func (in *partialInput) remove() {
	for _, gap := range in.gaps {
		gap.Close()
	}
	for _, path := range in.paths {
		os.Remove(path)
	}
	*in = partialInput{}
}

// fetchSpans returns files with the given spans of the input.
func (w *Worker) fetchSpans(ctx context.Context, t *taskRun, spans []media.Span) (*partialInput, error) {
	in := &partialInput{}
	err := w.readInput(ctx, t, func(src io.ReaderAt) (err error) {
		links, err := w.linkChunks(ctx, t, spans)
		if err == nil {
			err = in.arrange(t, links, src, spans)
		}
		if err != nil {
			in.remove()
			removeAll(links)
		}
		return err
	})
	return in, err
}

// linkChunks links the chunks that have bytes of the spans, and returns their paths by chunk number. There are none if
// they would be too many, or the disk has no links.
func (w *Worker) linkChunks(ctx context.Context, t *taskRun, spans []media.Span) (links map[int]string, err error) {
	var chunks []blobs.Ref
	if blob := t.job.Input.Content.Blob; t.upload != nil {
		chunks = t.upload.Resumable.Chunks[:t.upload.Resumable.Stored/blobs.ChunkSize]
	} else if !blob.Ref.IsProvisional() {
		if chunks, err = w.cfg.Blobs.Chunks(ctx, blob); err != nil {
			return nil, err
		}
		chunks = chunks[:blobs.ChunkCount(blob.Size)]
	}
	links = map[int]string{}
	for _, s := range spans {
		for i := int(s.From / blobs.ChunkSize); i < min(len(chunks), blobs.ChunkCount(s.To)); i++ {
			links[i] = filepath.Join(t.dir, fmt.Sprint("in-", i))
		}
	}
	if len(links)+len(spans)+1 > ffmpeg.MaxFiles {
		return nil, nil
	}
	var all errgroup.Group
	all.SetLimit(parallelFetches)
	for i, path := range links {
		all.Go(func() error { return w.cfg.Blobs.LinkChunk(ctx, t.job.Input.Content.Blob.Ref, chunks[i], path) })
	}
	if err := all.Wait(); err != nil {
		if removeAll(links); isUnreachable(err) || ctx.Err() != nil {
			return nil, err
		}
		return nil, nil // copying reports any other problem
	}
	return links, nil
}

func removeAll(links map[int]string) {
	for _, path := range links {
		os.Remove(path)
	}
}

// arrange puts sparse files between the linked chunks, and copies into them what else the spans have.
func (in *partialInput) arrange(t *taskRun, links map[int]string, src io.ReaderAt, spans []media.Span) error {
	size := t.job.Input.Content.Blob.Size
	for i, count := 0, blobs.ChunkCount(size); i < count; {
		if path, linked := links[i]; linked {
			in.paths, i = append(in.paths, path), i+1
			continue
		}
		from := int64(i) * blobs.ChunkSize
		for i < count && links[i] == "" {
			i++
		}
		length := min(size, int64(i)*blobs.ChunkSize) - from
		gap, err := sparse.Create(filepath.Join(t.dir, fmt.Sprint("gap-", i)), length)
		if err != nil {
			return err
		}
		in.paths, in.gaps = append(in.paths, gap.Name()), append(in.gaps, gap)
		var inside []media.Span
		for _, s := range spans {
			if s.To > from {
				inside = append(inside, media.Span{From: s.From - from, To: s.To - from})
			}
		}
		if err := gap.Fill(io.NewSectionReader(src, from, length), inside...); err != nil {
			return err
		}
	}
	return nil
}
