package state

import (
	"testing"
	"time"
)

func TestAttemptsWaitLongerAndKeepTheLastLogs(t *testing.T) {
	st := withFilmJob(t)
	for i, seconds := range []time.Duration{2, 4, 8, 16, 32, 64, 64, 64, 64, 64, 64} {
		began := now.Add(time.Duration(i) * time.Hour)
		ended := began.Add(time.Minute)
		if st.job("j1").State == Failed {
			st.ok(RetryJob{ID: "j1", Owner: "u1", At: began})
		}
		st.ok(FailTask{Task: "j1-1", Attempt: st.beginAttempt("j1-1", began), Reason: "why", Log: "log", At: ended})
		k, want := st.task("j1-1"), Attempt{i + 1, "n1", Errored, "why", "log", began, ended, false, false, FailedOther}
		if wait := k.NotBefore.Sub(ended); k.Tries[i] != want || wait != seconds*time.Second {
			t.Errorf("got %+v and a wait of %v, want %+v and %v", k.Tries[i], wait, want, seconds*time.Second)
		}
		if got := st.job("j1").Modified; got != st.index {
			t.Errorf("got a job modified at %d, want %d", got, st.index)
		}
	}
	if tries := st.task("j1-1").Tries; tries[0].Log != "" || tries[1].Log != "log" {
		t.Errorf("got %+v, want logs in the last ten attempts", tries)
	}
}

func TestAttemptsAreCountedAnewAfterARetry(t *testing.T) {
	for _, row := range []struct {
		release Release
		limit   int
	}{{Release{Cause: Crashed}, 2}, {Release{}, 3}, {Release{Cause: Stalled}, 5}, {Release{Forgive: true}, 10}} {
		st, r := withFilmJob(t), row.release
		for _, at := range []time.Time{now, now.Add(time.Hour)} {
			for n := 1; n <= row.limit; n++ {
				r.Task, r.Attempt, r.Reason = "j1-1", st.beginAttempt("j1-1", at), "why"
				st.ok(ReleaseTasks{Releases: []Release{r}, At: at})
				if got := st.job("j1").State; (got == Failed) != (n == row.limit) {
					t.Fatalf("%+v: got %s after %d attempts, want failed after %d", r, got, n, row.limit)
				}
				if wait := st.task("j1-1").NotBefore.Sub(at); n == 1 && wait != 0 {
					t.Errorf("%+v: got a first wait of %v, want none", r, wait)
				}
			}
			st.ok(RetryJob{ID: "j1", Owner: "u1", At: at.Add(time.Hour)})
		}
	}
}

func TestAttemptsAreForgivenOnlyFromTheirLevel(t *testing.T) {
	for forgive, want := range map[bool]int{false: 1, true: ForgiveLevel} {
		if got := (ReleaseTasks{Releases: []Release{{}, {Forgive: forgive}}}).level(); got != want {
			t.Errorf("forgive %t: got level %d, want %d", forgive, got, want)
		}
	}
}
