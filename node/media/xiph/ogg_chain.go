package xiph

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// IsChained reports whether an Ogg file seems to have several links. It usually reads only the start
// and the end.
func IsChained(r *binio.Reader) bool { return sampleChain(r, func(at, n int64) {}) }

// sampleChain implements [IsChained]. It calls sampled for the ranges that it reads in between.
func sampleChain(r *binio.Reader, sampled func(at, n int64)) bool {
	pages := map[uint32]uint32{} // serial number of a stream in the first link -> latest page number
	var done int64
	for range media.MaxStreams {
		b := r.ReadUpTo(done, oggHead+255)
		if oggPageSize(b) == 0 || b[5]&oggFirst == 0 {
			break
		}
		pages[binary.LittleEndian.Uint32(b[14:])] = 0
		done += int64(oggPageSize(b))
	}
	largest := 0
	breaks := func(from, to int64) bool {
		for b := r.ReadUpTo(from, int(max(0, to-from))); ; {
			at := bytes.Index(b, []byte(oggMark))
			if at < 0 || oggPageSize(b[at:]) == 0 {
				return false
			}
			b = b[at:]
			serial, number := binary.LittleEndian.Uint32(b[14:]), binary.LittleEndian.Uint32(b[18:])
			if last, known := pages[serial]; !known || number <= last {
				return true
			}
			pages[serial], largest = number, max(largest, oggPageSize(b))
			b = b[min(len(b), oggPageSize(b)):]
		}
	}
	tail := max(done, r.Size-maxOggPage)
	if breaks(tail, r.Size) {
		return true
	}
	// Links may share a serial number. The last one then has too few pages to fill the file.
	var filled int64
	for serial, last := range pages {
		filled += max(0, int64(last)-1) * int64(largest)
		pages[serial] = 0
	}
	if tail == done || filled >= (r.Size-OggHeadersEnd(r, 0))*4/5 {
		return false
	}
	const samples = 8
	for at := done; at < tail; at += max(maxOggPage, r.Size/samples) {
		sampled(at, maxOggPage)
		if breaks(at, min(at+maxOggPage, tail)) {
			return true
		}
	}
	return breaks(tail, r.Size)
}

// SplitOgg writes each link as a piece, without damaged pages.
func SplitOgg(w *demux.PieceWriter, r io.Reader) error {
	var out io.WriteCloser
	defer w.Close(&out)
	in, wasFirst := bufio.NewReaderSize(r, 16*maxOggPage), false
	for damaged := 0; w.Err == nil; {
		b, err := in.Peek(maxOggPage)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if len(b) < oggHead {
			break
		}
		size := oggPageSize(b)
		if size == 0 || size > len(b) || oggSum(b[:size]) != binary.LittleEndian.Uint32(b[22:]) {
			damaged += min(size, 1)
			if damaged > demux.MaxPieces {
				return media.ErrPieces
			}
			in.Discard(1) // it is buffered
			continue
		}
		first := b[5]&oggFirst != 0
		if first && !wasFirst || out == nil {
			w.Close(&out)
			out = w.Add(media.Piece{})
		}
		wasFirst = first
		w.Write(out, b[:size])
		in.Discard(size)
	}
	return nil
}
