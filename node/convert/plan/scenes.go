package plan

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// With per_scene, the task of a segment finds the scene changes in it, and encodes each scene at its own CRF. So a
// film can have any number of scenes, and its input is fetched only once.

// A Scene is a part of a video that was encoded at its own CRF.
type Scene struct {
	Start  float64 `json:"start"` // seconds of the output
	Frames int64   `json:"frames"`
	CRF    float64 `json:"crf"`
	Bytes  int64   `json:"bytes"`
	Score  float64 `json:"score"` // in the metric of the target
}

// sceneSegmentSeconds is the length below which segments would cut too many scenes apart.
const sceneSegmentSeconds = 5

// minSceneSeconds keeps flashes and quick cuts together. Each scene costs a keyframe, and several starts of FFmpeg.
const minSceneSeconds = 0.9

// Scenes cuts a segment at the frames at which its picture changes. They are in order. A long scene is also cut where
// it needs a keyframe anyway.
func (t Timeline) Scenes(part media.Segment, changes []int) (scenes []media.Segment) {
	p, x := t.plan, t.Index
	s := Splitter{index: x, plan: p}
	from := part.From
	cut := func(at int) {
		if s.mayEnd(from, at, part.To) && SecondsOf(x, media.Segment{From: from, To: at}) >= minSceneSeconds &&
			SecondsOf(x, media.Segment{From: at, To: part.To}) >= minSceneSeconds {
			scenes, from = append(scenes, media.Segment{From: from, To: at}), at
		}
	}
	const shortest = 200 // frames of a piece of a long scene
	interval := max(1, int(float64(p.Video.KeyInterval())/p.Video.framesPerInput()))
	interval *= (shortest + interval - 1) / interval
	for _, change := range append(slices.Clip(changes), part.To) {
		for at := from + interval; at+interval/4 < min(change, part.To); at += interval {
			cut(at)
		}
		cut(change)
	}
	return append(scenes, media.Segment{From: from, To: part.To})
}

// A SceneSearch finds the CRFs of the scenes of a segment, one after the other. Fast encodes predict each CRF, so
// that most scenes are encoded only once with the real settings. Its methods are pure.
type SceneSearch struct {
	sceneAim
	plan    Plan
	halving float64 // how much higher a CRF usually doubles the distortion
	probes  curve   // of the current scene
	finals  curve
	best    point // among the finals

	crfs, gains []float64 // of earlier scenes; a gain is the fidelity that the real settings add to that of a probe
}

// NewSceneSearch returns a search that starts at the CRF of the plan. Its first guesses were measured on real footage.
func NewSceneSearch(p Plan) *SceneSearch {
	gain, halving := 0.25, 2*p.Video.crfScale().halving
	if p.Video.Codec.Name == spec.X264.Name || p.Video.Codec.Name == spec.X265.Name {
		gain, halving = 0.55, 7.5
	}
	aim := meanAim
	if p.Video.Metric == ffmpeg.Visual {
		aim, halving = visualAim, p.Video.crfScale().visualHalving
	}
	return &SceneSearch{plan: p, sceneAim: aim, halving: halving, crfs: []float64{p.Video.CRF}, gains: []float64{gain, gain}}
}

// ProbedPart returns the frames of a scene that its fast encodes use: a second, from the keyframe before its middle.
func (t Timeline) ProbedPart(scene media.Segment) media.Segment {
	const fewest, most = 12, 24
	frames := min(max((scene.To-scene.From)/4, fewest), most)
	key, _ := t.Index.KeyAt((scene.From + scene.To) / 2)
	from := max(scene.From, key.Picture)
	if from+frames > scene.To || !(Splitter{index: t.Index, plan: t.plan}).longEnough(from, from+frames) {
		return scene
	}
	return media.Segment{From: from, To: from + frames}
}

// oneCRF returns the conversion of a single scene.
func (s *SceneSearch) oneCRF(crf float64) spec.Request {
	r := s.plan.AtCRF(crf)
	r.Video.PerScene = false
	return r
}

// probesScenes reports whether a faster preset saves enough time. It predicts a visual score worse than the earlier scenes do.
func (s *SceneSearch) probesScenes() bool {
	return s.plan.Video.Metric != ffmpeg.Visual && s.plan.Video.Speed() > slices.Index(spec.Presets, "veryfast")
}

// probe returns the fast conversion of a scene.
func (s *SceneSearch) probe(crf float64) spec.Request {
	r := s.oneCRF(crf)
	if s.probesScenes() {
		r.Video.Preset, r.Video.KeepsTree = "ultrafast", true
	}
	return r
}

const maxProbes = 2

// A sceneAim says how closely the search for one scene meets the target.
type sceneAim struct {
	maxFinals int
	safety    float64 // fidelity above the target to aim at, because a miss costs another encode
	farOff    float64 // fidelity beyond which a first try is not good enough
}

