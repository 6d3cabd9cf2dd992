package worker

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode"

	"malla/cluster/state"
	"malla/node/ffmpeg"
)

func TestBlameFallsOnTheFileOnlyAfterOtherNodesTried(t *testing.T) {
	for _, row := range []struct { // each letter is a node; the task fails on node a; a capital is proven after the failures
		name, available, proven, failed string
		cause                           state.Cause
		err                             error
		whole                           bool
	}{
		{"a pause is no failure", "a", "a", "a", state.Moved, ffmpeg.ErrStarved, false},
		{"the only node fails twice", "a", "a", "a", state.Errored, ffmpeg.ErrStarved, true},
		{"another node has not tried", "ab", "", "a", state.Errored, ffmpeg.ErrMismatch, false},
		{"the other node only stalled", "ab", "a", "b", state.Stalled, ffmpeg.ErrStarved, false},
		{"two broken nodes agree", "abc", "c", "b", state.Errored, ffmpeg.ErrStarved, false},
		{"the healthy node is away", "a", "b", "aaaa", state.Errored, ffmpeg.ErrStarved, false},
		{"the other proven node is paused", "a", "ab", "aa", state.Errored, ffmpeg.ErrStarved, false},
		{"it does not return", "a", "ab", "aaaa", state.Errored, ffmpeg.ErrStarved, true},
		{"two healthy nodes agree", "abc", "ab", "b", state.Errored, ffmpeg.ErrStarved, true},
		{"all nodes fail", "ab", "", "b", state.Errored, ffmpeg.ErrStarved, true},
		{"all pictures are wrong", "a", "", "aaaa", state.Errored, ffmpeg.ErrWrongPictures, false},
		{"only these pictures are wrong", "ab", "abAB", "abab", state.Errored, ffmpeg.ErrWrongPictures, true},
		{"both nodes have turned bad", "ab", "abababab", "abab", state.Errored, ffmpeg.ErrWrongPictures, false},
		{"they only crashed before", "ab", "abAB", "abab", state.Crashed, ffmpeg.ErrWrongPictures, false},
		{"one of them may have", "ab", "abA", "abab", state.Errored, ffmpeg.ErrWrongPictures, false},
	} {
		m := newMesh(t)
		tasks := []state.NewTask{{ID: "failing", Kind: state.Segment}}
		for i := range row.proven {
			tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(i)), Kind: state.Segment})
		}
		m.must(state.AddJob{ID: "j", Owner: "u1", Media: "m1", Format: "flac", Tasks: tasks})
		for i, node := range nodeIDs(strings.ToLower(row.proven)) {
			at := time.Unix(1, 0)
			if unicode.IsUpper(rune(row.proven[i])) {
				at = time.Unix(3, 0)
			}
			m.must(state.AssignTasks{At: at, Assignments: []state.Assignment{{Task: tasks[i+1].ID, Node: node}}})
			m.must(state.FinishTask{Task: tasks[i+1].ID, Attempt: 1})
		}
		w := New(Config{Node: "a", State: m.state, Recall: recall, Workers: func(uint64) []state.NodeID { return nodeIDs(row.available) }})
		run, _ := w.open(attempt{task: "failing"})
		wrong := errors.Is(row.err, ffmpeg.ErrWrongPictures) && row.cause == state.Errored
		for _, node := range nodeIDs(row.failed) {
			run.task.Tries = append(run.task.Tries, state.Attempt{Node: node, Cause: row.cause, Ended: time.Unix(2, 0), WrongPictures: wrong})
		}
		if got := w.needsWholeConversion(run, row.err); got != row.whole {
			t.Errorf("%s: got a conversion in one piece: %t, want %t", row.name, got, row.whole)
		}
	}
}

func nodeIDs(letters string) (all []state.NodeID) {
	for _, letter := range letters {
		all = append(all, state.NodeID(letter))
	}
	return all
}
