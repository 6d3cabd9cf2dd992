package media

import (
	"math"
	"slices"
)

// maxLeading is the most frames that follow an open [Key] in the file but are shown before it.
const maxLeading = 32

// cuts returns the timestamps of all displayed frames, and the keyframes from which the video can be
// decoded: no frame decoded earlier is shown later.
func (t *PacketTable) cuts(lay layout) ([]int64, []Key) {
	shown := slices.DeleteFunc(slices.Clone(t.packets), func(p packet) bool { return p.discarded })
	pictures := make([]int64, len(shown))
	for i, p := range shown {
		pictures[i] = p.pts
	}
	slices.Sort(pictures)

	times := t.keyTimes()
	var keys []Key
	most := int64(math.MinInt64)
	for i, p := range shown {
		if p.key && most < p.pts {
			at, _ := slices.BinarySearch(pictures, p.pts)
			if unique := at+1 == len(pictures) || pictures[at+1] != p.pts; unique && at-i <= maxLeading {
				keys = append(keys, Key{Picture: at, Pos: lay.entry(p.pos), Gap: gap(times, p.pts), Open: at > i})
			}
		}
		most = max(most, p.pts)
	}
	return pictures, keys
}

// keyTimes returns the timestamps of all keyframes, including those of open GOPs, in ascending
// order.
func (t *PacketTable) keyTimes() []int64 {
	var times []int64
	for _, p := range t.packets {
		if p.key {
			times = append(times, p.pts)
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
