package library

import (
	"fmt"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// The work of a request is counted in allocations, which do not depend on the load of the machine.
func TestListsDoNotGrowWithTheLibrary(t *testing.T) {
	suite.Slow(t)
	n := newNeighbourhood(t)
	ana, count := n.user("ana"), 0
	word := func(i int) string { return fmt.Sprintf("%c%c%c", 'a'+i/100, 'a'+i/10%10, 'a'+i%10) }
	grow := func(upTo int) {
		for ; count < upTo; count++ {
			name := "W" + word(count)
			n.commit(n.file("ana", state.MediaID("film"+name), fmt.Sprintf("Films/%s (2001)/%[1]s (2001).mkv", name), nil))
			for e := range 5 {
				id := state.MediaID(fmt.Sprint(name, e))
				n.commit(n.file("ana", "episode"+id, fmt.Sprintf("TV/%s/%[1]s S01E0%d.mkv", name, e+1), nil))
				n.commit(n.file("ana", "song"+id, fmt.Sprintf("Music/%s/%d.mp3", name, e), map[string]string{"artist": name, "album": name, "date": fmt.Sprint(1700 + count)}))
			}
		}
	}
	grow(30)
	series, _, err := ana.Series(Query{Limit: 1})
	n.must(err)
	n.must(ana.SavePosition("episodeWaaa0", nil, new(true)))
	n.must(errorOnly(n.user("eva").Share(state.OneItem, "private", "ana")))
	media := func(q Query) func() { return func() { n.must(errorOnly(ana.Media(q))) } }
	requests := map[string]func(){
		"home":                            func() { ana.Home() },
		"sections":                        func() { ana.Sections() },
		"series":                          func() { _, _, _ = ana.Series(Query{Limit: 10}) },
		"one series":                      media(Query{Series: series[0].ID}),
		"films":                           media(Query{Shelf: "film", Limit: 10}),
		"continue":                        media(Query{Begun: true, Limit: 10}),
		"top songs":                       media(Query{Kind: "audio", Sort: "-plays", Rules: state.Rules{Artist: "Waab"}, Limit: 10}),
		"albums by year":                  func() { ana.AlbumsByYear(1700, 2000, 0, 10) },
		"songs of some years":             media(Query{Kind: "audio", Rules: state.Rules{ToYear: 1705}, Limit: 10}),
		"with a shared file":              media(Query{Whose: state.All, Limit: 10}),
		"most played, with a shared file": media(Query{Whose: state.All, Kind: "audio", Sort: "-plays", Limit: 10}),
		"files with a word":               media(Query{Words: "waab", Limit: 10}),
		"files of a genre":                media(Query{Rules: state.Rules{Genre: "Polka"}, Limit: 10}),
		"favourite artists":               func() { _, _, _ = ana.Artists(Query{Rules: state.Rules{Favourite: true}}) },
		"search":                          func() { n.must(errorOnly(ana.Search("waab"))) },
	}
	edits := 0
	cost := func(request func()) float64 {
		request()
		return testing.AllocsPerRun(3, func() {
			edits++
			n.commit(state.EditMedia{Owner: "ana", ID: "episodeWaac1", Tags: map[string]*string{"title": new(fmt.Sprint("Storm ", edits))}})
			request()
		})
	}
	small := map[string]float64{}
	for name, request := range requests {
		small[name] = cost(request)
	}
	grow(300)
	for name, request := range requests {
		if large := cost(request); large > 1.5*small[name] {
			t.Errorf("%s: got %.0f allocations, and %.0f with ten times the library, want at most half as many more", name, small[name], large)
		}
	}
}

func TestDerivingTagsDoesNotGrowWithTheFolder(t *testing.T) {
	n, count := newNeighbourhood(t), 0
	allocations := func(songs int) float64 {
		for ; count < songs; count++ {
			n.commit(n.file("ana", state.MediaID(fmt.Sprint("s", count)), fmt.Sprintf("All/Band %d - Song %d.mp3", count%9, count), nil))
		}
		m := &state.Media{Owner: "ana", Name: "Tide - Blue.mp3", Content: state.Content{Kind: "audio"}}
		return testing.AllocsPerRun(3, func() { DeriveTags(n.View(), m, "All/"+m.Name, 2027) })
	}
	if few, many := allocations(maxNeighbors), allocations(10*maxNeighbors); many > 4*few {
		t.Errorf("got %.0f allocations, and %.0f in a tenth of the folder, want many at most %v", many, few, 4*few)
	}
}