// At one CRF, the visual scores of scenes differ far less than mean scores do. So only a close search saves anything.
var (
	meanAim   = sceneAim{maxFinals: 3, safety: 0.17, farOff: 0.45}
	visualAim = sceneAim{maxFinals: 4, safety: 0.15, farOff: 0.2}
)

// Next returns the next encode of the current scene. final means that it has the real settings. ok is false if the best of those will do.
func (s *SceneSearch) Next() (r spec.Request, final, ok bool) {
	v := s.plan.Video
	scale, target := s.scale(), v.Quality().fidelity(v.Target)
	usual := s.halving
	probes := s.probesScenes()
	switch {
	case s.probes == nil && s.finals == nil:
		return s.probe(scale.nearest(mean(s.crfs))), !probes, true
	case s.finals == nil:
		aim := target + s.safety - mean(s.gains)
		crf, _ := s.probes.solve(aim, usual)
		crf, last := scale.nearest(crf), s.probes[len(s.probes)-1]
		if len(s.probes) < maxProbes && math.Abs(last.log-aim) > s.farOff && crf != last.crf {
			return s.probe(crf), false, true
		}
		return s.oneCRF(crf), true, true
	}
	if s.probes != nil {
		_, usual = s.probes.solve(target, usual)
	}
	known := s.finals
	if v.Metric == ffmpeg.Visual { // the score of the worst moment is too noisy for a slope
		known = known[len(known)-1:]
	}
	crf, _ := known.solve(target+s.safety/2*float64(len(s.finals)), usual)
	if best, lower, stuck := s.finals.peak(target); stuck && v.MaxBitrate != 0 {
		crf = (best + lower) / 2
	}
	crf = scale.nearest(crf)
	tolerated := 2 * s.farOff
	if !probes && len(s.finals) == 1 { // it was only a probe
		tolerated = s.farOff
	}
	if s.best.log < target {
		crf = min(crf, scale.nearest(s.best.crf-scale.step))
	}
	again := s.best.log < target || s.best.log > target+tolerated && crf > s.best.crf
	tried := slices.ContainsFunc(s.finals, func(p point) bool { return p.crf == crf })
	return s.oneCRF(crf), true, again && !tried && len(s.finals) < s.maxFinals
}

// Add records the score of the encode from [SceneSearch.Next]. It reports whether that is the best final one so far:
// the smallest that reaches the target, or else the closest.
func (s *SceneSearch) Add(crf, score float64, final bool) (best bool) {
	v := s.plan.Video
	now, target := point{crf, v.Quality().fidelity(score)}, v.Quality().fidelity(v.Target)
	if !final {
		s.probes = append(s.probes, now)
		return false
	}
	if best = s.finals == nil || s.best.log < target && now.log > s.best.log || now.log >= target && crf > s.best.crf; best {
		s.best = now
	}
	s.finals = append(s.finals, now)
	return best
}

// Finish ends the current scene, which got a CRF.
func (s *SceneSearch) Finish(crf float64) {
	if n := len(s.probes); n > 0 {
		probe, final := s.probes[n-1], s.finals[0]
		_, halving := s.probes.solve(probe.log, s.halving)
		s.gains = append(s.gains, min(max(final.log-probe.log+(final.crf-probe.crf)/halving, -1), 1))
	}
	s.crfs, s.probes, s.finals = append(s.crfs, crf), nil, nil
}

// MeanCRF returns about the mean CRF of the scenes, if the whole video would just reach its target at crf.
func (s *SceneSearch) MeanCRF(crf float64) float64 {
	return s.scale().nearest(crf - s.safety*s.halving)
}

// scale returns the CRFs that scenes may have. They must stay below 58, from which SVT-AV1 4.1 writes another sequence header.
func (s *SceneSearch) scale() crfScale {
	scale := s.plan.Video.crfScale()
	scale.least, scale.most = scale.leastInScene, scale.mostInScene
	return scale
}

func mean(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// SceneNotes returns a note that names the scenes which miss the target.
func (q Quality) SceneNotes(scenes []Scene) []note.Note {
	const mostNamed = 10
	var times []string
	for _, s := range scenes {
		if s.Score < q.target {
			at := int(s.Start)
			times = append(times, fmt.Sprintf("%d:%02d:%02d", at/3600, at/60%60, at%60))
		}
	}
	missed := len(times)
	if missed == 0 {
		return nil
	}
	if missed > mostNamed {
		times = append(times[:mostNamed], "…")
	}
	notes := []note.Note{note.ScenesBelowTarget.With(strconv.Itoa(missed), strconv.Itoa(len(scenes)), strings.Join(times, ", "))}
	if q.capped {
		notes = append(notes, note.CeilingLowersScore.With())
	}
	return notes
}
