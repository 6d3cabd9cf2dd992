package mpeg

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"malla/node/media"
)

// FFmpeg cannot seek exactly in an MPEG stream, and knows the jumps of its clock only if it reads
// from the start. So a segment is encoded from an extract: a stream with only the video packets of
// a byte range, and with a clock that neither jumps nor wraps.

// ExtractStart is the time that an extract gives the first frame of the index, in microseconds.
const ExtractStart = tsOrigin * 1_000_000 / Second

// videoStreamTypes maps a codec to its stream type (ISO/IEC 13818-1, table 2-34).
var videoStreamTypes = map[string]byte{"mpeg1video": 0x01, "mpeg2video": 0x02, "mpeg4": 0x10, "h264": 0x1b, "hevc": 0x24, "vc1": 0xea}

// Extract writes the extract with the frames of s, in the container of the file. It reads only what
// [media.Index.Needs] lists.
func Extract(x media.Index, w io.Writer, file io.ReaderAt, info media.Info, s media.Segment) error {
	e := extractor{out: bufio.NewWriterSize(w, 256<<10), id: int(x.MPEG.ID)}
	take := e.program
	if info.Container == media.MPEGTS {
		take = e.transport
		e.write(tablePackets(0, 0, []byte{0, 1, 0xe0, pieceTable}))
		e.write(tablePackets(pieceTable, 2, []byte{0xff, 0xff, 0xf0, 0, videoStreamTypes[info.Main().Codec], 0xe0, pieceTrack, 0xf0, 0}))
	}
	span, jumps := x.ExtractSpan(s), slices.Concat([]media.ClockJump{{}}, x.MPEG.Jumps, []media.ClockJump{{Pos: x.Size}})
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
			b, err = in.Peek(length)
			if 0x100|int(b[3]) == e.id {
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

// CanExtract reports whether an extract can hold video of that codec.
func CanExtract(codec string) bool {
	return videoStreamTypes[codec] != 0
}
