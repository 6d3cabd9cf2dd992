package memdb

import (
	"slices"
	"strings"
	"testing"
)

// TestPrefixRangeHasExactBounds: who asks for one owner's records, or for those with
// one blob, gets no other's, whatever bytes come at the edges.
func TestPrefixRangeHasExactBounds(t *testing.T) {
	tb := Table[string]{Name: "texts", Indexes: Indexes[string]{
		"id": {true, func(s *string) string { return *s }},
	}}
	var texts []string
	letters := []string{"", "\x00", "\x01", "a", "\x7f", "\x80", "\xfe", "\xff"}
	for _, a := range letters {
		for _, b := range letters {
			for _, c := range letters {
				texts = append(texts, a+b+c)
			}
		}
	}
	slices.Sort(texts)
	texts = slices.Compact(texts)[1:] // without the empty one
	r := newVersion()
	tb.Create(r)
	for _, s := range texts {
		tb.Set(r, 1, &s)
	}
	for _, prefix := range append(texts, "") {
		var want, got []string
		for _, s := range texts {
			if strings.HasPrefix(s, prefix) {
				want = append(want, s)
			}
		}
		for s := range tb.Each(r, "id", prefix) {
			got = append(got, *s)
		}
		if !slices.Equal(got, want) {
			t.Errorf("with %q begin %q, want %q", prefix, got, want)
		}
	}
}

// newVersion returns an empty version that can be written to.
func newVersion() *Version {
	empty := New(NewTrees, 1<<20)
	return new(empty.Next())
}
