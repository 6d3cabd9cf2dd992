package pipeline

import (
	"slices"
	"testing"
	"time"

	"malla/blobs/retry"
)

func TestQueueDelaysOnlyWhatFailed(t *testing.T) {
	now, backoff := time.Unix(1000, 0), retry.Backoff{First: time.Second, Max: 3 * time.Second}
	var q Queue[string]
	want := func(at time.Duration, wait time.Duration, keys ...string) {
		t.Helper()
		if got := slices.Collect(q.Due(now.Add(at))); !slices.Equal(got, keys) || q.Wait(now.Add(at)) != wait {
			t.Fatalf("after %v: got %q and a wait of %v, want %q and %v", at, got, q.Wait(now.Add(at)), keys, wait)
		}
	}
	want(0, Idle)
	for _, k := range []string{"a", "b", "a", "c"} {
		q.Add(k)
	}
	want(0, 0, "a", "b", "c")
	q.Fail("a", now, backoff)
	want(0, 0, "b", "c")
	want(time.Second, 0, "b", "c", "a")
	q.Done("b")
	q.Done("c")
	for _, delay := range []time.Duration{2 * time.Second, 3 * time.Second, 3 * time.Second} {
		q.Fail("a", now, backoff)
		q.Add("a")
		want(0, delay)
	}
	q.Renew("a")
	want(0, 0, "a")
	if got := q.Fail("a", now, backoff); got != 1 {
		t.Errorf("got %d failures after a renewal, want 1", got)
	}
}

func TestQueueCanChangeDuringIteration(t *testing.T) {
	var q Queue[int]
	for n := range 100 {
		q.Add(n)
	}
	var got []int
	for n := range q.Newest(time.Now()) {
		q.Done(n)
		q.Done(n - 1)
		q.Add(n + 1000)
		got = append(got, n)
	}
	if left := slices.Collect(q.Due(time.Now())); len(got) != 50 || got[0] != 99 || len(left) != 50 || left[0] != 1099 {
		t.Errorf("got %v and then %v, want the odd numbers from 99, and then from 1099", got, left)
	}
}
