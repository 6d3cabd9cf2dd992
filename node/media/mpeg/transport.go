package mpeg

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"malla/node/media"
)

// The packets and tables of an MPEG transport stream (ISO/IEC 13818-1, sections 2.4.3 and 2.4.4).

const (
	tsSize = 188
	tsSync = 0x47
)

// A tsPacket has [tsSize] bytes.
type tsPacket []byte

func pidAt(b []byte) int { return int(binary.BigEndian.Uint16(b) & 0x1fff) }

func lengthAt(b []byte) int { return int(binary.BigEndian.Uint16(b) & 0xfff) }

func (p tsPacket) pid() int { return pidAt(p[1:]) }

func (p tsPacket) starts() bool { return p[1]&0x40 != 0 }

// payload returns nothing for a packet that is damaged or encrypted.
func (p tsPacket) payload() []byte {
	switch {
	case p[1]&0x80 != 0 || p[3]&0xd0 != 0x10:
		return nil
	case p[3]&0x20 != 0:
		return p[min(tsSize, 5+int(p[4])):]
	}
	return p[4:]
}

// stamps returns the presentation and decoding timestamps of the frame that starts in p, as parts of
// p. They are nil if there is none, and the same if there is one.
func (p tsPacket) stamps() (pts, dts []byte) {
	b := p.payload()
	switch {
	case !p.starts() || len(b) < 14 || string(b[:3]) != "\x00\x00\x01" || b[6]>>6 != 2 || b[7]&0x80 == 0:
		return nil, nil
	case b[7]&0x40 != 0 && len(b) >= 19:
		return b[9:14], b[14:19]
	}
	return b[9:14], b[9:14]
}

// eachTSPacket calls take with every packet, and skips what lies between them.
func eachTSPacket(r io.Reader, take func(tsPacket) error) error {
	const longest = 204
	in, stride := bufio.NewReaderSize(r, 64<<10), 0
	for {
		b, err := in.Peek(2*longest + 1)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if len(b) < tsSize {
			return nil
		}
		repeats := func(n int) bool { return b[0] == tsSync && (n >= len(b) || b[n] == tsSync) }
		if stride == 0 || !repeats(stride) {
			stride = 0
			for _, n := range []int{longest, 192, tsSize} {
				if repeats(n) && repeats(2*n) {
					stride = n
				}
			}
		}
		if stride > 0 {
			if err := take(b[:tsSize]); err != nil {
				return err
			}
		}
		in.Discard(min(len(b), max(1, stride))) // these bytes are buffered
	}
}

// A tsEntry is a track in a programme's table.
type tsEntry struct {
	pid      int
	kind     string // as in [media.Stream.Type]
	format   [2]byte
	language string
	raw      []byte
}

// readTSEntry parses an entry with its descriptors (ETSI EN 300 468, section 6.1). kind is empty for
// what malla does not read.
func readTSEntry(raw []byte) tsEntry {
	e := tsEntry{pid: pidAt(raw[1:]), format: [2]byte{raw[0]}, raw: raw}
	switch raw[0] {
	case 0x01, 0x02, 0x10, 0x1b, 0x24, 0xea:
		e.kind = "video"
	case 0x03, 0x04, 0x06, 0x0f, 0x11, 0x80, 0x81, 0x82, 0x83, 0x84, 0x85, 0x86, 0x87:
		e.kind = "audio" // some of these can be data, which probing reveals
	case tsDiscSubtitles:
		e.kind = "subtitle"
	}
	for d := raw[5:]; len(d) >= 2 && len(d) >= 2+int(d[1]); d = d[2+int(d[1]):] {
		if (d[0] == 0x0a || d[0] == 0x59) && d[1] >= 3 {
			e.language = media.Text(d[2:5]).Line(3)
		}
		switch d[0] {
		case 0x45, 0x46, 0x56: // teletext
			e.kind = ""
		case 0x59:
			e.kind = "subtitle"
		case 0x6a, 0x7a, 0x7b, 0x7c: // AC-3, E-AC-3, DTS, AAC
			e.format[1] = d[0]
		}
	}
	return e
}

