package catalog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// timeLayouts are the ways in which cameras, names and people write the time of a recording.
var timeLayouts = []string{"2006-01-02T15:04:05Z0700", time.RFC3339Nano, time.DateTime, time.DateOnly, "2006-01", time.ANSIC}

// datedFolder matches the last folder of a path whose name starts with a year, a month or a day, or folders such as 2019/07/11.
var datedFolder = regexp.MustCompile(`^(?:.*/)?(((?:19|20)\d\d)(?:[-/]\d\d){0,2})(?:[ _][^/]*)?/`)

// tripLength is how long after the month or day of its folder a video may have been recorded.
const tripLength = 62 * 24 * time.Hour

// recordedAt returns when a home video was recorded, as the time on the camera's clock, in UTC. If the owner or the folder
// names a year, times from other years are those of a copy, and do not count. Neither do times long after the folder's month or day.
func recordedAt(m *state.Media, where string, t naming.Title) time.Time {
	year, folderDate := t.Year, ""
	if found := datedFolder.FindStringSubmatch(where); found != nil {
		if folderDate = strings.ReplaceAll(found[1], "/", "-"); year == 0 {
			year, _ = strconv.Atoi(found[2])
		}
	}
	tags := m.Content.Tags
	exact := []time.Time{clockTime(m.Edited.Get("date")), clockTime(tags.Get("recorded")), clockTime(t.Time)}
	if t.Year == 0 { // a name knows better than the folder
		if i := slices.IndexFunc(exact, isSet); i >= 0 {
			return exact[i]
		}
	}
	written, folder := clockTime(tags.Get(state.CreatedTag)), clockTime(folderDate)
	if isSet(folder) && written.Sub(folder) > tripLength {
		written = time.Time{}
	}
	all := append(exact, written, clockTime(tags.Get("date")), folder)
	for _, at := range append(all, time.UnixMilli(m.Written).UTC(), m.CreatedAt.UTC()) {
		if isSet(at) && (year == 0 || at.Year() == year) {
			return at
		}
	}
	return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC)
}

// isSet reports whether a time is neither missing nor that of a clock that was never set.
func isSet(at time.Time) bool { return at.Year() > 1904 && (at.Unix() < 0 || at.Unix() > 24*60*60) }

// clockTime parses a time and drops its zone. It returns the zero time if that fails.
func clockTime(text string) time.Time {
	for _, layout := range timeLayouts {
		if at, err := time.Parse(layout, text); err == nil {
			_, offset := at.Zone()
			return at.UTC().Add(time.Duration(offset) * time.Second)
		}
	}
	return time.Time{}
}

// Recorded returns when a home video was recorded, as the time on the camera's clock, in UTC. It is zero for other videos.
func (v *Video) Recorded() time.Time {
	if v.Kind != naming.HomeVideo {
		return time.Time{}
	}
	return time.Unix(v.recorded, 0).UTC()
}
