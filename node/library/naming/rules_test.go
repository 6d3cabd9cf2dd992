package naming

import (
	"reflect"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
)

// A rule is one rule of [Parse], with an invented path that shows it. Every field of want is compared.
type rule struct {
	name, path string
	want       Title
}

func testRules(t *testing.T, rules []rule) {
	t.Helper()
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			if got := Parse(r.path, 2027); !reflect.DeepEqual(got, r.want) {
				t.Errorf("%s:\n (-want +got):\n%s", r.path, gocmp.Diff(r.want, got))
			}
		})
	}
}

// rulePaths returns the paths of all rules.
func rulePaths() (paths []string) {
	for _, r := range slices.Concat(titleRules, yearRules, releaseRules, versionRules, groupRules, extraRules, homeVideoRules,
		markerRules, rangeRules, seasonRules, dateRules, episodeTitleRules, numberRules, folderRules, generatedRules, channelRules) {
		paths = append(paths, r.path)
	}
	return paths
}

func film(title string, year int) Title {
	return Title{Kind: Film, Title: title, Year: year, Season: None, Episode: None, Last: None}
}

func extra(title string, year int) Title {
	return Title{Kind: Extra, Title: title, Year: year, Season: None, Episode: None, Last: None}
}

func homeVideo(title, time string) Title {
	return Title{Kind: HomeVideo, Title: title, Time: time, Season: None, Episode: None, Last: None}
}

func episode(series string, season, number int) Title {
	return Title{Kind: Episode, Title: series, Season: season, Episode: number, Last: number}
}

// daily returns an episode that has a date instead of a number.
func daily(series, date string) Title { return episode(series, None, None).on(date) }

func (t Title) named(name string) Title     { t.Name = name; return t }
func (t Title) about(subject string) Title  { t.Subject = subject; return t }
func (t Title) of(year int) Title           { t.Year = year; return t }
func (t Title) to(last int) Title           { t.Last = last; return t }
func (t Title) on(date string) Title        { t.Date = date; return t }
func (t Title) part(n int) Title            { t.Part = n; return t }
func (t Title) in(versions ...string) Title { t.Versions = versions; return t }
func (t Title) withIDs(ids ...string) Title { t.IDs = ids; return t }
