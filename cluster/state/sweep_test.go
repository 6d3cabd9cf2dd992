package state

import (
	"testing"
	"time"

	"malla/blobs"
)

func TestSweepCountsFromTheEndOfAJob(t *testing.T) {
	const day = 24 * time.Hour
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "one"))
	st.queue("done", 0)
	st.makes("done-0", 5)
	for _, job := range []string{"failed", "running"} {
		st.partsOf(job)
		st.makes(job+"-1", 5)
	}
	st.assign("failed-2")
	end := now.Add(3 * day)
	st.ok(FailTask{Task: "failed-2", Attempt: 1, Reason: "damaged", Final: true, At: end})
	for _, step := range []struct {
		name         string
		after, keep  time.Duration
		segment, job bool
	}{
		{"segments stay for a day", day, 0, true, true},
		{"then only the job stays", day + time.Second, 0, false, true},
		{"it stays for 30 days", 30 * day, 0, false, true},
		{"the setting keeps it longer", 40 * day, 40 * day, false, true},
		{"then it goes with its tasks", 40*day + time.Second, 40 * day, false, false},
	} {
		st.ok(Sweep{Limit: 9, KeepJobs: step.keep, At: end.Add(step.after)})
		st.keeps(step.name, "failed-1", blobs.Copies{}, step.segment)
		st.keeps("the segment of a running job", "running-1", blobs.Copies{}, true)
		st.keeps("the output of a finished job", "done-0", blobs.Copies{}, true)
		_, job := st.s.View().Job("failed")
		if _, task := st.s.View().Task("failed-1"); job != step.job || task != step.job {
			t.Errorf("%s: got job %t and task %t, want %t", step.name, job, task, step.job)
		}
	}
}

func TestSweepKeepsTheDeletedInputOfAJobUntilItEnds(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "input"))
	st.partsOf("j")
	st.ok(trashIt("m1"))
	st.ok(Sweep{Limit: 9, At: now.AddDate(1, 0, 0)})
	st.keeps("queued", "input", blobs.Copies{}, true)
	st.makes("j-1", 5)
	st.keeps("running", "input", blobs.Copies{}, true)
	st.ok(CancelJob{ID: "j", Owner: "u1", At: now})
	st.keeps("canceled", "input", blobs.Copies{}, false)
	st.keeps("the segment of a canceled job", "j-1", blobs.Copies{}, false)
}

func TestSweepErasesEachDeletedUserAtTheirOwnTime(t *testing.T) {
	st := agreed(t)
	at := now.AddDate(1, 0, 0)
	st.ok(RemoveUser{User: "u1", Keep: week, At: at})
	st.ok(RemoveUser{User: "u2", Keep: time.Hour, At: at})
	for i, after := range []time.Duration{time.Hour - time.Second, week - time.Second, week} {
		for range 2 {
			st.ok(Sweep{Limit: 9, At: at.Add(after)})
		}
		if got := len(collect(st.s.View().DeletedUsers())); got != 2-i {
			t.Errorf("after %v: got %d deleted users, want %d", after, got, 2-i)
		}
	}
}
