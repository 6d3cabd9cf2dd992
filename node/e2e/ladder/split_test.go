package ladder_test

import (
	"slices"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/e2e/ladder"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// A film is only split if it seems to take long, so these jobs ask for a slow preset, and [threeNodes] use a fast one.
const slowRungs = `{"ladder": "216p,144p", "preset": "veryslow"}`

// threeNodes starts a mesh. Each node has a hold for its segments.
func threeNodes(t *testing.T) (*nodetest.Mesh, []*e2e.TaskHold) {
	holds := []*e2e.TaskHold{e2e.NewTaskHold("segment"), e2e.NewTaskHold("segment"), e2e.NewTaskHold("segment")}
	// That is the fastest preset with B-frames. SVT-AV1 has numbers instead.
	tools := ffmpegtest.FastSegments(t, "superfast", `[[ $* != *libsvtav1* ]] || exec "$real" "$@"`)
	return nodetest.New(t, 3, func(i int, cfg *node.Config) {
		cfg.Slots, cfg.Logger, cfg.Timing.LooksRest = 1, holds[i].Logger(), time.Hour
		cfg.FFmpeg = tools
	}), holds
}

func wantSplit(t *testing.T, job httpapi.Job) {
	t.Helper()
	segments, nodes := 0, map[string]bool{}
	for _, task := range job.Tasks {
		if task.Kind == "segment" && task.State == "finished" {
			segments, nodes[task.Node] = segments+1, true
		}
	}
	if segments < 3 || len(nodes) < 2 {
		t.Errorf("got %d segments on %d nodes, want at least 3 on 2. %s", segments, len(nodes), job.Whole)
	}
}

func lasting(seconds float64, film ladder.Film) ladder.Film {
	film.Seconds = seconds
	return film
}

func TestLadderKeepsTheRulesWhenSplit(t *testing.T) {
	for name, c := range map[string]struct {
		film    ladder.Film
		options string
	}{
		"interlaced":            {lasting(31, interlaced), slowRungs},
		"HDR":                   {lasting(31, hdr), slowRungs},
		"120 frames per second": {lasting(19, fast), slowRungs},
		"variable frame rate":   {lasting(31, uneven), slowRungs},
		"late audio":            {lasting(31, lateAudio), slowRungs},
		"four minutes":          {lasting(240, ladder.Bilingual), slowRungs},
		"HEVC":                  {lasting(31, ladder.Bilingual), `{"ladder": "216p,144p", "video_codec": "hevc", "preset": "slow"}`},
		"AV1":                   {lasting(31, ladder.Bilingual), `{"ladder": "216p,144p", "video_codec": "av1"}`},
		"VP9":                   {lasting(61, ladder.Bilingual), `{"ladder": "216p,144p", "video_codec": "vp9"}`},
	} {
		t.Run(name, func(t *testing.T) {
			suite.Long(t)
			t.Parallel()
			source, dir := c.film.Make(t), t.TempDir()
			simnet.Run(t, func(t *testing.T) {
				m, _ := threeNodes(t)
				ana := m.Node(0).User("ana")
				wantSplit(t, ladder.Unpack(t, ana, ladder.Start(t, ana, source, c.options), dir))
			})
			wantRulesKept(t, dir, c.film)
		})
	}
}

func TestLadderKeepsTheRulesAfterAKilledNode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := lasting(31, ladder.Bilingual)
	source, dir := film.Make(t), t.TempDir()
	simnet.Run(t, func(t *testing.T) {
		m, holds := threeNodes(t)
		leader := m.Leader()
		ana := m.Others(leader)[0].User("ana")
		holds[leader].Arm()
		id := ladder.Start(t, ana, source, slowRungs)
		if !holds[leader].Wait() {
			t.Fatalf("the leader got no segment; why the film is whole: %q", e2e.WaitJob(t, ana, id).Whole)
		}
		m.Node(leader).Kill()

		job := ladder.Unpack(t, ana, id, dir)
		wantSplit(t, job)
		if !slices.ContainsFunc(job.Tasks, func(task httpapi.Task) bool { return task.Kind == "segment" && len(task.Attempts) > 0 }) {
			t.Errorf("got the tasks %+v, want a repeated segment", job.Tasks)
		}
	})
	wantRulesKept(t, dir, film)
}
