package indexer

import (
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/demux"
)

// TestPicturesWithOneTimeGetATickEach is about films that were cut without encoding.
func TestPicturesWithOneTimeGetATickEach(t *testing.T) {
	at := func(times ...int64) media.Index {
		return media.Index{TimeBase: media.Rational{Num: 1, Den: 1000}, Pictures: times, Keys: []media.Key{{Picture: 0}, {Picture: 2}}}
	}
	x := at(0, 40, 40, 40, 120)
	if !separateEqualTimes(&x) || !slices.Equal(x.Pictures, []int64{0, 40, 41, 42, 120}) || len(x.Keys) != 1 {
		t.Errorf("%+v", x)
	}
	x = at(0, 40, 80, 120)
	if !separateEqualTimes(&x) || len(x.Keys) != 2 {
		t.Errorf("%+v", x)
	}
	x = at(make([]int64, 100)...)
	if separateEqualTimes(&x) {
		t.Error("a film without times is cut")
	}
}

// FuzzPackets reads what an ffprobe might say of a hostile file.
func FuzzPackets(f *testing.F) {
	f.Add("packet|0|3150|48|K_\npacket|2048|1211|3198|__\npacket|1024|428|4667|KD\nstream|25/1|1/12800\nformat|0.000000\n")
	f.Add("packet|N/A|0|10|K_\nstream|0/0|1/25\nformat|N/A\n")
	f.Fuzz(func(t *testing.T, said string) {
		table := &PacketTable{max: 1000}
		for row := range strings.SplitSeq(said, "\n") {
			if table.Take(strings.Split(row, "|")) != nil {
				return
			}
		}
		x := table.index(media.Index{Size: 1 << 20}, demux.Layout{})
		data, err := x.MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}
		if err := new(media.Index).UnmarshalBinary(data); err != nil {
			t.Fatalf("what was indexed cannot be read: %+v", x)
		}
	})
}
