package jobs

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

var jobStart = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func second(n int) time.Time { return jobStart.Add(time.Duration(n) * time.Second) }

// ran returns a finished segment of 100 frames and 1000 bytes, with a cost of 10.
func ran(node state.NodeID, from, to int) *state.Task {
	return &state.Task{Kind: state.Segment, State: state.Finished, Node: node, Cost: 10, To: 100, AssignedAt: second(from), FinishedAt: second(to),
		Output: &state.Content{Blob: blobs.Blob{Size: 1000}}}
}

func runs(kind state.TaskKind, node state.NodeID, since int) *state.Task {
	return &state.Task{Kind: kind, State: state.Assigned, Node: node, Cost: 10, To: 100, AssignedAt: second(since)}
}

func waits(kind state.TaskKind, cost float64) *state.Task {
	return &state.Task{Kind: kind, State: state.Waiting, Cost: cost, To: 100}
}

func TestForecastCountsEveryStep(t *testing.T) {
	type tasks = []*state.Task
	two := slices.Repeat(tasks{waits(state.Segment, 10)}, 2)
	half := api.TaskProgress{Fraction: 0.5}
	quarterUploaded := &state.Upload{Begun: jobStart, Resumable: &state.Resumable{Length: 400, Stored: 100, Updated: second(15)}}
	for name, row := range map[string]struct {
		tasks    tasks
		progress api.TaskProgress // of each running task, after 15 s
		upload   *state.Upload
		want     string
	}{
		"nothing is known while the input is fetched": {
			tasks{runs(state.Segment, "a", 0)}, api.TaskProgress{Fetching: true}, nil, "fetch, unknown, 0 fps, 0 bytes"},
		"two nodes share the rest, and the assembly follows": {
			append(tasks{ran("a", 0, 10), ran("b", 0, 10), runs(state.Segment, "a", 10), runs(state.Segment, "b", 10), waits(state.Assembly, 2)}, two...),
			half, nil, "encode, 17 s, 20 fps, 6050 bytes"},
		"a node that has gone does not count": {
			append(tasks{ran("a", 0, 10), ran("b", 0, 10), runs(state.Segment, "a", 10)}, two...), half, nil, "encode, 25 s, 10 fps, 5050 bytes"},
		"the last segment is not shared": {
			tasks{ran("a", 0, 10), ran("b", 4, 14), runs(state.Segment, "a", 10)}, half, nil, "encode, 5 s, 20 fps, 3050 bytes"},
		"slow audio outlasts the video": {
			tasks{ran("a", 0, 10), runs(state.Audio, "b", 0), waits(state.Assembly, 2)}, api.TaskProgress{Fraction: 0.25, Size: 400}, nil,
			"audio, 47 s, 0 fps, 1400 bytes"},
		"the last segment follows a slow upload": {
			append(tasks{ran("a", 0, 10)}, two...), half, quarterUploaded, "upload, 55 s, 0 fps, 3050 bytes"},
		"the audio follows it too": {
			append(tasks{ran("a", 0, 10), waits(state.Audio, 30)}, two...), half, quarterUploaded, "upload, 75 s, 0 fps, 3050 bytes"},
		"the assembly counts down": {
			tasks{ran("a", 0, 11), runs(state.Assembly, "a", 11)}, half, nil, "assembly, 6 s, 0 fps, 1050 bytes"},
		"a film in one piece": {
			tasks{runs(state.Convert, "a", 0)}, api.TaskProgress{Fraction: 0.25, FPS: 48, Size: 1e8}, nil, "encode, 46 s, 48 fps, 100000000 bytes"},
		"the time of reading it does not count as slow encoding": {
			tasks{runs(state.Convert, "a", 0)}, api.TaskProgress{Fraction: 0.25, PhaseLeft: 9}, nil, "encode, 9 s, 0 fps, 0 bytes"},
		"nothing is known while it is read": {
			tasks{runs(state.Convert, "a", 0)}, api.TaskProgress{Phase: api.PhaseRead, PhaseLeft: 9}, nil, "encode, unknown, 0 fps, 0 bytes"},
		"storing it goes by its own speed": {
			tasks{runs(state.Convert, "a", 0)}, api.TaskProgress{Fraction: 1, Size: 1e10, Phase: api.PhaseStore, PhaseLeft: 7}, nil,
			"encode, 7 s, 0 fps, 10000000000 bytes"},
		"so does the check of the assembly": {
			tasks{ran("a", 0, 1), runs(state.Assembly, "a", 1)}, api.TaskProgress{Fraction: 1, Phase: api.PhaseCheck, PhaseLeft: 30}, nil,
			"assembly, 30 s, 0 fps, 1050 bytes"},
		"the audio waits for its extract": {
			tasks{ran("a", 0, 10), runs(state.Extract, "a", 0), waits(state.Audio, 20)}, api.TaskProgress{Phase: api.PhaseRead, PhaseLeft: 100}, nil,
			"audio, 120 s, 0 fps, 1050 bytes"},
	} {
		f := forecast{job: &state.Job{StartedAt: jobStart}, tasks: row.tasks, upload: row.upload, audio: 50, now: second(15),
			progress: map[state.TaskID]api.TaskProgress{}}
		for i, k := range row.tasks {
			if k.State == state.Assigned {
				k.ID = state.TaskID(fmt.Sprint(i))
				f.progress[k.ID] = row.progress
			}
		}
		left := "unknown"
		if eta := f.eta(); eta != nil {
			left = fmt.Sprintf("%.0f s", *eta)
		}
		if got := fmt.Sprintf("%s, %s, %.0f fps, %d bytes", f.step(), left, f.fps(), f.size()); got != row.want {
			t.Errorf("%s: got %s, want %s", name, got, row.want)
		}
	}
}

