package indexer

import (
	"math"
	"slices"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// cuts returns the timestamps of all displayed frames, and the keyframes from which the video can be
// decoded: no frame decoded earlier is shown later.
func (t *PacketTable) cuts(lay demux.Layout) ([]int64, []media.Key) {
	shown := slices.DeleteFunc(slices.Clone(t.packets), func(p demux.Packet) bool { return p.Discarded })
	pictures := make([]int64, len(shown))
	for i, p := range shown {
		pictures[i] = p.PTS
	}
	slices.Sort(pictures)

	times := t.keyTimes()
	var keys []media.Key
	most := int64(math.MinInt64)
	for i, p := range shown {
		if p.Key && most < p.PTS {
			at, _ := slices.BinarySearch(pictures, p.PTS)
			if unique := at+1 == len(pictures) || pictures[at+1] != p.PTS; unique && at-i <= media.MaxLeading {
				keys = append(keys, media.Key{Picture: at, Pos: lay.Entry(p.Pos), Gap: gap(times, p.PTS), Open: at > i})
			}
		}
		most = max(most, p.PTS)
	}
	return pictures, keys
}

// keyTimes returns the timestamps of all keyframes, including those of open GOPs, in ascending
// order.
func (t *PacketTable) keyTimes() []int64 {
	var times []int64
	for _, p := range t.packets {
		if p.Key {
			times = append(times, p.PTS)
		}
	}
	slices.Sort(times)
	return times
}

// gap returns the distance from at to the next of times, or 0 if there is none.
func gap(times []int64, at int64) int64 {
	i, _ := slices.BinarySearch(times, at+1)
	if i == len(times) {
		return 0
	}
	return times[i] - at
}
