package worker

import (
	"fmt"
	"testing"

	"malla/cluster/state"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/media"
)

func TestThreadsFillTheProcessorsWithinTheMemory(t *testing.T) {
	to, err := spec.NewRequest("mkv", []byte(`{"video_codec": "hevc", "video_bit_depth": 10, "crf": 20}`))
	if err != nil {
		t.Fatal(err)
	}
	info := media.Info{Kind: media.Video, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 3840, Height: 2160}}}
	planned := plan.New(to, info)
	for _, row := range []struct {
		kind                state.TaskKind
		gigabytes, assigned int
		least, most         int
	}{{state.Segment, 256, 24, 1, 1}, {state.Segment, 25, 5, 5, 5}, {state.Convert, 25, 1, 24, 24}, {state.Convert, 4, 1, 2, 12}} {
		m := newMesh(t)
		m.raiseLevel()
		for i := range row.assigned {
			id := fmt.Sprint(i)
			m.must(state.AddJob{ID: state.JobID(id), Owner: "u1", Media: "m1", Format: "mkv",
				Tasks: []state.NewTask{{ID: state.TaskID(id), Kind: row.kind, Memory: planned.TaskMemory()}}})
			m.give(id)
		}
		w := New(Config{Node: "n1", State: m.state, Slots: 24, Threads: 24, Memory: func() (uint64, uint64) { return 0, uint64(row.gigabytes) * 1e9 }})
		task, _ := m.View().Task("0")
		if got := w.threads(&taskRun{encoder: ownEncoder{w}, task: task, plan: planned, info: info}); got < row.least || got > row.most {
			t.Errorf("%+v: got %d threads", row, got)
		}
	}
}

func TestThreadsUseIdleSlotsForAFilmThatArrivesSlowly(t *testing.T) {
	for _, row := range []struct {
		awaits                  int64
		assigned, waiting, want int
	}{{1, 1, 0, 8}, {1, 4, 0, 4}, {1, 16, 0, 1}, {1, 1, 1, 1}, {0, 1, 0, 1}} {
		m := newMesh(t)
		for i := range row.assigned + row.waiting {
			id := fmt.Sprint(i)
			m.must(state.AddJob{ID: state.JobID(id), Owner: "u1", Media: "m1", Format: "mkv",
				Tasks: []state.NewTask{{ID: state.TaskID(id), Kind: state.Segment}}})
			if i < row.assigned {
				m.give(id)
			}
		}
		w := New(Config{Node: "n1", State: m.state, Slots: 16, Threads: 16})
		if got := w.threads(&taskRun{encoder: ownEncoder{w}, task: state.Task{Kind: state.Segment, Awaits: row.awaits}}); got != row.want {
			t.Errorf("%+v: got %d threads", row, got)
		}
	}
}
