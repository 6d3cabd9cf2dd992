package sidecar

import (
	"regexp"
	"slices"
	"strconv"
	"time"
)

var wholeNumber = regexp.MustCompile(`^\d{1,8}$`)

// number returns the number in the first child with that name. Kodi writes -1 for none.
func (e *element) number(name string) (n int, ok bool) {
	text := e.first(name).value()
	n, _ = strconv.Atoi(text)
	return n, wholeNumber.MatchString(text)
}

// numbers returns the tags with the numbers of the season and the episodes.
func (f *nfoFile) numbers() map[string]string {
	tags, seasonField := map[string]string{}, "season"
	switch f.kind {
	case SeriesNFO, MusicNFO: // for a series, Kodi writes how many seasons and episodes it has
		return nil
	case SeasonNFO:
		seasonField = "seasonnumber"
	}
	season, hasSeason := f.main().number(seasonField)
	if hasSeason {
		tags["season_number"] = strconv.Itoa(season)
	}
	var episodes []int
	for _, record := range f.records {
		first, ok := record.number("episode")
		if own, known := record.number("season"); !ok || f.kind == SeasonNFO || known && hasSeason && own != season {
			continue
		}
		episodes = append(episodes, first)
		if last, ok := record.number("episodenumberend"); ok && last > first {
			episodes = append(episodes, last)
		}
	}
	if len(episodes) == 0 {
		return tags
	}
	first, last := slices.Min(episodes), slices.Max(episodes)
	tags["episode_sort"] = strconv.Itoa(first)
	if last > first {
		tags["episode_last"] = strconv.Itoa(last)
	}
	return tags
}

// date returns the first plausible date, as 2009-12-17 or 2009.
func (e *element) date() string {
	for _, names := range [][]string{{"year", "premiered", "aired"}, {"releasedate"}} {
		for _, c := range e.children {
			if !slices.Contains(names, c.name) {
				continue
			}
			if date := plausibleDate(c.value()); date != "" {
				return date
			}
		}
	}
	return ""
}

var (
	plausibleYear = regexp.MustCompile(`(?:^|\D)(18[5-9]\d|19\d\d|20\d\d)(?:\D|$|[01]\d[0-3]\d$)`)
	// placeholderDate matches the day zero of Unix in any time zone, of SQL Server and of spreadsheets.
	placeholderDate = regexp.MustCompile(`^(?:1969\D?12\D?31|(?:1970|1900)\D?0?1\D?0?1|1899\D?12\D?3[01]|` +
		`(?:31\D12|12\D31)\D1969|0?1\D0?1\D(?:1970|1900)|(?:3[01]\D12|12\D3[01])\D1899)(?:\D|$)`)
)

// plausibleDate returns a date in ISO 8601, or only the year of any other form, in which the order of day and
// month is not certain. It returns "" for placeholders.
func plausibleDate(text string) string {
	year := plausibleYear.FindStringSubmatch(text)
	if year == nil || placeholderDate.MatchString(text) {
		return ""
	}
	day := text[:min(len(text), len(time.DateOnly))]
	if _, err := time.Parse(time.DateOnly, day); err == nil && day[:4] == year[1] {
		return day
	}
	return year[1]
}
