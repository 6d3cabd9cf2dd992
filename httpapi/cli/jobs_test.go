package cli

import (
	"slices"
	"testing"

	"malla/httpapi"
)

func TestWatchedJobsAreShownOnceAndAfterEachChange(t *testing.T) {
	shown := map[string]string{}
	ids := func(jobs []httpapi.Job) []string {
		t.Helper()
		changed, err := changedJobs(jobs, shown)
		if err != nil {
			t.Fatal(err)
		}
		var ids []string
		for _, j := range changed {
			ids = append(ids, j.ID)
		}
		return ids
	}
	first := httpapi.Job{ID: "first", Status: httpapi.Processing}
	second := httpapi.Job{ID: "second", Status: httpapi.Pending}
	if got := ids([]httpapi.Job{second, first}); !slices.Equal(got, []string{"first", "second"}) {
		t.Errorf("at first: %q, want the oldest first", got)
	}
	if got := ids([]httpapi.Job{second, first}); got != nil {
		t.Errorf("unchanged: %q, want nil", got)
	}
	first.Progress = 50
	if got, want := ids([]httpapi.Job{second, first}), []string{"first"}; !slices.Equal(got, want) {
		t.Errorf("after progress of one: %q, want %q", got, want)
	}
}
