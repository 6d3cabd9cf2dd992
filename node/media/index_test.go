package media

import (
	"slices"
	"testing"
)

func TestIndexNeedsTheBytesAroundASegment(t *testing.T) {
	x := Index{TimeBase: Rational{1, 25}, Size: 100 * mib, Head: []Span{{90 * mib, 91 * mib}, {mib, 2 * mib}},
		Keys: []Key{{10, 10 * mib, 40, false}, {50, 30 * mib, 50, false}, {100, 50 * mib, 2, false}, {102, 60 * mib, 48, false}, {150, 70 * mib, 0, false}}}
	for i := range int64(200) {
		x.Pictures = append(x.Pictures, 500+i)
	}
	for _, row := range []struct {
		name     string
		from, to int
		want     []Span // in MiB; FFmpeg may probe from 10 to 23
	}{
		{"it runs from keyframe to keyframe", 50, 100, []Span{{0, 2}, {10, 23}, {29, 52}, {90, 91}, {99, 100}}},
		{"it has one more frame at each end", 49, 101, []Span{{0, 2}, {9, 62}, {90, 91}, {99, 100}}},
		{"no keyframe is before it", 9, 50, []Span{{0, 32}, {90, 91}, {99, 100}}},
		{"no keyframe is after it", 150, 160, []Span{{0, 2}, {10, 23}, {69, 100}}},
		{"the seek may land on the previous keyframe", 100, 150, []Span{{0, 2}, {10, 23}, {29, 72}, {90, 91}, {99, 100}}},
	} {
		for i, s := range row.want {
			row.want[i] = Span{s.From * mib, s.To * mib}
		}
		if got := x.Needs(Segment{From: row.from, To: row.to}); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
	x.Size = 1000
	if got, want := x.Needs(Segment{From: 50, To: 100}), []Span{{0, 1000}}; !slices.Equal(got, want) {
		t.Errorf("a small file: got %v, want %v", got, want)
	}
}

func TestIndexSeeksBetweenAKeyframeAndTheNext(t *testing.T) {
	x := Index{TimeBase: Rational{1, 1000}}
	for gap, want := range map[int64]int64{0: 135_435, 30: 10_000, 270: 90_000, 271: 135_435} {
		if got := x.SeekMargin(Key{Gap: gap}); got != want {
			t.Errorf("a gap of %d ms: got %d µs, want %d", gap, got, want)
		}
	}
}

func TestIndexAddsFramesForTheDeinterlacer(t *testing.T) {
	x := Index{Pictures: make([]int64, 100)}
	for _, row := range []struct {
		video     Stream
		own, want [2]int
	}{
		{Stream{Codec: "h264", Height: 576}, [2]int{30, 60}, [2]int{30, 60}},
		{Stream{Codec: "h264", Height: 720, Interlaced: true}, [2]int{30, 60}, [2]int{18, 63}},
		{Stream{Codec: "dvvideo", Height: 576}, [2]int{5, 99}, [2]int{0, 100}},
		{Stream{Codec: "dvvideo", Height: 720}, [2]int{5, 99}, [2]int{5, 99}},
	} {
		row.video.Type, row.video.Width = "video", 960
		s := x.Around(Info{Streams: []Stream{row.video}}, Segment{From: row.own[0], To: row.own[1]})
		if got := [2]int{s.From, s.To}; got != row.want {
			t.Errorf("%s with %d lines: got frames %v, want %v", row.video.Codec, row.video.Height, got, row.want)
		}
	}
}
