package plan

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func perScene(o spec.Options) (Plan, media.Index) {
	info, x := plantest.Feature720(60)
	o.PerScene, o.TargetSSIM = spec.On, 0.98
	return New(spectest.To("mkv", o).AtCRF(25), info), x
}

func TestScenesCoverTheSegmentAndAreLongEnough(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	p, x := perScene(spec.Options{})
	for range 200 {
		part := media.Segment{From: random.IntN(100), To: 200 + random.IntN(len(x.Pictures)-200)}
		changes := make([]int, random.IntN(60))
		for i := range changes {
			changes[i] = random.IntN(len(x.Pictures))
		}
		slices.Sort(changes)
		from := part.From
		for _, scene := range p.Timeline(x).Scenes(part, changes) {
			if scene.From != from || SecondsOf(x, scene) < minSceneSeconds || scene.To-scene.From > 2*p.Video.KeyInterval() {
				t.Fatalf("got %+v after frame %d of %+v with the changes %v", scene, from, part, changes)
			}
			from = scene.To
		}
		if from != part.To {
			t.Fatalf("the scenes of %+v end at %d", part, from)
		}
	}
}

// The model encoder doubles its distortion every so many steps of CRF, and its fast preset is worse by some amount.
func TestSceneSearchReachesTheTargetWithFewEncodes(t *testing.T) {
	for _, o := range []spec.Options{{}, {Preset: "veryfast"}, {VideoCodec: spec.SVTAV1.Name}} {
		const scenes = 500
		random := rand.New(rand.NewPCG(1, 2))
		p, _ := perScene(o)
		search, missed, wasted, finals := NewSceneSearch(p), 0, 0, 0
		for range scenes {
			right, halving, gain := 12+17*random.Float64(), search.halving*(0.7+0.7*random.Float64()), 0.3+0.3*random.Float64()
			kept, keptScore := 0.0, 0.0
			for r, final, ok := search.Next(); ok; r, final, ok = search.Next() {
				worse := gain
				if final {
					worse, finals = 0, finals+1
				}
				if score := 1 - 0.02*math.Exp2((r.Video.CRF-right)/halving+worse); search.Add(r.Video.CRF, score, final) {
					kept, keptScore = r.Video.CRF, score
				}
			}
			if search.Finish(kept); keptScore < 0.98 {
				missed++
			} else if keptScore > 0.99 {
				wasted++
			}
		}
		if most := map[bool]float64{true: 1.3, false: 2.2}[search.probesScenes()]; missed+wasted > scenes/100 || float64(finals) > most*scenes {
			t.Errorf("%+v: %d of %d scenes miss the target and %d are twice as good, after %d full encodes", o, missed, scenes, wasted, finals)
		}
	}
}

func TestSceneSearchKeepsTheClosestIfNoneReachesTheTarget(t *testing.T) {
	p, _ := perScene(spec.Options{})
	search, kept, lowest := NewSceneSearch(p), 0.0, 99.0
	for r, final, ok := search.Next(); ok; r, final, ok = search.Next() {
		if search.Add(r.Video.CRF, 0.97-r.Video.CRF/1000, final) {
			kept = r.Video.CRF
		}
		if final {
			lowest = min(lowest, r.Video.CRF)
		}
	}
	got := note.Texts(p.Video.Quality().SceneNotes([]Scene{{Score: 0.98}, {Start: 3725.5, Score: 0.969}}))
	if kept != lowest || len(got) != 1 || !plantest.IsReason(got[0], "1:02:05") {
		t.Errorf("kept the CRF %v instead of %v, with the notes %q", kept, lowest, got)
	}
}

func TestScenesThatAreBlackHardlyRaiseTheXPSNR(t *testing.T) {
	v := Video{VideoSettings: spec.VideoSettings{Metric: ffmpeg.XPSNR}}
	if got := v.Quality().Total([]Measurement{{Frames: 10, Score: 30}, {Frames: 10, Score: ffmpeg.MaxScore}}).Score; math.Abs(got-36.02) > 0.01 {
		t.Errorf("got %v, want that of half the error", got)
	}
}

func TestSceneSearchStaysWithinItsRange(t *testing.T) {
	for codec, limits := range map[string][2]float64{spec.X264.Name: {10, 30}, spec.X265.Name: {10, 30}, spec.SVTAV1.Name: {10, 50}} {
		for i, score := range []float64{0.5, 0.99999} {
			p, _ := perScene(spec.Options{VideoCodec: codec})
			search, kept := NewSceneSearch(p), 0.0
			for r, final, ok := search.Next(); ok; r, final, ok = search.Next() {
				if search.Add(r.Video.CRF, score-r.Video.CRF/1e7, final) {
					kept = r.Video.CRF
				}
			}
			if kept != limits[i] {
				t.Errorf("%s: got the CRF %v for scores of %v, want %v", codec, kept, score, limits[i])
			}
		}
	}
}

// In this model, scenes need similar CRFs, and each score is noisy.
func TestSceneSearchReachesTheVisualScoreClosely(t *testing.T) {
	const scenes = 500
	random := rand.New(rand.NewPCG(1, 2))
	info, _ := plantest.Feature720(60)
	search, missed, wasted, encodes := NewSceneSearch(New(spectest.To("mkv", spec.Options{PerScene: spec.On}), info)), 0, 0.0, 0
	for range scenes {
		right, halving := 23.5+1.5*random.NormFloat64(), 3+2*random.Float64()
		kept, keptScore := 0.0, 0.0
		for r, final, ok := search.Next(); ok; r, final, ok = search.Next() {
			encodes++
			if score := 100 / (1 + math.Exp2((r.Video.CRF-right)/halving+0.07*random.NormFloat64())/4); search.Add(r.Video.CRF, score, final) {
				kept, keptScore = r.Video.CRF, score
			}
		}
		search.Finish(kept)
		wasted += (right - kept) / scenes
		if keptScore < visual.Limit {
			missed++
		}
	}
	if missed > 0 || wasted > 0.6 || encodes > 2.1*scenes {
		t.Errorf("%d of %d scenes miss the score, and their CRF is %.2f too low, after %d encodes", missed, scenes, wasted, encodes)
	}
}
