package media

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// FFmpeg cannot seek exactly in an MPEG stream, and knows the jumps of its clock only if it reads
// from the start. So a segment is encoded from an extract: a stream with only the video packets of
// a byte range, and with a clock that neither jumps nor wraps.

// ExtractStart is the time that an extract gives the first frame of the index, in microseconds.
const ExtractStart = tsOrigin * 1_000_000 / tsSecond

// videoStreamTypes maps a codec to its stream type (ISO/IEC 13818-1, table 2-34).
var videoStreamTypes = map[string]byte{"mpeg1video": 0x01, "mpeg2video": 0x02, "mpeg4": 0x10, "h264": 0x1b, "hevc": 0x24, "vc1": 0xea}

// extractSpan returns the bytes from which the frames of s are decoded.
func (x Index) extractSpan(s Segment) Span {
	const longestPacket = 1 << 17 // a keyframe may begin at the end of the packet at its Pos
	span := Span{0, x.Size}
	if k, ok := x.KeyAt(s.From); ok && k.Picture > 0 {
		span.From = k.Pos
	}
	if k, ok := x.after(s.To); ok {
		span.To = min(x.Size, k.Pos+longestPacket)
	}
	return span
}

// Extract writes the extract with the frames of s, in the container of the file. It reads only what
// [Index.Needs] lists.
func (x Index) Extract(w io.Writer, file io.ReaderAt, info Info, s Segment) error {
	e := extractor{out: bufio.NewWriterSize(w, 256<<10), id: int(x.MPEG.ID)}
	take := e.program
	if info.Container == MPEGTS {
		take = e.transport
		e.write(tablePackets(0, 0, []byte{0, 1, 0xe0, pieceTable}))
		e.write(tablePackets(pieceTable, 2, []byte{0xff, 0xff, 0xf0, 0, videoStreamTypes[info.Main().Codec], 0xe0, pieceTrack, 0xf0, 0}))
	}
	span, jumps := x.extractSpan(s), slices.Concat([]ClockJump{{}}, x.MPEG.Jumps, []ClockJump{{Pos: x.Size}})
	for i, jump := range jumps[:len(jumps)-1] {
		e.shift = jump.Shift + tsOrigin - x.Pictures[0]
		if from, to := max(span.From, jump.Pos), min(span.To, jumps[i+1].Pos); from < to {
			if err := take(io.NewSectionReader(file, from, to-from)); err != nil {
				return err
			}
		}
	}
	return e.out.Flush()
}

type extractor struct {
	out   *bufio.Writer
	id    int
	shift int64
}

func (e *extractor) write(b []byte) { _, _ = e.out.Write(b) } // Flush returns the error

func (e *extractor) restamp(pts, dts []byte) {
	if pts != nil {
		shown, due := readStamp(pts), readStamp(dts)
		writeStamp(pts, shown+e.shift)
		writeStamp(dts, due+e.shift)
	}
}

func (e *extractor) transport(r io.Reader) error {
	return eachTSPacket(r, func(p tsPacket) error {
		if p.pid() == e.id {
			p[1], p[2] = p[1]&0x60, pieceTrack // without the error flag: FFmpeg uses such packets too
			e.restamp(p.stamps())
			e.write(p)
		}
		return nil
	})
}

func (e *extractor) program(r io.Reader) error {
	const pack, header = 0xba, 6
	in := bufio.NewReaderSize(r, 256<<10)
	for {
		b, err := in.Peek(header)
		length := 1
		if err == nil && string(b[:3]) == "\x00\x00\x01" && b[3] > pack {
			length = header + int(binary.BigEndian.Uint16(b[4:]))
			if b, err = in.Peek(length); 0x100|int(b[3]) == e.id {
				e.restamp(programStamps(b))
				e.write(b)
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		in.Discard(length) // these bytes are buffered
	}
}

// programStamps is like [tsPacket.stamps] for the packet of a program stream with which b begins.
func programStamps(b []byte) (pts, dts []byte) {
	if len(b) < 11 {
		return nil, nil
	}
	stamps, flags := b[9:], b[7]>>6
	if b[6]>>6 != 2 { // MPEG-1: stuffing and the buffer size come first
		for stamps = b[6:]; len(stamps) > 3 && stamps[0] == 0xff; {
			stamps = stamps[1:]
		}
		if stamps[0]>>6 == 1 {
			stamps = stamps[2:]
		}
		flags = stamps[0] >> 4
	}
	at := 5 * int(flags&1)
	if flags>>1 != 1 || len(stamps) < at+5 {
		return nil, nil
	}
	return stamps[:5], stamps[at : at+5]
}

// canExtract reports whether an extract can hold video of that codec.
func canExtract(codec string) bool {
	return videoStreamTypes[codec] != 0
}
