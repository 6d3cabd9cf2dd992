package plan

import (
	"slices"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
)

func TestSplitAddsFewKeyframesToAFilm(t *testing.T) {
	for codec, interval := range map[string]int{"libx264": 250, "libvpx-vp9": 128, "libsvtav1": 250} {
		for _, cost := range []float64{3000, 30_000, 100_000} {
			info, x := plantest.Feature720(3600)
			cuts, err := New(spectest.To("mkv", spec.Options{VideoCodec: codec}), info).Splitter(rateForCost(x, cost), []int{2, 2}).Split(x)
			if err != nil || cuts.Whole != "" {
				t.Fatal(err, cuts.Whole)
			}
			keyframes, unsplit := 0, len(x.Pictures)/interval
			for _, s := range cuts.Segments {
				keyframes += (s.To - s.From + interval - 1) / interval
			}
			if keyframes > unsplit*105/100 {
				t.Errorf("%s, %g CPU seconds: %d keyframes, but %d in one piece", codec, cost, keyframes, unsplit)
			}
		}
	}
}

func TestSplitPrefersSceneChanges(t *testing.T) {
	info, x := plantest.Feature720(40)
	x.Keys = keysAt(0, 50, 100, 130, 180, 229, 279, 300, 350)
	s := spectest.To("mp4", spec.Options{})
	cuts := Splitter{index: x, plan: New(s, info)}.naturalCuts()
	if !slices.Equal(cuts.scenes, []int{130, 300}) {
		t.Fatalf("scenes start at %v, want 130 and 300", cuts.scenes)
	}
	for wish, want := range map[float64]int{50: 0, 110: 130, 200: 130, 250: 300, 500: 550, 790: 550} {
		if got := cuts.nearest(0, wish, func(end int) bool { return end != 800 }); got != want {
			t.Errorf("%g frames wanted: got %d, want %d", wish, got, want)
		}
	}
}

func TestSplitAddsFewKeyframesOnManyMachines(t *testing.T) {
	const interval = 250
	for _, machines := range []int{2, 4, 16} {
		info, x := plantest.Feature720(1200)
		cuts, err := New(spectest.To("mp4", spec.Options{}), info).Splitter(rateForCost(x, 3000), slices.Repeat([]int{1}, machines)).Split(x)
		if err != nil || cuts.Whole != "" {
			t.Fatal(err, cuts.Whole)
		}
		keyframes, unsplit := 0, len(x.Pictures)/interval
		for _, s := range cuts.Segments {
			keyframes += (s.To - s.From + interval - 1) / interval
		}
		last := cuts.Segments[len(cuts.Segments)-1]
		if keyframes > unsplit*110/100 || last.To-last.From >= interval {
			t.Errorf("%d machines: %d keyframes, %d in one piece; the last segment is %+v", machines, keyframes, unsplit, last)
		}
	}
}
