package media

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// A chained Ogg file is several files in a row, called links (RFC 3533, section 4). Recordings of
// internet radio have one for each song.

const (
	oggMark  = "OggS\x00"
	oggFirst = 2 // flag of a stream's first page
)

// oggPageSize returns the size of the page that b begins with, or 0 if it begins with no header.
func oggPageSize(b []byte) int {
	if len(b) < oggHead || string(b[:len(oggMark)]) != oggMark || len(b) < oggHead+int(b[26]) {
		return 0
	}
	size := oggHead + int(b[26])
	for _, n := range b[oggHead:size] {
		size += int(n)
	}
	return size
}

// isChained reports whether an Ogg file seems to have several links. It usually reads only the start
// and the end.
func (w *fileReader) isChained() bool { return w.sampleChain(func(at, n int64) {}) }

// sampleChain implements [fileReader.isChained]. It calls sampled for the ranges that it reads in between.
func (w *fileReader) sampleChain(sampled func(at, n int64)) bool {
	pages := map[uint32]uint32{} // serial number of a stream in the first link -> latest page number
	var done int64
	for range MaxStreams {
		b := w.readUpTo(done, oggHead+255)
		if oggPageSize(b) == 0 || b[5]&oggFirst == 0 {
			break
		}
		pages[binary.LittleEndian.Uint32(b[14:])] = 0
		done += int64(oggPageSize(b))
	}
	largest := 0
	breaks := func(from, to int64) bool {
		for b := w.readUpTo(from, int(max(0, to-from))); ; {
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
	tail := max(done, w.size-maxOggPage)
	if breaks(tail, w.size) {
		return true
	}
	// Links may share a serial number. The last one then has too few pages to fill the file.
	var filled int64
	for serial, last := range pages {
		filled += max(0, int64(last)-1) * int64(largest)
		pages[serial] = 0
	}
	if tail == done || filled >= (w.size-w.oggHeaders(0))*4/5 {
		return false
	}
	const samples = 8
	for at := done; at < tail; at += max(maxOggPage, w.size/samples) {
		sampled(at, maxOggPage)
		if breaks(at, min(at+maxOggPage, tail)) {
			return true
		}
	}
	return breaks(tail, w.size)
}

// splitOgg writes each link as a piece, without damaged pages.
func (p *pieceWriter) splitOgg(r io.Reader) error {
	var out io.WriteCloser
	defer p.close(&out)
	in, wasFirst := bufio.NewReaderSize(r, 16*maxOggPage), false
	for damaged := 0; p.err == nil; {
		b, err := in.Peek(maxOggPage)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if len(b) < oggHead {
			break
		}
		size := oggPageSize(b)
		if size == 0 || size > len(b) || oggSum(b[:size]) != binary.LittleEndian.Uint32(b[22:]) {
			if damaged += min(size, 1); damaged > maxPieces {
				return ErrPieces
			}
			in.Discard(1) // it is buffered
			continue
		}
		first := b[5]&oggFirst != 0
		if first && !wasFirst || out == nil {
			p.close(&out)
			out = p.add(Piece{})
		}
		wasFirst = first
		p.write(out, b[:size])
		in.Discard(size)
	}
	return nil
}
