package rules_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A splitRule replaces a film on two nodes.
type splitRule struct {
	seconds int
	source  string // arguments of its encoder
	options string // of the rule's preset, besides a slow speed that makes the mesh split the film
	spoil   string // a line of bash that runs before each segment. $once is a path that does not exist at first
}

// run returns the finished rule and its job, and how often the whole film was decoded.
func (s splitRule) run(t *testing.T) (rule api.Rule, job api.Job, wholeProofs int) {
	dir, ctx := t.TempDir(), t.Context()
	fast := ffmpegtest.FastSegments(t, "ultrafast", "once="+filepath.Join(dir, "once")+"; "+s.spoil)
	const watch = `[[ $* != *showinfo@original* || $* == *trim=* ]] || echo >>%s; exec %s "$@"`
	tools := ffmpegtest.Scripted(t, fmt.Sprintf(watch, filepath.Join(dir, "whole"), fast.FFmpeg), "")
	m := nodetest.New(t, 2, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
	h := &home{m.Node(0).User("ana"), t, m}
	must(h.SavePreset(ctx, api.NewPreset{Name: "slow", Format: "mkv", Options: []byte(`{"preset": "veryslow", "copy": "never", ` + s.options + `}`)}))

	picture := fmt.Sprintf("smptebars=s=320x240:r=10:d=%d,scroll=h=0.01", s.seconds)
	original := e2e.Encode(t, "a.mkv", strings.Fields("-f lavfi -i "+picture+" "+s.source)...)
	id := h.put("Films/a.mkv", original)
	rule = h.idle(h.add(api.NewRule{Folder: new("Films"), Preset: "slow", Replace: true}))
	if now := h.get("/media/" + id); rule.Replaced == 1 {
		checkNothingIsLost(t, original, now, "null")
	} else if rule.Skipped != 1 || !bytes.Equal(now, original) {
		t.Fatalf("got %+v, want the file replaced or kept", rule)
	}
	logged, _ := os.ReadFile(filepath.Join(dir, "whole")) // it is missing without any
	return rule, must(h.Job(ctx, must(h.Jobs(ctx, "", 0))[0].ID)), len(logged)
}

// brighter makes the first segment that is encoded too bright by some steps.
func brighter(steps int) string {
	return fmt.Sprintf(`mkdir $once 2>/dev/null && set -- "${@/#trim=/lutyuv=y=val+%d,trim=}"`, steps)
}

func TestReplacingEncodesOnlyAPoorSegmentAgain(t *testing.T) {
	t.Parallel()
	rule, job, wholeProofs := splitRule{seconds: 30, source: wasteful, options: `"crf": 12`, spoil: brighter(1)}.run(t)
	lowered := slices.DeleteFunc(job.Tasks, func(k api.Task) bool { return k.Kind != "segment" || k.CRF == 12 })
	if rule.Replaced != 1 || job.Segments < 2 || len(lowered) != 1 || lowered[0].CRF > 12 || !strings.Contains(fmt.Sprint(job.Notes), "lower CRF") {
		t.Errorf("got %+v, and %+v of %d segments with the notes %q; want the film replaced, with one lower CRF", rule, lowered, job.Segments, job.Notes)
	}
	if wholeProofs != 0 || job.Metric != "visual" || job.Score < 80 {
		t.Errorf("got %d decodings of the whole film and the %s score %v, want none and at least 80", wholeProofs, job.Metric, job.Score)
	}
}

func TestReplacingGivesUpEarly(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		splitRule
		reason string
	}{
		"lean":    {splitRule{seconds: 60, source: "-c:v libx264 -preset veryfast -crf 35 -g 50", options: `"crf": 12`}, "would probably have at least"},
		"poor":    {splitRule{seconds: 60, source: "-vf noise=c0s=60,gblur=2" + wasteful, options: `"crf": 34`}, "samples look different"},
		"spoiled": {splitRule{seconds: 30, source: wasteful, options: `"crf": 12`, spoil: brighter(4)}, "looks different at"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "lean")
			t.Parallel()
			rule, job, wholeProofs := row.run(t)
			if rule.Replaced != 0 || !strings.Contains(rule.Problems[0].Reason, row.reason) {
				t.Fatalf("got %+v, want the reason %q", rule, row.reason)
			}
			if job.Segments == job.SegmentsDone || row.spoil == "" && job.SegmentsDone > 0 || wholeProofs != 0 || job.SizeReduction != nil {
				t.Errorf("got %+v and %d decodings of the whole film, want it ended early", job, wholeProofs)
			}
		})
	}
}

func TestReplacingBeginsAtTheCRFThatSamplesNeed(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const brighterAt12 = `if [[ $* == *"-crf 12 "* ]]; then
		echo >>$once
		(( $(wc -l <$once) <= 4 )) || exit 1
		set -- "${@/#trim=/lutyuv=y=val+1,trim=}"
	fi`
	rule, job, _ := splitRule{seconds: 60, source: wasteful, options: `"crf": 12`, spoil: brighterAt12}.run(t)
	if rule.Replaced != 1 || job.CRF >= 12 || job.Attempt != 1 {
		t.Errorf("got %+v after %+v, want it replaced, and only the four samples encoded at CRF 12", rule, job)
	}
}

func TestReplacingTakesALectureWhoseSamplesShowOnlySlides(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const slides = "-vf noise=c0s=40:c0f=t:enable='between(t,12,16)',drawbox=c=gray:t=fill:enable='not(between(t,12,16))' -c:v libx264 -qp 0 -g 20"
	rule, _, _ := splitRule{seconds: 60, source: slides, options: `"crf": 12`}.run(t)
	if rule.Replaced != 1 {
		t.Errorf("got %+v, want it replaced", rule)
	}
}

func TestReplacingWithATargetQuality(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	for _, options := range []string{`"per_scene": true`, `"target_ssim": 0.999`} {
		t.Run(options, func(t *testing.T) {
			rule, job, wholeProofs := splitRule{seconds: 60, source: wasteful, options: options}.run(t)
			if rule.Replaced != 1 || wholeProofs != 0 {
				t.Errorf("got %+v after %+v and %d decodings of the whole film, want it replaced without", rule, job, wholeProofs)
			}
		})
	}
}
