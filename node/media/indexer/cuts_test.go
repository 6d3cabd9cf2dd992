package indexer

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// packetTableOf lists packets of 100 bytes from offset 1000 on. Each is given as its time and flags, such as 40K.
func packetTableOf(t *testing.T, packets string) *PacketTable {
	t.Helper()
	rows := [][]string{{"stream", "25/1", "1/1000"}}
	for i, p := range strings.Fields(packets) {
		pts := strings.TrimRight(p, "KD")
		rows = append(rows, []string{"packet", pts, "100", strconv.Itoa(1000 + 100*i), p[len(pts):]})
	}
	table := &PacketTable{}
	for _, row := range rows {
		if err := table.Take(row); err != nil {
			t.Fatal(err)
		}
	}
	return table
}

func TestCutsAreKeyframesThatNoEarlierFrameCrosses(t *testing.T) {
	for _, row := range []struct {
		name, packets string
		clusters      []int64
		pictures      []int64
		keys          []media.Key
	}{
		{"the groups are closed", "1K 3 2 4K 5K", nil, []int64{1, 2, 3, 4, 5},
			[]media.Key{{Picture: 0, Pos: 1000, Gap: 3}, {Picture: 3, Pos: 1300, Gap: 1}, {Picture: 4, Pos: 1400, Gap: 0}}},
		{"a later frame is shown before the keyframe", "1K 3K 4 2 5K", nil, []int64{1, 2, 3, 4, 5},
			[]media.Key{{Picture: 0, Pos: 1000, Gap: 2}, {Picture: 2, Pos: 1100, Gap: 2, Open: true}, {Picture: 4, Pos: 1400, Gap: 0}}},
		{"an earlier frame is shown after the keyframe", "1K 4 2 3K 5", nil, []int64{1, 2, 3, 4, 5}, []media.Key{{Picture: 0, Pos: 1000, Gap: 2}}},
		{"keyframes share their times", "1K 2 2K 3K 3", nil, []int64{1, 2, 2, 3, 3}, []media.Key{{Picture: 0, Pos: 1000, Gap: 1}}},
		{"an edit list hides frames", "1KD 2D 3 4K 6KD", nil, []int64{3, 4}, []media.Key{{Picture: 1, Pos: 1300, Gap: 2}}},
		{"times are negative", "-2K -1", nil, []int64{-2, -1}, []media.Key{{Picture: 0, Pos: 1000, Gap: 0}}},
		{"reading starts at a cluster", "1K 2 3K", []int64{990, 1090, 1201}, []int64{1, 2, 3},
			[]media.Key{{Picture: 0, Pos: 990, Gap: 2}, {Picture: 2, Pos: 1090, Gap: 0}}},
	} {
		pictures, keys := packetTableOf(t, row.packets).cuts(demux.Layout{Clusters: row.clusters})
		if !slices.Equal(pictures, row.pictures) || !slices.Equal(keys, row.keys) {
			t.Errorf("%s: got %v with keys %v, want %v with keys %v", row.name, pictures, keys, row.pictures, row.keys)
		}
	}
}

func TestCutsNeedExactTimes(t *testing.T) {
	for _, row := range []struct {
		name, packets string
		clock         int64
		want          bool
	}{
		{"ticks are microseconds", "1K 2", 1_000_000, true},
		{"ticks are shorter", "1K 2", 1_000_001, false},
		{"the time base is unknown", "1K 2", 0, false},
		{"a frame has no time", "1K N/A 3", 1000, false},
		{"all frames are hidden", "1KD 2D", 1000, false},
		{"eight frames repeat a time", "1K" + strings.Repeat(" 1", 8), 1000, true},
		{"nine frames repeat a time", "1K" + strings.Repeat(" 1", 9), 1000, false},
	} {
		table := packetTableOf(t, row.packets)
		table.base.Den = row.clock
		if got := table.index(media.Index{Size: 1 << 20}, demux.Layout{}).Unfit; (got == "") != row.want {
			t.Errorf("%s: got %q, want cuts: %t", row.name, got, row.want)
		}
	}
}

func TestCutsNeedTheWholeFileIfItIsNotInOrder(t *testing.T) {
	all := []media.Span{{From: 0, To: 9 << 20}}
	for _, row := range []struct {
		name string
		lay  demux.Layout
		last int64 // position of the last packet
		want []media.Span
	}{
		{"the packets are in order", demux.Layout{Head: []media.Span{{From: 5 << 20, To: 6 << 20}}},
			1200, []media.Span{{From: 0, To: 1<<20 + 1300}, {From: 5 << 20, To: 6 << 20}}},
		{"a packet is stored before an earlier one", demux.Layout{}, 1050, all},
		{"the demuxer reads everything", demux.Layout{Whole: true}, 1200, all},
	} {
		table := packetTableOf(t, "1K 2 3")
		table.packets[2].Pos = row.last
		if got := table.index(media.Index{Size: 9 << 20}, row.lay).Head; !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
}
