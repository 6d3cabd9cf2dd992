package tagmap

import "testing"

func TestTagsThatAreZeroAreNotMissed(t *testing.T) {
	if got := (Tags{{Name: "compilation", Value: "0"}, {Name: "bpm", Value: "0"}, {Name: "title", Value: "0"}}).Names(); len(got) != 1 {
		t.Errorf("got %q, want only the title", got)
	}
}