const tsDiscSubtitles = 0x90

// A tuner follows the tables of one programme, or of the one that replaces it.
type tuner struct {
	wanted      int // 0: any
	current     int
	several     bool           // other programmes were sent at the same time
	listed      map[int]int    // programme -> packet id of its table
	begun       map[int][]byte // packet id of a table -> incomplete section
	table       []byte         // the programme's
	descriptors []byte         // the programme's
	entries     []tsEntry
}

func newTuner(programme int) *tuner { return &tuner{wanted: programme, begun: map[int][]byte{0: nil}} }

// take reports whether p completes a new table of the programme.
func (t *tuner) take(p tsPacket) (changed bool) {
	pid, b := p.pid(), p.payload()
	begun, isTable := t.begun[pid]
	if !isTable || len(b) == 0 {
		return false
	}
	add := func(more []byte) {
		for begun = append(begun, more...); len(begun) >= 3 && len(begun) >= 3+lengthAt(begun[1:]); {
			n := 3 + lengthAt(begun[1:])
			changed = t.section(pid, begun[:n]) || changed
			begun = begun[n:]
		}
	}
	if p.starts() {
		at := min(len(b), 1+int(b[0]))
		add(b[1:at])
		begun = nil
		add(b[at:])
	} else if len(begun) > 0 {
		add(b)
	}
	t.begun[pid] = begun
	return changed
}

func (t *tuner) section(pid int, b []byte) (changed bool) {
	if len(b) < 16 || b[5]&1 == 0 || bytes.Equal(b, t.table) || tableSum(b) != 0 {
		return false
	}
	body := b[8 : len(b)-4]
	if pid == 0 && b[0] == 0 {
		t.list(body)
		return false
	}
	number := int(binary.BigEndian.Uint16(b[3:]))
	if b[0] != 2 || t.listed[number] != pid || number != t.wanted && (t.listed[t.wanted] != 0 || number != t.current && t.listed[t.current] != 0) {
		return false
	}
	t.current, t.table, t.entries = number, b, nil
	first := min(len(body), 4+lengthAt(body[2:]))
	t.descriptors = body[4:first]
	for body = body[first:]; len(body) >= 5 && len(body) >= 5+lengthAt(body[3:]); body = body[5+lengthAt(body[3:]):] {
		if e := readTSEntry(body[:5+lengthAt(body[3:])]); e.kind != "" && len(t.entries) < media.MaxStreams {
			t.entries = append(t.entries, e)
		}
	}
	return true
}

// list reads the table of programmes.
func (t *tuner) list(b []byte) {
	t.listed = map[int]int{}
	for ; len(b) >= 4; b = b[4:] {
		if number, pid := int(binary.BigEndian.Uint16(b)), pidAt(b[2:]); number != 0 {
			t.listed[number] = pid
			if _, ok := t.begun[pid]; !ok {
				t.begun[pid] = nil
			}
		}
	}
	t.several = t.several || len(t.listed) > 1
}

// tableSum returns the CRC of annex A. It is 0 for an intact section.
func tableSum(b []byte) uint32 {
	sum := ^uint32(0)
	for _, c := range b {
		sum ^= uint32(c) << 24
		for range 8 {
			sum = sum<<1 ^ sum>>31*0x04c11db7
		}
	}
	return sum
}

// tablePackets returns the packets of a table of programme 1.
func tablePackets(pid, id byte, body []byte) (out []byte) {
	n := len(body) + 9
	b := append([]byte{0, id, 0xb0 | byte(n>>8), byte(n), 0, 1, 0xc1, 0, 0}, body...)
	b = binary.BigEndian.AppendUint32(b, tableSum(b[1:]))
	for part := range slices.Chunk(b, tsSize-4) {
		out = slices.Concat(out, []byte{tsSync, 0, pid, 0x10 | byte(len(out)/tsSize%16)}, part, bytes.Repeat([]byte{0xff}, tsSize-4-len(part)))
	}
	out[1] = 0x40
	return out
}
