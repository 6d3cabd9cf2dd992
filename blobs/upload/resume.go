package upload

import (
	"encoding"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"malla/blobs"
	"malla/blobs/files"
)

// resume returns a [chunker] at the last position on which the journal and the part file agree, and
// updates the upload's state to match. After an error the files are unchanged.
func (s *Store) resume(u *upload) (*chunker, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	st := &u.state
	c := newChunker(s.cfg, u.writer, func(chunk int) string { return s.part(u.id, chunk) }, func(chunk chunkDone) error {
		if err := s.step(u, entry{Chunk: &chunk}); err != nil || u.stored == nil {
			return err
		}
		return u.stored()
	})
	c.resumable = true
	if err := restoreHash(c.whole, st.whole); err != nil {
		return nil, fmt.Errorf("resume upload: %w", err)
	}
	c.chunks = slices.Clone(st.chunks)
	c.size = st.size
	if err := s.resumePart(u.id, c, st); err != nil {
		return nil, fmt.Errorf("resume upload: %w", err)
	}
	// A part left behind by a failed step cannot be trusted, and second names are no longer needed.
	for _, file := range s.partFiles(u.id, len(st.chunks)) {
		if file != s.part(u.id, len(st.chunks)) {
			os.Remove(file) // leftovers are removed with the upload
		}
	}
	return c, nil
}

// resumePart restores the acknowledged bytes of the partial chunk. If they are no longer on disk,
// the upload falls back to the end of the previous chunk.
func (s *Store) resumePart(id string, c *chunker, st *state) error {
	path := c.path(len(st.chunks))
	data, err := []byte(nil), errNoPart
	if st.part.Len > 0 && st.part.Chunk == len(st.chunks) {
		data, err = findPart(path, st.part)
	}
	if errors.Is(err, errNoPart) {
		if _, err := os.Stat(s.journal(id)); err != nil {
			return blobs.DirError(err) // the disk is disconnected and may come back with the part
		}
		st.part = partOnDisk{}
		if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return nil
	}
	if err != nil {
		return err
	}
	c.chunk.Write(data)
	c.whole.Write(data)
	c.partLen = int64(len(data))
	c.size += c.partLen
	c.acked = true
	return nil
}

func restoreHash(h any, state []byte) error {
	if state == nil {
		return nil
	}
	return h.(encoding.BinaryUnmarshaler).UnmarshalBinary(state)
}

var errNoPart = errors.New("the part in the journal is not on the disk")

// findPart returns the bytes of the last partial chunk. If a failed replication took the file away,
// they are read from the backup link and copied to path, because the linked file may have become a
// chunk. Only errNoPart means that the bytes are gone.
func findPart(path string, want partOnDisk) ([]byte, error) {
	data, err := readPart(path, want)
	if !errors.Is(err, errNoPart) {
		return data, err
	}
	if data, err = readPart(backupName(path), want); err != nil {
		return nil, err
	}
	return data, writeAtomic(path, data)
}

// readPart reads the part up to the length in the journal, ignoring later bytes that were not
// fsynced.
func readPart(path string, want partOnDisk) ([]byte, error) {
	f, err := files.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, errNoPart
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, want.Len))
	if err != nil {
		return nil, err
	}
	if blobs.RefOf(data) != want.Sum {
		return nil, errNoPart // truncated or different
	}
	return data, nil
}
