package mpegts

import "encoding/binary"

const (
	body      = PacketSize - 4 // bytes in a packet after its header
	clockSize = 8              // bytes that a clock reference takes in a packet
)

// A writer writes the packets of a segment.
type writer struct {
	film   Muxer
	out    []byte
	counts map[int]int // PID -> packets
}

// Flags of a packet.
const (
	unitStart    = 1 << iota // payload unit start indicator
	randomAccess             // random access indicator
)

// packet writes one packet (section 2.4.3.2), stuffing the space that the payload leaves free.
// clock is the optional program clock reference.
func (w *writer) packet(pid, flags int, clock *int64, payload []byte) {
	count := w.counts[pid]
	w.counts[pid]++
	head := [4]byte{0x47, byte(pid >> 8), byte(pid), 0x10 | byte(count%cycle)}
	if flags&unitStart != 0 {
		head[1] |= 0x40
	}
	free := body - len(payload)
	if free > 0 {
		head[3] |= 0x20
	}
	w.out = append(w.out, head[:]...)
	if free > 0 {
		w.out = append(w.out, byte(free-1))
	}
	if free > 1 {
		about := byte(0)
		if flags&randomAccess != 0 {
			about |= 0x40
		}
		fill := free - 2
		if clock != nil {
			about |= 0x10
			fill -= 6
		}
		w.out = append(w.out, about)
		if clock != nil {
			w.out = binary.BigEndian.AppendUint32(w.out, uint32(*clock>>1))
			w.out = append(w.out, byte(*clock<<7)|0x7e, 0)
		}
		for range fill {
			w.out = append(w.out, 0xff)
		}
	}
	w.out = append(w.out, payload...)
}

// frame writes a frame. The last frame of a track is spread over extra packets of one byte each,
// until the track's continuity counter is back at 0.
func (w *writer) frame(f Frame, last bool) {
	pid, head := f.pid(), f.header()
	data := append(head, f.Data...)
	single := 0
	for last && (w.counts[pid]+f.packets(len(data)-single)+single)%cycle != 0 {
		if single++; single > len(f.Data) { // too small: players will notice a gap and continue
			single = 0
			break
		}
	}
	flags := unitStart
	if f.Key {
		flags |= randomAccess
	}
	var clock *int64
	room := body
	if !f.Sound {
		clock, room = new(f.Due+timeOffset-clockLag), body-clockSize
	}
	for rest := data[:len(data)-single]; len(rest) > 0; {
		n := min(room, len(rest))
		w.packet(pid, flags, clock, rest[:n])
		rest, flags, clock, room = rest[n:], 0, nil, body
	}
	for _, b := range data[len(data)-single:] {
		w.packet(pid, 0, nil, []byte{b})
	}
}

// tables writes the program association and program map tables (section 2.4.4).
func (w *writer) tables() {
	w.table(0, []byte{0x00, 0xb0, 0, 0, 1, 0xc1, 0, 0, 0, 1, 0xe0 | tablePID>>8, tablePID & 0xff})
	video := byte(0x1b)
	if w.film.HEVC {
		video = 0x24
	}
	tracks := []byte{0x02, 0xb0, 0, 0, 1, 0xc1, 0, 0, 0xe0 | videoPID>>8, videoPID & 0xff, 0xf0, 0, video, 0xe0 | videoPID>>8, videoPID & 0xff, 0xf0, 0}
	if w.film.Sound && w.film.AC3 {
		tracks = append(tracks, 0x81, 0xe0|audioPID>>8, audioPID&0xff, 0xf0, 6, 0x05, 4, 'A', 'C', '-', '3') // with its registration descriptor
	} else if w.film.Sound {
		tracks = append(tracks, 0x0f, 0xe0|audioPID>>8, audioPID&0xff, 0xf0, 0)
	}
	w.table(tablePID, tracks)
}

func (w *writer) table(pid int, section []byte) {
	section[2] = byte(len(section) + 1) // length of the rest, including the checksum
	section = binary.BigEndian.AppendUint32(section, checksum(section))
	payload := append([]byte{0}, section...)
	for len(payload) < body {
		payload = append(payload, 0xff)
	}
	w.packet(pid, unitStart, nil, payload)
}

// checksum returns the CRC of a table (annex A).
func checksum(data []byte) uint32 {
	sum := ^uint32(0)
	for _, b := range data {
		sum ^= uint32(b) << 24
		for range 8 {
			carry := sum >> 31
			sum = sum<<1 ^ carry*0x04c11db7
		}
	}
	return sum
}
