package matroska

import (
	"encoding/binary"
	"iter"

	"malla/node/media/internal/binio"
)

// maxCluster is the size in bytes of the largest cluster that is loaded. Muxers aim at 5 MB.
const maxCluster = 128 << 20

// A cluster is the content of a cluster in memory.
type cluster struct {
	at   int64 // offset in the file
	body []byte
}

// clusters iterates over the clusters from an offset, up to any other element. Each is valid until the next.
func clusters(r *binio.Reader, at int64) iter.Seq[cluster] {
	return func(yield func(cluster) bool) {
		var buffer []byte
		for at < r.Size {
			id, size, head, _ := readHeader(r, at) // r remembers read errors
			at += head
			if id != idCluster || size < 0 || size > min(maxCluster, r.Size-at) {
				return
			}
			if size > int64(len(buffer)) {
				buffer = make([]byte, size)
			}
			if !yield(cluster{at, r.ReadInto(buffer[:size], at)}) {
				return
			}
			at += size
		}
	}
}

// A block is a part of a [cluster] (RFC 9559, section 10).
type block struct {
	track uint64
	body  []byte // the time, the flags and the frames
}

// ticks returns the time of the block within its cluster.
func (b block) ticks() int64 { return int64(int16(binary.BigEndian.Uint16(b.body))) }

func (c cluster) blocks() (all []block) {
	for _, e := range elements(c.body) {
		switch e.id {
		case idGroup:
			e.body = childOf(e.body, idBlock)
		case idSimpleBlock:
		default:
			continue
		}
		if track, n := readSize(e.body); n > 0 && len(e.body) >= n+3 {
			all = append(all, block{track, e.body[n:]})
		}
	}
	return all
}

// firstBlock returns the first block of a track and its time in ticks, if it is near the start of the file.
func firstBlock(r *binio.Reader, track uint64) (_ block, ticks int64, ok bool) {
	const mostClusters, mostBytes = 16, 8 << 20
	first, seen := FirstCluster(r), 0
	for c := range clusters(r, first) {
		for _, b := range c.blocks() {
			if b.track == track {
				return b, int64(numberOf(c.body, idTimestamp)) + b.ticks(), true
			}
		}
		seen++
		if seen == mostClusters || c.at+int64(len(c.body))-first > mostBytes {
			break
		}
	}
	return block{}, 0, false
}
