package memdb_test

import (
	"fmt"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/cluster/memdb"
	"malla/cluster/memdb/memdbtest"
	"malla/node/nodetest/suite"
)

type score struct {
	ID, Team string
	Points   int64
}

var scores = memdb.Table[score]{
	Name: "scores",
	Indexes: memdb.Indexes[score]{
		"id":   memdb.Unique(func(s *score) string { return s.ID + "\x00" }),
		"team": memdb.Sorted(func(s *score) string { return s.Team + "\x00" }),
	},
	Sums:       map[string]func(*score) (string, int64){"points": func(s *score) (string, int64) { return s.Team, s.Points }},
	ShouldPack: func(s *score) bool { return s.Points%2 == 0 },
}

// answers returns what a version says to every kind of query about a team.
func answers(r memdb.Source, team string) map[string]any {
	var forward, backward []score
	for s := range scores.Each(r, "team", team+"\x00") {
		forward = append(forward, *s)
	}
	for s := range scores.EachBackward(r, "team", team+"\x00") {
		backward = append(backward, *s)
	}
	last, passed := scores.Skip(r, "team", team, memdb.PrefixEnd(team), 7)
	return map[string]any{
		"forward": forward, "backward": backward, "skipped": []any{last, passed},
		"teams": slices.Collect(scores.Groups(r, "team", "", "", 1)), "records": scores.Len(r),
		"points": scores.Sum(r, "points", team), "all points": scores.Total(r, "points"), "changed": scores.Changed(r),
	}
}

// TestVersionsAnswerLikeAPlainStore also checks that later writes do not change a frozen version.
func TestVersionsAnswerLikeAPlainStore(t *testing.T) {
	random := suite.Rand(t)
	trees, plain := new(memdb.New(memdb.NewTrees, 256)), new(memdb.New(memdbtest.NewPlain, 256))
	scores.Create(trees)
	scores.Create(plain)
	for stamp := uint64(1); stamp <= 60; stamp++ {
		team := fmt.Sprint("team ", random.IntN(4))
		frozen, before := trees, answers(trees, team)
		trees, plain = new(trees.Next()), new(plain.Next())
		for range 10 {
			s := score{fmt.Sprint(random.IntN(200)), fmt.Sprint("team ", random.IntN(4)), random.Int64N(100)}
			write := func(r memdb.Source) *score { return scores.Set(r, stamp, new(s)) }
			if random.IntN(4) == 0 {
				write = func(r memdb.Source) *score { return scores.Delete(r, stamp, scores.Key("id", &s)) }
			}
			if diff := gocmp.Diff(write(plain), write(trees)); diff != "" {
				t.Fatalf("the record that write %d replaced (-want +got):\n%s", stamp, diff)
			}
		}
		trees.Freeze()
		plain.Freeze()
		if diff := gocmp.Diff(answers(plain, team), answers(trees, team)); diff != "" {
			t.Fatalf("version %d (-want +got):\n%s", stamp, diff)
		}
		if diff := gocmp.Diff(before, answers(frozen, team)); diff != "" {
			t.Fatalf("the version before %d has changed (-want +got):\n%s", stamp, diff)
		}
	}
}
