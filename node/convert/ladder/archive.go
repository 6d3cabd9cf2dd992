package ladder

import (
	"archive/zip"
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"

	"malla/node/ffmpeg"
)

// An archive is the zip file of a ladder being written.
type archive struct {
	ctx context.Context
	zip *zip.Writer
}

// add adds a file. All have one date, so that equal ladders have equal bytes.
func (a *archive) add(name string, data []byte) error {
	const firstDate = 1<<5 | 1 // 1980-01-01
	if err := a.ctx.Err(); err != nil {
		return err
	}
	size := uint64(len(data))
	h := &zip.FileHeader{Name: name, Method: zip.Store, CRC32: crc32.ChecksumIEEE(data), CompressedSize64: size, UncompressedSize64: size}
	//lint:ignore SA1019 CreateRaw ignores Modified
	h.ModifiedDate, h.ReaderVersion = firstDate, 10
	h.SetMode(0o644)
	w, err := a.zip.CreateRaw(h) // with the size before the data, which some programs need
	if err == nil {
		_, err = w.Write(data)
	}
	if err != nil {
		return fmt.Errorf("pack %s: %w", name, err)
	}
	ffmpeg.AddActivity(a.ctx, len(data))
	return nil
}

func (a *archive) addAll(files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := a.add(name, files[name]); err != nil {
			return err
		}
	}
	return nil
}
