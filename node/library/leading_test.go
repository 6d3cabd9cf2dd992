package library

import (
	"fmt"
	"slices"
	"strings"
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
		tags := map[string]string{"album": fmt.Sprint(i % 6), "date": fmt.Sprint(1980 + i%7), "genre": []string{"Pop", "Ska; Pop", "Ska", ""}[i%4]}
		c := n.file([]state.UserID{"ana", "eva", "bob"}[i%3], state.MediaID(fmt.Sprint("id", i)), name, tags)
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
	suite.Slow(t)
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

func TestListByWordsOrGenreEqualsAScan(t *testing.T) {
	suite.Slow(t)
	n := mixedLibraries(t)
	for i := range 2 * (maxNarrowed + 1) { // more than an index lists
		name, genre := fmt.Sprint("many ", i, []string{".mp3", ".mkv"}[i%2]), []string{"Dub", "Noir"}[i%2]
		n.commit(n.file("ana", state.MediaID(fmt.Sprint("many", i)), fmt.Sprint(i/20, "/", name), map[string]string{"genre": genre}))
	}
	ana := n.user("ana")
	for _, q := range []Query{{}, {Kind: "video", Sort: "-created"}, {NoVersions: true, Sort: "-size"}} {
		q.Whose = state.All
		all := n.listed("ana", q)
		for _, filter := range [][2]string{{"5 ska"}, {"many"}, {"mp3"}, {"mkv"}, {"", "pop"}, {"", "dub"}, {"", "noir"}, {"7", "noir"}} {
			q.Words, q.Rules.Genre, q.Limit = filter[0], filter[1], 9
			passes := ana.ruleFilter(q.Rules)
			want := slices.DeleteFunc(slices.Clone(all), func(id string) bool {
				m := n.View().Item(state.MediaID(id))
				return !m.Matches(strings.Fields(q.Words)) || passes != nil && !passes(m)
			})
			page, err := ana.Media(q)
			got := itemIDs(slices.Values(page.Items))
			first := want[:min(len(want), max(len(got), q.Limit))] // a page also has what ties with its last item
			if err != nil || !slices.Equal(got, first) || page.Total != len(want) {
				t.Errorf("%+v: got %v of %d, %v, want %v of %d", q, got, page.Total, err, first, len(want))
			}
		}
	}
}

func TestListOfFilmsByRatingEndsWithTheUnrated(t *testing.T) {
	n := newNeighbourhood(t)
	for id, rating := range map[string]int{"Arrow": 0, "Mist": 40, "Moss": 80, "Reed": 40, "Zinc": 0} {
		n.commit(n.file("ana", state.MediaID(id), id+" (2001).mkv", nil), state.SetTaste{User: "ana", Of: id, Rating: &rating, At: n.Now()})
	}
	for sort, want := range map[string]string{"-rating": "Moss Reed Mist Zinc Arrow", "rating": "Arrow Zinc Mist Reed Moss"} {
		if got := strings.Join(n.listed("ana", Query{Shelf: "film", Sort: sort, Words: "2001"}), " "); got != want {
			t.Errorf("%s: got %s, want %s", sort, got, want)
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
