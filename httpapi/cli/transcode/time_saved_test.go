package transcode

import (
	"math"
	"testing"
	"time"

	"malla/httpapi/api"
)

func TestTimeSavedByAFolder(t *testing.T) {
	song := func(node string, from, to int64) api.Job {
		task := api.Task{Kind: "convert", State: "finished", Node: node, AssignedAt: time.Unix(from, 0), FinishedAt: time.Unix(to, 0)}
		task.Took = float64(to - from)
		return api.Job{InputSize: 100, Tasks: []api.Task{task}}
	}
	starved := func(job api.Job) api.Job {
		job.Tasks[0].CPU = job.Tasks[0].Took / 2
		return job
	}
	for name, tc := range map[string]struct {
		jobs []api.Job
		want float64
	}{
		"nothing was converted":         {nil, 0},
		"the mesh knows it for one job": {[]api.Job{{TimeSaved: 42}}, 42},
		"results were reused":           {[]api.Job{{}, {}}, 0},
		"one node with several slots":   {[]api.Job{song("a", 0, 10), song("a", 5, 15), song("a", 0, 20)}, 0},
		"two equal nodes":               {[]api.Job{song("a", 0, 10), song("b", 0, 10)}, 10},
		"two nodes on one processor":    {[]api.Job{starved(song("a", 0, 10)), starved(song("b", 0, 10))}, 0},
		"a slow node saves little":      {[]api.Job{song("a", 20, 30), song("a", 0, 10), song("a", 10, 20), song("b", 0, 30)}, 10},
		"nodes that took turns":         {[]api.Job{song("a", 0, 10), song("b", 50, 60)}, 0},
		"a pause is not work":           {[]api.Job{song("a", 0, 10), song("b", 0, 10), song("a", 90, 100)}, 10},
	} {
		var work meshWork
		for _, job := range tc.jobs {
			work.add(job)
		}
		if got := work.saved(); math.Abs(got-tc.want) > 0.01 {
			t.Errorf("%s: got %v s, want %v", name, got, tc.want)
		}
	}
}
