package ladder

import (
	"fmt"
	"testing"

	"malla/node/media"
	"malla/node/media/mp4"
)

func TestAudioBeginsAtZeroWithoutGaps(t *testing.T) {
	for name, c := range map[string]struct {
		times []int64
		want  string // the number of each packet from 1; 0 is silence
	}{
		"priming":  {[]int64{-1024, 0, 1024}, "[2 3]"},
		"late":     {[]int64{3000, 4024}, "[0 0 0 1 2]"},
		"gap":      {[]int64{0, 1024, 5120, 6144}, "[1 2 0 0 0 3 4]"},
		"rounding": {[]int64{500, 1540, 2540, 3600}, "[1 2 3 4]"},
		"overlap":  {[]int64{0, 1024, 1100, 1200, 2224}, "[1 2 3 5]"},
	} {
		track := mp4.Track{TimeBase: media.Rational{Num: 1, Den: sampleRate}}
		for i, at := range c.times {
			track.Packets = append(track.Packets, mp4.Packet{PTS: at, Size: int32(i + 1)})
		}
		var got []int32
		for _, p := range steadyPackets(track) {
			got = append(got, p.Size)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestAudioSegmentsFollowTheVideoAndLoseNothing(t *testing.T) {
	video := []float64{6.006, 12.012, 14}
	for packets, want := range map[int]string{10: "[282 563 656]", 660: "[282 563 660]", 1200: "[282 563 844 1125 1200]"} {
		if got := fmt.Sprint(audioEnds(video, packets)); got != want {
			t.Errorf("%d packets: got the ends %s, want %s", packets, got, want)
		}
	}
}
