package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/cluster/memdb"
)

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

// TestLeadsOrderLikeKeys: an index that compares the prefixes of keys must find what one finds that compares keys.
func TestLeadsOrderLikeKeys(t *testing.T) {
	parts := []string{"", "a", "ab", "b", "a\x01"}
	itemsOf := func(kind string) (all []*Media) {
		for _, owner := range []UserID{"the first owner", "the first owner's friend"} {
			for i, text := range parts {
				for _, name := range parts[1:] {
					tags := TagsOf(map[string]string{"artist": text, "title": parts[i/2]})
					m := &Media{ID: MediaID(fmt.Sprint(text, name, len(all))), Owner: owner, Name: name, Folder: FolderID(text), Content: Content{Kind: kind, Tags: tags}}
					m.prepareSearch(nil)
					all = append(all, m)
				}
			}
		}
		return all
	}
	empty := newRecords(memdb.NewTrees)
	for name := range media.KeyPrefixes {
		items := itemsOf("audio")
		if strings.HasPrefix(name, "video") {
			items = itemsOf("video")
		}
		var searches []string
		for _, m := range items[:8] {
			for k, n := media.Key(name, m), len("the first owner"); n <= len(k); n++ {
				searches = append(searches, k[:n], memdb.PrefixEnd(k[:n]))
			}
		}
		for _, a := range items {
			one, x := empty.next(), media.Key(name, a)
			if media.Set(one, 1, new(*a)); x == "" {
				continue // the index leaves it out
			}
			for _, k := range searches {
				if got, want := media.Seek(one, name, k)() != nil, k <= x; got != want {
					t.Fatalf("%s: a search from %q finds %q: got %t, want %t", name, k, x, got, want)
				}
			}
			for _, b := range items {
				two, got := one.next(), []string{}
				media.Set(two, 2, new(*b))
				for m := range media.Each(two, name, "") {
					got = append(got, media.Key(name, m))
				}
				want := slices.DeleteFunc([]string{x, media.Key(name, b)}, func(k string) bool { return k == "" })
				if slices.Sort(want); !slices.Equal(got, slices.Compact(want)) {
					t.Fatalf("%s: got %q, want %q", name, got, want)
				}
			}
		}
	}
}
