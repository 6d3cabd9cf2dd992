package state

import "testing"

func TestIdempotencyKeyLastsADay(t *testing.T) {
	st := agreed(t)
	st.ok(song("m1", "a.mp3", "a"))
	keyed := func(id, body string, seq int) AddJob {
		job := convert(id)
		job.Idempotency = &IdempotencyKey{Key: "k", Body: body, Seq: seq}
		return job
	}
	got := st.ok(keyed("j1", "a", 0)) + st.ok(keyed("j2", "a", 0)) + st.ok(keyed("j3", "a", 1))
	st.refused(keyed("j4", "b", 2), Invalid)
	late := keyed("j5", "b", 0)
	late.At = now.Add(IdempotencyRetention)
	if got += st.ok(late); got != "j1j1j3j5" {
		t.Errorf("got the jobs %s, want \"j1j1j3j5\"", got)
	}
	st.ok(Sweep{Limit: 10, At: now.Add(3 * IdempotencyRetention)})
	if n := keyedJobs.Len(st.s.View().records); n != 0 {
		t.Errorf("%d keys are left, want 0", n)
	}
}
