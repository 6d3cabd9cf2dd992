package state

import (
	"slices"
	"strings"
	"testing"
)

// TestPrefixRangeHasExactBounds: who asks for one owner's records, or for those with
// one blob, gets no other's, whatever bytes come at the edges.
func TestPrefixRangeHasExactBounds(t *testing.T) {
	tb := table[string]{name: "texts", indexes: map[string]index[string]{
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
	r := newRecords(newTrees).next()
	tb.create(r)
	for _, s := range texts {
		tb.change(r, 1, s, &s)
	}
	for _, prefix := range append(texts, "") {
		var want, got []string
		for _, s := range texts {
			if strings.HasPrefix(s, prefix) {
				want = append(want, s)
			}
		}
		for s := range tb.each(r, "id", prefix) {
			got = append(got, *s)
		}
		if !slices.Equal(got, want) {
			t.Errorf("with %q begin %q, want %q", prefix, got, want)
		}
	}
}

// TestLeadsOrderLikeKeys: a tree that compares leads must find what one finds that compares keys.
func TestLeadsOrderLikeKeys(t *testing.T) {
	parts := []string{"", "a", "ab", "b", "a\x01"}
	linesOf := func(kind string) (lines []*rowHandle) {
		for _, owner := range []UserID{"the first owner", "the first owner's friend"} {
			for i, text := range parts {
				for _, name := range parts[1:] {
					m := Media{ID: MediaID(text + name), Owner: owner, Name: name, Folder: FolderID(text), Content: Content{Kind: kind, Tags: TagsOf(map[string]string{"artist": text, "title": parts[i/2]})}}
					m.prepareSearch(nil)
					lines = append(lines, (&row[Media]{tb: &media, rec: m}).finalize())
				}
			}
		}
		return lines
	}
	for name := range media.keyPrefixes {
		lines := linesOf("audio")
		if strings.HasPrefix(name, "video") {
			lines = linesOf("video")
		}
		tree := newTree(media.schema().indexNumbers[name])
		var slots []slot
		for _, x := range lines {
			slots = append(slots, tree.slot(x))
		}
		for _, x := range lines[:8] {
			for k, n := x.key(tree.indexNumber), len("the first owner"); n <= len(k); n++ {
				slots = append(slots, searchSlot(k[:n]), searchSlot(prefixEnd(k[:n])))
			}
		}
		for _, a := range slots {
			for _, b := range slots[:len(lines)] {
				if x, y := a.key(tree.indexNumber), b.key(tree.indexNumber); tree.Less(a, b) != (x < y) || tree.Less(b, a) != (y < x) {
					t.Fatalf("%s: %q and %q are in the wrong order", name, x, y)
				}
			}
		}
	}
}

func TestTablesHaveDifferentNames(t *testing.T) {
	seen := map[string]bool{}
	for _, ofLevel := range tables {
		for _, tb := range ofLevel {
			if seen[tb.tableName()] {
				t.Errorf("two tables are called %s", tb.tableName())
			}
			seen[tb.tableName()] = true
		}
	}
}
