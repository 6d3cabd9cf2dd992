package state

import "testing"

func TestFailureCodeIsStoredFromItsLevel(t *testing.T) {
	fail := func(code FailureCode) func(*story) {
		return func(st *story) {
			st.ok(FailTask{Task: "j1-1", Attempt: st.beginAttempt("j1-1", now), Reason: "why", Final: true, At: now, Code: code})
		}
	}
	release := func(cause Cause) func(*story) {
		return func(st *story) {
			for st.job("j1").State != Failed {
				r := Release{Task: "j1-1", Attempt: st.beginAttempt("j1-1", now), Cause: cause, Reason: "why"}
				st.ok(ReleaseTasks{Releases: []Release{r}, At: now})
			}
		}
	}
	cancel := func(st *story) { st.ok(CancelJob{ID: "j1", Owner: "u1", At: now}) }

	for _, row := range []struct {
		name  string
		level int
		end   func(*story)
		want  FailureCode
	}{
		{"a worker reports it", PreserveLevel, fail(FailedDiskFull), FailedDiskFull},
		{"a worker has not seen the new level", PreserveLevel, fail(""), FailedOther},
		{"nodes die", PreserveLevel, release(Lost), FailedNodeOffline},
		{"FFmpeg crashes", PreserveLevel, release(Crashed), FailedCrashed},
		{"attempts stall", PreserveLevel, release(Stalled), FailedStalled},
		{"the user cancels", PreserveLevel, cancel, FailedCanceled},
		{"a worker of an older mesh fails", PreserveLevel - 1, fail(""), ""},
		{"nodes of an older mesh die", PreserveLevel - 1, release(Lost), ""},
		{"the user of an older mesh cancels", PreserveLevel - 1, cancel, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			st := agreedAt(t, row.level)
			st.ok(song("m1", "a.mp3", "one"))
			st.film("j1")

			row.end(st)
			if got := st.job("j1").ErrorCode; got != row.want {
				t.Errorf("job: got %q, want %q", got, row.want)
			}
			for _, attempt := range st.task("j1-1").Tries {
				if attempt.Code != row.want {
					t.Errorf("attempt: got %q, want %q", attempt.Code, row.want)
				}
			}

			st.ok(RetryJob{ID: "j1", Owner: "u1", At: now})
			if got := st.job("j1").ErrorCode; got != "" {
				t.Errorf("after a retry: got %q, want no code", got)
			}
		})
	}
}

func TestFailureCodeIsInferredOnlyWithoutOne(t *testing.T) {
	for _, row := range []struct {
		code FailureCode
		text string
		want FailureCode
	}{
		{"", "there is no free space left on the node's disk", FailedDiskFull},
		{"", "This node does not have enough free space for the output.", FailedDiskFull},
		{"", "canceled", FailedCanceled},
		{"", "replaced by a request with other options", ""},
		{FailedOther, "free space", FailedOther},
	} {
		if got := row.code.OrInferred(row.text); got != row.want {
			t.Errorf("%q with %q: got %q, want %q", row.code, row.text, got, row.want)
		}
	}
}
