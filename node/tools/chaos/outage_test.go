package main

import (
	"slices"
	"testing"
	"time"

	"malla/httpapi"
)

func TestOutageOfAWholeHome(t *testing.T) {
	const length = 30 * time.Minute
	o := ordeals{settings: settings{seed: 1, nodes: 5, seconds: int(length.Seconds())}, outage: longestOutage}
	rounds := o.withOutages(schedule(o.seed, o.nodes, length, 5*time.Second, nemeses))
	if !rounds[0].outage {
		t.Errorf("the run begins with another round: %s", rounds[0])
	}
	outages, restarts, took := 0, 0, time.Duration(0)
	for _, r := range rounds {
		if took += r.quiet + r.lasts; !r.outage {
			continue
		}
		outages++
		home, lasts := r.blows[0].victims, r.lasts
		for _, b := range r.blows[1:] {
			restarts, lasts, took = restarts+1, lasts+b.after, took+b.after
		}
		whole := slices.ContainsFunc([][]int{{0, 3}, {1, 4}, {2}}, func(nodes []int) bool { return slices.Equal(nodes, home) })
		if !whole || r.struck() != len(home) || lasts != o.outage {
			t.Errorf("not one whole home for %v: %s", o.outage, r)
		}
	}
	if outages != 3 || restarts == 0 || took > length {
		t.Errorf("%d outages and %d restarts in %v, want outages 3 and restarts other than 0 and took at most %v", outages, restarts, took, length)
	}
}

func TestDiskLossExcusesOnlyUploadsThatWaitedThen(t *testing.T) {
	during := func(from, to int64) period { return period{time.Unix(from, 0), time.Unix(to, 0)} }
	var book ledger
	book.addDiskLoss(during(10, 20))
	for f, want := range map[file]bool{
		{name: "confirmed", sent: during(11, 12)}:                      false,
		{name: "synced before", waiting: true, sent: during(1, 9)}:     false,
		{name: "sent afterwards", waiting: true, sent: during(21, 22)}: false,
		{name: "waiting", waiting: true, sent: during(9, 11)}:          true,
	} {
		if got := book.mayBeLost(f); got != want {
			t.Errorf("%s: got %v, want %v", f.name, got, want)
		}
	}
}

func TestLostAndDuplicatedChangesAreFound(t *testing.T) {
	s := song{rating: 10, unsure: []int{21}, plays: count{2, 1}, entries: count{2, 0}, playlists: count{1, 0}}
	now := time.Now()
	for _, row := range []struct {
		name                      string
		has                       httpapi.Taste
		entries, playlists, wrong int
	}{
		{"all that was acknowledged", httpapi.Taste{Rating: 10, Plays: 2}, 2, 1, 0},
		{"also what had no answer", httpapi.Taste{Rating: 21, FavouriteAt: now, Plays: 3}, 2, 1, 0},
		{"one of each is lost", httpapi.Taste{Rating: 7, Plays: 1}, 1, 0, 5},
		{"one of each is duplicated", httpapi.Taste{Rating: 10, Plays: 4}, 3, 2, 3},
	} {
		if wrong := s.compare(httpapi.Media{Personal: httpapi.Personal{Taste: row.has}}, row.entries, row.playlists); len(wrong) != row.wrong {
			t.Errorf("%s: want %d findings, got %q", row.name, row.wrong, wrong)
		}
	}
}