func TestForecastStoresNothingWithoutAMesh(t *testing.T) {
	k := runs(state.Convert, "a", 0)
	f := forecast{job: &state.Job{StartedAt: jobStart, Format: "mp4"}, tasks: []*state.Task{k}, now: second(60), stores: math.Inf(1),
		progress: map[state.TaskID]api.TaskProgress{k.ID: {Fraction: 0.9, Size: 27e9, PhaseLeft: 7}}}
	if got := *f.eta(); got != 7 {
		t.Errorf("got %v s left, want 7", got)
	}
}

func TestForecastFollowsANodeThatSlowsDown(t *testing.T) {
	tasks := []*state.Task{ran("a", 0, 5), ran("a", 5, 10), ran("a", 10, 60), ran("a", 60, 110), waits(state.Segment, 10)}
	f := forecast{job: &state.Job{StartedAt: jobStart}, tasks: tasks, now: second(110)}
	if got := *f.eta(); got != 50 || f.fps() != 2 {
		t.Errorf("got %v s left at %v fps, want 50 s at 2 fps", got, f.fps())
	}
}

func TestTimeSavedFavoursTheFastestNode(t *testing.T) {
	type tasks = []*state.Task
	starved := func(k *state.Task) *state.Task {
		k.Usage.CPU = int64(5 * time.Second)
		return k
	}
	for name, row := range map[string]struct {
		segments tasks
		joined   int // when the assembly began
		want     float64
	}{
		"one node saves nothing":                  {tasks{ran("a", 0, 10), ran("a", 0, 10)}, 10, 0},
		"three equal nodes save two thirds":       {tasks{ran("a", 0, 10), ran("b", 0, 10), ran("c", 0, 10)}, 10, 20},
		"a node runs several segments at once":    {tasks{ran("a", 0, 10), ran("a", 0, 10), ran("b", 0, 10), ran("b", 0, 10)}, 10, 10},
		"its idle slots would have been used":     {tasks{ran("a", 0, 10), ran("a", 0, 10), ran("a", 10, 20), ran("b", 0, 20)}, 20, 0},
		"a slow helper saves little":              {tasks{ran("a", 0, 10), ran("a", 10, 20), ran("b", 0, 25)}, 25, 5},
		"waiting for a dead node costs time":      {tasks{ran("a", 0, 10), ran("b", 0, 10), ran("a", 25, 35)}, 35, 0},
		"nodes on one processor save nothing":     {tasks{starved(ran("a", 0, 10)), starved(ran("b", 0, 10))}, 10, 0},
		"segments from before a retry are no use": {tasks{ran("a", -20, -10), ran("b", 0, 10)}, 10, 0},
	} {
		all := append(row.segments, &state.Task{Kind: state.Assembly, AssignedAt: second(row.joined)})
		if got := timeSaved(&state.Job{StartedAt: jobStart}, all); math.Abs(got-row.want) > 1e-6 {
			t.Errorf("%s: got %v s, want %v", name, got, row.want)
		}
	}
}

func TestForecastGivesTheSlotOfTheAudioBackToTheSegments(t *testing.T) {
	audio := ran("a", 0, 100)
	audio.Kind, audio.Cost = state.Audio, 100
	tasks := append(slices.Repeat([]*state.Task{waits(state.Segment, 10)}, 10), audio)
	for at := 0; at < 100; at += 10 {
		tasks = append(tasks, ran("a", at, at+10))
	}
	f := forecast{job: &state.Job{StartedAt: jobStart}, tasks: tasks, now: second(100)}
	if got := *f.eta(); got != 50 || f.fps() != 10 {
		t.Errorf("got %v s left at %v fps, want 50 s on two slots, and the 10 fps of one", got, f.fps())
	}
}
