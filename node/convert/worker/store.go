package worker

import (
	"context"
	"math"
	"os"
	"time"

	"malla/blobs"
	"malla/blobs/files"
	"malla/node/ffmpeg"
)

// store stores a file, and spoils it.
func (o storedOutput) store(ctx context.Context, f *os.File) (blobs.Blob, error) {
	const enoughToLearn = 64 << 20 // bytes
	info, err := f.Stat()
	if err != nil {
		return blobs.Blob{}, err
	}
	ffmpeg.BeginPhase(ctx, ffmpeg.Storing, info.Size())
	began := time.Now()
	blob, err := o.write(ctx, &consumedFile{ctx: ctx, file: f})
	if err == nil && blob.Size >= enoughToLearn {
		o.w.storeRate.Store(int64(float64(blob.Size) / time.Since(began).Seconds()))
	}
	return blob, err
}

// StoreRate returns the bytes per second at which this node has last stored a large output, or 0. Without a mesh, storing takes no time.
func (w *Worker) StoreRate() float64 {
	if w.cfg.Local != nil {
		return math.Inf(1)
	}
	return float64(w.storeRate.Load())
}

// A consumedFile gives the bytes that were read back to the disk, if that can take them. So a file does not need its
// space twice while it is stored. Its bytes count for [ffmpeg.WithActivity].
type consumedFile struct {
	ctx         context.Context
	file        *os.File
	read, freed int64
}

func (f *consumedFile) Read(p []byte) (int, error) {
	n, err := f.file.Read(p)
	ffmpeg.AddActivity(f.ctx, n)
	f.read += int64(n)
	if f.read-f.freed >= blobs.ChunkSize {
		_ = files.PunchHole(f.file, f.freed, blobs.ChunkSize) // otherwise it is freed when the file is removed
		f.freed += blobs.ChunkSize
	}
	return n, err
}
