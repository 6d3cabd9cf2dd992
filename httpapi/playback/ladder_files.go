package playback

import (
	"archive/zip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"malla/blobs"
	"malla/httpapi/transfer"
)

const (
	keptLadders  = 32       // directories in memory; that of a long film has about 1 MB
	maxDirectory = 32 << 20 // bytes; enough for two days of video
)

// A ladderDirectory says where the files of a ladder are in its zip file. Names are only keys, and never paths on a disk.
type ladderDirectory map[string]ladderEntry

type ladderEntry struct {
	header int64 // offset of its local header, which has a variable length and is followed by the content
	size   int64
}

// readLadderDirectory reads only the end of the zip file.
func readLadderDirectory(pack blobs.Reader) (ladderDirectory, error) {
	from := &directoryReader{ReaderAt: blobs.ReaderAt{ReadSeeker: pack}, left: maxDirectory}
	z, err := zip.NewReader(from, pack.Size())
	if err != nil {
		return nil, err
	}

	// DataOffset reads an entry's header, so calling it for all would fetch every chunk. Refusing the read reveals where that header is.
	from.left = 0
	all := make(ladderDirectory, len(z.File))
	for _, f := range z.File {
		_, err := f.DataOffset()
		at, refused := errors.AsType[refusedRead](err)
		if !refused || f.Method != zip.Store || f.CompressedSize64 > uint64(pack.Size()) {
			return nil, fmt.Errorf("%q cannot be read in place", f.Name)
		}
		all[f.Name] = ladderEntry{header: int64(at), size: int64(f.CompressedSize64)}
	}
	return all, nil
}

// A directoryReader refuses to read more than a number of bytes.
type directoryReader struct {
	io.ReaderAt
	left int
}

func (r *directoryReader) ReadAt(b []byte, off int64) (int, error) {
	r.left -= len(b)
	if r.left < 0 {
		return 0, refusedRead(off)
	}
	return r.ReaderAt.ReadAt(b, off)
}

// A refusedRead is the offset at which a [directoryReader] has stopped.
type refusedRead int64

func (refusedRead) Error() string { return "the directory of the zip file is too large" }

// open returns the content of the entry. Closing it closes pack.
func (e ladderEntry) open(pack blobs.Reader) (blobs.Reader, error) {
	var header [30]byte // see section 4.3.7 of PKWARE's APPNOTE.TXT
	if _, err := (blobs.ReaderAt{ReadSeeker: pack}).ReadAt(header[:], e.header); err != nil {
		return nil, err
	}
	name, extra := binary.LittleEndian.Uint16(header[26:]), binary.LittleEndian.Uint16(header[28:])
	start := e.header + int64(len(header)) + int64(name) + int64(extra)
	if string(header[:4]) != "PK\x03\x04" || start+e.size > pack.Size() {
		return nil, zip.ErrFormat
	}
	return transfer.Section(pack, start, e.size)
}
