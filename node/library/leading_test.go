package library

import (
	"fmt"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// mixedLibraries adds songs and videos with many equal sizes and lengths to three libraries. Ana may read two of them,
// and some files of the third.
func mixedLibraries(t *testing.T) *neighbourhood {
	n, r := newNeighbourhood(t), suite.Rand(t)
	n.must(errorOnly(n.user("eva").Share(state.WholeLibrary, "", "ana")))
	for i := range 180 {
		name := fmt.Sprint(i/3, []string{".mp3", ".mp3", ".mkv"}[r.IntN(3)])
		c := n.file([]state.UserID{"ana", "eva", "bob"}[i%3], state.MediaID(fmt.Sprint("id", i)), name, map[string]string{"album": fmt.Sprint(i % 6), "date": fmt.Sprint(1980 + i%7)})
		c.Content.Blob.Size, c.Content.Duration = 1<<30+r.Int64N(2000), float64(r.IntN(30))
		c.At = c.At.AddDate(0, 0, -r.IntN(20))
		if n.commit(c); c.Owner == "bob" {
			if r.IntN(2) == 0 {
				continue
			}
			n.must(errorOnly(n.user("bob").Share(state.OneItem, string(c.ID), "ana")))
		}
		if r.IntN(5) == 0 {
			n.commit(state.SetTaste{User: "ana", Of: string(c.ID), Rating: new(20 * r.IntN(4)), At: n.Now()})
		}
	}
	n.addConversion("small", "red")
	return n
}

func TestListPagesAddUpToTheWholeList(t *testing.T) {
	n := mixedLibraries(t)
	for _, q := range []Query{{}, {NoVersions: true}, {Kind: "audio", Rules: state.Rules{FromYear: 1982}}, {Kind: "video"}, {Kind: "audio"}, {Kind: "audio", NoVersions: true, Audiobook: new(false)}} {
		for _, q.Sort = range []string{"name", "-title", "size", "-size", "duration", "-duration", "rating", "-rating"} {
			q.Whose, q.Limit, q.Offset = state.All, 0, 0
			want := n.listed("ana", q)
			var got []string
			for q.Limit = 7; got == nil || q.Cursor != ""; {
				page, err := n.user("ana").Media(q)
				if n.must(err); got == nil && page.Total != len(want) {
					t.Fatalf("%+v: got a total of %d, want %d", q, page.Total, len(want))
				}
				got, q.Cursor = append(got, itemIDs(slices.Values(page.Items))...), page.Next
			}
			if !slices.Equal(got, want) {
				t.Errorf("%+v: got %v, want %v", q, got, want)
			}
			if q.Offset = 9; !slices.Equal(n.listed("ana", q)[:7], want[9:16]) {
				t.Errorf("%+v: got %v, want %v", q, n.listed("ana", q), want[9:16])
			}
		}
	}
}

func TestListAtRandomHasEverythingOnce(t *testing.T) {
	n := mixedLibraries(t)
	q := Query{Kind: "audio", Whose: state.All, NoVersions: true, Limit: 1000}
	want := slices.Sorted(slices.Values(n.listed("ana", q)))
	q.Sort = random
	if got := slices.Sorted(slices.Values(n.listed("ana", q))); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	n.must(errorOnly(n.user("ana").Share(state.OneAlbum, n.View().AlbumID(blueAlbum), "eva")))
	var titles []string
	for _, a := range n.user("eva").RandomAlbums(100) {
		titles = append(titles, a.Title)
	}
	n.expect("albums", titles, "1 4 blue blue")
	if got := len(n.user("eva").RandomAlbums(2)); got != 2 {
		t.Errorf("got %d albums, want 2", got)
	}
}

func TestListByYearOrDateAddedEqualsAScan(t *testing.T) {
	n := mixedLibraries(t)
	for _, rules := range []state.Rules{{FromYear: 1984}, {ToYear: 1981}, {FromYear: 1982, ToYear: 1983}, {AddedDays: 5}, {AddedDays: 9, ToYear: 1983}} {
		for _, kind := range []string{"", "audio", "video"} {
			q, passes := Query{Whose: state.All, Kind: kind, Sort: "size", NoVersions: true}, n.user("ana").ruleFilter(rules)
			want := slices.DeleteFunc(n.listed("ana", q), func(id string) bool { return !passes(n.View().Item(state.MediaID(id))) })
			q.Rules, q.Limit = rules, 1000
			page, err := n.user("ana").Media(q)
			if got := itemIDs(slices.Values(page.Items)); err != nil || !slices.Equal(got, want) || page.Total != len(want) {
				t.Errorf("%+v: got %v of %d, %v, want %v", q, got, page.Total, err, want)
			}
		}
	}
}

func TestListOfASearchGoesOnAfterEqualNames(t *testing.T) {
	n := newNeighbourhood(t)
	n.must(errorOnly(n.user("eva").Share(state.WholeLibrary, "", "ana")))
	for i := range 12 {
		n.commit(n.file([]state.UserID{"ana", "eva"}[i%2], state.MediaID(fmt.Sprint("id", i)), fmt.Sprint("waltz ", i/2, ".mp3"), nil))
	}
	for limit := 1; limit < 11; limit++ {
		page, err := n.user("ana").Media(Query{Words: "waltz", Whose: state.All, Sort: "name", Limit: limit})
		if n.must(err); page.Total != 12 || page.Next == "" {
			t.Errorf("limit %d: got a total of %d and the cursor %q, want 12 and a cursor", limit, page.Total, page.Next)
		}
	}
}
