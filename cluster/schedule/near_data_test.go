package schedule

import (
	"slices"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
)

// withArrivingFilm returns a mesh with a job whose input n2 is receiving.
func withArrivingFilm(t *testing.T) *mesh {
	m := newMesh(t)
	m.do(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: now})
	m.do(state.RaiseLevel{To: state.Level})
	film, tail := blobs.Provisional([]byte("up"), 10*blobs.ChunkSize), blobs.RefOf([]byte("tail"))
	m.do(state.SaveUpload{ID: "up", Owner: "ana", Begun: now, Resumable: state.Resumable{Node: "n2", Generation: 1, Updated: now, Length: film.Size}})
	m.do(state.SetEarlyInput{Upload: "up", Owner: "ana", EarlyInput: state.EarlyInput{
		Name: "a.mkv", Content: state.Content{Blob: film}, Tail: blobs.Blob{Ref: tail, Size: 4, SHA256: tail},
	}})
	m.do(state.AddJob{ID: "j", Owner: "ana", Media: "up", Format: "mp4", Temporary: true, Home: "n2", At: now, Tasks: []state.NewTask{
		{ID: "extract", Kind: state.Extract}, {ID: "piece1", Kind: state.AudioPiece, Cost: 100}, {ID: "piece2", Kind: state.AudioPiece, Cost: 100},
		{ID: "segment1", Kind: state.Segment, Cost: 60}, {ID: "segment2", Kind: state.Segment, Cost: 60}, {ID: "join", Kind: state.Assembly},
	}})
	return m
}

func (m *mesh) planForTwo() (got []string) {
	for _, a := range Plan(m.s.View(), Mesh{Nodes: []Node{{ID: "n1", Slots: 1}, {ID: "n2", Slots: 1}}}, now) {
		got = append(got, string(a.Task)+" "+string(a.Node))
	}
	return got
}

func TestTasksThatFollowAnUploadRunOnItsNodeWithoutASlot(t *testing.T) {
	got := withArrivingFilm(t).planForTwo()
	if want := []string{"extract n2", "piece1 n2", "piece2 n2", "segment1 n1", "segment2 n2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTasksThatAwaitedAnUploadReturnToItsNode(t *testing.T) {
	m := withArrivingFilm(t)
	m.assign(now, "extract", "n2")
	m.do(state.ReleaseTasks{Releases: []state.Release{{Task: "extract", Attempt: 1, Cause: state.Moved, Reason: state.AwaitedUpload}}, At: now})
	upload, _ := m.s.View().Upload("up")
	film := blobs.Blob{Ref: blobs.RefOf([]byte("film")), Size: upload.Resumable.Length, SHA256: blobs.RefOf([]byte("film"))}
	m.do(state.AddTempFile{ID: "in", Owner: "ana", Name: "a.mkv", Content: state.Content{Blob: film}, Uploads: []string{"up"},
		Confirms: upload.Early.Content.Blob.Ref, At: now})
	if got := m.planForTwo(); !slices.Contains(got, "extract n2") {
		t.Errorf("got %q, want the extract on the node that has the film", got)
	}
}

func TestAudioWaitsForTheNodeThatHoldsItsExtract(t *testing.T) {
	for size, want := range map[int64]string{0: "audio n1", 3: "audio n2"} {
		m := withArrivingFilm(t)
		film := blobs.Blob{Ref: blobs.RefOf([]byte("film")), Size: 10 * blobs.ChunkSize, SHA256: blobs.RefOf([]byte("film"))}
		m.do(state.AddTempFile{ID: "in", Owner: "ana", Name: "a.mkv", Content: state.Content{Blob: film}, Uploads: []string{"up"}, At: now})
		m.do(state.AddJob{ID: "k", Owner: "ana", Media: "in", Format: "mkv", Temporary: true, Home: "n2", At: now, Tasks: []state.NewTask{
			{ID: "held", Kind: state.Extract}, {ID: "audio", Kind: state.Audio, Cost: 100}, {ID: "end", Kind: state.Assembly},
		}})
		m.assign(now, "held", "n1")
		m.do(state.FinishTask{Task: "held", Attempt: 1, At: now, Output: state.Content{Blob: blobs.Blob{Ref: film.Ref, Size: size, SHA256: film.Ref}}})
		if got := m.planForTwo(); !slices.Contains(got, want) {
			t.Errorf("a stored extract of %d bytes: got %q, want %q", size, got, want)
		}
	}
}
