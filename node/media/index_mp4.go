package media

import (
	"encoding/binary"
	"io"
	"math"
)

// ListSamples reads the packets of a track from the sample table of an MP4 file (ISO/IEC 14496-12, sections 8.6
// and 8.7), whereas ffprobe would read the packets themselves. first is ffprobe's list of the first packets, which
// adds the frame rate and the start. It returns nil if FFmpeg reads the file differently, or may do so.
func ListSamples(f io.ReaderAt, size int64, stream int, first *PacketTable) *PacketTable {
	listed := *first
	listed.packets = samplePackets(f, size, stream, probedTrack{first.base, first.packets})
	if listed.packets == nil || first.missingPTS {
		return nil
	}
	return &listed
}

// A probedTrack is what ffprobe reports about the start of a track.
type probedTrack struct {
	base    Rational
	packets []packet
}

// samplePackets lists all packets of a track from its sample table. It returns nil unless they begin like first,
// and FFmpeg would read the others in the same way.
func samplePackets(f io.ReaderAt, size int64, stream int, first probedTrack) []packet {
	w := newFileReader(f, size)
	defer w.release()
	t := &track{file: w}
	moov := w.descendExactly(atom{to: size}, "moov")
	parts, _ := w.atoms(moov.from, moov.to)
	var trak atom
	for _, a := range parts {
		if a.kind == "mvex" {
			return nil
		} else if a.kind == "trak" {
			if stream--; stream == -1 {
				trak = a
			}
		}
	}
	var inMovie, inTrack bool
	t.movieTimeBase, _, inMovie = TimeHeader(w.readUpTo(w.descendExactly(moov, "mvhd").from, 32))
	t.timeBase, _, inTrack = TimeHeader(w.readUpTo(w.descendExactly(trak, "mdia", "mdhd").from, 32))
	if trak.kind == "" || !inMovie || !inTrack || !first.base.Valid() || t.timeBase.compare(first.base) != 0 {
		return nil
	}
	shown, zero, ok := t.shown(w.descendExactly(trak, "edts", "elst"))
	table := w.descendExactly(trak, "mdia", "minf", "stbl")
	all := w.sampleSizes(table)
	if !ok || len(first.packets) == 0 || len(all) < len(first.packets) ||
		!w.sampleOffsets(table, all) || !w.sampleTimes(table, all) || !w.syncSamples(table, all) || w.err != nil {
		return nil
	}
	shift := first.packets[0].pts - all[0].pts
	for i := range all {
		p := &all[i]
		at := zero + float64(p.pts)*t.timeBase.Float()
		if p.pts += shift; at < shown.From-1e-9 || at >= shown.To-1e-9 || p.size <= 0 ||
			p.pos > size-int64(p.size) || i < len(first.packets) && *p != first.packets[i] {
			return nil
		}
	}
	return all
}

// sampleSizes returns a packet for each sample, or nil.
func (w *fileReader) sampleSizes(table atom) (all []packet) {
	sizes := w.descendExactly(table, "stsz")
	if b := w.read(sizes.from, 12); sizes.kind == "" || b == nil || binary.BigEndian.Uint32(b[4:]) != 0 {
		return nil // if all have one size, FFmpeg may merge them
	}
	if !w.rows(sizes, 12, 1, func(row []byte) bool {
		all = append(all, packet{size: int32(binary.BigEndian.Uint32(row))})
		return len(all) < maxFrames
	}) {
		return nil
	}
	return all
}

func (w *fileReader) sampleOffsets(table atom, all []packet) bool {
	type run struct{ chunk, samples uint32 }
	var runs []run
	if !w.rows(w.descendExactly(table, "stsc"), 8, 3, func(row []byte) bool {
		runs = append(runs, run{binary.BigEndian.Uint32(row), binary.BigEndian.Uint32(row[4:])})
		return len(runs) <= len(all)
	}) || len(runs) == 0 {
		return false
	}
	offsets, columns := w.descendExactly(table, "stco"), 1
	if offsets.kind == "" {
		offsets, columns = w.descendExactly(table, "co64"), 2
	}
	chunk := uint32(0)
	return w.rows(offsets, 8, columns, func(row []byte) bool {
		if chunk++; len(runs) > 1 && runs[1].chunk == chunk {
			runs = runs[1:]
		}
		pos, n := bigEndian(row[:4*columns]), uint64(runs[0].samples)
		if n == 0 || n > uint64(len(all)) || pos > math.MaxInt64/2 {
			return false
		}
		for i := range all[:n] {
			all[i].pos = int64(pos)
			pos += uint64(uint32(all[i].size))
		}
		all = all[n:]
		return true
	}) && len(all) == 0
}

func (w *fileReader) sampleTimes(table atom, all []packet) bool {
	// each calls do with the value of every sample in a table of runs.
	each := func(runs atom, do func(p *packet, value int64) bool) bool {
		rest := all
		return w.rows(runs, 8, 2, func(row []byte) bool {
			n := uint64(binary.BigEndian.Uint32(row))
			for i := range min(n, uint64(len(rest))) {
				if !do(&rest[i], int64(int32(binary.BigEndian.Uint32(row[4:])))) {
					return false
				}
			}
			if n > uint64(len(rest)) {
				return false
			}
			rest = rest[n:]
			return true
		}) && len(rest) == 0
	}
	const longest = 1 << 28 // ticks; FFmpeg takes more for damage
	due, delays := int64(0), w.descendExactly(table, "ctts")
	return each(w.descendExactly(table, "stts"), func(p *packet, step int64) bool {
		p.pts, due = due, due+step
		return step > 0 && step < longest || step == 0 && p == &all[len(all)-1]
	}) && (delays.kind == "" || each(delays, func(p *packet, delay int64) bool {
		p.pts += delay
		return max(delay, -delay) < longest
	}))
}

func (w *fileReader) syncSamples(table atom, all []packet) bool {
	boxes, _ := w.atoms(table.from, table.to)
	for _, a := range boxes {
		if a.kind == "stps" || a.kind == "sbgp" && string(w.read(a.from+4, 4)) == "rap " { // these add keyframes
			return false
		}
	}
	sync := w.descendExactly(table, "stss")
	if sync.kind == "" {
		for i := range all {
			all[i].key = true
		}
		return true
	}
	last := uint32(0)
	return w.rows(sync, 8, 1, func(row []byte) bool {
		n := binary.BigEndian.Uint32(row)
		if n <= last || uint64(n) > uint64(len(all)) {
			return false
		}
		all[n-1].key, last = true, n
		return true
	})
}
