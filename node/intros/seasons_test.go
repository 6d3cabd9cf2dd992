package intros

import (
	"fmt"
	"slices"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
)

// fingerprinted returns an episode whose file and fingerprint are both named by the hash of its ID.
func fingerprinted(id string, at place) *episode {
	blob := blobs.Blob{Ref: blobs.RefOf([]byte(id))}
	return &episode{state.Media{ID: state.MediaID(id), Content: state.Content{Blob: blob}, Derived: state.Derived{Intro: &state.Intro{Fingerprint: blob}}}, at}
}

func TestSeasonWithALateEpisodeNeedsFewComparisons(t *testing.T) {
	var all []*episode
	for i := range 1000 {
		all = append(all, fingerprinted(fmt.Sprint(i), place{number: 2 * i}))
	}
	for _, todo := range tasksOf(all) {
		if todo.item.Intro.Compared = todo.compared(); len(todo.others) != maxNeighbours {
			t.Fatalf("episode %s is compared with %d others, want %v", todo.item.ID, len(todo.others), maxNeighbours)
		}
	}
	if left := tasksOf(all); len(left) > 0 {
		t.Fatalf("%d tasks are left, want 0", len(left))
	}
	var again []state.MediaID
	for _, todo := range tasksOf(slices.Insert(all, 500, fingerprinted("late", place{number: 999}))) {
		again = append(again, todo.item.ID)
	}
	if fmt.Sprint(again) != "[498 499 late 500 501]" {
		t.Errorf("compared again: %v", again)
	}
}

func TestSeasonComparesOnlyEpisodesOfItsSeries(t *testing.T) {
	one := place{year: 2005, number: 1}
	for name, c := range map[string]struct {
		other *episode
		tasks int
	}{
		"the next episode":                {fingerprinted("b", place{year: 2005, number: 2}), 2},
		"an episode without the year":     {fingerprinted("b", place{number: 2}), 2},
		"another version of the episode":  {fingerprinted("b", one), 0},
		"the same file under another one": {fingerprinted("a", place{year: 2005, number: 2}), 0},
		"an older series of that name":    {fingerprinted("b", place{year: 1963, number: 2}), 0},
	} {
		all := []*episode{fingerprinted("a", one), c.other}
		if got := len(tasksOf(all)); got != c.tasks {
			t.Errorf("%s: %d comparisons, want %d", name, got, c.tasks)
		}
		for _, e := range all {
			e.Intro, e.Looks.Failed = nil, state.MaxPreviewAttempts
		}
		if got := len(tasksOf(all)); got != c.tasks {
			t.Errorf("%s: %d fingerprints, want %d", name, got, c.tasks)
		}
	}
}
