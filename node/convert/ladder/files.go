package ladder

import (
	"context"
	"fmt"
	"io"
	"os"

	"malla/node/ffmpeg"
)

// openFiles reads any number of files of chunks, and keeps only one of them open.
type openFiles struct {
	owner *sharedFile
	open  *ffmpeg.MultiFile
}

// A sharedFile is one of the [openFiles].
type sharedFile struct {
	files *openFiles
	paths ffmpeg.OwnFile
}

func (o *openFiles) add(paths ffmpeg.OwnFile) (File, error) {
	var size int64
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return nil, fmt.Errorf("read the rungs: %w", err)
		}
		size += info.Size()
	}
	return io.NewSectionReader(&sharedFile{o, paths}, 0, size), nil
}

func (o *openFiles) close() {
	if o.open != nil {
		o.open.Close()
	}
	o.owner, o.open = nil, nil
}

func (f *sharedFile) ReadAt(b []byte, at int64) (n int, err error) {
	o := f.files
	if o.owner != f {
		o.close()
		if o.open, err = f.paths.Open(context.Background()); err != nil {
			return 0, err
		}
		o.owner = f
	}
	return o.open.ReadAt(b, at)
}
