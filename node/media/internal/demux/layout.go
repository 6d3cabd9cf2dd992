package demux

import (
	"sort"

	"malla/node/media"
)

// A Layout says where a container keeps the data that its demuxer needs besides the packets.
type Layout struct {
	Head       []media.Span
	Whole      bool    // the demuxer reads the whole file
	Uncuttable string  // why the video cannot be cut
	Clusters   []int64 // offsets at which reading can start, ascending; nil means anywhere
	First      int64   // offset of the first packets
}

// Entry returns the offset at which to start reading to get the packet at pos.
func (l Layout) Entry(pos int64) int64 {
	i := sort.Search(len(l.Clusters), func(i int) bool { return l.Clusters[i] > pos })
	if i == 0 {
		return pos
	}
	return l.Clusters[i-1]
}

// MaxElements limits how many elements of a container are visited.
const MaxElements = 200_000
