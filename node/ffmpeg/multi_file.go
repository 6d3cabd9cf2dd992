package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync/atomic"
)

// A MultiFile reads several files as if they were concatenated.
type MultiFile struct {
	moved  *atomic.Int64
	files  []io.ReaderAt
	opened []*os.File
	ends   []int64
	Size   int64
}

func OpenMultiFile(ctx context.Context, paths []string) (*MultiFile, error) {
	row := &MultiFile{moved: activityOf(ctx)}
	for _, path := range paths {
		f, err := os.Open(path)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("read tags: %w", err), row.Close())
		}
		row.files, row.opened = append(row.files, f), append(row.opened, f)
		st, err := f.Stat()
		if err != nil {
			return nil, errors.Join(fmt.Errorf("read tags: %w", err), row.Close())
		}
		row.Size += st.Size()
		row.ends = append(row.ends, row.Size)
	}
	return row, nil
}

// Close closes all files.
func (m *MultiFile) Close() (err error) {
	for _, f := range m.opened {
		err = errors.Join(err, f.Close())
	}
	return err
}

// ReadAt implements [io.ReaderAt].
func (m *MultiFile) ReadAt(b []byte, at int64) (n int, err error) {
	for n < len(b) {
		i, _ := slices.BinarySearch(m.ends, at+int64(n)+1)
		if i == len(m.ends) {
			return n, io.EOF
		}
		begin := int64(0)
		if i > 0 {
			begin = m.ends[i-1]
		}
		more, err := m.files[i].ReadAt(b[n:min(int64(len(b)), int64(n)+m.ends[i]-at-int64(n))], at+int64(n)-begin)
		m.moved.Add(int64(more))
		n += more
		if err != nil && (more == 0 || !errors.Is(err, io.EOF)) {
			return n, err
		}
	}
	return n, nil
}
