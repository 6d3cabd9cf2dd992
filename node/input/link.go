package input

import (
	"fmt"
	"os"

	"golang.org/x/sync/errgroup"

	"malla/blobs"
	"malla/node/input/sparse"
	"malla/node/media"
)

// parallelLinks is how many chunks are linked at once. They may come from several nodes.
const parallelLinks = 4

// A piece is one of the paths of a [File]: a link to a chunk, or a gap.
type piece struct {
	media.Span
	linked bool
}

// arrange creates the paths of a file that is not served: links to chunks where it can, and empty gaps.
func (f *File) arrange(path string) error {
	pieces, ok := f.linkChunks(path)
	if !ok {
		pieces = []piece{{Span: media.Span{To: f.source.size}}}
	}
	for i := range pieces {
		f.Paths = append(f.Paths, piecePath(path, i))
	}

	for i, p := range pieces {
		if p.linked {
			continue
		}
		file, err := sparse.Create(f.Paths[i], p.To-p.From)
		if err != nil {
			return err
		}
		f.gaps = append(f.gaps, gap{file, p.Span})
	}
	return nil
}

func piecePath(path string, i int) string {
	if i == 0 {
		return path
	}
	return fmt.Sprint(path, ".", i)
}

// linkChunks links the chunks that have wanted bytes. It links none if they are too many, or if that fails for any
// reason, such as a disk without hard links. Copying then reports what is wrong.
func (f *File) linkChunks(path string) (_ []piece, ok bool) {
	wanted, most := map[int]bool{}, max(1, f.want.Files)
	for _, s := range Align(f.want.Spans, f.source.size) {
		for i := int(s.From / blobs.ChunkSize); i < blobs.ChunkCount(s.To); i++ {
			wanted[i] = true
		}
	}
	if len(wanted) == 0 || len(wanted) > most {
		return nil, false
	}
	chunks := f.source.chunks(f.ctx)
	pieces := piecesOf(f.source.size, func(i int) bool { return wanted[i] && i < len(chunks) })
	if len(chunks) == 0 || len(pieces) > most {
		return nil, false
	}

	// A link keeps a chunk that was fetched on the disk, even if the cache drops it. From then on the disk counts it, and
	// a chunk that was here takes no space at all.
	atOnce := max(parallelLinks*blobs.ChunkSize, f.want.Unreserved+1)
	release, err := f.reserve(min(f.source.size, int64(len(wanted))*blobs.ChunkSize, atOnce))
	if err != nil {
		return nil, false
	}
	defer release()

	linking, ctx := errgroup.WithContext(f.ctx)
	linking.SetLimit(parallelLinks)
	for i, p := range pieces {
		if p.linked && ctx.Err() == nil {
			linking.Go(func() error { return f.source.linkChunk(ctx, chunks[p.From/blobs.ChunkSize], piecePath(path, i)) })
		}
	}
	if linking.Wait() != nil || f.ctx.Err() != nil {
		for i := range pieces {
			os.Remove(piecePath(path, i))
		}
		return nil, false
	}
	return pieces, true
}

// piecesOf divides a file into the chunks that are linked, and the gaps between them.
func piecesOf(size int64, linked func(chunk int) bool) (pieces []piece) {
	for i := range blobs.ChunkCount(size) {
		from := int64(i) * blobs.ChunkSize
		next := piece{media.Span{From: from, To: min(size, from+blobs.ChunkSize)}, linked(i)}
		continuesGap := i > 0 && !next.linked && !linked(i-1)
		if continuesGap {
			pieces[len(pieces)-1].To = next.To
		} else {
			pieces = append(pieces, next)
		}
	}
	return pieces
}
