package catalog

import (
	"fmt"

	"malla/cluster/state"
)

// seriesAges are the strictest ages in the .nfo files of a series and of its seasons, in any of its folders.
type seriesAges struct {
	series   age
	seasons  map[int]age
	yearless bool // it has episodes that belong to it only while no other series has its title
}

// strictest returns the age of a season, or of it and the series.
func (all *seriesAges) strictest(season int, withSeries bool) age {
	found := age{years: noAge}
	if withSeries {
		found = all.series
	}
	if ofSeason, ok := all.seasons[season]; ok {
		found = found.or(ofSeason)
	}
	return found
}

func (a *Ages) ofSeries(series *Entry) *seriesAges {
	if known := a.groups[series]; known != nil {
		return known
	}
	type sample struct {
		folder state.FolderID
		season int
	}
	all, done := &seriesAges{series: age{years: noAge}, seasons: map[int]age{}}, map[sample]bool{}
	for video := range series.AllVideos() {
		at := sample{video.folder, video.Season}
		if all.yearless = all.yearless || video.Year == 0; done[at] || video.guest {
			continue
		}
		m := a.view.Item(video.ID)
		if done[at] = true; m == nil {
			continue
		}
		s := SidecarsOf(a.view, m)
		for f := range s.Assign(OfSeries, NFO) {
			if !f.Guest && seriesNamedBy(a.nameOf(f.Folder)) != "" { // elsewhere it is about some episodes only
				all.series = all.series.or(ageInFile(f))
			}
		}
		for f := range s.Assign(OfSeason, NFO) {
			if !f.Guest {
				all.seasons[at.season] = all.strictest(at.season, false).or(ageInFile(f))
			}
		}
	}
	a.groups[series] = all
	return all
}

func (a *Ages) nameOf(id state.FolderID) string {
	f, _ := a.view.Folder(id)
	return f.Name
}

// Summary returns a text that changes with everything that the episodes of a series get from it.
func (a *Ages) Summary(series *Entry) string {
	return fmt.Sprint(*a.ofSeries(series), a.rated.present[series].RatedAt, a.rated.latest[series].RatedAt, a.rated.gone[series.main.family].RatedAt)
}
