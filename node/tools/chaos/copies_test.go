package main

import (
	"slices"
	"testing"

	"malla/blobs"
)

func TestCopiesOfEveryPartAreNeeded(t *testing.T) {
	twice, once, lost := blobs.Ref{1}, blobs.Ref{2}, blobs.Ref{3}
	found := inventory{
		nodes: map[blobs.Ref][]int{twice: {0, 2}, once: {1}},
		parts: map[string][]blobs.Ref{"safe": {twice}, "one copy": {twice, once}, "no copy": {lost, twice}},
	}
	var files []file
	for _, name := range []string{"safe", "one copy", "no copy", "no manifest"} {
		files = append(files, file{name: name, sha256: name})
	}
	if got, want := found.atRisk(files), []string{"one copy", "no copy", "no manifest"}; !slices.Equal(got, want) {
		t.Errorf("at risk: %q, want %q", got, want)
	}
}
