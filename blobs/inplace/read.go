package inplace

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"sync"

	"malla/blobs"
)

// ErrChanging means that a file changed while it was being read, usually because it is still being
// written.
var ErrChanging = errors.New("the file changed while it was read")

// buffers avoids allocating a megabyte for each small file.
var buffers = sync.Pool{New: func() any { return new([1 << 20]byte) }}

// Read hashes a whole file and returns its manifest and the stamp of the version that was read. It
// also writes the bytes to w, and stops if that fails.
func Read(ctx context.Context, f *os.File, w io.Writer) (m blobs.Manifest, as Stamp, err error) {
	info, err := f.Stat()
	if err != nil {
		return m, as, err
	}
	if info.Size() > blobs.MaxBlobSize {
		return m, as, blobs.ErrTooLarge
	}
	as = StampOf(info)
	buf := buffers.Get().(*[1 << 20]byte)
	defer buffers.Put(buf)
	whole, part := sha256.New(), sha256.New()
	in := 0 // bytes read of the current chunk
	for {
		if err := ctx.Err(); err != nil {
			return m, as, err
		}
		n, err := f.Read(buf[:min(len(buf), blobs.ChunkSize-in)])
		if _, err := w.Write(buf[:n]); err != nil {
			return m, as, err
		}
		whole.Write(buf[:n])
		if len(m.Chunks) > 0 { // the first chunk's hash comes from whole
			part.Write(buf[:n])
		}
		in += n
		m.Size += int64(n)
		if in == blobs.ChunkSize || err == io.EOF && in > 0 {
			chunk := part
			if len(m.Chunks) == 0 {
				chunk = whole
			}
			m.Chunks = append(m.Chunks, blobs.Ref(chunk.Sum(nil)))
			part.Reset()
			in = 0
		}
		if err == io.EOF {
			break
		}
		if err != nil {
			return m, as, err
		}
	}
	m.SHA256 = blobs.Ref(whole.Sum(nil))
	info, err = f.Stat()
	if err == nil && (as.Size != m.Size || !StampOf(info).Same(as)) {
		err = ErrChanging
	}
	return m, as, err
}
