package mp4

import (
	"encoding/binary"
	"io"
	"math"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// ListPackets lists all packets of a track from its sample table. It returns nil unless they begin like first,
// and FFmpeg would read the others in the same way.
func ListPackets(f io.ReaderAt, size int64, stream int, first demux.ProbedTrack) []demux.Packet {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	t := &track{file: r}
	moov := findOnly(r, box{to: size}, "moov")
	parts, _ := boxesIn(r, moov.from, moov.to)
	var trak box
	for _, a := range parts {
		if a.kind == "mvex" {
			return nil
		} else if a.kind == "trak" {
			stream--
			if stream == -1 {
				trak = a
			}
		}
	}
	var inMovie, inTrack bool
	t.movieTimeBase, _, inMovie = timeHeader(r.ReadUpTo(findOnly(r, moov, "mvhd").from, 32))
	t.timeBase, _, inTrack = timeHeader(r.ReadUpTo(findOnly(r, trak, "mdia", "mdhd").from, 32))
	if trak.kind == "" || !inMovie || !inTrack || !first.TimeBase.Valid() || t.timeBase.Compare(first.TimeBase) != 0 {
		return nil
	}
	shown, zero, ok := t.shown(findOnly(r, trak, "edts", "elst"))
	table := findOnly(r, trak, "mdia", "minf", "stbl")
	all := sampleSizes(r, table)
	if !ok || len(first.Packets) == 0 || len(all) < len(first.Packets) ||
		!sampleOffsets(r, table, all) || !sampleTimes(r, table, all) || !syncSamples(r, table, all) || r.Err != nil {
		return nil
	}
	shift := first.Packets[0].PTS - all[0].PTS
	for i := range all {
		p := &all[i]
		at := zero + float64(p.PTS)*t.timeBase.Float()
		p.PTS += shift
		if at < shown.From-1e-9 || at >= shown.To-1e-9 || p.Size <= 0 ||
			p.Pos > size-int64(p.Size) || i < len(first.Packets) && *p != first.Packets[i] {
			return nil
		}
	}
	return all
}

// sampleSizes returns a packet for each sample, or nil.
func sampleSizes(r *binio.Reader, table box) (all []demux.Packet) {
	sizes := findOnly(r, table, "stsz")
	if b := r.Read(sizes.from, 12); sizes.kind == "" || b == nil || binary.BigEndian.Uint32(b[4:]) != 0 {
		return nil // if all have one size, FFmpeg may merge them
	}
	if !eachRow(r, sizes, 12, 1, func(row []byte) bool {
		all = append(all, demux.Packet{Size: int32(binary.BigEndian.Uint32(row))})
		return len(all) < media.MaxFrames
	}) {
		return nil
	}
	return all
}

func sampleOffsets(r *binio.Reader, table box, all []demux.Packet) bool {
	type run struct{ chunk, samples uint32 }
	var runs []run
	if !eachRow(r, findOnly(r, table, "stsc"), 8, 3, func(row []byte) bool {
		runs = append(runs, run{binary.BigEndian.Uint32(row), binary.BigEndian.Uint32(row[4:])})
		return len(runs) <= len(all)
	}) || len(runs) == 0 {
		return false
	}
	offsets, columns := findOnly(r, table, "stco"), 1
	if offsets.kind == "" {
		offsets, columns = findOnly(r, table, "co64"), 2
	}
	chunk := uint32(0)
	return eachRow(r, offsets, 8, columns, func(row []byte) bool {
		chunk++
		if len(runs) > 1 && runs[1].chunk == chunk {
			runs = runs[1:]
		}
		pos, n := binio.Uint(row[:4*columns]), uint64(runs[0].samples)
		if n == 0 || n > uint64(len(all)) || pos > math.MaxInt64/2 {
			return false
		}
		for i := range all[:n] {
			all[i].Pos = int64(pos)
			pos += uint64(uint32(all[i].Size))
		}
		all = all[n:]
		return true
	}) && len(all) == 0
}

func sampleTimes(r *binio.Reader, table box, all []demux.Packet) bool {
	// each calls do with the value of every sample in a table of runs.
	each := func(runs box, do func(p *demux.Packet, value int64) bool) bool {
		rest := all
		return eachRow(r, runs, 8, 2, func(row []byte) bool {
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
	due, delays := int64(0), findOnly(r, table, "ctts")
	return each(findOnly(r, table, "stts"), func(p *demux.Packet, step int64) bool {
		p.PTS, due = due, due+step
		return step > 0 && step < longest || step == 0 && p == &all[len(all)-1]
	}) && (delays.kind == "" || each(delays, func(p *demux.Packet, delay int64) bool {
		p.PTS += delay
		return max(delay, -delay) < longest
	}))
}

func syncSamples(r *binio.Reader, table box, all []demux.Packet) bool {
	boxes, _ := boxesIn(r, table.from, table.to)
	for _, a := range boxes {
		if a.kind == "stps" || a.kind == "sbgp" && string(r.Read(a.from+4, 4)) == "rap " { // these add keyframes
			return false
		}
	}
	sync := findOnly(r, table, "stss")
	if sync.kind == "" {
		for i := range all {
			all[i].Key = true
		}
		return true
	}
	last := uint32(0)
	return eachRow(r, sync, 8, 1, func(row []byte) bool {
		n := binary.BigEndian.Uint32(row)
		if n <= last || uint64(n) > uint64(len(all)) {
			return false
		}
		all[n-1].Key, last = true, n
		return true
	})
}
