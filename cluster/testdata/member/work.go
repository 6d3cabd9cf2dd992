package main

import (
	"fmt"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// work brings a song with that name, and has it converted: to the end, until it is canceled
// and tried again, or until the song is removed. The user "worker" must be there.
func (m *member) work(name string, way int) string {
	at, owner := time.Now().UTC(), user("worker").ID
	song, job, task := state.MediaID("song-"+name), state.JobID("job-"+name), state.TaskID("task-"+name)
	content := func(text string) state.Content {
		ref := blobs.RefOf([]byte(text))
		return state.Content{Blob: blobs.Blob{Ref: ref, Size: int64(len(text)), SHA256: ref}, Type: "audio/mpeg", Kind: "audio", Duration: 3}
	}
	first := []state.NewTask{{ID: task, Kind: state.Convert}}
	steps := []state.Command{
		state.AddMedia{ID: song, Owner: owner, Name: name + ".mp3", Content: content(name), At: at},
		state.AddJob{ID: job, Owner: owner, Media: song, Format: "flac", Recipe: "flac", Output: state.MediaID("output-" + name), Tasks: first, At: at},
		state.AssignTasks{Assignments: []state.Assignment{{Task: task, Node: m.state.View().Nodes()[0].ID}}, At: at},
	}
	switch way % 3 {
	case 0:
		steps = append(steps, state.FinishTask{Task: task, Attempt: 1, Output: content("made of " + name), Media: state.MediaID("made-" + name), At: at})
	case 1:
		steps = append(steps, state.CancelJob{ID: job, Owner: owner, At: at},
			state.RetryJob{ID: job, Owner: owner, At: at}, state.CancelJob{ID: job, Owner: owner, At: at})
	case 2:
		steps = append(steps, state.RemoveMedia{ID: song, Owner: owner, Keep: time.Hour, At: at})
	}
	for _, step := range steps {
		if why := m.propose(step); why != "" {
			return fmt.Sprintf("%T: %s", step, why)
		}
	}
	return ""
}
