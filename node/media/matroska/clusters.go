package matroska

import (
	"encoding/binary"
	"iter"
	"slices"

	"malla/node/media/internal/binio"
)

// maxCluster is the size in bytes of the largest cluster that is loaded. Muxers aim at 5 MB.
const maxCluster = 128 << 20

// A cluster is the content of a cluster in memory.
type cluster struct {
	at   int64 // offset in the file
	body []byte
}

// clusters iterates over the clusters of FFmpeg's output from an offset, up to any other element. Each is valid until the next.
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

// parseBlock splits the content of a Block or SimpleBlock element. ok is false if it is too short.
func parseBlock(content []byte) (_ block, ok bool) {
	track, n := readSize(content)
	return block{track, content[n:]}, n > 0 && len(content) >= n+3
}

// blocks iterates over the blocks of the cluster.
func (c cluster) blocks(yield func(block) bool) {
	for e := range eachElement(c.body) {
		switch e.id {
		case idGroup:
			e.body = childOf(e.body, idBlock)
		case idSimpleBlock:
		default:
			continue
		}
		if b, ok := parseBlock(e.body); ok && !yield(b) {
			return
		}
	}
}

// A firstBlock is the start of the first block of a track.
type firstBlock struct {
	body  []byte // as in a [block]
	ticks int64  // since the start of the file
}

// firstBlocks returns the first blocks by the numbers of these tracks, if they are near the start of the file. It loads
// no cluster, because those of an input can have any size.
func firstBlocks(r *binio.Reader, tracks ...uint64) map[uint64]firstBlock {
	const mostSteps, mostBytes, longestStart, longestNumber = 20_000, 8 << 20, 64 << 10, 8
	found := map[uint64]firstBlock{}
	first, clusterTicks := FirstCluster(r), int64(0)
	for at, steps := first, 0; steps < mostSteps && len(found) < len(tracks); steps++ {
		id, size, head, _ := readHeader(r, at) // r remembers read errors
		if id == idCluster && at-first > mostBytes {
			break
		}
		if id == idCluster || id == idGroup {
			size = 0 // its children follow
		}
		if head == 0 || size < 0 {
			break
		}
		at += head
		start := func(n int64) []byte { return r.ReadUpTo(at, int(min(size, n))) }

		switch id {
		case idTimestamp:
			clusterTicks = int64(binio.Uint(start(longestNumber)))
		case idBlock, idSimpleBlock:
			track, _ := readSize(start(longestNumber))
			if _, seen := found[track]; seen || !slices.Contains(tracks, track) {
				break
			}
			b, ok := parseBlock(start(longestStart))
			if !ok {
				return found
			}
			found[track] = firstBlock{b.body, clusterTicks + b.ticks()}
		}
		at += size
	}
	return found
}
