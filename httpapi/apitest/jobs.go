package apitest

import (
	"context"
	"crypto/rand"
	"sync"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
)

// Queue makes a job of the user's, on a file of that name.
func (r *Rig) Queue(as, name string) string {
	r.T.Helper()
	r.Put(as, name, "sound of "+name)
	return Read[api.Converting](r.Do(Request{
		Method: "POST", Path: "/convert", As: as, Body: map[string]string{"input_file": name, "output_format": "mp3"},
	}).Want(200)).JobID
}

// Assign gives the job's task to the first node; finish makes it end well.
func (r *Rig) Assign(job string) {
	r.T.Helper()
	r.Log.Must(r.T, state.AssignTasks{Assignments: []state.Assignment{{Task: state.TaskID(job + "-t"), Node: "n1"}}, At: r.Clock.Now()})
}

// Finish completes the task of a job with that output.
func (r *Rig) Finish(job, content string, notes ...state.Note) {
	r.T.Helper()
	r.Log.Must(r.T, state.FinishTask{
		Task: state.TaskID(job + "-t"), Attempt: 1, Output: r.Disk.Content(r.T, content), Media: state.MediaID(rand.Text()),
		At: r.Clock.Now(), NoteDetails: notes,
	})
}

// Progress is how far tasks are: all the same.
type Progress struct {
	mu    sync.Mutex
	value float64
	Speed float64
	Asked int
}

// Set sets the fraction that is done.
func (f *Progress) Set(v float64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.value = v
}

// Progress implements [httpapi.Progress].
func (f *Progress) Progress(_ context.Context, tasks []state.Task) map[state.TaskID]httpapi.TaskProgress {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.Asked++
	all := map[state.TaskID]httpapi.TaskProgress{}
	for _, k := range tasks {
		all[k.ID] = httpapi.TaskProgress{Fraction: f.value, Speed: f.Speed}
	}
	return all
}
