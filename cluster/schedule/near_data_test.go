package schedule

import (
	"slices"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
)

func TestTasksThatFollowAnUploadRunOnItsNodeWithoutASlot(t *testing.T) {
	m := newMesh(t)
	m.do(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: now})
	m.do(state.RaiseLevel{To: state.Level})
	film, tail := blobs.Provisional([]byte("up"), 10*blobs.ChunkSize), blobs.RefOf([]byte("tail"))
	m.do(state.SaveUpload{ID: "up", Owner: "ana", Begun: now, Resumable: state.Resumable{Node: "n2", Generation: 1, Updated: now, Length: film.Size}})
	m.do(state.SetEarlyInput{Upload: "up", Owner: "ana", EarlyInput: state.EarlyInput{
		Name: "a.mkv", Content: state.Content{Blob: film}, Tail: blobs.Blob{Ref: tail, Size: 4, SHA256: tail},
	}})
	m.do(state.AddJob{ID: "j", Owner: "ana", Media: "up", Format: "mp4", Temporary: true, At: now, Tasks: []state.NewTask{
		{ID: "extract", Kind: state.Extract}, {ID: "piece1", Kind: state.AudioPiece, Cost: 100}, {ID: "piece2", Kind: state.AudioPiece, Cost: 100},
		{ID: "segment1", Kind: state.Segment, Cost: 60}, {ID: "segment2", Kind: state.Segment, Cost: 60}, {ID: "join", Kind: state.Assembly},
	}})
	var got []string
	for _, a := range Plan(m.s.View(), Mesh{Nodes: []Node{{ID: "n1", Slots: 1}, {ID: "n2", Slots: 1}}}, now) {
		got = append(got, string(a.Task)+" "+string(a.Node))
	}
	if want := []string{"extract n2", "piece1 n2", "piece2 n2", "segment1 n1", "segment2 n2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
