package node

import (
	"log/slog"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
)

func TestSweepLeavesOriginalsWhoseAudioWasEncoded(t *testing.T) {
	log, at := statetest.NewAt(t, state.FilmLevel-1), time.Now().Add(-2*state.MinReplacedKeep)
	preset := state.Preset{Name: "shrink", Kind: "video", Format: "mp4", Options: []byte("{}")}
	log.Must(t, state.AddRule{Rule: state.ConversionRule{ID: "r", Owner: "u1", Folder: state.Root, Preset: preset, Replace: true}})
	replace := func(name, codec string) {
		film := func(size int64) state.Content {
			return state.Content{Blob: blobs.Blob{Ref: blobs.RefOf(append([]byte(name), byte(size))), Size: size}, Kind: "video", Container: "matroska",
				Duration: 9, Streams: state.StreamsOf(state.Stream{Type: "audio", Codec: codec, Profile: "LC"})}
		}
		at = at.Add(time.Minute)
		item, task := state.MediaID("item "+name), state.TaskID(name)
		log.Must(t, state.AddMedia{ID: item, Owner: "u1", Name: name, Content: film(100), At: at},
			state.AddJob{ID: state.JobID(name), Owner: "u1", Media: item, Format: "mp4", Rule: "r",
				Tasks: []state.NewTask{{ID: task, Kind: state.Convert}}, At: at},
			state.AssignTasks{Assignments: []state.Assignment{{Task: task, Node: "n1"}}, At: at},
			state.FinishTask{Task: task, Attempt: 1, Output: film(50), Media: state.MediaID(name), Measured: state.Measurement{SSIM: 1}, At: at})
	}
	l := leader{state: log.State, cluster: &doubtful{State: log.State}, settings: func() state.Settings { return state.Settings{} },
		sweepEvery: time.Hour, log: slog.New(slog.DiscardHandler)}
	sweepLeaves := func(want string) {
		t.Helper()
		l.sweep(t.Context())
		got := ""
		for x := range log.View().TrashOf("u1") {
			got = string(x.Media.ID) + got
		}
		if next := l.sweep(t.Context()); got != want || next != time.Hour {
			t.Errorf("got %q in the trash and the next sweep in %v, want %q and an hour", got, next, want)
		}
	}
	replace("a", "aac")
	replace("b", "ac3")
	replace("c", "aac")
	sweepLeaves("bc")
	log.Must(t, state.RaiseLevel{To: state.FilmLevel})
	replace("d", "ac3")
	sweepLeaves("b")
	log.Must(t, state.RestoreMedia{ID: "b", Owner: "u1"}) // the smaller file takes its place
	sweepLeaves("")
}
